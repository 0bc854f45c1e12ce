import { lowWatermarkOf } from '../../partition/partition.ts'
import { deleteRecords } from '../../protocol/apis/delete-records.ts'
import { code, type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { isInternalTopic } from '../../protocol/names.ts'
import type { Broker } from '../broker.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'
import { type Call, handler } from './handler.ts'

const upToHighWatermark = -1n

interface Deletion {
  readonly error: ErrorName | 'NONE'
  readonly lowWatermark: bigint
}

/** The leader deletes at once. The response waits until all live replicas have done so. */
export default handler(deleteRecords, async (broker, { topics, timeoutMs }, call) => ({
  topics: await Promise.all(
    topics.map(async ({ name, partitions }) => {
      // As in Kafka, the last offset counts if a partition is named twice.
      const offsets = new Map(partitions.map((each) => [each.partitionIndex, each.offset]))
      const deletion = [...offsets].map(async ([partitionIndex, offset]) => {
        const wanted = { name, partitionIndex, offset, timeoutMs }
        const { error, lowWatermark } = await deleteRecordsBefore(broker, wanted, call)
        return { partitionIndex, lowWatermark, errorCode: code(error) }
      })
      return { name, partitions: await Promise.all(deletion) }
    }),
  ),
}))

interface Wanted {
  readonly name: string
  readonly partitionIndex: number
  readonly offset: bigint
  readonly timeoutMs: number
}

function deleteRecordsBefore(
  broker: Broker,
  { name, partitionIndex, offset, timeoutMs }: Wanted,
  { disconnected }: Call,
): Promise<Deletion> | Deletion {
  const known = broker.image.topicsByName.get(name)?.partitions[partitionIndex]
  if (known !== undefined && isInternalTopic(name)) return failed('INVALID_TOPIC_EXCEPTION')
  const hosted = broker.replicas.leader(name, partitionIndex)
  if (typeof hosted === 'string') return failed(hosted)
  const { log } = hosted
  const policies = broker.settings.cleanupPolicies(name)
  // Consumers of a compacted topic depend on the last value of every key.
  if (policies.includes('compact') && !policies.includes('delete')) {
    return failed('POLICY_VIOLATION')
  }
  const target = offset === upToHighWatermark ? log.highWatermark : offset
  if (target < 0n || target > log.highWatermark) return failed('OFFSET_OUT_OF_RANGE')
  try {
    log.advanceLogStartOffset(target)
  } catch (error) {
    if (error instanceof KafkaError) return failed(error.error)
    throw error
  }
  return deletedEverywhere(broker, hosted, { target, timeoutMs, disconnected })
}

/** Waits until all live replicas have deleted the records, or for at most `timeoutMs`. */
function deletedEverywhere(
  broker: Broker,
  hosted: HostedReplica,
  {
    target,
    timeoutMs,
    disconnected,
  }: { target: bigint; timeoutMs: number; disconnected: AbortSignal },
): Promise<Deletion> | Deletion {
  const first = progressOf(broker, hosted)
  if (isDone(first, target)) return first
  return new Promise((resolve) => {
    const end = (deletion: Deletion) => {
      removeListener()
      cancel()
      disconnected.removeEventListener('abort', expire)
      resolve(deletion)
    }
    const expire = () => end({ ...first, error: 'REQUEST_TIMED_OUT' })
    const removeListener = hosted.onChange(() => {
      const now = progressOf(broker, hosted)
      if (isDone(now, target)) end(now)
    })
    const cancel = broker.clock.schedule(timeoutMs, expire)
    disconnected.addEventListener('abort', expire)
    if (disconnected.aborted) expire()
  })
}

const isDone = ({ error, lowWatermark }: Deletion, target: bigint): boolean =>
  error !== 'NONE' || lowWatermark >= target

function progressOf({ image }: Broker, hosted: HostedReplica): Deletion {
  if (hosted.log.offline) return failed('KAFKA_STORAGE_ERROR')
  if (!hosted.leading) return failed('NOT_LEADER_OR_FOLLOWER')
  const isAlive = (id: number) => image.brokers.get(id)?.fenced === false
  const lowWatermark = lowWatermarkOf(hosted.state, hosted.log.logStartOffset, isAlive)
  return { error: 'NONE', lowWatermark }
}

const failed = (error: ErrorName): Deletion => ({ error, lowWatermark: -1n })
