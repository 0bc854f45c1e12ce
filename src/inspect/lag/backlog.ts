/** Decides whether a group is behind, for the verdicts about groups. */
import { capitalize } from '../../base/format.ts'
import { Unknown } from '../tally.ts'
import { hasGaps, isUpperBound, sumDeleted } from './compute.ts'
import type { LagRow, SampledGroup } from './sampler.ts'
import { listPossibleGaps } from './topic-gaps.ts'

/**
 * An `overtaken` group's unread records were deleted. A `doubtful` group's lag is only an upper
 * bound, and an `idle` one has no partitions.
 */
export type Backlog = 'behind' | 'overtaken' | 'doubtful' | 'caughtUp' | 'idle'

export function classifyBacklog(
  { rows, error }: SampledGroup,
  { mayHide }: { readonly mayHide: boolean },
): Backlog | Unknown {
  if (rows.some(isSurelyBehind)) return 'behind'
  if (sumDeleted(rows) > 0n) return 'overtaken'
  const failure = error ?? rows.find((row) => row.error !== null)?.error
  if (failure) return Unknown.from(failure)
  if (rows.length === 0) return mayHide ? new Unknown('hidden') : 'idle'
  return rows.some(({ unread }) => unread) ? 'doubtful' : 'caughtUp'
}

/** Among offsets that may be empty, only a record that was read proves a lag. */
const isSurelyBehind = (row: LagRow): boolean =>
  Boolean(row.unread) && !isUpperBound(row) && (!hasGaps(row) || row.gap?.isBounded === true)

/** A sentence about what the lags without a `≤` may count. Null if they are exact. */
export function describePossibleGaps(groups: readonly SampledGroup[]): string | null {
  const possible = listPossibleGaps(
    groups.flatMap(({ rows }) =>
      rows.flatMap((row) => (row.unread && !hasGaps(row) ? (row.topicGaps ?? []) : [])),
    ),
  )
  return possible && `${capitalize(possible)} may count as lag.`
}
