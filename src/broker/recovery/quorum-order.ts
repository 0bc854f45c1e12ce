/**
 * How a local cluster goes on when no majority of its voters can vote. Each leaderless node
 * publishes its standing. `jackdaw start` compares them, stops the nodes, and leaves each an order
 * outside its log directory. The node with the best log becomes the only voter in a new epoch, and
 * the others rejoin it.
 */
import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from '../../log/directories/checked-json.ts'
import type { ReplicaKey } from '../../raft/voters.ts'

/** The offset is a text, because JSON has no 64-bit integers. */
export interface LogPosition {
  readonly lastEpoch: number
  readonly endOffset: string
}

export interface Standing {
  readonly directoryId: string
  /** False if the node may have forgotten a vote or a record. */
  readonly canVote: boolean
  /** The highest epoch in any of its files, including its order. */
  readonly epoch: number
  /** The end of the intact prefix of its log. */
  readonly log: LogPosition
  /** Whether that prefix is all of its log. */
  readonly isWhole: boolean
  /** The most that it can have acknowledged. Null if that is unknown. */
  readonly acknowledged: LogPosition | null
  /** Empty if it doesn't know them. */
  readonly voters: readonly ReplicaKey[]
}

export interface LeadOrder {
  readonly kind: 'lead'
  readonly epoch: number
  /** The order only counts for the log that was compared. */
  readonly log: LogPosition
  readonly mayHaveLost: boolean
  /** For the report. */
  readonly cause: string
}

export interface RejoinOrder {
  readonly kind: 'rejoin'
  /** `keep` the log, or `replace` it once there is a leader. Null after that is done. */
  readonly log: 'keep' | 'replace' | null
  readonly isVoter: boolean
  /**
   * The epoch in which another node takes over. If this node takes over later, it must skip that
   * one's epochs. Absent if no takeover caused the order, or if an earlier release wrote it.
   */
  readonly epoch?: number
  readonly cause: string
}

export type QuorumOrder = LeadOrder | RejoinOrder

export const readOrder = (disk: Disk, path: string): QuorumOrder | null =>
  readChecked<QuorumOrder>(disk, path)

export function writeOrder(disk: Disk, path: string, order: QuorumOrder): void {
  disk.replaceFile(path, formatChecked(order))
}

/** Negative if the first log is less up to date (Raft §5.4.1). */
export const comparePositions = (one: LogPosition, other: LogPosition): number =>
  one.lastEpoch - other.lastEpoch || Number(BigInt(one.endOffset) - BigInt(other.endOffset))
