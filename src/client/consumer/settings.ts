import type { IsolationLevel } from '../admin/offsets.ts'

/** Where to begin without a committed offset, or when the position is no longer in the log. */
export type OffsetReset = 'earliest' | 'latest' | 'none' | { readonly ageMs: bigint }

/** Names and defaults are those of Kafka's configurations. */
export type ConsumerSettings = {
  groupId: string | null
  groupInstanceId: string | null
  groupProtocol: 'classic' | 'consumer'
  /** `range`, `roundrobin`, `sticky`, `cooperative-sticky`, the preferred one first. */
  assignors: readonly string[]
  /** The assignor of the coordinator, with the protocol `consumer`. */
  groupRemoteAssignor: string | null
  autoOffsetReset: OffsetReset
  /**
   * With `latest`, records that count as the group's lag are still read: those after a position that
   * was deleted, and those of a partition without a commit in a topic that has one.
   */
  readsLag: boolean
  enableAutoCommit: boolean
  autoCommitIntervalMs: number
  isolationLevel: IsolationLevel
  fetchMinBytes: number
  fetchMaxBytes: number
  fetchMaxWaitMs: number
  maxPartitionFetchBytes: number
  /** A partition is fetched ahead until so many bytes are in its buffer. */
  prefetchBytes: number
  /**
   * The application reads the records of a run only until it is over. Their memory is then used for
   * later responses.
   */
  reusesMemory: boolean
  /**
   * What happens when a topic is deleted. `drain` returns the fetched records, and `drop` discards
   * them. Both then move on to the next topic of that name. `stay` is for a read up to fixed
   * offsets, which mean nothing in another topic.
   */
  onDeletion: 'drain' | 'drop' | 'stay'
  /** Nobody else can be in the group, so a partition that comes back keeps its position. */
  isOnlyMember: boolean
  checkCrcs: boolean
  allowAutoCreateTopics: boolean
  excludeInternalTopics: boolean
  clientRack: string
  sessionTimeoutMs: number
  heartbeatIntervalMs: number
  maxPollIntervalMs: number
  /** How long to wait for a rebalance before looking for the coordinator again. Null for `maxPollIntervalMs`. */
  joinTimeoutMs: number | null
  defaultApiTimeoutMs: number
}

export type ConsumerOptions = Partial<ConsumerSettings>

export function consumerSettings(
  options: ConsumerOptions,
  { defaultApiTimeoutMs }: { defaultApiTimeoutMs: number },
): ConsumerSettings {
  return {
    groupId: null,
    groupInstanceId: null,
    groupProtocol: 'classic',
    assignors: ['range', 'cooperative-sticky'],
    groupRemoteAssignor: null,
    autoOffsetReset: 'latest',
    readsLag: false,
    enableAutoCommit: true,
    autoCommitIntervalMs: 5000,
    isolationLevel: 'read_uncommitted',
    fetchMinBytes: 1,
    fetchMaxBytes: 50 * 1024 * 1024,
    fetchMaxWaitMs: 500,
    maxPartitionFetchBytes: 1024 * 1024,
    prefetchBytes: 4 * 1024 * 1024,
    reusesMemory: false,
    onDeletion: 'drain',
    isOnlyMember: false,
    checkCrcs: true,
    allowAutoCreateTopics: true,
    excludeInternalTopics: true,
    clientRack: '',
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 3000,
    maxPollIntervalMs: 300_000,
    joinTimeoutMs: null,
    defaultApiTimeoutMs,
    ...options,
  }
}
