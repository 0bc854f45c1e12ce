/**
 * The follower's side of an incremental fetch session (KIP-227). The first request names all
 * replicas. Later ones name only those whose offsets or epoch have changed, and nobody looks at the
 * others. So the cost of a fetch depends on the records, and not on the number of replicas.
 */
import { zeroUuid } from '../../base/uuid.ts'
import type { fetch } from '../../protocol/apis/fetch.ts'
import type { RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Settings } from '../configs/settings.ts'
import type { HostedReplica } from './hosted-replica.ts'

type Request = RequestOf<typeof fetch>
type Topic = Request['topics'][number]

/**
 * A replica as the leader knows it from the last request. The response is only valid for this epoch
 * and offset.
 */
export interface RequestedReplica {
  readonly hosted: HostedReplica
  readonly leaderEpoch: number
  readonly fetchOffset: bigint
  readonly logStartOffset: bigint
  readonly highWatermark: bigint
}

export interface FetchRequestOptions {
  readonly replica: Request['replicaState']
  readonly settings: Settings
  /** The time until another replica is due for a retry; null if there is none. */
  readonly waitMsMax: number | null
}

const initialEpoch = 0
const epochMax = 2 ** 31 - 1

export class FollowerSession {
  /** 0: the leader keeps no session for this follower. */
  #id = 0
  #epoch = initialEpoch
  /** The replicas that the next request is for. */
  readonly #due = new Set<HostedReplica>()
  /** The replicas that may differ from the last request. */
  readonly #changed = new Set<HostedReplica>()
  readonly #requested = new Map<HostedReplica, RequestedReplica>()
  readonly #byPartition = new Map<string, RequestedReplica>()

  /** The number of replicas that the next request is for. */
  get size(): number {
    return this.#due.size
  }

  /** Fetches for this replica from now on. Call this again when the replica has changed. */
  include(hosted: HostedReplica): void {
    this.#due.add(hosted)
    this.#changed.add(hosted)
  }

  exclude(hosted: HostedReplica): void {
    this.#due.delete(hosted)
    this.#changed.add(hosted)
  }

  request({ replica, settings, waitMsMax }: FetchRequestOptions): Request {
    if (this.#epoch === initialEpoch) {
      this.#requested.clear()
      this.#byPartition.clear()
    }
    const changed = this.#epoch === initialEpoch ? [...this.#due] : [...this.#changed]
    this.#changed.clear()
    const waitMs = settings.get('replica.fetch.wait.max.ms')
    return {
      // Version 15 replaced this field by replicaState (KIP-903).
      replicaId: -1,
      replicaState: replica,
      maxWaitMs: Math.min(waitMs, Math.ceil(waitMsMax ?? waitMs)),
      minBytes: settings.get('replica.fetch.min.bytes'),
      maxBytes: settings.get('replica.fetch.response.max.bytes'),
      isolationLevel: 0,
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: this.#changes(changed, settings.get('replica.fetch.max.bytes')),
      forgottenTopicsData: this.#forget(changed),
      rackId: '',
      clusterId: null,
    }
  }

  /** Call this with each response without an error. */
  answered({ sessionId }: Pick<ResponseOf<typeof fetch>, 'sessionId'>): void {
    this.#id = sessionId
    if (sessionId === 0) this.#epoch = initialEpoch
    else this.#epoch = this.#epoch === epochMax ? 1 : this.#epoch + 1
  }

  /**
   * Call this after a request that failed. The leader may have seen it or not, so the next request
   * begins a new session.
   */
  restart(): void {
    this.#epoch = initialEpoch
  }

  find(topicId: string, partition: number): RequestedReplica | undefined {
    return this.#byPartition.get(partitionKey(topicId, partition))
  }

  #changes(changed: readonly HostedReplica[], partitionMaxBytes: number): Topic[] {
    const topics = new Map<string, Topic>()
    for (const hosted of changed) {
      if (!this.#due.has(hosted) || isCurrent(this.#requested.get(hosted), hosted)) continue
      const { log, state } = hosted
      const { topicId, partition, logStartOffset, logEndOffset: fetchOffset } = log
      const { leaderEpoch, highWatermark } = state
      const requested = { hosted, leaderEpoch, fetchOffset, logStartOffset, highWatermark }
      this.#requested.set(hosted, requested)
      this.#byPartition.set(partitionKey(topicId, partition), requested)
      const topic = topics.get(topicId) ?? { topic: log.topic, topicId, partitions: [] }
      topics.set(topicId, topic)
      topic.partitions.push({
        partition,
        currentLeaderEpoch: leaderEpoch,
        fetchOffset,
        lastFetchedEpoch: findLastFetchedEpoch(hosted),
        logStartOffset,
        partitionMaxBytes,
        replicaDirectoryId: zeroUuid,
        highWatermark,
      })
    }
    return [...topics.values()]
  }

  /** Removes the replicas that are not due from the session. */
  #forget(changed: readonly HostedReplica[]): Request['forgottenTopicsData'] {
    const topics = new Map<string, Request['forgottenTopicsData'][number]>()
    for (const hosted of changed) {
      if (this.#due.has(hosted) || !this.#requested.delete(hosted)) continue
      const { topic: name, topicId, partition } = hosted.log
      const key = partitionKey(topicId, partition)
      // Another replica of the partition may have taken its place in this request.
      if (this.#byPartition.get(key)?.hosted !== hosted) continue
      this.#byPartition.delete(key)
      const topic = topics.get(topicId) ?? { topic: name, topicId, partitions: [] }
      topics.set(topicId, topic)
      topic.partitions.push(partition)
    }
    return [...topics.values()]
  }
}

/**
 * A log whose records were all deleted has no last epoch, and with −1 the leader doesn't compare
 * the logs. After an unclean election it may have new records before this log's start. Claiming the
 * first epoch takes the replica back to the earliest offset at which they can begin.
 */
function findLastFetchedEpoch({ log, mayHaveDiverged }: HostedReplica): number {
  if (log.logEndOffset === 0n) return -1
  const epoch = log.epochs.epochAt(log.logEndOffset - 1n)
  const isEmpty = log.logStartOffset === log.logEndOffset
  return epoch < 0 && isEmpty && mayHaveDiverged ? 0 : epoch
}

function isCurrent(requested: RequestedReplica | undefined, { log, state }: HostedReplica) {
  return (
    requested !== undefined &&
    requested.fetchOffset === log.logEndOffset &&
    requested.leaderEpoch === state.leaderEpoch &&
    requested.highWatermark === state.highWatermark &&
    requested.logStartOffset === log.logStartOffset
  )
}

const partitionKey = (topicId: string, partition: number): string => `${topicId}/${partition}`
