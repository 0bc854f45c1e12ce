/**
 * Fetch positions from before a rollback.
 *
 * A consumer that knows leader epochs (KIP-320) notices that records are gone, and continues where
 * they began. Other consumers get OFFSET_OUT_OF_RANGE for their old position, even if the log is as
 * long as before. They then ask for the first or the last offset. The answer is the place where the
 * records began. With the true answer they would read old records again, or miss new ones.
 */
import type { HostedReplica } from '../replication/hosted-replica.ts'

interface Position {
  readonly offset: bigint
  /** The end of the log during that fetch. Reading can't have taken the client any further. */
  readonly logEndOffset: bigint
  /** The number of rollbacks of the partition when the client fetched from there. */
  readonly rollbacks: number
  /** When the client first got an error for this position. */
  readonly refusedAt?: number
}

/** Where the log ended after a rollback. */
interface End {
  /** The first rollback of the partition has number 1. */
  readonly rollback: number
  readonly offset: bigint
}

/** An OFFSET_OUT_OF_RANGE that was the answer to a connection's latest fetch. */
interface Refusal {
  readonly client: string
  /** Where the client continues. Null if its position is past the end for an unknown reason. */
  readonly resetOffset: bigint | null
  readonly expiresAt: number
}

export interface Reader {
  readonly clientHost: string
  readonly clientId: string | null
  /** Stands for the connection. */
  readonly disconnected: AbortSignal
}

/**
 * A client asks for the offset within this time, if at all. After it, a client that insists on its
 * position may fetch from there.
 */
const resetWithinMs = 1000

export class OldPositions {
  readonly #clock: { monotonic(): number }
  readonly #positions = new WeakMap<AbortSignal, WeakMap<HostedReplica, Position>>()
  /** In ascending order. A rollback to a lower offset, or to the same, replaces those before it. */
  readonly #ends = new WeakMap<HostedReplica, readonly End[]>()
  readonly #refusals = new WeakMap<HostedReplica, Map<AbortSignal, Refusal>>()

  constructor(clock: { monotonic(): number }) {
    this.#clock = clock
  }

  rolledBack(hosted: HostedReplica): void {
    const ends = this.#ends.get(hosted) ?? []
    const end = { rollback: rollbacksIn(ends) + 1, offset: hosted.log.logEndOffset }
    this.#ends.set(hosted, [...ends.filter(({ offset }) => offset < end.offset), end])
  }

  /**
   * Called for each fetch without a leader epoch. Returns whether a rollback has removed the
   * records before this offset since the client's last fetch.
   */
  isGone(reader: Reader, hosted: HostedReplica, offset: bigint): boolean {
    const resetOffset = this.#trackPosition(reader, hosted, offset)
    if (resetOffset === null && offset <= hosted.log.logEndOffset) {
      this.#refusals.get(hosted)?.delete(reader.disconnected)
      return false
    }
    const expiresAt = this.#clock.monotonic() + resetWithinMs
    const refusal = { client: identifyClient(reader), resetOffset, expiresAt }
    this.#refusals.set(hosted, this.#pruneRefusals(hosted).set(reader.disconnected, refusal))
    return resetOffset !== null
  }

  /**
   * Like `isGone`, for a fetch that was already waiting. That fetch ends without records instead of
   * an error, because a client that prefetches may not look at the response for a long time.
   */
  hasGoneWhileWaiting(reader: Reader, hosted: HostedReplica, offset: bigint): boolean {
    const before = this.#positions.get(reader.disconnected)?.get(hosted)
    if (before !== undefined && this.#findCut(hosted, before, offset) !== null) return true
    this.#trackPosition(reader, hosted, offset)
    return false
  }

  /** Records a position. Returns where the client continues if it is gone, and otherwise null. */
  #trackPosition(reader: Reader, hosted: HostedReplica, offset: bigint): bigint | null {
    const positions =
      this.#positions.get(reader.disconnected) ?? new WeakMap<HostedReplica, Position>()
    this.#positions.set(reader.disconnected, positions)
    const before = positions.get(hosted)
    const rollbacks = rollbacksIn(this.#ends.get(hosted) ?? [])
    positions.set(hosted, { offset, logEndOffset: hosted.log.logEndOffset, rollbacks })
    if (before === undefined) return null
    const cut = this.#findCut(hosted, before, offset)
    if (cut === null) return null
    const now = this.#clock.monotonic()
    const refusedAt = before.refusedAt ?? now
    if (now - refusedAt > resetWithinMs) return null
    // A client may handle the error of one partition at a time, and repeat the others.
    positions.set(hosted, { ...before, offset, refusedAt })
    return cut
  }

  /** Where a rollback has cut the log since an earlier fetch, if that is below `offset`. */
  #findCut(hosted: HostedReplica, before: Position, offset: bigint): bigint | null {
    // Any other offset comes from a seek or a new assignment.
    if (offset < before.offset || offset > before.logEndOffset) return null
    const end = this.#ends.get(hosted)?.find(({ rollback }) => rollback > before.rollbacks)
    return end !== undefined && end.offset < offset ? end.offset : null
  }

  #pruneRefusals(hosted: HostedReplica): Map<AbortSignal, Refusal> {
    const refusals = this.#refusals.get(hosted) ?? new Map<AbortSignal, Refusal>()
    const now = this.#clock.monotonic()
    for (const [disconnected, { expiresAt }] of refusals) {
      if (disconnected.aborted && expiresAt <= now) refusals.delete(disconnected)
    }
    return refusals
  }

  /** Whether a consumer has lost its position in this partition, and has no new one yet. */
  hasLostReader(hosted: HostedReplica): boolean {
    return this.#pruneRefusals(hosted).size > 0
  }

  /** Where the client continues after OFFSET_OUT_OF_RANGE. Null if it did not get that error. */
  takeReset(reader: Reader, hosted: HostedReplica): bigint | null {
    const refusals = this.#refusals.get(hosted)
    if (refusals === undefined) return null
    const own = refusals.get(reader.disconnected)
    refusals.delete(reader.disconnected)
    // Some clients fetch over a separate connection. That refusal stays until the next fetch,
    // because this request may come from an admin client or another consumer with the same ID.
    const candidates = own === undefined ? [...refusals.values()] : [own]
    const now = this.#clock.monotonic()
    const asking = identifyClient(reader)
    const refusal = candidates.find(
      ({ client, resetOffset, expiresAt }) =>
        client === asking && resetOffset !== null && now < expiresAt,
    )
    return refusal?.resetOffset ?? null
  }
}

const rollbacksIn = (ends: readonly End[]): number => ends.at(-1)?.rollback ?? 0

const identifyClient = ({ clientHost, clientId }: Reader): string => `${clientHost} ${clientId}`
