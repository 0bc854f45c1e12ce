/** Tells UTF-8 with a damaged character from text in another encoding. */
import { isAscii } from 'node:buffer'

const sampleBytesMax = 256 * 1024
/** A character of several bytes, or else bytes that are part of none. */
const beyondAscii =
  /([\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3})|[\xe0-\xf4][\x80-\xbf]{0,2}|(?<![^\n\r])[\x80-\xbf]{1,3}|[\x80-\xff]/g
const byteOrderMark = '\xef\xbb\xbf'
/** A valid character weighs 1. An accented letter in a word weighs more, as it's rarely chance. */
const accentInWord = /[a-z]{2}[\xc3-\xc5][\x80-\xbf]|[\xc3-\xc5][\x80-\xbf][a-z]{2}/g
const accentWeight = 9
/** In a code page, a few characters of a line are often valid UTF-8 by chance. */
const convincingWeight = 4
/** What it takes to outweigh each strange character after the first. */
const weightPerStrange = 3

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
    if (text.startsWith(byteOrderMark)) return true
    const lines = text.split(/[\n\r]/).map(sortCharacters)
    const valid = lines.flatMap((line) => line.valid)
    const leads = new Set(valid.map((character) => character[0]))
    // What is left of a cut character is no sign of a code page.
    const isCut = (bytes: string) => leads.has(bytes[0]) || /^[\xe0-\xf4]./.test(bytes)
    const strange = lines.flatMap(({ broken }) =>
      broken.length === 1 && isCut(broken[0]!) ? [] : broken,
    )
    const weight = valid.length + accentWeight * (text.match(accentInWord)?.length ?? 0)
    if (weight === 0 || weight <= weightPerStrange * (strange.length - 1)) return false
    const hasValidLine = lines.some((line) => line.valid.length > 0 && line.broken.length === 0)
    return hasValidLine || weight >= convincingWeight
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
