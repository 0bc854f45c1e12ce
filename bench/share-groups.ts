/**
 * Records a second through a share group, beside Apache Kafka, and the memory of the brokers. The
 * workers accept each portion with their next fetch and do not decode it, so that the brokers set
 * the pace.
 *
 *   npm run bench -- share-groups       RECORDS=5000000 RUN_SECONDS=1.5 ROUNDS=3 as the environment;
 *                                       ALONE=1: without Apache Kafka
 */
import { describeTopics } from '../src/client/admin/describe-topics.ts'
import { alterShareGroupOffsets } from '../src/client/admin/share-groups.ts'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { Cluster } from '../src/client/cluster.ts'
import { orThrow } from '../src/client/result.ts'
import { shareFetch } from '../src/protocol/apis/share-fetch.ts'
import { encodeBatch } from '../src/protocol/batch/encode.ts'
import { errorName } from '../src/protocol/errors.ts'
import type { Connection } from '../src/wire/connection.ts'
import { connect } from '../test/support/one-broker.ts'
import { retryUntil, retryUntilSuccess } from '../test/support/retry-until.ts'
import { createTopic, sendBatches } from '../test/support/send-batches.ts'
import { type BenchBroker, startBrokers } from './support/brokers-side-by-side.ts'
import { kinds } from './support/contestants.ts'
import { residentMb, sideBySide } from './support/measure.ts'
import { print, row } from './support/table.ts'

const seconds = Number(process.env.RUN_SECONDS ?? 1.5)
const rounds = Number(process.env.ROUNDS ?? 3)
const partitions = Array.from({ length: 10 }, (_, index) => index)
/** About as many as fit into the default `batch.size` of producers. */
const recordsPerBatch = 125
const batchesPerPartition = Math.ceil(
  Number(process.env.RECORDS ?? 5_000_000) / partitions.length / recordsPerBatch,
)
const recordsPerPartition = batchesPerPartition * recordsPerBatch
const topic = 'jobs'
const accept = 1

interface Job {
  readonly workers: number
  readonly maxRecords: number
  readonly shareAcquireMode: number
}

/** What the workers of one run have in common. */
interface Total {
  accepted: number
  /** The workers without a response. The time counts when all sessions are open. */
  starting: number
  began: number
  deadline: number
}

/** The defaults of Kafka's share consumer, and `record_limit` for jobs that take long. */
const portions = [
  { maxRecords: 500, shareAcquireMode: 0 },
  { maxRecords: 10, shareAcquireMode: 1 },
]
const jobs = portions.flatMap((each) => [1, 10, 100].map((workers) => ({ workers, ...each })))

let groups = 0
const { brokers, stop } = await startBrokers({
  'offsets.topic.replication.factor': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
})
try {
  for (const kind of kinds) await fill(brokers[kind]!)
  memory('broker before the first worker, MB')
  // Before this, the brokers compile their code.
  for (const kind of kinds) for (const job of [...jobs, ...jobs]) await run(brokers[kind]!, job)
  memory('broker after the warm-up, MB')
  for (const job of jobs) {
    const speeds = await sideBySide(kinds, rounds, (kind) => run(brokers[kind]!, job))
    const workers = job.workers === 1 ? '1 worker' : `${job.workers} workers`
    row(`${workers}, ${job.maxRecords} records at a time, records/s`, speeds, 0, 'more')
  }
  memory('broker after all this, MB')
} finally {
  await stop()
}
print([
  `records of 100 bytes in ${partitions.length} partitions`,
  `medians of ${rounds} rounds; a ratio above 1: ours is better`,
])

function memory(job: string): void {
  row(job, Object.fromEntries(kinds.map((kind) => [kind, residentMb(brokers[kind]!.pid)])), 0)
}

async function fill({ plain }: BenchBroker): Promise<void> {
  const connection = await connect(plain)
  await createTopic(connection, topic, { partitions: partitions.length })
  const records = Array(recordsPerBatch).fill({ key: null, value: Buffer.alloc(100, 'x') })
  const batch = encodeBatch({ baseTimestamp: BigInt(Date.now()) }, records)
  for (let i = 0; i < batchesPerPartition; i++) {
    await retryUntilSuccess(
      () => sendBatches(connection, topic, ...partitions.map(() => batch)),
      (answers) => answers.map(({ errorCode }) => errorCode),
    )
  }
  connection.close()
}

/** A new group works until the time is over, or one of the partitions ends. */
async function run({ plain }: BenchBroker, job: Job): Promise<number> {
  const groupId = `workers-${++groups}`
  const topicId = await newGroup(plain, groupId)
  const connections: Connection[] = []
  for (let i = 0; i < job.workers; i++) connections.push(await connect(plain))
  const total: Total = { accepted: 0, starting: job.workers, began: 0, deadline: Infinity }
  const ended = connections.map((connection, index) => {
    // As Kafka's assignor spreads them.
    const turn = Math.min(job.workers, partitions.length)
    const assigned = partitions.filter((partition) => partition % turn === index % turn)
    return work(connection, { ...job, groupId, topicId, memberId: `w${index}`, assigned }, total)
  })
  // The other workers may be waiting for records.
  await Promise.race(ended)
  const speed = (total.accepted * 1000) / (performance.now() - total.began)
  await Promise.all(ended)
  for (const connection of connections) connection.close()
  return speed
}

/** Creates a group that starts at the beginning. Returns the id of the topic. */
async function newGroup(address: string, groupId: string): Promise<string> {
  const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
  const offsets = partitions.map((partition) => ({ topic, partition, offset: 0n }))
  try {
    await retryUntil(
      () => alterShareGroupOffsets(cluster, groupId, offsets),
      (result) => result.ok && [...result.value.values()].every(({ ok }) => ok),
    )
    return orThrow((await describeTopics(cluster, [topic])).get(topic)!).topicId!
  } finally {
    cluster.close()
  }
}

async function work(
  connection: Connection,
  worker: Job & { groupId: string; topicId: string; memberId: string; assigned: number[] },
  total: Total,
): Promise<void> {
  const { groupId, topicId, memberId, assigned, maxRecords, shareAcquireMode } = worker
  type Range = { firstOffset: bigint; lastOffset: bigint }
  let held = assigned.map((partitionIndex) => ({
    partitionIndex,
    acquiredRecords: [] as readonly Range[],
  }))
  for (let epoch = 0; performance.now() < total.deadline; epoch++) {
    const named = held.map(({ partitionIndex, acquiredRecords }) => ({
      partitionIndex,
      acknowledgementBatches: acquiredRecords.map(({ firstOffset, lastOffset }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [accept],
      })),
    }))
    const { errorCode, responses } = await connection.call(shareFetch, {
      groupId,
      memberId,
      shareSessionEpoch: epoch,
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 50 << 20,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode,
      isRenewAck: false,
      topics: named.length === 0 ? [] : [{ topicId, partitions: named }],
      forgottenTopicsData: [],
    })
    const answers = responses[0]?.partitions ?? []
    const error =
      errorCode || answers.map((p) => p.errorCode || p.acknowledgeErrorCode).find(Boolean)
    if (error) throw new Error(`a ShareFetch has failed with ${errorName(error)}`)
    for (const { firstOffset, lastOffset } of held.flatMap((each) => each.acquiredRecords)) {
      total.accepted += Number(lastOffset - firstOffset) + 1
      if (Number(lastOffset) === recordsPerPartition - 1) total.deadline = 0
    }
    if (epoch === 0 && --total.starting === 0) {
      total.accepted = 0
      total.began = performance.now()
      total.deadline = Math.min(total.deadline, total.began + seconds * 1000)
    }
    held = answers.filter(({ acquiredRecords }) => acquiredRecords.length > 0)
  }
}
