/** Says where text that was meant as JSON goes wrong. */
import {
  findJsonEnd,
  JsonSyntax,
  quote,
  skipBlanks,
  unfinished,
} from '../record-json/json-syntax.ts'

/** How much of the input a message quotes. */
const shownMax = 24

/** A sentence without its full stop, or null for valid JSON. `bytes` start on `firstLine`. */
export function describeInvalidJson(bytes: Buffer, firstLine: number): string | null {
  const syntax = new JsonSyntax()
  const end = syntax.read(bytes, 0, bytes.length)
  if (end === unfinished) return `The JSON that starts on line ${firstLine} is invalid or cut off`
  const at = end < 0 ? syntax.position : skipBlanks(bytes, end, bytes.length)
  if (at === bytes.length) return null
  const lines = bytes.toString('utf8', 0, at).split('\n')
  const before = lines.at(-1)!.trim().slice(-shownMax)
  const place = before === '' ? 'at its start' : `after '${before}'`
  return `Line ${firstLine + lines.length - 1} is not valid JSON: found ${describeToken(bytes, at)} ${place}`
}

function describeToken(bytes: Buffer, at: number): string {
  if (bytes[at] === quote) {
    const isValid = findJsonEnd(bytes, at, bytes.length) >= 0
    return isValid ? 'a string' : 'a string with a bad escape, a control character or no end'
  }
  const text = bytes.toString('utf8', at, at + shownMax)
  return JSON.stringify(/^[^\s,:"[\]{}]+|./su.exec(text)![0])
}
