/** Tells UTF-8 with a damaged character from text in another encoding. */
import { isAscii } from 'node:buffer'

const sampleBytesMax = 256 * 1024
/** A character of several bytes, or else bytes that are part of none. */
const beyondAscii =
  /([\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3})|[\xe0-\xf4][\x80-\xbf]{0,2}|(?<![^\n\r])[\x80-\xbf]{1,3}|[\x80-\xff]/g
/** In a code page, fewer characters than this are often valid UTF-8 by chance. */
const convincingCount = 4
/** It takes this many valid characters to outweigh each strange one after the first. */
const validPerStrange = 3

export class Utf8Evidence {
  /** The first chunks that aren't ASCII, with one character for each byte. */
  #sample = ''

  /** Costs nothing once the sample is full, and little for ASCII. */
  readonly note = (chunk: Uint8Array): void => {
    if (this.#sample.length >= sampleBytesMax || isAscii(chunk)) return
    const text = toLatin1(chunk)
    const lineStart = Math.max(0, text.lastIndexOf('\n', text.search(/[\x80-\xff]/)))
    this.#sample += text.slice(lineStart, lineStart + sampleBytesMax)
  }

  /** Whether the input so far is mostly UTF-8. `bytes` start with a line that isn't. */
  isDamaged(bytes: Uint8Array): boolean {
    const rest = toLatin1(bytes.subarray(0, sampleBytesMax))
    const isInSample = [...this.#sample.matchAll(beyondAscii)].some(([, valid]) => !valid)
    const text = isInSample ? this.#sample : `${this.#sample}\n${rest}`
    const lines = text.split(/[\n\r]/).map(sortCharacters)
    const valid = lines.flatMap((line) => line.valid)
    const leads = new Set(valid.map((character) => character[0]))
    // A character that was cut off begins like the whole ones, so it's no sign of a code page.
    const strange = lines.flatMap(({ broken }) =>
      broken.length === 1 && leads.has(broken[0]![0]) ? [] : broken,
    )
    const hasValidLine = lines.some((line) => line.valid.length > 0 && line.broken.length === 0)
    if (valid.length === 0 || valid.length <= validPerStrange * (strange.length - 1)) return false
    return hasValidLine || strange.length === 0 || valid.length >= convincingCount
  }
}

const toLatin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')

function sortCharacters(line: string): { valid: string[]; broken: string[] } {
  const sorted = { valid: [] as string[], broken: [] as string[] }
  for (const [bytes, valid] of line.matchAll(beyondAscii))
    sorted[valid ? 'valid' : 'broken'].push(bytes)
  return sorted
}
