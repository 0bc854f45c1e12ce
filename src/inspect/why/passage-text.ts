import { exactText } from '../../base/format.ts'
import type { Passage } from './passages.ts'

export const noPassage = 'No group has committed an offset in this partition.'

type FormatTime = (at: number) => string

/**
 * Where a group is, relative to the record at this offset. The sentence follows the group's name.
 * A committed offset doesn't prove that a record was read, because a reset moves it too.
 */
export function passageText(passage: Passage, offset: bigint, formatTime: FormatTime): string {
  const { hasPassed, at, members, isByMember, delivery, transaction } = passage
  if (delivery !== undefined) return `${delivery}.`
  if (transaction === 'aborted') {
    const place = hasPassed ? 'is past it' : "hasn't reached it yet"
    return `${place}. The record was aborted, so only a read_uncommitted consumer receives it.`
  }
  if (!hasPassed && transaction === 'open') {
    return "hasn't reached it yet. With read_committed, it can't until an open transaction ends."
  }
  if (!hasPassed) {
    const before = offset - passage.committed - (passage.revertedAhead ?? 0n)
    const others = before === 1n ? '1 record is' : `${exactText(before)} records are`
    return `hasn't reached it yet: ${before === 0n ? 'it is next' : `${others} ahead of it`}.`
  }
  if (at === null) return 'is past it.'
  if (!isByMember) return `is past it, since ${formatTime(at)}.`
  return `is past it: ${members.join(' or ')} committed at ${formatTime(at)}.`
}

/** A line for each group. */
export const passageLines = (
  passages: readonly Passage[],
  describe: (passage: Passage) => string,
): string[] =>
  passages.length === 0
    ? [noPassage]
    : passages.map((passage) => `${passage.group} ${describe(passage)}`)

export const isoText = (at: number): string => new Date(at).toISOString()
