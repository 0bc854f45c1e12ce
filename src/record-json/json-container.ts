import { isUtf8 } from 'node:buffer'
import { isJson } from './json-text.ts'

const blanks = [0x20, 0x0a, 0x0d, 0x09]
const [brace, bracket] = [0x7b, 0x5b]

/** The text of the bytes, if they are a JSON object or array. Otherwise null. */
export function containerText(bytes: Uint8Array): string | null {
  const first = bytes.find((byte) => !blanks.includes(byte))
  if ((first !== brace && first !== bracket) || !isUtf8(bytes)) return null
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()
  return isJson(text) ? text : null
}
