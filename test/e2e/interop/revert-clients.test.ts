/**
 * One consumer stays connected through a series of tests, with a revert before each, and must get
 * exactly each test's records. `JACKDAW_REVERTS=all` runs every setup at its full length.
 */
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import { SeededRandom } from '../../sim/random.ts'
import { mavenClasspath } from '../../support/apache-tools.ts'
import { clients, otherProgram } from '../../support/client-programs.ts'
import { javaProgram } from '../../support/java-process.ts'
import { type Command, end, type Running, start } from '../../support/processes.ts'
import { type Available, projectRoot, which } from '../../support/project.ts'
import { until } from '../../support/until.ts'

const prepare = (name: string) => (): Available<Command> => {
  const client = clients.find((candidate) => candidate.name === name)!.prepare()
  return client.ok ? { ok: true, value: otherProgram(client.value, 'printer') } : client
}

function prepareStreams(): Available<Command> {
  if (which('java') === null) return { ok: false, reason: 'no java on the PATH' }
  const folder = join(projectRoot, 'test', 'client-libraries', 'streams')
  const classpath = mavenClasspath(folder, 'streams')
  if (!classpath.ok) return classpath
  return { ok: true, value: javaProgram(join(folder, 'Printer.java'), classpath.value) }
}

const printers = [
  { name: 'Java, classic protocol', prepare: prepare('java-client-4.3'), args: ['classic'] },
  { name: 'Java, consumer protocol', prepare: prepare('java-client-4.3'), args: ['consumer'] },
  { name: 'Kafka Streams', prepare: prepareStreams, args: [] },
  ...['confluent-kafka', 'kafka-python', 'kafkajs', 'franz-go', 'sarama', 'kafka-go'].map(
    (name) => ({
      name,
      prepare: prepare(name),
      args: [],
    }),
  ),
]

const plain = { brokers: 1, hasSeeds: false, latencyMs: 0, tests: 12 }
const setups =
  process.env.JACKDAW_REVERTS === 'all'
    ? [
        { ...plain, title: 'an empty checkpoint', tests: 50 },
        { ...plain, title: 'seed records', hasSeeds: true },
        { ...plain, title: 'three brokers', brokers: 3 },
        { ...plain, title: '400 ms of latency', latencyMs: 400 },
      ]
    : [{ ...plain, title: 'seed records', hasSeeds: true, tests: 4 }]

const partitions = 3

// A build blocks this process, so none may run beside the tests.
const commands = new Map<string, Available<Command>>()
beforeAll(() => {
  for (const { name, prepare } of printers) commands.set(name, prepare())
}, 900_000)

describe.each(setups)('with $title', ({ brokers, hasSeeds, latencyMs, tests }) => {
  test.concurrent.for(printers)(
    `$name gets exactly the records of ${tests} tests`,
    async (printer, context) => {
      const command = commands.get(printer.name)!
      if (!command.ok) return context.skip(command.reason)
      const kafka = await startKafka({
        brokers,
        topics: { orders: { partitions, replicas: brokers } },
      })
      context.onTestFinished(() => kafka.stop())
      const startPrinter = (group: string) => {
        const args = [
          ...command.value.args,
          kafka.bootstrapServers,
          'orders',
          group,
          ...printer.args,
        ]
        const running = start({ ...command.value, args }, { timeoutMs: 600_000 })
        context.onTestFinished(async () => void (await end(running, 'SIGKILL')))
        return running
      }
      const expectLines = (running: Running, values: readonly string[]) =>
        until(() => {
          const lines = running.stdout().toString().split('\n').slice(0, -1)
          expect(lines.sort(), running.stderr().toString().slice(-2000)).toEqual(values.toSorted())
        })
      const sent: string[] = []
      const produce = async (label: string, targets: readonly number[]) => {
        const records = targets.map((partition, index) => ({
          value: `${label}/${index}`,
          partition,
        }))
        await kafka.produce('orders', records)
        const values = records.map(({ value }) => value)
        sent.push(...values)
        return values
      }

      if (!hasSeeds) await kafka.checkpoint()
      const first = await produce('first', [0, 1, 2, 0, 1, 2, 0])
      const connected = startPrinter('connected')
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
      await produce('gap', [0, 1, 2])
      await expectLines(connected, sent)
      await kafka.revert()
      const late = startPrinter('late')
      await expectLines(late, first)
      const last = await produce('last', [0, 1, 2])
      await expectLines(late, [...first, ...last])
      await expectLines(connected, sent)
    },
  )
})
