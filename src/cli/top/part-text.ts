/** Keys and values of records as text. */

import type { PartView } from '../../inspect/messages/types.ts'
import { revealCharacters } from '../../record-json/json-escapes.ts'
import { jsonLayout } from '../../record-json/json-layout.ts'

const lineCharactersMax = 2000
const bytesOnLine = 16

/** The text on one line. `nothing` is shown for null, which differs from the text "null". */
export function partLine(part: PartView | null, nothing = 'no value'): string {
  if (part === null) return nothing
  if (part.kind === 'binary') {
    const bytes = Buffer.from(part.text, 'base64')
    return `${part.size} bytes: ${hex(bytes.subarray(0, bytesOnLine * 2))}`
  }
  return revealCharacters(part.text.slice(0, lineCharactersMax)).replaceAll(/\s+/g, ' ')
}

/** The text on as many lines as necessary. JSON is formatted, and its numbers keep all digits. */
export function partLines(part: PartView | null, width: number): string[] {
  if (part === null) return ['no value']
  if (part.kind === 'binary') return hexLines(Buffer.from(part.text, 'base64'))
  if (part.kind === 'json' && !part.isCut) return jsonLayout(part.text, width)
  return revealCharacters(part.text).split(/\r?\n/)
}

const hex = (bytes: Uint8Array) =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ')

/** The format of `hexdump -C`: position, bytes and text. */
function hexLines(bytes: Uint8Array): string[] {
  const lines: string[] = []
  for (let at = 0; at < bytes.length; at += bytesOnLine) {
    const some = bytes.subarray(at, at + bytesOnLine)
    const text = Array.from(some, (byte) =>
      byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.',
    )
    const position = at.toString(16).padStart(8, '0')
    lines.push(`${position}  ${hex(some).padEnd(bytesOnLine * 3)} ${text.join('')}`)
  }
  return lines
}
