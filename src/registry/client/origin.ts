/**
 * The members `keySchema` and `valueSchema` of a decoded record. They hold what its JSON doesn't
 * say, so that a producer can restore the exact bytes.
 */
import { DataError, type SchemaCodec } from '../../schemas/format.ts'
import { encodeValue } from './encode-value.ts'

export interface Origin {
  readonly id: number
  readonly version?: number | undefined
  /** Identifies the schema in any registry, which `id` doesn't. */
  readonly guid: string
  /** Protobuf only: the full name of the message. */
  readonly message?: string | undefined
  /**
   * The data, if encoding the JSON would give other bytes. Writers can choose block sizes, field
   * order and whitespace, for example.
   */
  readonly base64?: string | undefined
}

/** The text of a decoded key or value: its JSON, or the content of a string. */
export function decodeText(codec: SchemaCodec, data: Uint8Array): string {
  const json = codec.decode(data, 'plain')
  return json.startsWith('"') ? (JSON.parse(json) as string) : json
}

/** `text` is what `decodeText` returned for the data. */
export function describeOrigin(
  origin: Origin,
  codec: SchemaCodec,
  { data, text }: { readonly data: Uint8Array; readonly text: string },
): string {
  const json = /^\s*[[{]/.test(text) ? text : JSON.stringify(Buffer.from(text).toString())
  let again: Uint8Array | null = null
  try {
    again = encodeValue(json, codec, origin.message)
  } catch (error) {
    if (!(error instanceof DataError)) throw error
  }
  if (again !== null && Buffer.compare(again, data) === 0) return JSON.stringify(origin)
  return JSON.stringify({ ...origin, base64: Buffer.from(data).toString('base64') })
}

/** Throws if the JSON isn't what `describeOrigin` writes. */
export function parseOrigin(json: string, name: string): Origin {
  const origin = JSON.parse(json) as Origin | null
  const optional = [origin?.message, origin?.base64]
  const isValid = optional.every((text) => text === undefined || typeof text === 'string')
  if (typeof origin?.guid === 'string' && isValid) return origin
  throw new Error(`"${name}" must be the object that "jackdaw consume" prints, with a "guid"`)
}
