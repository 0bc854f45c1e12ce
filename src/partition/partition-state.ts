/** What a broker knows of one partition that it replicates, and of the other replicas. */

export type Role = 'offline' | 'leading' | 'following'

/** What a leader knows of a follower. */
export interface Follower {
  logEndOffset: bigint
  logStartOffset: bigint
  /** When the follower last had the whole log of the leader, on the monotonic clock, or `never`. */
  caughtUpAt: number
  /** The leader's log end offset when it received the follower's last fetch. */
  lastFetchLeaderEnd: bigint
  lastFetchAt: number
  /** The broker epoch of the follower's last fetch; −1: it has not fetched yet. */
  brokerEpoch: bigint
  /**
   * Whether the controller would accept it as in-sync: its broker is alive, is not shutting down,
   * and has not restarted since its last fetch.
   */
  isEligible: boolean
}

export const never = Number.NEGATIVE_INFINITY

export interface Partition {
  readonly brokerId: number
  role: Role
  leaderId: number
  leaderEpoch: number
  partitionEpoch: number
  replicas: readonly number[]
  /** The in-sync replicas that the controller has committed. */
  inSync: readonly number[]
  /**
   * The in-sync replicas that this leader has proposed to the controller, until it answers. They
   * count for the high watermark, but not for `min.insync.replicas`.
   */
  proposed: readonly number[] | null
  /** `min.insync.replicas`, but never more than there are replicas. */
  minInSync: number
  /** `replica.lag.time.max.ms`. */
  lagTimeMaxMs: number
  followers: Map<number, Follower>
  logEndOffset: bigint
  /**
   * Where this leader's epoch began. A follower must reach this offset before it can be in sync.
   */
  epochStartOffset: bigint
  highWatermark: bigint
}
