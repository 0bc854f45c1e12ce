/**
 * Situations of `console-consumer`: where it starts, when it ends, and records that it cannot
 * print.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import type { SeededRandom } from '../sim/random.ts'
import { runChecked } from '../support/processes.ts'
import { projectRoot } from '../support/project.ts'
import type { Maker } from '../support/tools-and-brokers.ts'
import { TransactionalProducer } from '../support/transactional-producer.ts'
import {
  type Choice,
  drawOptions,
  type Outcome,
  runTool,
  type Situation,
  type Stage,
  typed,
  withOutput,
} from './situation.ts'

type Topic = {
  name: string
  partitions: number
  /** Each partition has so many that every consumer sees, or a few more. */
  records: number
  commands: readonly string[]
}

const keyed = '--reader-property parse.key=true --reader-property key.separator=:'
const withHeaders = `${keyed} --reader-property parse.headers=true --reader-property 'headers.delimiter=|' --reader-property null.marker=NULL`

const create = (name: string, more = '') => `topics $B --create --topic ${name} ${more}`.trim()

const topics: readonly Topic[] = [
  {
    name: 'plain',
    partitions: 1,
    records: 1000,
    commands: [create('plain'), 'seq 1 1000 | console-producer $B --topic plain --batch-size 500'],
  },
  {
    name: 'keyed',
    partitions: 3,
    records: 30,
    commands: [
      create('keyed', '--partitions 3'),
      `seq 1 300 | sed 's/.*\\(.\\)$/h:\\1|k\\1:&/' | console-producer $B --topic keyed ${withHeaders}`,
    ],
  },
  {
    name: 'nulls',
    partitions: 1,
    records: 4,
    commands: [
      create('nulls'),
      `printf 'NULL|NULL:no key\\nh:1|k:v\\na:1,b:NULL|k:NULL\\nNULL|NULL:NULL\\n' | console-producer $B --topic nulls ${withHeaders}`,
    ],
  },
  {
    name: 'numbers',
    partitions: 1,
    records: 6,
    commands: [
      create('numbers'),
      `printf '1:12345678\\n1234:87654321\\n12345678:123\\n2:abcdefgh\\n3:\\nk:1234\\n' | console-producer $B --topic numbers ${keyed}`,
    ],
  },
  {
    name: 'trimmed',
    partitions: 1,
    records: 300,
    commands: [
      create('trimmed'),
      'seq 1 600 | console-producer $B --topic trimmed --compression-codec zstd --batch-size 1000',
      `echo '{"partitions": [{"topic": "trimmed", "partition": 0, "offset": 300}], "version": 1}' > offsets.json`,
      'delete-records $B --offset-json-file offsets.json',
    ],
  },
  {
    name: 'transactions',
    partitions: 1,
    records: 20,
    commands: [
      // The records are of 1970, so the usual retention would delete them during the run.
      create('transactions', '--config retention.ms=-1'),
      '# records 0-9 committed, 10-19 aborted, 20-29 committed, 30-39 open',
    ],
  },
]

const emptyTopic: Topic = {
  name: 'empty',
  partitions: 1,
  records: 0,
  commands: [create('empty')],
}

const settings: readonly Choice[] = [
  [0.3, '--isolation-level', 'read_committed', 'read_uncommitted'],
  [0.3, '--skip-message-on-error'],
  [0.15, 'max.poll.records', '1', '7'],
  [0.15, 'max.partition.fetch.bytes', '1', '700'],
  [0.1, 'fetch.max.bytes', '1', '700'],
  [0.1, 'auto.offset.reset', 'earliest', 'latest', 'none'],
]

const ofMembers: readonly Choice[] = [
  [0.1, 'enable.auto.commit', 'true', 'false'],
  [0.1, 'auto.commit.interval.ms', '0', '10'],
  [0.2, 'group.protocol', 'consumer', 'classic'],
]

/** Writes the topics from which all situations read. */
export async function prepareTopics({ address, connection }: Stage): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'compare-'))
  const path = `${join(projectRoot, 'bin')}${delimiter}${process.env.PATH}`
  const env = { PATH: path, B: `--bootstrap-server ${address}` }
  try {
    await Promise.all(
      [...topics, emptyTopic].map(({ commands }) =>
        runChecked({ command: 'sh', args: ['-ec', commands.join('\n')], env, cwd: folder }),
      ),
    )
  } finally {
    rmSync(folder, { recursive: true })
  }
  const producer = new TransactionalProducer(connection, 'compare')
  await producer.init(900_000)
  for (let value = 0; value < 40; value++) {
    await producer.send('transactions', 0, String(value))
    if (value % 10 === 9 && value < 39) await producer.end(value !== 19)
  }
}

export function consuming(name: string, random: SeededRandom): Situation {
  const topic = random.pick(random.chance(0.05) ? [emptyTopic] : topics)
  const isOfPartition = random.chance(0.4)
  const group = !isOfPartition && random.chance(0.4) ? name : null
  const start = drawStart(random, topic, isOfPartition)
  const args = [
    ...start.args,
    ...drawOptions(random, isOfPartition ? settings : [...settings, ...ofMembers]),
    ...drawFormat(random),
  ]
  const runs = group === null ? 1 : 2
  const limits = Array.from({ length: runs }, () => drawLimit(random, start.records / runs))
  const line = (limit: readonly string[]) => {
    const words = [...args, ...(group === null ? [] : ['--group', 'g']), ...limit]
    return `console-consumer $B ${typed(words)}`
  }
  return {
    commands: [...topic.commands, ...limits.map(line)],
    async play(stages) {
      const outcomes = async (maker: Maker) => {
        const own = group === null ? [] : ['--group', `${group}-${maker}`]
        const all: Outcome[] = []
        for (const limit of limits) {
          const words = ['--bootstrap-server', stages[maker].address, ...args, ...own, ...limit]
          all.push(await runTool(maker, 'console-consumer', words))
        }
        return all
      }
      const [apache, jackdaw] = await Promise.all([outcomes('apache'), outcomes('jackdaw')])
      return apache.flatMap((expected, i) => {
        // Java's consumer first reads the partitions of which the group has read nothing yet.
        const isOrdered = i === 0 || topic.partitions === 1
        const faults = judge(expected, jackdaw[i]!, { isOrdered })
        return faults.map((fault) => `command ${i + 1}: ${fault}`)
      })
    },
  }
}

/** Where the tool begins to read, and how many records it finds there at least. */
function drawStart(
  random: SeededRandom,
  { name, partitions, records }: Topic,
  isOfPartition: boolean,
): { args: string[]; records: number } {
  if (!isOfPartition) {
    const topic = random.chance(0.1) ? ['--include', `${name}|nothing`] : ['--topic', name]
    if (random.chance(0.05)) return { args: topic, records: 0 }
    return { args: [...topic, '--from-beginning'], records }
  }
  const partition = random.chance(0.02) ? partitions : random.below(partitions)
  const at = random.below(records + 2)
  const offset = random.chance(0.9)
    ? random.pick(['earliest', '0', String(at), String(at)])
    : random.pick(['latest', '5000'])
  const args = ['--topic', name, '--partition', String(partition), '--offset', offset]
  return { args, records: Math.max(records - at, 0) }
}

/**
 * Mostly a number that the tool reaches, because a timeout takes long. The timeouts include joining
 * the group, so they leave room for a busy machine.
 */
function drawLimit(random: SeededRandom, records: number): string[] {
  if (random.chance(0.1)) return ['--timeout-ms', '6000']
  const all = Math.floor(records)
  const isReached = random.chance(0.9)
  const max = isReached ? random.pick([Math.min(1, all), all >> 1, all]) : all + 5
  return ['--max-messages', String(max), '--timeout-ms', isReached ? '20000' : '6000']
}

function drawFormat(random: SeededRandom): string[] {
  const properties: string[] = []
  for (const part of ['key', 'offset', 'partition', 'headers', 'epoch', 'delivery']) {
    if (random.chance(0.4)) properties.push(`print.${part}=true`)
  }
  if (random.chance(0.1)) properties.push('print.value=false')
  if (random.chance(0.1)) properties.push('null.literal=none')
  if (random.chance(0.1)) properties.push('key.separator=:', 'line.separator=;')
  const type = random.pick([
    'Long',
    'Integer',
    'String',
    'Double',
    'Short',
    'UUID',
    'ByteBuffer',
    'Void',
  ])
  const class_ = `org.apache.kafka.common.serialization.${type}Deserializer`
  if (random.chance(0.3))
    properties.push(`${random.pick(['key', 'value', 'headers'])}.deserializer=${class_}`)
  return properties.flatMap((each) => ['--formatter-property', each])
}

function judge(apache: Outcome, jackdaw: Outcome, { isOrdered }: { isOrdered: boolean }): string[] {
  const faults: string[] = []
  const processed = ({ stderr }: Outcome) => /Processed a total of .*/.exec(stderr)?.[0]
  if (processed(apache) !== processed(jackdaw)) {
    faults.push(`${processed(jackdaw)}, not ${processed(apache)}`)
  }
  if (isOrdered && apache.stdout !== jackdaw.stdout) {
    const [expected, came] = [apache.stdout.split('\n'), jackdaw.stdout.split('\n')]
    const at = came.findIndex((line, i) => line !== expected[i])
    faults.push(`line ${at + 1} is ${came[at]?.slice(0, 300)}, not ${expected[at]?.slice(0, 300)}`)
  }
  return withOutput(faults, apache, jackdaw)
}
