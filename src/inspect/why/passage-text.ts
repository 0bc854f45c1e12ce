import { exactText } from '../../base/format.ts'
import type { Passage } from './passages.ts'

export const noPassage = 'No group has committed an offset in this partition.'

/** What a group has done with the record at this offset. The sentence follows the group's name. */
export function passageText(
  { committed, hasPassed, at, members, delivery, transaction, revertedAhead = 0n }: Passage,
  offset: bigint,
  timeText: (at: number) => string,
): string {
  if (delivery !== undefined) return `${delivery}.`
  if (transaction === 'aborted') {
    const place = hasPassed ? 'is past it' : "hasn't reached it yet"
    return `${place}. The record was aborted, so only a read_uncommitted consumer receives it.`
  }
  if (!hasPassed && transaction === 'open') {
    return "hasn't consumed it yet. With read_committed, it can't until an open transaction ends."
  }
  if (!hasPassed) {
    const before = offset - committed - revertedAhead
    const others = before === 1n ? '1 record is' : `${exactText(before)} records are`
    return `hasn't consumed it yet: ${before === 0n ? 'it is next' : `${others} ahead of it`}.`
  }
  if (at === null) return "has consumed it, but the history doesn't show when."
  const who = members.length === 0 ? '' : `: ${members.join(' or ')}`
  return `committed past it at ${timeText(at)}${who}`
}

/** A line for each group, with times in UTC. */
export const passageLines = (passages: readonly Passage[], offset: bigint): string[] =>
  passages.length === 0
    ? [noPassage]
    : passages.map((each) => `${each.group} ${passageText(each, offset, isoText)}`)

export const isoText = (at: number): string => new Date(at).toISOString()
