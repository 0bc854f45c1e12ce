/**
 * The same clients against a warm broker of Jackdaw and of Apache Kafka. On a small machine the
 * client limits the elapsed time, so the broker's CPU time shows better what the broker can do.
 *
 *   npm run bench -- throughput    ROUNDS=5 RECORDS=2000000 JOBS=write,read-tls in the environment;
 *                                  ALONE=1: without Apache Kafka
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createTopics, deleteTopics } from '../src/client/admin/topics.ts'
import { orThrow } from '../src/client/result.ts'
import { run, runChecked } from '../test/support/processes.ts'
import { retryUntil } from '../test/support/retry-until.ts'
import { type BenchBroker, startBrokers } from './support/brokers-side-by-side.ts'
import { java, kcat, kinds, ours } from './support/contestants.ts'
import { javaProducerSpeed } from './support/java-producer.ts'
import { measure, residentMb } from './support/measure.ts'
import { each, print, row } from './support/table.ts'
import { withAdmin } from './support/three-brokers.ts'
import { addCpuRow, measureCost, warmSideBySide } from './support/warm-up.ts'

const rounds = Number(process.env.ROUNDS ?? 5)
const count = Number(process.env.RECORDS ?? 2_000_000)
const smallBatchCount = count / 10
const roundTrips = 3000

interface Job {
  readonly title: string
  readonly isAvailable: boolean
  /** The job that fills the topic before this one reads it. */
  readonly reads?: string
  run(broker: BenchBroker, topic: string): Promise<unknown>
}

const directory = mkdtempSync(join(tmpdir(), 'bench-throughput-'))
const allLines = writeLines('all.txt', count)
const someLines = writeLines('some.txt', smallBatchCount)
const orders = writeLines('orders.jsonl', count, formatOrder)
const authority = join(directory, 'authority.pem')

const jobs: Record<string, Job> = {
  write: kcatWrites(`kcat writes ${count} records`, allLines, false),
  'write-tls': kcatWrites(`kcat writes ${count} records over TLS`, allLines, true),
  'write-piped': pipeIntoKcat(`${count} JSON lines piped into kcat`, false),
  'write-piped-tls': pipeIntoKcat(`${count} JSON lines piped into kcat over TLS`, true),
  'write-small': kcatWrites(
    `kcat writes ${smallBatchCount} records in batches of 10`,
    someLines,
    false,
    'batch.num.messages=10',
  ),
  read: kcatReads(`kcat reads ${count} records`, false),
  'read-tls': kcatReads(`kcat reads ${count} records over TLS`, true),
  'read-piped': kcatReads(`kcat reads ${count} piped JSON lines`, false, 'write-piped'),
  'round-trip': {
    title: `${roundTrips} round trips with e2e-latency`,
    isAvailable: true,
    run: ({ plain }, topic) =>
      runChecked(
        ours('e2e-latency', plain, [
          ...['--topic', topic, '--num-records', String(roundTrips)],
          ...['--producer-acks', 'all', '--record-size', '100'],
        ]),
      ),
  },
  'write-java': {
    title: `kafka-producer-perf-test writes ${count / 2} records`,
    isAvailable: java.ok,
    run: ({ plain }, topic) => javaProducerSpeed(plain, topic, count / 2),
  },
}

const { brokers, certificate, stop } = await startBrokers({
  'offsets.topic.replication.factor': '1',
  // Deleted topics would otherwise fill the page cache, and be written to disk meanwhile.
  'log.segment.delete.delay.ms': '0',
})
try {
  writeFileSync(authority, certificate)
  for (const name of process.env.JOBS?.split(',') ?? Object.keys(jobs)) {
    if (jobs[name]!.isAvailable) await runJob(name, jobs[name]!)
  }
  const memory = Object.fromEntries(kinds.map((kind) => [kind, residentMb(brokers[kind]!.pid)]))
  row('broker memory after these jobs, MB', memory, 0)
} finally {
  await stop()
  rmSync(directory, { recursive: true, force: true })
}
print([
  `records of 100 bytes, JSON lines of about 60; medians of ${rounds} rounds; a ratio above 1: ours is better`,
])

async function runJob(name: string, job: Job): Promise<void> {
  for (const broker of job.reads ? Object.values(brokers) : []) {
    await createTopic(broker, name)
    await jobs[job.reads!]!.run(broker, name)
  }
  let runs = 0
  const costs = await warmSideBySide(rounds, async (kind) => {
    const broker = brokers[kind]!
    if (job.reads) return measureCost([broker.pid], () => job.run(broker, name))
    const topic = `${name}-${runs++}`
    await createTopic(broker, topic)
    const cost = await measureCost([broker.pid], () => job.run(broker, topic))
    await deleteTopic(broker, topic)
    return cost
  })
  for (const broker of job.reads ? Object.values(brokers) : []) await deleteTopic(broker, name)
  const seconds = each(costs, (cost) => cost.seconds)
  row(`${job.title}, s`, seconds, 2)
  addCpuRow(costs)
}

function kcatWrites(title: string, file: string, hasTls: boolean, ...settings: string[]): Job {
  return {
    title,
    isAvailable: kcat !== null,
    run: (broker, topic) =>
      runKcat(broker, hasTls, ['-P', '-t', topic, '-l', file], ['acks=all', ...settings]),
  }
}

function pipeIntoKcat(title: string, hasTls: boolean): Job {
  return {
    title,
    isAvailable: kcat !== null,
    run: (broker, topic) => runKcat(broker, hasTls, ['-P', '-t', topic], ['acks=all'], orders),
  }
}

/** With its default queue, kcat would spend most of the time in pauses. */
function kcatReads(title: string, hasTls: boolean, reads = 'write'): Job {
  const queue = ['queued.min.messages=10000000', 'queued.max.messages.kbytes=2000000']
  return {
    title,
    isAvailable: kcat !== null,
    reads,
    async run(broker, topic) {
      const args = ['-C', '-t', topic, '-o', 'beginning', '-q', '-c', String(count)]
      const { lines } = await runKcat(broker, hasTls, args, queue)
      if (lines !== count) throw new Error(`kcat has read ${lines} of ${count} records`)
    },
  }
}

function runKcat(
  broker: BenchBroker,
  hasTls: boolean,
  args: string[],
  settings: string[],
  pipedFile?: string,
) {
  const security = hasTls ? ['security.protocol=ssl', `ssl.ca.location=${authority}`] : []
  const options = [...security, ...settings].flatMap((setting) => ['-X', setting])
  const address = hasTls ? broker.secure : broker.plain
  return measure({ command: 'kcat', args: ['-b', address, ...args, ...options] }, pipedFile)
}

async function createTopic({ plain }: BenchBroker, name: string): Promise<void> {
  await withAdmin({ bootstrap: plain }, async (admin) => {
    orThrow((await createTopics(admin, [{ name, partitions: 1 }])).get(name)!)
  })
  // A client that finds no leader would back off, and Apache's broker learns of a topic late.
  await retryUntil(
    () => run(ours('get-offsets', plain, ['--topic', name])),
    ({ code }) => code === 0,
  )
}

async function deleteTopic({ plain }: BenchBroker, name: string): Promise<void> {
  await withAdmin({ bootstrap: plain }, async (admin) => {
    orThrow((await deleteTopics(admin, [name])).get(name)!)
  })
}

function writeLines(name: string, lineCount: number, format = formatText): string {
  const path = join(directory, name)
  const line = (_: unknown, i: number) => `${format(i)}\n`
  writeFileSync(path, Array.from({ length: lineCount }, line).join(''), { flush: true })
  return path
}

function formatText(i: number): string {
  return `${i} `.padEnd(100, 'the quick brown jackdaw ')
}

function formatOrder(i: number): string {
  return JSON.stringify({ id: i, customer: `customer-${i % 997}`, total: (i % 50_000) / 100 })
}
