import { illegalArgument } from '../exceptions.ts'

const notBase64 = (text: string) => illegalArgument(text, 'the value is not valid base64')

/** Decodes base64 as Java does. Throws for invalid text, where Node would skip characters. */
export function decodeBase64(text: string): Buffer {
  if (text.length === 1) {
    throw notBase64('Input byte[] should at least have 2 bytes for base64 bytes')
  }
  const digits = /^[A-Za-z0-9+/]*/.exec(text)![0].length
  const rest = text.slice(digits)
  if (rest !== '' && rest[0] !== '=') {
    throw notBase64(`Illegal base64 character ${rest.charCodeAt(0).toString(16)}`)
  }
  const last = digits % 4
  if (rest !== '' && (last === 0 || (last === 2 && rest[1] !== '='))) {
    throw notBase64('Input byte array has wrong 4-byte ending unit')
  }
  if (last === 1) throw notBase64('Last unit does not have enough valid bits')
  const end = digits + (last === 2 ? 2 : 1)
  if (rest !== '' && text.length > end) {
    throw notBase64(`Input byte array has incorrect ending byte at ${end}`)
  }
  return Buffer.from(text, 'base64')
}
