import { UserError } from '../../base/user-error.ts'
import { DataError, type SchemaCodec } from '../../schemas/format.ts'

/**
 * A string may be the value, or its JSON: a value on the command line is a string, and so are those
 * of `jackdaw consume --output jsonl`.
 */
export function encodeValue(json: string, codec: SchemaCodec, message?: string): Uint8Array | null {
  if (!json.startsWith('"')) return codec.encode(json, 'plain', message)
  return encodeText(JSON.parse(json) as string, codec, message)
}

/** The text may be a string, or JSON. */
export function encodeText(
  content: string,
  codec: SchemaCodec,
  message?: string,
): Uint8Array | null {
  const isContainer = /^\s*[[{]/.test(content)
  try {
    return codec.encode(isContainer ? content : JSON.stringify(content), 'plain', message)
  } catch (error) {
    if (!(error instanceof DataError)) throw error
    // The text is a faulty object, even if the schema has no `type` and so accepts any string.
    if (/^\s*{/.test(content) && codec.describesObject?.()) throw error
    try {
      return codec.encode(isContainer ? JSON.stringify(content) : content, 'plain', message)
    } catch {
      throw error
    }
  }
}

const messagesShown = 20

/**
 * The full name of the Protobuf message that the user means. The package may be left out. `option`
 * is where they wrote the name.
 */
export function resolveMessage(
  codec: SchemaCodec,
  name: string | undefined,
  option: string,
): string | undefined {
  if (name === undefined) return undefined
  const messages = codec.listMessages?.()
  if (messages === undefined) throw new UserError(`${option} requires a Protobuf schema`)
  if (messages.includes(name)) return name
  const matches = messages.filter((message) => message.endsWith(`.${name}`))
  if (matches.length === 1) return matches[0]
  const shown = (matches.length > 1 ? matches : messages).slice(0, messagesShown).join(', ')
  const problem = matches.length > 1 ? 'has several messages named' : 'has no message'
  throw new UserError(`the schema ${problem} ${name}; ${option} takes one of ${shown}`)
}
