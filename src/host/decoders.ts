/** Strict decoders for the encodings that `--input-encoding` accepts. */

/** `decode` throws a TypeError at bytes that aren't valid in the encoding. */
export interface Decoder {
  readonly encoding: string
  decode(bytes?: Uint8Array, options?: { stream: boolean }): string
}

const fatal = { fatal: true }

export const createUtf16Decoder = (encoding: string): Decoder => new TextDecoder(encoding, fatal)

/** Names that are missing from the Encoding Standard (https://encoding.spec.whatwg.org). */
const aliases = [
  [/^(cp|ms)-?949$|^uhc$/i, 'windows-949'],
  [/^(cp|ms|windows)-?932$/i, 'shift_jis'],
  [/^(cp|ms|windows)-?936$/i, 'gbk'],
] as const

/**
 * Null for an unknown encoding. Node's own decoder uses ICU's tables, which lack most of CP949 and
 * accept bytes that other encodings don't define.
 */
export async function loadEncoding(name: string): Promise<(() => Decoder) | null> {
  // The standard takes these names for supersets: Windows-1252 and KOI8-RU.
  if (/^(latin-?1|iso[-_]?8859-?1|l1)$/i.test(name)) return () => createByteDecoder(name, 0xff)
  if (/^(us-)?ascii$/i.test(name)) return () => createByteDecoder(name, 0x7f)
  if (/^koi8-u$/i.test(name)) return () => new TextDecoder(name, fatal)
  const label = aliases.find(([pattern]) => pattern.test(name))?.[1] ?? name
  const { TextDecoder: StandardDecoder } = await import('@exodus/bytes/encoding.js')
  const create = () => new StandardDecoder(label, fatal)
  try {
    create()
    return create
  } catch (error) {
    if (error instanceof RangeError) return null
    throw error
  }
}

function createByteDecoder(encoding: string, byteMax: number): Decoder {
  return {
    encoding,
    decode(bytes = new Uint8Array(0)) {
      if (byteMax < 0xff && bytes.some((byte) => byte > byteMax)) throw new TypeError(encoding)
      return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
    },
  }
}
