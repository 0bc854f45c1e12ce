import { copyInto } from '../../base/bytes.ts'
import { groupBy } from '../../base/group-by.ts'
import type { Match } from './scan.ts'

/** Bytes are copied if they are at most this part of the buffer that contains them. */
const shareMax = 1 / 4

/**
 * Each waiting match refers to its whole response, which then stays in memory. If a response has
 * few matches, copies them, so that its memory can be freed.
 */
export function compact(matches: readonly Match[]): Match[] {
  const byBytes = groupBy(matches, ({ bytes }) => bytes)
  return [...byBytes].flatMap(([bytes, some]) => {
    const size = some.reduce((sum, match) => sum + sizeOf(match), 0)
    return size <= shareMax * bytes.length ? copied(some, size) : some
  })
}

/** Key, value and headers follow each other in the bytes. */
function extentOf({ keyStart, valueStart, headersStart, headersEnd }: Match) {
  const starts = [keyStart, valueStart, headersStart].filter((start) => start >= 0)
  return { start: Math.min(...starts), end: headersEnd }
}

function sizeOf(match: Match): number {
  const { start, end } = extentOf(match)
  return end - start
}

function copied(matches: readonly Match[], size: number): Match[] {
  const bytes = Buffer.allocUnsafeSlow(size)
  let at = 0
  return matches.map((match) => {
    const { start, end } = extentOf(match)
    const moved = (position: number) => (position < 0 ? position : position - start + from)
    const from = at
    at = copyInto(bytes, at, match.bytes, start, end)
    return {
      ...match,
      bytes,
      keyStart: moved(match.keyStart),
      keyEnd: moved(match.keyEnd),
      valueStart: moved(match.valueStart),
      valueEnd: moved(match.valueEnd),
      headersStart: moved(match.headersStart),
      headersEnd: moved(match.headersEnd),
    }
  })
}
