/** This broker's part of a revert. `client/checkpoints/revert.ts` drives the steps. */
import { pollUntil } from '../../host/clock.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { type EarlierProducers, findEarlierProducers, removeRange } from '../../log/remove-range.ts'
import { hasSavedRecords } from '../../log/saved-log.ts'
import type { prepareRevert } from '../../protocol/apis/prepare-revert.ts'
import type { revertLogs } from '../../protocol/apis/revert-logs.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isInternalTopic } from '../../protocol/names.ts'
import type { RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'
import type { RevertedRange } from './reverted-ranges.ts'

type Prepared = ResponseOf<typeof prepareRevert>
type Request = RequestOf<typeof revertLogs>
type Range = Request['partitions'][number]

function findReplica(
  { replicas }: Broker,
  topic: string,
  partition: number,
): HostedReplica | undefined {
  const hosted = replicas.ensure(topic, partition)
  return hosted?.log.offline ? undefined : hosted
}

export function describeLogs(broker: Broker): Pick<Prepared, 'savedLogs' | 'partitions'> {
  const { folder } = broker.checkpoints
  const savedLogs = (folder?.latest?.logs ?? []).map((saved) => {
    const log = findReplica(broker, saved.topic, saved.partition)?.log
    return {
      ...saved,
      hasLostRecords: log !== undefined && !hasSavedRecords(log, folder!.log(saved)),
    }
  })
  const partitions = [...broker.image.topicsByName.values()]
    .filter(({ name }) => !isInternalTopic(name))
    .flatMap(({ name: topic, id: topicId, partitions }) =>
      partitions.map(({ replicas }, partition) => {
        const hosted = findReplica(broker, topic, partition)
        const { logStartOffset = -1n, logEndOffset = -1n, epochs } = hosted?.log ?? {}
        return {
          topic,
          topicId,
          partition,
          replicas: [...replicas],
          isHosted: hosted !== undefined,
          isLeader: hosted?.leading ?? false,
          logStartOffset,
          logEndOffset,
          lastEpoch: epochs?.epochAt(logEndOffset - 1n) ?? -1,
        }
      }),
    )
  return { savedLogs, partitions }
}

const pollMs = 2

export async function removeRanges(
  broker: Broker,
  { takenAt, timeoutMs, partitions }: Request,
): Promise<void> {
  const { clock } = broker
  const deadline = clock.monotonic() + timeoutMs
  const removed: RevertedRange[] = []
  // No fetch may see a new log start without its range, so this must precede every wait.
  const noteRemoved = () => {
    if (removed.length > 0) broker.checkpoints.reverted?.add(removed.splice(0), broker.image)
  }
  for (const range of partitions) {
    const { topicId, partition, from, to } = range
    const find = () => {
      const hosted = findReplica(broker, range.topic, range.partition)
      return hosted?.log.topicId === range.topicId ? hosted : undefined
    }
    // The check and the removal must not be separated by an await.
    const tryToRemove = () => {
      const hosted = find()
      if (hosted !== undefined && !isReady(hosted, range)) return false
      if (hosted !== undefined) removeFromReplica(hosted, range, takenAt)
      const { leaderEpoch } = broker.image.topicsById.get(topicId)?.partitions[partition] ?? {}
      removed.push({ topicId, partition, from, to, takenAt, leaderEpoch })
      return true
    }
    if (tryToRemove()) continue
    noteRemoved()
    const waiting = { timeoutMs: deadline - clock.monotonic(), intervalMs: pollMs }
    if (await pollUntil(clock, tryToRemove, waiting)) continue
    throw new KafkaError(
      'REQUEST_TIMED_OUT',
      `${range.topic}-${range.partition} is still being replicated, moved or compacted`,
    )
  }
  noteRemoved()
}

/** A follower learns of the high watermark late, so the epoch shows that it has the records. */
function isReady({ log, leading }: HostedReplica, { to, lastEpoch }: Range): boolean {
  if (log.compacting || log.copying) return false
  if (leading) return log.highWatermark >= to
  return (
    log.logStartOffset >= to || (log.logEndOffset >= to && log.epochs.epochAt(to - 1n) >= lastEpoch)
  )
}

/** The seed records don't change, so they're only scanned once for each checkpoint. */
const seedProducers = new WeakMap<PartitionLog, { takenAt: bigint; producers: EarlierProducers }>()

function removeFromReplica({ log, leading }: HostedReplica, range: Range, takenAt: bigint): void {
  let seeds = seedProducers.get(log)
  if (seeds?.takenAt !== takenAt) {
    seeds = { takenAt, producers: findEarlierProducers(log, range.from) }
    seedProducers.set(log, seeds)
  }
  // Even below the log start the records must go, because a crash can move the start back.
  removeRange(log, range, seeds.producers)
  // Followers take the log start offset from their leader.
  if (leading && !range.hasSeeds) log.advanceLogStartOffset(range.to)
}
