/** `--skip-lines`. Above a table, a line ends with LF, CR, CRLF or CRCRLF. */

/** Counts the line ends in a text as `--skip-lines` does. `newline` is that of the table. */
export const countLines = (text: string, newline: string): number =>
  text.split(newline === '\n' ? /\r{0,2}\n|\r/ : newline).length - 1

/** Returns a function that removes the first lines from successive chunks of any bytes. */
export function createLineSkipper(count: number): (chunk: Uint8Array) => Uint8Array {
  let left = count
  /** The CRs that an LF may still join into one line end. */
  let returns = 0
  return (chunk) => {
    let at = 0
    while (at < chunk.length && left > 0) {
      const byte = chunk[at]
      if (byte === 10) {
        left--
        returns = 0
        at++
      } else if (returns > (byte === 13 ? 1 : 0)) {
        left--
        returns--
      } else {
        if (byte === 13) returns++
        at++
      }
    }
    if (left > 0 || returns === 0) return chunk.subarray(at)
    returns = 0
    return Buffer.concat([Buffer.from('\r'), chunk.subarray(at)])
  }
}
