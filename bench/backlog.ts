/**
 * Clients on librdkafka read a backlog from each broker. They pause for up to a second whenever
 * 100,000 records wait in their queue, so a quick broker can make them slow.
 *
 *   npm run bench -- backlog     ROUNDS=5 RECORDS=1000000 as the environment; ALONE=1: without Apache Kafka
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { clients } from '../test/support/client-programs.ts'
import type { Command } from '../test/support/processes.ts'
import { startBrokers } from './support/brokers-side-by-side.ts'
import { consumer, kcat, kinds, ours } from './support/contestants.ts'
import { measure, secondsOf, sideBySide } from './support/measure.ts'
import { each, print, row } from './support/table.ts'
import { measureCost, warmUp } from './support/warm-up.ts'

const rounds = Number(process.env.ROUNDS ?? 5)
const count = Number(process.env.RECORDS ?? 1_000_000)
/** Each topic gets the records `times` times. Only a long backlog shows the effect of pacing. */
const topics = [
  { topic: 'one', partitions: 1, times: 1, job: 'kcat' },
  { topic: 'six', partitions: 6, times: 1, job: 'kcat, 6 partitions' },
  { topic: 'long', partitions: 6, times: 5, job: 'kcat, 6 partitions, 5 times the records' },
]
const advised = 'queued.min.messages=1000000'

/** Arguments: address, topic, partitions, records, records for each call, work for each, settings. */
const pythonReader = `
import sys
from confluent_kafka import Consumer, TopicPartition
address, topic = sys.argv[1:3]
partitions, left, at_once, work = map(int, sys.argv[3:7])
settings = dict(each.split("=") for each in sys.argv[7:])
consumer = Consumer({"bootstrap.servers": address, "group.id": "bench", "enable.auto.commit": False, **settings})
consumer.assign([TopicPartition(topic, each, 0) for each in range(partitions)])
while left > 0:
    for record in consumer.consume(min(at_once, left), 10) if at_once > 1 else [consumer.poll(10)]:
        record.value()
        sum(range(work))
        left -= 1
`

type Reader = (address: string, settings: readonly string[]) => Command

const readers: [string, Reader][] = []
if (kcat !== null) {
  for (const { job, topic, times } of topics) readers.push([job, kcatOf(topic, times * count)])
}
const python = clients.find(({ name }) => name === 'confluent-kafka')!.prepare()
if (python.ok) {
  const { command } = python.value
  const of =
    (atOnce: number, work: number): Reader =>
    (address, settings) => ({
      command,
      args: ['-c', pythonReader, address, 'one', 1, count, atOnce, work, ...settings].map(String),
    })
  readers.push(['Python, poll', of(1, 0)], ['Python, consume', of(1000, 0)])
  readers.push(['Python, a slow application', of(1, 300)])
}

const folder = mkdtempSync(join(tmpdir(), 'bench-backlog-'))
const { brokers, stop } = await startBrokers()
try {
  await fill()
  const [, warmUpReader] = readers[0]!
  await warmUp((kind) => {
    const { pid, plain } = brokers[kind]!
    return measureCost([pid], () => measure(warmUpReader(plain, [advised])))
  })
  for (const [name, reader] of readers) {
    for (const settings of [[], [advised]]) {
      const read = await sideBySide(kinds, rounds, (kind) =>
        measure(reader(brokers[kind]!.plain, settings)),
      )
      row(`${[name, ...settings].join(', ')}, s`, each(read, secondsOf), 2)
    }
  }
} finally {
  await stop()
  rmSync(folder, { recursive: true, force: true })
}
print([`${count} records of 100 bytes; a ratio above 1: ours is better`])

function kcatOf(topic: string, count: number): Reader {
  return (address, settings) => {
    const { command, args } = consumer('kcat', address, topic, count)
    // With the count, kcat does not wait for a last, empty response.
    return { command, args: [...args, '-c', String(count), ...settings.flatMap((s) => ['-X', s])] }
  }
}

async function fill(): Promise<void> {
  const file = join(folder, 'lines.txt')
  const line = (_: unknown, i: number) => `${`${i} `.padEnd(99, 'the quick brown jackdaw ')}\n`
  writeFileSync(file, Array.from({ length: count }, line).join(''))
  for (const { plain } of Object.values(brokers)) {
    for (const { topic, partitions, times } of topics) {
      await measure(
        ours('topics', plain, ['--create', '--topic', topic, '--partitions', String(partitions)]),
      )
      for (let i = 0; i < times; i++) {
        await measure(ours('console-producer', plain, ['--topic', topic]), file)
      }
    }
  }
}
