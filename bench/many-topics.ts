/**
 * The stop and the start of one broker with many topics.
 *
 *   npm run bench -- many-topics      TOPICS=1000,10000 ROUNDS=3 as the environment;
 *                                     ALONE=1: without Apache Kafka
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createTopics } from '../src/protocol/apis/create-topics.ts'
import { metadata } from '../src/protocol/apis/metadata.ts'
import { produce } from '../src/protocol/apis/produce.ts'
import { encodeBatch } from '../src/protocol/batch/encode.ts'
import { code } from '../src/protocol/errors.ts'
import type { Kind } from '../test/support/launch-node.ts'
import type { OneBroker } from '../test/support/one-broker.ts'
import { retryUntilSuccess } from '../test/support/retry-until.ts'
import { text } from '../test/support/sample-records.ts'
import { kinds } from './support/contestants.ts'
import { ended, killAll, started, timeoutMs } from './support/log-jobs.ts'
import { cpuSeconds, residentMb } from './support/measure.ts'
import { print, row } from './support/table.ts'

const counts = (process.env.TOPICS ?? '10000').split(',').map(Number)
const rounds = Number(process.env.ROUNDS ?? 1)
const topicsPerRequest = 1000
/** Brokers of tests look after their logs several times a second. These are Kafka's defaults. */
const settings = {
  'log.cleaner.backoff.ms': '15000',
  'log.initial.task.delay.ms': '30000',
  'log.flush.start.offset.checkpoint.interval.ms': '60000',
  'log.retention.check.interval.ms': '300000',
}
const folder = mkdtempSync(join(process.env.BENCH_FOLDER ?? tmpdir(), 'bench-many-topics-'))

interface Measured {
  readonly seconds: number
  readonly cpu: number
}

type Job = 'stop' | 'start' | 'stopAfterRecords' | 'startAfterRecords'
type Runs = Record<Job, Measured[]> & { readonly memoryMb: number[] }

try {
  for (const count of counts) {
    const found: Partial<Record<Kind, Runs>> = {}
    for (const kind of kinds) found[kind] = await runsOf(kind, count)
    report(count, found)
  }
} finally {
  await killAll()
  rmSync(folder, { recursive: true, force: true })
}
print(['a ratio above 1: ours is better'])

async function runsOf(kind: Kind, count: number): Promise<Runs> {
  const root = join(folder, `${kind}-${count}`)
  const runs: Runs = {
    ...{ stop: [], start: [], stopAfterRecords: [], startAfterRecords: [] },
    memoryMb: [],
  }
  let broker = await started(root, kind, settings)
  await createAll(broker, count)
  // The first stop writes the files of new partitions.
  await ended(broker, 'stop')
  broker = (await start(root, kind, count)).broker
  for (let round = 0; round < rounds; round++) {
    runs.stop.push(await stop(broker))
    const idle = await start(root, kind, count)
    runs.start.push(idle)
    await writeToAll(idle.broker, count)
    runs.stopAfterRecords.push(await stop(idle.broker))
    const again = await start(root, kind, count)
    runs.startAfterRecords.push(again)
    runs.memoryMb.push(residentMb(again.broker.pid()!))
    broker = again.broker
  }
  await ended(broker, 'stop')
  rmSync(root, { recursive: true, force: true })
  return runs
}

/** From the signal to the end of the process. */
async function stop(broker: OneBroker): Promise<Measured> {
  const pid = broker.pid()!
  const before = cpuSeconds(pid)
  let after = before
  // A process that has ended has no figures any more.
  const timer = setInterval(() => {
    const used = cpuSeconds(pid)
    if (used > after) after = used
  }, 10)
  const began = performance.now()
  await ended(broker, 'stop')
  clearInterval(timer)
  return { seconds: (performance.now() - began) / 1000, cpu: after - before }
}

/** From the launch until every topic has a leader. */
async function start(
  root: string,
  kind: Kind,
  count: number,
): Promise<Measured & { broker: OneBroker }> {
  const began = performance.now()
  const broker = await started(root, kind, settings)
  const request = { topics: null, allowAutoTopicCreation: false }
  await retryUntilSuccess(
    () => broker.connection.call(metadata, request, { version: 12, timeoutMs }),
    ({ topics }) => [
      topics.length < count ? code('LEADER_NOT_AVAILABLE') : 0,
      ...topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode)),
    ],
  )
  const seconds = (performance.now() - began) / 1000
  return { broker, seconds, cpu: cpuSeconds(broker.pid()!) }
}

function portions(count: number): string[][] {
  return Array.from({ length: Math.ceil(count / topicsPerRequest) }, (_, portion) => {
    const from = portion * topicsPerRequest
    const size = Math.min(topicsPerRequest, count - from)
    return Array.from({ length: size }, (_, index) => `topic-${from + index}`)
  })
}

async function createAll({ connection }: OneBroker, count: number): Promise<void> {
  for (const names of portions(count)) {
    const topics = names.map((name) => {
      return { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
    })
    const request = { topics, timeoutMs, validateOnly: false }
    const response = await connection.call(createTopics, request, { version: 7, timeoutMs })
    const refused = response.topics.find(({ errorCode }) => errorCode !== 0)
    if (refused !== undefined) throw new Error(`${refused.name}: ${refused.errorMessage}`)
  }
}

async function writeToAll({ connection }: OneBroker, count: number): Promise<void> {
  const record = { key: text('k'), value: text('v'), timestamp: BigInt(Date.now()) }
  const partitionData = [{ index: 0, records: encodeBatch({}, [record]) }]
  for (const names of portions(count)) {
    const topicData = names.map((name) => ({ name, partitionData }))
    await retryUntilSuccess(
      () =>
        connection.call(produce, { acks: -1, timeoutMs, topicData }, { version: 12, timeoutMs }),
      ({ responses }) =>
        responses.flatMap(({ partitionResponses }) =>
          partitionResponses.map(({ errorCode }) => errorCode),
        ),
    )
  }
}

function report(count: number, found: Partial<Record<Kind, Runs>>): void {
  const topics = `${count.toLocaleString('en')} topics`
  const jobs: [Job, string][] = [
    ['stop', 'stop without new records'],
    ['start', 'start without new records'],
    ['stopAfterRecords', 'stop after a record in each'],
    ['startAfterRecords', 'start after a record in each'],
  ]
  const figures = (view: (runs: Runs) => number[]) =>
    Object.fromEntries(Object.entries(found).map(([kind, runs]) => [kind, view(runs)]))
  for (const [job, name] of jobs) {
    const seconds = figures((runs) => runs[job].map((run) => run.seconds))
    row(`${topics}, ${name}, s`, seconds, 2)
    row(
      '   processor time of the broker, s',
      figures((runs) => runs[job].map((run) => run.cpu)),
      2,
    )
  }
  row(
    `${topics}, memory of the broker, MB`,
    figures(({ memoryMb }) => memoryMb),
    0,
  )
}
