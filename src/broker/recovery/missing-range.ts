/** Judges whether the records that a damaged replica was missing are back. */
import { smaller } from '../../base/bigint.ts'
import type { PartitionImage } from '../../metadata/image.ts'
import type { MissingRange } from './incidents.ts'
import { findMissedRollback } from './rollback-epochs.ts'

export const parseRange = ({ from, to }: MissingRange) => ({
  from: BigInt(from),
  to: to === null ? null : BigInt(to),
})

/** The end of the missing records that no rollback has removed. Null if it's unknown. */
function findWantedEnd(missing: MissingRange, assignment: PartitionImage): bigint | null {
  const { to } = parseRange(missing)
  const { lastEpoch = -1, shutdownEnd } = missing
  if (to === null) return null
  // After a crash, the missing records may be from later epochs than the remaining ones. Then only
  // clean elections show that none of those is lost.
  const rollback = assignment.rollbacks?.find(
    ({ leaderEpoch }) =>
      lastEpoch < leaderEpoch &&
      (shutdownEnd !== undefined ||
        leaderEpoch > missing.leaderEpoch ||
        leaderEpoch >= assignment.cleanSinceEpoch),
  )
  return rollback === undefined ? to : smaller(to, rollback.endOffset)
}

/**
 * Whether a rollback has removed all the missing records anyway. Clean elections prove nothing
 * yet: the next one would only look clean because this damage went unreported.
 */
export function isRolledBack(missing: MissingRange, assignment: PartitionImage): boolean {
  const end = findWantedEnd(missing, { ...assignment, cleanSinceEpoch: Infinity })
  return end !== null && end < BigInt(missing.to!) && end <= BigInt(missing.from)
}

/** `reached`: the log has the partition's records up to this offset again. */
export function isWhole(
  missing: MissingRange,
  assignment: PartitionImage,
  { reached, isLeader }: { reached: bigint; isLeader: boolean },
): boolean {
  const { lossyElection, cleanSinceEpoch } = assignment
  if (lossyElection !== undefined && lossyElection.leaderEpoch > missing.leaderEpoch) return false
  const end = findWantedEnd(missing, assignment)
  if (isLeader) return !missing.hasHole && end !== null && reached >= end
  if (end === null || reached >= end) return true
  // The leaders have had every committed record all along, so the checkpoint is the damaged file.
  return (
    missing.isDoubtful &&
    reached === BigInt(missing.from) &&
    (missing.lastEpoch ?? -1) >= cleanSinceEpoch
  )
}

/**
 * The end of the records that were missing from the log's start, and that the leader lacks too.
 * Null if there are none. A leader's later start usually means a deletion. But a leader that was
 * only elected for having the best log may have lost the same segments without noticing.
 */
export function findLostStartEnd(
  missing: MissingRange,
  { cleanSinceEpoch }: PartitionImage,
  logStartOffset: bigint,
): bigint | null {
  if (missing.foundStart === undefined || cleanSinceEpoch <= missing.leaderEpoch) return null
  const end = smaller(logStartOffset, BigInt(missing.foundStart))
  return end > BigInt(missing.from) ? end : null
}

/** What the winner of an election must have, to have everything that this replica had. */
export function describeShutdown(missing: MissingRange | undefined, assignment: PartitionImage) {
  if (missing?.shutdownEnd === undefined) return { shutdownEpoch: -1, shutdownEndOffset: -1n }
  const end = { lastEpoch: missing.lastEpoch ?? -1, endOffset: BigInt(missing.shutdownEnd) }
  const rollback = findMissedRollback(assignment, end)
  return rollback === undefined
    ? { shutdownEpoch: end.lastEpoch, shutdownEndOffset: end.endOffset }
    : { shutdownEpoch: -1, shutdownEndOffset: rollback.endOffset }
}
