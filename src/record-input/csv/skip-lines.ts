/**
 * `--skip-lines`: returns a function that removes the first lines from successive chunks, whatever
 * their bytes are. A line ends with LF, CR or both.
 */
export function createLineSkipper(count: number): (chunk: Uint8Array) => Uint8Array {
  let left = count
  let followsReturn = false
  return (chunk) => {
    let at = 0
    for (; at < chunk.length && (left > 0 || followsReturn); at++) {
      const isPair = followsReturn && chunk[at] === 10
      followsReturn = left > 0 && chunk[at] === 13
      if (isPair) continue
      if (left === 0) break
      if (chunk[at] === 10 || chunk[at] === 13) left--
    }
    return chunk.subarray(at)
  }
}
