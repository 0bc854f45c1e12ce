import { byteOrderMark } from '../base/text.ts'
import type { Input } from './stdio.ts'

/**
 * Converts text to UTF-8 piece by piece. A character that is cut off comes with the next piece or
 * at the end.
 */
type Decoder = {
  decode(bytes: Uint8Array): Uint8Array
  end(): Uint8Array
}

function decoderOf(encoding: string): Decoder | null {
  if (/^(latin-?1|iso[-_]?8859-1)$/i.test(encoding)) {
    // TextDecoder takes this name for Windows-1252.
    return { decode: (bytes) => Buffer.from(viewOf(bytes).toString('latin1')), end: () => nothing }
  }
  try {
    const decoder = new TextDecoder(encoding)
    return {
      decode: (bytes) => Buffer.from(decoder.decode(bytes, { stream: true })),
      end: () => Buffer.from(decoder.decode()),
    }
  } catch {
    return null
  }
}

const nothing = new Uint8Array(0)

const viewOf = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

/**
 * An input whose chunks are UTF-8. Without an encoding, the byte-order mark decides: UTF-16 is
 * decoded and reported to `onUtf16`, and anything else passes unchanged. The encoding `bytes`
 * passes everything, even a mark. Returns null for an unknown encoding.
 */
export function textInput(
  input: Input,
  { encoding, onUtf16 }: { encoding: string | undefined; onUtf16: OnUtf16 },
): Input | null {
  if (encoding === 'bytes') return input
  if (encoding === undefined) return unmarkedInput(input, onUtf16)
  if (/^utf-?8$/i.test(encoding)) return unmarkedInput(input, null)
  const decoder = decoderOf(encoding)
  return decoder === null ? null : decodedInput(input, decoder)
}

function decodedInput(input: Input, decoder: Decoder): Input {
  return {
    isTerminal: input.isTerminal,
    start: ({ chunk, end }) =>
      input.start({
        chunk: (bytes) => giveAny(chunk, decoder.decode(bytes)),
        end(cause) {
          giveAny(chunk, decoder.end())
          end(cause)
        },
      }),
    pause: () => input.pause(),
    resume: () => input.resume(),
  }
}

/** With `onUtf16` null the text is known to be UTF-8, and only a mark of UTF-8 is removed. */
function unmarkedInput(input: Input, onUtf16: OnUtf16 | null): Input {
  return {
    isTerminal: input.isTerminal,
    sizeBytes: input.sizeBytes ?? 0,
    start: (take) => input.start(unmarked(take, onUtf16)),
    pause: () => input.pause(),
    resume: () => input.resume(),
  }
}

type OnUtf16 = (encoding: string) => void
type Take = Parameters<Input['start']>[0]

function unmarked({ chunk, end }: Take, onUtf16: OnUtf16 | null): Take {
  /** The first bytes, until it is clear whether they are a mark. */
  let held: Uint8Array = nothing
  let decoder: Decoder | null = null
  let take = (bytes: Uint8Array) => {
    const first = held.length === 0 ? bytes : Buffer.concat([held, bytes])
    const mark = byteOrderMark(first)
    if (mark === undefined) {
      held = new Uint8Array(first)
      return
    }
    held = nothing
    take = chunk
    if (mark === null) return chunk(first)
    if (mark.encoding === 'utf-8') return giveAny(chunk, first.subarray(mark.size))
    if (onUtf16 === null) return chunk(first)
    onUtf16(mark.encoding)
    const utf16 = decoderOf(mark.encoding)!
    decoder = utf16
    take = (bytes) => giveAny(chunk, utf16.decode(bytes))
    take(first.subarray(mark.size))
  }
  return {
    chunk: (bytes) => take(bytes),
    end(cause) {
      giveAny(chunk, decoder?.end() ?? held)
      end(cause)
    },
  }
}

function giveAny(take: (bytes: Uint8Array) => void, bytes: Uint8Array): void {
  if (bytes.length > 0) take(bytes)
}
