/**
 * How long an empty fetch waits with `jackdaw.early.fetch`. A consumer can't close before its open
 * fetch is answered, and the protocol allows a response before the end of the wait. A group's member
 * then fetches again, but other programs may take the response for a timeout or for the end of the
 * partition. In doubt, a fetch therefore waits as long as it has asked to.
 */

export interface EmptyFetch {
  readonly maxWaitMs: number
  readonly minBytes: number
  /** The time since the connection's first fetch after its last records. */
  readonly idleMs: number
  readonly hasHadRecords: boolean
  /** A quota or an injected fault may apply. Additional fetches would change its effect. */
  readonly isRestricted: boolean
}

/** A fetch doesn't name its member, so these count only those with the fetch's client ID. */
export interface PartitionReaders {
  /** The members to which the partition is assigned, as far as this broker knows. */
  readonly members: number
  /** The connections that fetch the partition, including that of this fetch. */
  readonly connections: number
}

const waitMsMin = 20
/** Gives a new member the time to send its own fetch, which exposes one that only resembles it. */
const firstWaitMsMin = 100
/** Limits an idle connection to two fetches a second. */
const waitMsMax = 500
/** Ending a wait this short gains little, and changes how many records the next poll returns. */
const shortWaitMsMax = 1000
/** A client that asks for more doesn't expect an empty response. */
const requestedMsMax = 60_000

export type FetchLimits = Pick<EmptyFetch, 'maxWaitMs' | 'minBytes'>

export const mayEndEarly = ({ maxWaitMs, minBytes }: FetchLimits): boolean =>
  minBytes <= 1 && maxWaitMs > shortWaitMsMax && maxWaitMs <= requestedMsMax

/** The wait of a member's fetch. It grows while the connection is idle. */
export function chooseWaitMs(fetch: EmptyFetch): number {
  const { maxWaitMs, idleMs, hasHadRecords, isRestricted } = fetch
  if (!mayEndEarly(fetch) || isRestricted) return maxWaitMs
  const waitMs = Math.max(idleMs, hasHadRecords ? waitMsMin : firstWaitMsMin)
  return Math.min(Math.ceil(waitMs), waitMsMax)
}

/** Whether members account for every connection that reads one of a fetch's partitions. */
export const isFromMember = (partitions: readonly PartitionReaders[]): boolean =>
  partitions.length > 0 && partitions.every(({ members, connections }) => connections <= members)
