/**
 * Situations in which a broker or the tool itself ends before its time. Here the tools have
 * processes of their own. When exactly they meet the failure differs from run to run, so what they
 * deliver is judged by the guarantees that Apache's tool keeps.
 */
import type { SeededRandom } from '../sim/random.ts'
import { apacheCommand } from '../support/apache-tools.ts'
import { jackdawCommand, startJackdaw } from '../support/jackdaw-cluster.ts'
import { connect } from '../support/one-broker.ts'
import { type Command, type Finished, type Running, run, start } from '../support/processes.ts'
import { read } from '../support/read-broker.ts'
import { retryUntil } from '../support/retry-until.ts'
import { createTopic } from '../support/send-batches.ts'
import { type Maker, makers } from '../support/tools-and-brokers.ts'
import { drawOptions, runTool, type Situation, type Stage, typed, withOutput } from './situation.ts'

export function failing(name: string, random: SeededRandom): Situation {
  const kinds = [killedBroker, endedProducer, endedConsumer, unreadErrors, unreadRecords]
  return random.pick(kinds)(name, random)
}

const timeoutMs = 120_000

const commandOf = (maker: Maker, tool: string, args: readonly string[]): Command =>
  (maker === 'apache' ? apacheCommand(`kafka-${tool}`, args) : jackdawCommand(tool, args))!

const linesFrom = (first: number, count: number): string =>
  Array.from({ length: count }, (_, i) => `${first + i}\n`).join('')

/** A broker is killed and starts again while both tools send to it. */
function killedBroker(_name: string, random: SeededRandom): Situation {
  const acks = random.pick(['0', '1', 'all', 'all'])
  const isWhole = random.chance(0.5)
  const counts = [random.pick([50, 20_000]), random.pick([0, 50]), random.pick([0, 50, 20_000])]
  const args = [
    ...['--request-required-acks', acks],
    ...drawOptions(random, [
      [0.3, 'enable.idempotence', 'false'],
      [0.3, '--compression-codec', 'gzip', 'zstd'],
      [0.3, '--timeout', '0', '100'],
      [0.2, '--batch-size', '500', '100000'],
    ]),
  ]
  const total = counts.reduce((sum, each) => sum + each, 0)
  const isIdempotent = acks === 'all' && !args.includes('enable.idempotence=false')
  const [before = 0, down = 0, after = 0] = counts
  // Without acks, a tool loses what it sends before it has noticed that the connection is gone.
  const isProbed = acks === '0' && down > 0
  return {
    commands: [
      'topics $B --create --topic t',
      `console-producer $B --topic t ${typed(args)}`,
      `# lines 1 to ${before}; kill -9 the broker ${isWhole ? 'when it has them all' : 'at its first record'}`,
      ...(isProbed ? [`# the line ${probe}, until the tool says that it can't connect`] : []),
      `# ${down} more lines; start the broker; ${after} more lines`,
    ],
    async play() {
      const cluster = await startJackdaw()
      let connection = await connect(cluster.bootstrap)
      try {
        for (const maker of makers) await createTopic(connection, maker)
        const tools = makers.map((maker) => {
          const to = ['--bootstrap-server', cluster.bootstrap, '--topic', maker]
          return openTool(commandOf(maker, 'console-producer', [...to, ...args]))
        })
        const write = (text: string) => {
          for (const { child } of tools) child.stdin!.write(text)
        }
        write(linesFrom(1, before))
        for (const maker of makers) await received(connection, maker, isWhole ? before : 1)
        connection.close()
        await cluster.kill(1)
        for (const tool of isProbed ? tools : []) await probeUntilNoticed(tool)
        write(linesFrom(before + 1, down))
        await cluster.startBroker(1)
        write(linesFrom(before + down + 1, after))
        for (const { child } of tools) child.stdin!.end()
        connection = await connect(cluster.bootstrap)
        const outcomes = await Promise.all(
          makers.map(async (maker, i) => {
            const ended = await tools[i]!.finished
            const came = (await received(connection, maker, 0)).map(Number)
            const missing = total - new Set(came.filter((line) => line !== probe)).size
            const breaches: string[] = []
            if (missing > 0 && (acks !== '0' || isWhole))
              breaches.push(`${missing} records are missing`)
            if (isIdempotent && came.length > new Set(came).size)
              breaches.push('records came twice')
            if (isIdempotent && !isRising(came)) breaches.push('records came in another order')
            return { ended, breaches }
          }),
        )
        return judged(outcomes)
      } finally {
        connection.close()
        await cluster.stop()
      }
    },
  }
}

/** A line that may be lost. */
const probe = 0

async function probeUntilNoticed(tool: Running): Promise<void> {
  await retryUntil(
    async () => {
      tool.child.stdin!.write(`${probe}\n`)
      return tool.stderr().toString()
    },
    (stderr) => stderr.includes('could not be established'),
  )
}

/** A signal ends console-producer while its input is open and its last batch waits for more. */
function endedProducer(name: string, random: SeededRandom): Situation {
  const signal = random.pick(['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
  const lines = 10_000
  const args = [
    '--timeout',
    '50000',
    ...drawOptions(random, [[0.5, '--request-required-acks', '0', '1']]),
  ]
  return {
    commands: [
      'topics $B --create --topic t',
      `{ seq 1 ${lines}; sleep 99; } | console-producer $B --topic t ${typed(args)}`,
      `# ${signal} after the last line`,
    ],
    async play(stages) {
      const outcome = async (maker: Maker) => {
        const { address, connection } = stages[maker]
        const topic = `${name}-${maker}`
        await createTopic(connection, topic)
        const to = ['--bootstrap-server', address, '--topic', topic]
        const tool = openTool(commandOf(maker, 'console-producer', [...to, ...args]))
        tool.child.stdin!.write(linesFrom(1, lines))
        await received(connection, topic, 1)
        // Nothing tells when the tool has read its last lines.
        await new Promise((resolve) => setTimeout(resolve, 1000))
        tool.child.kill(signal)
        const ended = await tool.finished
        const came = await received(connection, topic, 0)
        const isAll = came.length === lines && isRising(came.map(Number))
        return { ended, breaches: isAll ? [] : [`${came.length} records of ${lines} came`] }
      }
      return judged(await Promise.all(makers.map(outcome)))
    },
  }
}

/** A signal ends a member of a group, and the next member goes on. */
function endedConsumer(name: string, random: SeededRandom): Situation {
  const signal = random.pick(['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
  const [before, after] = [random.pick([10, 20_000]), 10]
  const args = [
    '--from-beginning',
    ...drawOptions(random, [
      [0.3, 'group.protocol', 'consumer'],
      [0.3, 'max.poll.records', '1', '7'],
      [0.2, 'auto.commit.interval.ms', '10'],
    ]),
  ]
  return {
    commands: [
      `topics $B --create --topic t; seq 1 ${before} | console-producer $B --topic t`,
      `console-consumer $B --topic t --group g ${typed(args)}  # ${signal} after its first lines`,
      `seq ${before + 1} ${before + after} | console-producer $B --topic t`,
      'console-consumer $B --topic t --group g --max-messages …  # as many as are left',
    ],
    async play(stages) {
      const outcome = async (maker: Maker) => {
        const stage = stages[maker]
        const topic = `${name}-${maker}`
        await createTopic(stage.connection, topic)
        await send(stage, topic, linesFrom(1, before))
        const words = ['--bootstrap-server', stage.address, '--topic', topic, '--group', topic]
        const tool = openTool(commandOf(maker, 'console-consumer', [...words, ...args]))
        await tool.outputs((text) => text.includes('\n1\n') || text.startsWith('1\n'), timeoutMs)
        tool.child.kill(signal)
        const ended = await tool.finished
        await send(stage, topic, linesFrom(before + 1, after))
        const seen = ended.stdout.toString()
        const left = before + after - (seen.split('\n').length - 1)
        const limit = ['--max-messages', String(left), '--timeout-ms', '30000']
        const next = await runTool(maker, 'console-consumer', [...words, ...args, ...limit])
        const isAll = seen + next.stdout === linesFrom(1, before + after)
        const breach = `the first printed ${before + after - left} lines, and the next began with ${next.stdout.split('\n')[0]}`
        return { ended, breaches: isAll ? [] : [breach] }
      }
      return judged(await Promise.all(makers.map(outcome)))
    },
  }
}

/** Nobody reads the errors of console-producer after the first one. */
function unreadErrors(name: string, random: SeededRandom): Situation {
  const lines = 50_000
  const bad = 1 + random.below(lines - 1)
  const input = `seq 1 ${lines} | sed 's/.*/k:&/; ${bad}s/k:/NULL:/'`
  const args = [
    ...['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:'],
    ...['--reader-property', 'null.marker=NULL'],
    ...drawOptions(random, [[0.5, '--request-required-acks', '1']]),
  ]
  const rest = '2> >(head -n 1 > /dev/null)'
  return {
    commands: [
      'topics $B --create --topic t --config cleanup.policy=compact',
      `${input} | console-producer $B --topic t ${typed(args)} ${rest}`,
    ],
    async play(stages) {
      const outcome = async (maker: Maker) => {
        const { address, connection } = stages[maker]
        const topic = `${name}-${maker}`
        await createTopic(connection, topic, { configs: { 'cleanup.policy': 'compact' } })
        const to = ['--bootstrap-server', address, '--topic', topic]
        const command = commandOf(maker, 'console-producer', [...to, ...args])
        const ended = await run(inBash(`${input} | "$@" ${rest}`, command), { timeoutMs })
        const came = new Set((await received(connection, topic, 0)).map(Number))
        const missing = Array.from({ length: lines }, (_, i) => i + 1).filter((i) => !came.has(i))
        const isNear = missing.every((each) => Math.abs(each - bad) < batchRecordsMax)
        return {
          ended,
          breaches: isNear ? [] : [`lines ${missing[0]} to ${missing.at(-1)} are missing`],
        }
      }
      return judged(await Promise.all(makers.map(outcome)))
    },
  }
}

/** A batch has 16 KiB, and a record of these at least 9 bytes. */
const batchRecordsMax = 2000

/** The reader of console-consumer's output goes away. */
function unreadRecords(name: string, random: SeededRandom): Situation {
  const [lines, read] = [50_000, random.pick([1, 3, 4000])]
  const args = ['--from-beginning', ...drawOptions(random, [[0.3, '--group', name]])]
  return {
    commands: [
      `topics $B --create --topic t; seq 1 ${lines} | console-producer $B --topic t`,
      `console-consumer $B --topic t ${typed(args)} | head -n ${read}`,
    ],
    async play(stages) {
      const outcome = async (maker: Maker) => {
        const stage = stages[maker]
        const topic = `${name}-${maker}`
        await createTopic(stage.connection, topic)
        await send(stage, topic, linesFrom(1, lines))
        const words = ['--bootstrap-server', stage.address, '--topic', topic]
        const command = commandOf(maker, 'console-consumer', [...words, ...args])
        const line = `"$@" | head -n ${read}; exit \${PIPESTATUS[0]}`
        const ended = await run(inBash(line, command), { timeoutMs })
        const isRight = ended.stdout.toString() === linesFrom(1, read)
        return { ended, breaches: isRight ? [] : [`it printed ${ended.stdout.subarray(0, 100)}`] }
      }
      return judged(await Promise.all(makers.map(outcome)))
    },
  }
}

/** A command line in which `"$@"` stands for the command. */
const inBash = (line: string, { command, args, env }: Command): Command => ({
  command: 'bash',
  args: ['-c', line, 'bash', command, ...args],
  ...(env && { env }),
})

const openTool = (command: Command): Running => start(command, { keepStdinOpen: true, timeoutMs })

async function send({ address }: Stage, topic: string, text: string): Promise<void> {
  const to = ['--bootstrap-server', address, '--topic', topic]
  await runTool('jackdaw', 'console-producer', to, Buffer.from(text))
}

/** The values of a topic with one partition, as soon as there are so many. */
async function received(
  connection: Stage['connection'],
  topic: string,
  count: number,
): Promise<string[]> {
  const records = await retryUntil(
    () => read(connection, topic, 0, 0n),
    ({ length }) => length >= count,
  )
  return records.map(({ text }) => JSON.parse(text)[1])
}

const isRising = (numbers: readonly number[]) =>
  numbers.every((each, i) => i === 0 || each > numbers[i - 1]!)

type Judged = { ended: Finished /** The broken guarantees. */; breaches: string[] }

/** What Jackdaw's tool does and Apache's does not. The outcomes are in the order of `makers`. */
function judged([apache, jackdaw]: readonly Judged[]): string[] {
  const faults = apache!.breaches.length === 0 ? jackdaw!.breaches : []
  const outcomes = [apache!, jackdaw!].map(({ ended }) => ({
    code: ended.code,
    stdout: ended.stdout.toString(),
    stderr: ended.stderr.toString(),
  }))
  return withOutput([...faults], outcomes[0]!, outcomes[1]!)
}
