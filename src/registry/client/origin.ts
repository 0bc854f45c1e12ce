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
type Decoded = { readonly data: Uint8Array; readonly text: string }

export function describeOrigin(origin: Origin, codec: SchemaCodec, decoded: Decoded): string {
  if (isRestored(decoded, codec, origin.message)) return JSON.stringify(origin)
  const { data } = decoded
  return JSON.stringify({ ...origin, base64: Buffer.from(data).toString('base64') })
}

/**
 * Whether a producer restores the data without being told its origin. It then takes the newest
 * version of the subject that `fitsExactly`.
 */
export function isOriginImplied(
  codec: SchemaCodec,
  newer: readonly SchemaCodec[],
  { data, text }: Decoded,
): boolean {
  // Text in a string would also be what jsonl prints for a record without a schema.
  if (!/^[[{]/.test(text) || !isRestored({ data, text }, codec)) return false
  return !newer.some((other) => fitsExactly(text, other))
}

function isRestored({ data, text }: Decoded, codec: SchemaCodec, message?: string): boolean {
  if (codec.isCanonical?.(data)) return true
  const again = tryEncode(text, codec, message)
  return again !== null && Buffer.compare(again, data) === 0
}

/** Whether the schema stores the text without adding, dropping or converting anything. */
export function fitsExactly(text: string, codec: SchemaCodec): boolean {
  const data = tryEncode(text, codec)
  return data !== null && decodeText(codec, data) === text
}

function tryEncode(text: string, codec: SchemaCodec, message?: string): Uint8Array | null {
  const json = /^\s*[[{]/.test(text) ? text : JSON.stringify(Buffer.from(text).toString())
  try {
    return encodeValue(json, codec, message)
  } catch (error) {
    if (error instanceof DataError) return null
    throw error
  }
}

/** Throws if the JSON isn't what `describeOrigin` writes. */
export function parseOrigin(json: string, name: string): Origin {
  const origin = JSON.parse(json) as Origin | null
  const optional = [origin?.message, origin?.base64]
  const isValid = optional.every((text) => text === undefined || typeof text === 'string')
  if (typeof origin?.guid === 'string' && isValid) return origin
  throw new Error(`"${name}" must be the object that "jackdaw consume" prints, with a "guid"`)
}
