/** What has changed between two texts, line by line. */

/** Unchanged lines around a change. */
const contextLines = 3
/** Above this, the changed part is shown as a whole. */
const comparisonsMax = 4_000_000

/** Lines begin with `- `, `+ ` or two blanks. `…` stands for unchanged lines. Empty: no change. */
export function lineChanges(before: readonly string[], after: readonly string[]): string[] {
  let start = 0
  while (start < before.length && start < after.length && before[start] === after[start]) start++
  let same = 0
  const room = Math.min(before.length, after.length) - start
  while (same < room && before.at(-1 - same) === after.at(-1 - same)) same++
  const changed = changesIn(
    before.slice(start, before.length - same),
    after.slice(start, after.length - same),
  )
  if (changed.length === 0) return []
  const kept = (lines: readonly string[]) => lines.map((line) => `  ${line}`)
  const all = [
    ...kept(before.slice(0, start)),
    ...changed,
    ...kept(before.slice(before.length - same)),
  ]
  return withoutDistant(all)
}

/** By the longest common subsequence. */
function changesIn(before: readonly string[], after: readonly string[]): string[] {
  const removed = (lines: readonly string[]) => lines.map((line) => `- ${line}`)
  const added = (lines: readonly string[]) => lines.map((line) => `+ ${line}`)
  const width = after.length + 1
  if (before.length * width > comparisonsMax) return [...removed(before), ...added(after)]
  // The length of the longest subsequence that the rest of both texts has in common.
  const common = new Uint32Array((before.length + 1) * width)
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      common[i * width + j] =
        before[i] === after[j]
          ? common[(i + 1) * width + j + 1]! + 1
          : Math.max(common[(i + 1) * width + j]!, common[i * width + j + 1]!)
    }
  }
  const lines: string[] = []
  let [i, j] = [0, 0]
  while (i < before.length && j < after.length) {
    if (before[i] === after[j]) {
      lines.push(`  ${before[i]}`)
      i++
      j++
    } else if (common[(i + 1) * width + j]! >= common[i * width + j + 1]!) {
      lines.push(`- ${before[i++]}`)
    } else {
      lines.push(`+ ${after[j++]}`)
    }
  }
  return [...lines, ...removed(before.slice(i)), ...added(after.slice(j))]
}

function withoutDistant(lines: readonly string[]): string[] {
  const isNear = new Uint8Array(lines.length)
  for (const [index, line] of lines.entries()) {
    if (!line.startsWith(' '))
      isNear.fill(1, Math.max(0, index - contextLines), index + contextLines + 1)
  }
  return lines.flatMap((line, index) => {
    if (isNear[index] === 1) return [line]
    return index === 0 || isNear[index - 1] === 1 ? ['…'] : []
  })
}
