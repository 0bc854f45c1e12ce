import { exactText, plural } from '../../base/format.ts'
import type { GroupSummary } from '../../inspect/types.ts'

/**
 * Says how many groups are behind. A lag that is unknown, or only an upper bound, is neither behind
 * nor caught up. Null if no group has any partition.
 */
export function describeBacklog(
  groups: readonly GroupSummary[],
  { namesTotal }: { namesTotal: boolean },
): string | null {
  const measured = groups.filter(({ lag, isLagLowerBound }) => lag !== null || isLagLowerBound)
  if (measured.length === 0) return null
  const count = (test: (group: GroupSummary) => unknown) => measured.filter(test).length
  const behind = count(({ lag, isLagUpperBound }) => lag && !isLagUpperBound)
  const doubtful = count(({ lag, isLagUpperBound }) => lag && isLagUpperBound)
  const unknown = count(({ lag }) => lag === null)
  const total = plural(groups.length, 'group')
  if (behind + doubtful + unknown === 0)
    return namesTotal ? 'No group is behind.' : 'None is behind.'
  const clauses: [count: number, predicate: string][] = [
    [behind, `${behind === 1 ? 'is' : 'are'} behind`],
    [doubtful, 'may be behind'],
    [unknown, `${unknown === 1 ? 'has' : 'have'} an unknown lag`],
  ]
  const said = clauses
    .filter(([number]) => number > 0)
    .map(
      ([number, predicate], index) =>
        `${exactText(number)}${index === 0 && namesTotal ? ` of ${total}` : ''} ${predicate}`,
    )
  return `${said.join(', and ')}.`
}
