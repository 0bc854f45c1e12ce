import { DataError, type SchemaCodec } from '../../schemas/format.ts'

/** What Confluent's serializers write before the data: a zero, and the id of the schema. */
export function headOf(id: number): Uint8Array {
  const head = Buffer.alloc(5)
  head.writeInt32BE(id, 1)
  return head
}

/**
 * A string may be the value, or its JSON: a value on the command line is a string, and so are those
 * of `jackdaw consume --output jsonl`.
 */
export function encodeValue(json: string, codec: SchemaCodec): Uint8Array | null {
  const content = json.startsWith('"') ? (JSON.parse(json) as string) : null
  if (content === null) return codec.encode(json, 'plain')
  const [first, second] = /^\s*[[{]/.test(content) ? [content, json] : [json, content]
  try {
    return codec.encode(first, 'plain')
  } catch (error) {
    if (!(error instanceof DataError)) throw error
    try {
      return codec.encode(second, 'plain')
    } catch {
      throw error
    }
  }
}
