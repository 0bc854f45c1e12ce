/** What a screen has seen of a cluster. It's plain data, from which `listFindings` concludes. */
import type { LocalEvidence, LocalProcess } from '../../client/local-evidence.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { Judgment } from '../judgment.ts'
import type { Unknown } from '../tally.ts'
import type { Replicas } from './partitions.ts'

export interface Evidence {
  /** Null unless this is the local cluster. */
  readonly local: LocalEvidence | null
  /** Whether the brokers have answered a request for metadata. */
  readonly contact: 'answered' | Unknown | Failure
  /** The brokers that the cluster lists, or that it should list. */
  readonly brokers: readonly BrokerEvidence[]
  /** Null until the quorum has been checked. */
  readonly quorum: Judgment | null
  readonly topics: readonly TopicEvidence[]
  /** The log directories that brokers have reported as unusable. */
  readonly disks?: readonly DiskEvidence[]
}

export interface Failure {
  /** Whether no broker responds. Otherwise one has responded with an error. */
  readonly isSilent: boolean
  /** Empty if it would add nothing. */
  readonly message: string
}

export interface BrokerEvidence {
  readonly id: number
  readonly state: LocalProcess['state'] | 'fenced' | 'unreachable'
  /** Set if it hasn't answered a request, but isn't known to be down. */
  readonly isLate?: boolean
  /** The error that it has returned instead of its groups. */
  readonly listingError?: string | undefined
  /** The error that it keeps returning instead of some offsets. */
  readonly offsetsError?: string | undefined
}

export interface TopicEvidence {
  readonly name: string
  readonly isInternal: boolean
  /** `min.insync.replicas`. Absent if it's unknown, or wasn't needed. */
  readonly minIsr?: number | undefined
  readonly partitions: readonly (Replicas & { readonly partition: number })[]
}

export interface DiskEvidence {
  readonly brokerId: number
  readonly path: string
  /** Absent if the broker doesn't say whether the disk is full or has failed. */
  readonly isFull?: boolean
}

/** A disk with less room than the largest batch that a topic accepts by default counts as full. */
const roomMinBytes = 1n << 20n

/** From a response to DescribeLogDirs. A size is null or negative if the broker doesn't tell it. */
export interface LogDirectory {
  readonly path: string
  readonly error: { readonly error: ErrorName } | null
  readonly totalBytes: bigint | null
  readonly usableBytes: bigint | null
}

export const listUnusableDisks = (
  brokerId: number,
  directories: readonly LogDirectory[],
): DiskEvidence[] =>
  directories.flatMap(({ path, error, totalBytes, usableBytes }): DiskEvidence[] => {
    if (error !== null) return error.error === 'KAFKA_STORAGE_ERROR' ? [{ brokerId, path }] : []
    // A broker without a disk of its own may report zero for both.
    const isMeasured = (totalBytes ?? 0n) > 0n && usableBytes !== null && usableBytes >= 0n
    return isMeasured && usableBytes < roomMinBytes ? [{ brokerId, path, isFull: true }] : []
  })

/** Whether a local broker runs, but is missing from the brokers that a socket's metadata lists. */
export const isFencedProcess = (
  { id, state, servesClients }: LocalProcess,
  listed: Pick<ReadonlySet<number>, 'has'>,
): boolean => state === 'running' && servesClients && !listed.has(id)
