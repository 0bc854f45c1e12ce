import type { GroupSummary } from '../types.ts'
import { sumDeleted } from './compute.ts'
import { getKnown } from './figure.ts'
import type { GroupLag } from './tracker.ts'

type Figures = Omit<GroupSummary, 'id' | 'type' | 'state' | 'members' | 'topics'>

/** A group's totals as the tables show them. A group without partitions has none. */
export function summarizeLag(measured: GroupLag | null): Figures {
  const isEmpty = measured === null || measured.rows.length === 0
  return {
    lag: isEmpty ? null : getKnown(measured.lag),
    timeLagMs: isEmpty ? null : getKnown(measured.timeLagMs),
    isLagLowerBound: measured?.lag.isLowerBound ?? false,
    isTimeLagLowerBound: measured?.timeLagMs.isLowerBound ?? false,
    ...(measured?.lag.isUpperBound && { isLagUpperBound: true }),
    ...(measured?.timeLagMs.isUpperBound && { isTimeLagUpperBound: true }),
    ...(!isEmpty && sumDeleted(measured.rows) > 0n && { hasDeleted: true }),
  }
}
