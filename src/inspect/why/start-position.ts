/**
 * Where a group starts in a partition without a committed offset. That is its consumers' choice, so
 * records count as waiting only if a fetch has shown it.
 */

import { pickFor, remedies } from '../../client/libraries.ts'
import { recordsText, waitText } from './cause.ts'
import { findLog } from './facts.ts'
import {
  findGroupFamily,
  findOffset,
  type GroupCase,
  mayHaveGaps,
  type PartitionCase,
  sumWaiting,
} from './group-case.ts'
import { namesOf } from './why-lag.ts'

/** Where the latest consumer without a committed offset began. Null if that is unknown. */
export function findFirstFetch(
  { id, clients, facts }: GroupCase,
  at: PartitionCase,
): { readonly offset: number; readonly isAtEnd: boolean } | null {
  const uncommitted = (clients?.list('resume', at) ?? [])
    .filter(({ name }) => name === id)
    .flatMap(({ steps }) => steps.find(({ from }) => from < 0) ?? [])
  if (uncommitted.length === 0 || at.start === null) return null
  const since = Math.max(...uncommitted.map(({ firstAt }) => firstAt))
  // The first fetch may have gone to a leader that has since stopped or restarted.
  const replicas = findLog(facts, at)?.replicas
  if (!clients!.covers(replicas ?? [], since)) return null
  // If any candidate has fetched an earlier offset, that one may be the group's.
  const offsets = at.fetchers.flatMap(({ steps }) =>
    steps.flatMap(({ lastAt, from }) => (lastAt >= since ? from : [])),
  )
  if (offsets.length === 0) return null
  const offset = Math.min(...offsets)
  return { offset, isAtEnd: offset >= (findOffset(at.ends, since) ?? Number(at.end)) }
}

/** Whether the group is known to get the partition's uncommitted records. */
export function isStartKnown(group: GroupCase, at: PartitionCase): boolean {
  if (at.committed !== null || group.group.type === 'share') return true
  const first = findFirstFetch(group, at)
  // In an empty log, the start is also the end, so it says nothing about the next consumer.
  return first !== null && first.offset <= at.nextOffset && (at.owner !== null || !first.isAtEnd)
}

/** Whether the group has no offset, and its latest consumer skipped what was in the log. */
export function startsAtEnd(group: GroupCase, at: PartitionCase): boolean {
  const first = at.committed === null ? findFirstFetch(group, at) : null
  return first?.isAtEnd === true && first.offset > at.start!
}

/** Such as `5 records in orders 0 are waiting`, or `may be waiting` if the start is unknown. */
export function describeWaiting(
  group: GroupCase,
  partitions: readonly PartitionCase[],
  where = '',
  count: number | bigint = sumWaiting(partitions),
): string {
  const isBound = partitions.some((at) => at.lag && mayHaveGaps(group, at, at.nextOffset))
  if (partitions.some((at) => at.lag && !isStartKnown(group, at)))
    return `${recordsText(count)}${where} may be waiting`
  const isLowerBound = partitions.some(({ lag, end }) => lag === null && end === null)
  return isLowerBound ? `At least ${waitText(count, where)}` : waitText(count, where, isBound)
}

/** Says why records only may be waiting. Empty if they certainly are. */
export function explainStart(group: GroupCase, partitions: readonly PartitionCase[]): string[] {
  const open = partitions.filter((at) => at.lag && !isStartKnown(group, at))
  if (open.length === 0) return []
  return [
    `The group has no committed offset in ${namesOf(open)}. A consumer that starts at the end (auto.offset.reset=latest) skips the records that are already there.`,
  ]
}

/** For a group whose consumers come and go. Empty unless they start at the end. */
export function describeSkips(group: GroupCase): string[] {
  const skipped = group.evidence.filter((at) => startsAtEnd(group, at))
  const [first] = skipped
  if (first === undefined) return []
  return [
    `The group has no committed offset in ${namesOf(skipped)}, and its latest consumer started at the end of ${namesOf([first])}, at offset ${findFirstFetch(group, first)!.offset}, as auto.offset.reset=latest does.`,
    `Each consumer that starts that way skips what was written before it. Commit offsets, or start at the beginning. ${pickFor(findGroupFamily(group), remedies.startAtEarliest)}`,
  ]
}
