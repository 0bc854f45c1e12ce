// @module-tag slow-file
/**
 * One consumer stays connected through a series of tests, with a revert before each, and must get
 * exactly each test's records. `npm run test:all` runs every setup at its full length.
 */

import { join } from 'node:path'
import { beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import { SeededRandom } from '../../sim/random.ts'
import { mavenClasspath } from '../../support/apache-tools.ts'
import { clients, otherProgram } from '../../support/client-programs.ts'
import { javaProgram } from '../../support/java-process.ts'
import { runsAll } from '../../support/level.ts'
import { type Command, end, type Running, start } from '../../support/processes.ts'
import { type Available, projectRoot, which } from '../../support/project.ts'
import { until } from '../../support/until.ts'

type Program = 'printer' | 'copier'

const prepare =
  (name: string) =>
  (program: Program): Available<Command> => {
    const client = clients.find((candidate) => candidate.name === name)!.prepare()
    return client.ok ? { ok: true, value: otherProgram(client.value, program) } : client
  }

function prepareStreams(program: Program): Available<Command> {
  if (which('java') === null) return { ok: false, reason: 'no java on the PATH' }
  const folder = join(projectRoot, 'test', 'client-libraries', 'streams')
  const classpath = mavenClasspath(folder, 'streams')
  if (!classpath.ok) return classpath
  const source = join(folder, program === 'printer' ? 'Printer.java' : 'Copier.java')
  return { ok: true, value: javaProgram(source, classpath.value) }
}

const printers = [
  { name: 'Java, classic protocol', prepare: prepare('java-client-4.3'), args: ['classic'] },
  { name: 'Java, consumer protocol', prepare: prepare('java-client-4.3'), args: ['consumer'] },
  { name: 'Kafka Streams', prepare: prepareStreams, args: [] },
  ...[
    'confluent-kafka',
    'kafka-python',
    'aiokafka',
    'kafkajs',
    'franz-go',
    'sarama',
    'kafka-go',
  ].map((name) => ({
    name,
    prepare: prepare(name),
    args: [],
  })),
]

const plain = { brokers: 1, hasSeeds: false, latencyMs: 0, tests: 12 }
const setups = runsAll
  ? [
      { ...plain, title: 'an empty checkpoint', tests: 50 },
      { ...plain, title: 'seed records', hasSeeds: true },
      { ...plain, title: 'three brokers', brokers: 3 },
      { ...plain, title: '400 ms of latency', latencyMs: 400 },
    ]
  : [{ ...plain, title: 'seed records', hasSeeds: true, tests: 4 }]
const rounds = runsAll ? 5 : 2
/** All printers, or in CI the named ones. */
const sample = (...names: string[]) =>
  printers.filter(({ name }) => runsAll || names.includes(name))
// kafka-go has no transactional producer.
const copiers = sample().filter(({ name }) => name !== 'kafka-go')

const partitions = 3

// A build blocks this process, so none may run beside the tests.
const commands = new Map<string, Available<Command>>()
beforeAll(() => {
  for (const { name, prepare } of printers) commands.set(`${name} printer`, prepare('printer'))
  for (const { name, prepare } of copiers) commands.set(`${name} copier`, prepare('copier'))
}, 900_000)

const readLines = (running: Running) => running.stdout().toString().split('\n').slice(0, -1)
/** Values that start with "unread" may or may not reach a consumer. */
const expectLines = (running: Running, values: readonly string[]) =>
  until(() => {
    const lines = readLines(running).filter((line) => !line.startsWith('unread'))
    expect(lines.sort(), running.stderr().toString().slice(-2000)).toEqual(values.toSorted())
  })

async function begin(
  printer: (typeof printers)[number],
  context: TestContext,
  { brokers = 1, program = 'printer' }: { brokers?: number; program?: Program } = {},
) {
  const command = commands.get(`${printer.name} ${program}`)!
  if (!command.ok) return context.skip(command.reason)
  const orders = { partitions, replicas: brokers }
  const topics = { orders, ...(program === 'copier' && { copies: orders }) }
  const kafka = await startKafka({ brokers, topics })
  context.onTestFinished(() => kafka.stop())
  const sent: string[] = []
  return {
    kafka,
    sent,
    startPrinter(group: string, mode = '') {
      const args = [...command.value.args, kafka.bootstrapServers, 'orders', group, ...printer.args]
      const env = { ...command.value.env, PRINTER: mode }
      const running = start({ ...command.value, args, env }, { timeoutMs: 600_000 })
      context.onTestFinished(async () => void (await end(running, 'SIGKILL')))
      return running
    },
    async produce(label: string, targets: readonly number[] = [0, 1, 2]) {
      const records = targets.map((partition, index) => ({ value: `${label}/${index}`, partition }))
      await kafka.produce('orders', records)
      const values = records.map(({ value }) => value)
      if (label !== 'unread') sent.push(...values)
      return values
    },
  }
}

describe.each(setups)('with $title', ({ brokers, hasSeeds, latencyMs, tests }) => {
  test.concurrent.for(printers)(
    `$name gets exactly the records of ${tests} tests`,
    async (printer, context) => {
      const { kafka, sent, startPrinter, produce } = await begin(printer, context, { brokers })
      if (!hasSeeds) await kafka.checkpoint()
      const first = await produce('first', [0, 1, 2, 0, 1, 2, 0])
      const connected = startPrinter('connected', hasSeeds ? 'seeds' : '')
      await expectLines(connected, sent)
      if (hasSeeds) await kafka.checkpoint()
      if (latencyMs > 0) await kafka.fail({ slowMs: latencyMs })
      const random = new SeededRandom(tests)
      const pick = (limit: number) => Math.floor(random.number() * limit)
      for (let index = 0; index < tests; index++) {
        await kafka.revert()
        await produce(
          `test ${index}`,
          Array.from({ length: 1 + pick(5) }, () => pick(partitions)),
        )
        await expectLines(connected, sent)
      }
      // kafka-go loses its position at a batch without records, on Apache Kafka too.
      if (!hasSeeds || printer.name === 'kafka-go') return

      // Only a consumer that starts before the gap has to cross it.
      await produce('gap')
      await expectLines(connected, sent)
      await kafka.revert()
      const late = startPrinter('late')
      await expectLines(late, first)
      const last = await produce('last')
      await expectLines(late, [...first, ...last])
      await expectLines(connected, sent)
    },
  )
})

describe.each(runsAll ? ['earliest', 'latest'] : ['latest'])(
  'with unread records and %s',
  (mode) => {
    test.concurrent.for(sample('aiokafka', 'confluent-kafka', 'franz-go'))(
      '$name gets the records of each test, and so does a new consumer',
      async (printer, context) => {
        const { kafka, sent, startPrinter, produce } = await begin(printer, context)
        await kafka.checkpoint()
        const connected = startPrinter('connected', mode)
        await until(async () => {
          await produce('unread')
          expect(new Set(readLines(connected)).size).toBe(partitions)
        })
        const leaveUnread = async () => {
          connected.child.kill('SIGSTOP')
          // The first ones answer the fetches that are waiting.
          for (let count = 0; count < 3; count++) await produce('unread')
          await kafka.revert()
        }
        for (let round = 0; round < rounds; round++) {
          await leaveUnread()
          // In one partition, the consumer finds no record until the next round.
          await produce(`test ${round}`, [round % partitions, (round + 1) % partitions])
          connected.child.kill('SIGCONT')
          await expectLines(connected, sent)
        }
        await leaveUnread()
        connected.child.kill('SIGCONT')
        const late = startPrinter('late')
        const first = await produce('first', [0])
        await expectLines(late, first)
        await expectLines(late, [...first, ...(await produce('last'))])
        await expectLines(connected, sent)
        expect(readLines(late)).toHaveLength(4)
      },
    )
  },
)

test.concurrent.for(sample().filter(({ name }) => name === 'kafka-go'))(
  'a new reader of $name skips the records that the last one of its group left unread',
  async (printer, context) => {
    const { kafka, startPrinter, produce } = await begin(printer, context)
    await kafka.checkpoint()
    for (let round = 0; round < 3; round++) {
      const reader = startPrinter('readers')
      // It crosses the removed records in two partitions before they have new ones.
      const first = await produce(`first ${round}`, [round])
      await expectLines(reader, first)
      await expectLines(reader, [...first, ...(await produce(`last ${round}`))])
      await end(reader, 'SIGKILL')
      await produce('left')
      await kafka.revert()
    }
  },
)

// KafkaJS and kafka-go have no static membership.
const notStatic = /kafkajs|kafka-go/
test.concurrent.for(sample('confluent-kafka').filter(({ name }) => !notStatic.test(name)))(
  'a static member of $name that each test starts and ends reads the seed records each time',
  async (printer, context) => {
    const { kafka, startPrinter, produce } = await begin(printer, context)
    const seeds = await produce('seed')
    await kafka.checkpoint()
    // In the consumer protocol, a killed member keeps its instance ID until it expires.
    const signal = printer.name.includes('consumer protocol') ? 'SIGTERM' : 'SIGKILL'
    for (let round = 0; round < rounds; round++) {
      const member = startPrinter('static', 'static')
      await expectLines(member, seeds)
      await end(member, signal, 90_000)
      await kafka.revert()
    }
  },
)

test.concurrent.for(copiers)(
  'an exactly-once application of $name copies exactly the records of each test',
  async (printer, context) => {
    const { kafka, sent, startPrinter, produce } = await begin(printer, context, {
      program: 'copier',
    })
    await kafka.checkpoint()
    const application = startPrinter('application')
    for (let round = 0; round < 12; round++) {
      const values = await produce(`test ${round}`)
      await expectLines(application, sent)
      // After an uncommitted read, the revert can meet an open transaction.
      const options = { count: values.length, committedOnly: round % 2 === 1, timeoutMs: 90_000 }
      const copies = await kafka.records('copies', options)
      expect(copies.map(({ value }) => value).sort()).toEqual(values)
      await kafka.revert()
    }
  },
)
