import { illegalArgument } from '../exceptions.ts'

const uuidSize = 16
const uuidTextMax = 24

/** Parses an id as Kafka's Uuid.fromString does. */
export function parseUuid(text: string): string {
  const refused = (why: string) =>
    illegalArgument(why, `"${text}" is not an id, which has 22 letters, digits, "-" or "_"`)
  if (text.length > uuidTextMax) {
    throw refused(
      `Input string with prefix \`${text.slice(0, uuidTextMax)}\` is too long to be decoded as a base64 UUID`,
    )
  }
  const wrong = /[^A-Za-z0-9_-]/.exec(text.replace(/={0,2}$/, ''))
  if (wrong !== null) {
    throw refused(`Illegal base64 character ${wrong[0].charCodeAt(0).toString(16)}`)
  }
  if (text.length === 1) {
    throw refused('Input byte[] should at least have 2 bytes for base64 bytes')
  }
  const bytes = Buffer.from(text, 'base64url')
  if (bytes.length !== uuidSize) {
    throw refused(
      `Input string \`${text}\` decoded as ${bytes.length} bytes, which is not equal to the expected ${uuidSize} bytes of a base64-encoded UUID`,
    )
  }
  return bytes.toString('base64url')
}
