/**
 * Situations of the tools that change and describe topics, offsets and groups: some commands in a
 * row.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { SeededRandom } from '../sim/random.ts'
import { read } from '../support/read-broker.ts'
import type { Maker } from '../support/tools-and-brokers.ts'
import {
  type Outcome,
  runTool,
  type Situation,
  type Stage,
  type ToolName,
  typed,
} from './situation.ts'

type Words = [tool: ToolName, ...args: string[]]

/** The topic with records, one that may be there, and the group, as the commands name them. */
const [topic, other, group] = ['TOPIC', 'OTHER', 'GROUP']
const offsetsFile = 'OFFSETS'

const partitions = 3
const records = 30

export function administering(name: string, random: SeededRandom): Situation {
  const offsets = JSON.stringify({
    partitions: Array.from({ length: 1 + random.below(2) }, () => ({
      topic,
      // With a partition that does not exist, both tools retry for a minute.
      partition: random.below(partitions),
      offset: random.pick([-1, 0, 1, 3, 5, 1000]),
    })),
    version: 1,
  })
  const commands: Words[] = [
    ['topics', '--create', '--topic', topic, '--partitions', String(partitions)],
    [
      ...(['console-producer', '--topic', topic] as const),
      ...['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:'],
    ],
    ...Array.from({ length: 6 }, () => random.pick(draws)(random)),
  ]
  return {
    commands: [
      ...(commands.flat().includes(offsetsFile) ? [`echo '${offsets}' > ${offsetsFile}`] : []),
      ...commands.map(([tool, ...args]) => {
        const input = tool === 'console-producer' ? `seq ${records} | sed 's/.*/k&:&/' | ` : ''
        return `${input}${tool} $B ${typed(args)}`
      }),
    ],
    async play(stages) {
      const isShared = stages.apache === stages.jackdaw
      const folder = mkdtempSync(join(tmpdir(), 'compare-'))
      const outcomes = async (maker: Maker) => {
        const { address, connection } = stages[maker]
        // Tables are sorted by hashes of names, so the names are the same where they can be.
        const own = isShared ? `${name}-${maker[0]}` : name
        const file = join(folder, maker)
        const places = { [topic]: own, [other]: `${own}o`, [group]: `${own}g`, [offsetsFile]: file }
        const fill = (text: string) =>
          Object.entries(places).reduce((all, [from, to]) => all.replaceAll(from, to), text)
        writeFileSync(file, fill(offsets))
        const stdin = Array.from({ length: records }, (_, i) => `k${i + 1}:${i + 1}\n`).join('')
        const all: string[] = []
        for (const [tool, ...args] of commands) {
          const words = ['--bootstrap-server', address, ...args.map(fill)]
          const outcome = await runTool(maker, tool, words, Buffer.from(stdin))
          // Apache's broker knows a new topic only after a while.
          if (all.length === 0) await readAll(connection, own)
          // Java prints this map in another order in every process.
          const isUnordered = isShared || tool === 'delete-records'
          const text = shown(outcome).replaceAll(own, name).replaceAll(address, 'ADDRESS')
          all.push(isUnordered ? text.split('\n').sort().join('\n') : text)
        }
        return all
      }
      try {
        const [apache, jackdaw] = await Promise.all([outcomes('apache'), outcomes('jackdaw')])
        const at = apache.findIndex((each, i) => each !== jackdaw[i])
        if (at < 0) return []
        return [`command ${at + 1}: Apache's`, apache[at]!, "Jackdaw's", jackdaw[at]!]
      } finally {
        rmSync(folder, { recursive: true })
      }
    },
  }
}

async function readAll(connection: Stage['connection'], name: string): Promise<void> {
  for (let each = 0; each < partitions; each++) await read(connection, name, each, 0n)
}

/** The output without what differs in every run, and without Java's stack traces. */
function shown({ code, stdout, stderr }: Outcome): string {
  const errors = withoutTimes(stderr)
    // Jackdaw's help has other words.
    .replace(/^Option .*/ms, '')
    // Jackdaw keeps Kafka 4.3's ending of a reset's warnings.
    .replaceAll(/\.? \(org\.apache\.kafka\.tools\.(GroupOffsetsResetter|OffsetsUtils)\)$/gm, '')
    // Jackdaw's `configs` keeps this prefix of Kafka 4.3.
    .replace('requirement failed: Invalid entity config', 'Invalid entity config')
    .split('\n')
    .filter((line) => !/^(\s+at |\s+\.\.\. |Caused by: )/.test(line))
  return [...withoutTimes(stdout).split('\n'), ...errors.sort(), `exit code ${code}`]
    .join('\n  ')
    .replaceAll(/TopicId: [\w-]{22}/g, 'TopicId: …')
}

function withoutTimes(text: string): string {
  return text.replaceAll(/\[\d{4}-\d\d-\d\d [\d:,]+\]/g, '[time]')
}

const configs: readonly (readonly [name: string, ...values: string[]])[] = [
  ['cleanup.policy', 'compact', 'delete', 'compact,delete', 'none', ''],
  ['retention.ms', '-1', '0', '1000000000', '-2', 'abc', '1.5'],
  ['retention.bytes', '-1', '0', '100000', '-5'],
  ['max.message.bytes', '0', '1000', '-1', '3000000000'],
  ['min.insync.replicas', '0', '1', '2'],
  ['compression.type', 'producer', 'gzip', 'zstd', 'none', 'bzip'],
  ['compression.gzip.level', '-1', '0', '9', '10'],
  ['compression.lz4.level', '1', '17', '18'],
  ['compression.zstd.level', '-200000', '3', '22', '23'],
  ['segment.bytes', '14', '1048576', '2000000'],
  ['segment.ms', '0', '1', '1000000000'],
  ['segment.jitter.ms', '0', '-1'],
  ['min.cleanable.dirty.ratio', '0', '0.25', '1', '2', 'x'],
  ['min.compaction.lag.ms', '0', '5000', '-1'],
  ['max.compaction.lag.ms', '0', '1', '4000'],
  ['delete.retention.ms', '0', '-1', '100'],
  ['file.delete.delay.ms', '0', '60000'],
  ['flush.messages', '0', '1', '9223372036854775807'],
  ['flush.ms', '0', '1000'],
  ['index.interval.bytes', '0', '4096', '-1'],
  ['segment.index.bytes', '3', '4', '1000000'],
  ['message.timestamp.type', 'CreateTime', 'LogAppendTime', 'createtime'],
  ['message.timestamp.before.max.ms', '0', '9223372036854775807', '-1'],
  ['message.timestamp.after.max.ms', '0', '3600000'],
  ['preallocate', 'true', 'false', 'yes'],
  ['unclean.leader.election.enable', 'true', 'TRUE', '1'],
  ['leader.replication.throttled.replicas', '*', '0:1', '0', 'none'],
  ['follower.replication.throttled.replicas', '*', '0:1,1:1', ''],
  ['remote.storage.enable', 'false'],
  ['local.retention.ms', '-2', '5', '-3'],
  ['no.such.config', '1'],
]

function drawConfig(random: SeededRandom): [name: string, value: string] {
  const [name, ...values] = random.pick(configs)
  return [name, random.pick(values)]
}

const maybe = (random: SeededRandom, chance: number, ...words: string[]): string[] =>
  random.chance(chance) ? words : []

const draws: readonly ((random: SeededRandom) => Words)[] = [
  (random) => [
    ...(['topics', '--create', '--topic', random.chance(0.9) ? other : topic] as const),
    ...maybe(random, 0.5, '--partitions', random.pick(['1', '2', '0', '-1'])),
    ...maybe(random, 0.2, '--replication-factor', random.pick(['1', '2', '0', '-1'])),
    ...maybe(random, 0.5, '--config', drawConfig(random).join('=')),
    ...maybe(random, 0.2, '--if-not-exists'),
  ],
  (random) => [
    ...(['topics', '--describe', '--topic', random.pick([topic, other])] as const),
    ...maybe(
      random,
      0.3,
      random.pick([
        '--topics-with-overrides',
        '--under-replicated-partitions',
        '--unavailable-partitions',
        '--under-min-isr-partitions',
        '--at-min-isr-partitions',
        '--if-exists',
      ]),
    ),
  ],
  (random) => [
    ...(['topics', '--alter', '--topic', random.pick([topic, other])] as const),
    ...['--partitions', random.pick(['1', '3', '4', '5', '0', '-1'])],
    ...maybe(random, 0.2, '--if-exists'),
  ],
  (random) => ['topics', '--delete', '--topic', other, ...maybe(random, 0.3, '--if-exists')],
  (random) => [
    ...(['configs', '--alter', '--topic', random.chance(0.9) ? topic : other] as const),
    ...['--add-config', drawConfig(random).join('=')],
    ...maybe(random, 0.2, '--delete-config', drawConfig(random)[0]),
  ],
  (random) => [
    ...(['configs', '--alter', '--entity-type', 'topics', '--entity-name', topic] as const),
    ...['--delete-config', drawConfig(random)[0]],
  ],
  (random) => [
    ...(['configs', '--describe', '--topic', random.chance(0.9) ? topic : other] as const),
    ...maybe(random, 0.3, '--all'),
  ],
  (random) => [
    'get-offsets',
    ...random.pick([
      ['--topic', topic],
      ['--topic', topic, '--partitions', random.pick(['0', '1,2', '7'])],
      ['--topic-partitions', `${topic}:${random.pick(['0', '1-', '-2', '0-2', '9'])}`],
    ]),
    ...maybe(
      random,
      0.7,
      '--time',
      random.pick(['-1', '-2', '-4', '-5', '-6', 'latest', 'earliest', '0', '1.5']),
    ),
  ],
  () => ['delete-records', '--offset-json-file', offsetsFile],
  (random) => [
    ...(['consumer-groups', '--reset-offsets', '--group', group] as const),
    ...random.pick([
      ['--topic', topic],
      ['--topic', `${topic}:${random.pick(['0', '1,2', '7'])}`],
      ['--all-topics'],
    ]),
    ...random.pick([
      ['--to-earliest'],
      ['--to-latest'],
      ['--to-current'],
      ['--to-offset', random.pick(['0', '4', '1000', '-1'])],
      ['--shift-by', random.pick(['1', '-2', '1000'])],
      ['--by-duration', 'PT1H'],
      ['--to-datetime', '2020-01-01T00:00:00.000'],
    ]),
    ...random.pick([['--execute'], ['--execute'], ['--dry-run'], ['--export'], []]),
  ],
  (random) => [
    ...(['consumer-groups', '--describe', '--group', group] as const),
    ...maybe(random, 0.4, random.pick(['--state', '--members', '--offsets'])),
    ...maybe(random, 0.2, '--verbose'),
  ],
  (random) => [
    ...(['consumer-groups', '--delete-offsets', '--group', group, '--topic'] as const),
    random.pick([topic, `${topic}:1`, other]),
  ],
  () => ['consumer-groups', '--delete', '--group', group],
]
