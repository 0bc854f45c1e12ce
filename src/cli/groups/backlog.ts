/** The words of a verdict about groups. */
import { exactText, plural } from '../../base/format.ts'
import type { Backlog } from '../../inspect/lag/backlog.ts'
import type { Tally, UnknownReason } from '../../inspect/tally.ts'

/** The singular and the plural. */
type Predicate = readonly [one: string, many: string]

const unknownLag = (why: string): Predicate => [
  `has an unknown lag${why}`,
  `have an unknown lag${why}`,
]

const unknownPredicates: Readonly<Record<UnknownReason, Predicate>> = {
  leaderless: unknownLag(' (no leader)'),
  late: unknownLag(' (no answer yet)'),
  denied: unknownLag(' (access denied)'),
  failed: unknownLag(''),
  unasked: ["wasn't checked", "weren't checked"],
  hidden: ['has no offsets, or you may not see them', 'have no offsets, or you may not see them'],
}

/** Says how many groups are behind, and how many weren't measured. Null if all are idle. */
export function describeBacklog(
  tally: Tally<Backlog>,
  { namesTotal }: { namesTotal: boolean },
): string | null {
  const unlisted = tally.isComplete ? [] : ["Some groups couldn't be listed."]
  if (tally.isAll('idle')) return null
  if (tally.isNone('behind', 'overtaken', 'doubtful'))
    return namesTotal ? 'No group is behind.' : 'None is behind.'
  const hasLag = tally.count('behind', 'overtaken', 'doubtful') > 0
  const counts: [number, Predicate][] = [
    [tally.count('behind'), ['is behind', 'are behind']],
    [tally.count('overtaken'), ['has lost unread records', 'have lost unread records']],
    [tally.count('doubtful'), ['may be behind', 'may be behind']],
    [hasLag ? 0 : tally.count('caughtUp'), ['is caught up', 'are caught up']],
    ...Object.entries(unknownPredicates).map(([reason, predicate]): [number, Predicate] => [
      tally.unknown.get(reason as UnknownReason) ?? 0,
      predicate,
    ]),
  ]
  const clauses = counts
    .filter(([count]) => count > 0)
    .map(([count, predicate], index) => {
      const share = index === 0 && namesTotal ? ` of ${plural(tally.total, 'group')}` : ''
      return `${exactText(count)}${share} ${predicate[count === 1 ? 0 : 1]}`
    })
  const last = clauses.pop()
  const sentence = clauses.length === 0 ? last : `${clauses.join(', ')}, and ${last}`
  return [...(last === undefined ? [] : [`${sentence}.`]), ...unlisted].join(' ')
}
