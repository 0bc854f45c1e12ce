import { byteOrderMark } from '../base/text.ts'
import { createUtf16Decoder, type Decoder, loadEncoding } from './decoders.ts'
import type { Input } from './stdio.ts'

type Take = Parameters<Input['start']>[0]

/** Returns an input whose chunks are UTF-8. `onUtf16` is called if a mark selects UTF-16. */
export type DecodeInput = (input: Input, onUtf16?: () => void) => Input

/**
 * Without an encoding, the byte-order mark decides: UTF-16 is decoded, and anything else passes
 * unchanged. The encoding `bytes` passes everything, even a mark. Invalid bytes cut the input off,
 * with a cause that names their line. Returns null for an unknown encoding.
 */
export async function loadInputDecoder(encoding: string | undefined): Promise<DecodeInput | null> {
  if (encoding === 'bytes') return (input) => input
  if (encoding === undefined || /^utf-?8$/i.test(encoding)) {
    return (input, onUtf16 = () => {}) =>
      wrapInput(input, input.sizeBytes ?? 0, (take) =>
        unmarked(take, encoding === undefined ? onUtf16 : null),
      )
  }
  const create = await loadEncoding(encoding)
  return create && ((input) => wrapInput(input, 0, (take) => decoded(take, create(), encoding)))
}

/** An input whose chunks are what `convert` leaves of them. */
export const mapChunks = (input: Input, convert: (bytes: Uint8Array) => Uint8Array): Input =>
  wrapInput(input, 0, ({ chunk, end }) => ({
    chunk: (bytes) => giveAny(chunk, convert(bytes)),
    end,
  }))

function wrapInput(input: Input, sizeBytes: number, convert: (take: Take) => Take): Input {
  return {
    isTerminal: input.isTerminal,
    sizeBytes,
    start: (take) => input.start(convert(take)),
    pause: () => input.pause(),
    resume: () => input.resume(),
  }
}

const nothing = new Uint8Array(0)
const newline = 10

/** Decodes line by line, because a decoder doesn't say where it failed. */
function decoded({ chunk, end }: Take, decoder: Decoder, name: string): Take {
  // In little-endian UTF-16, a zero follows the newline's byte, possibly in the next chunk.
  const tailBytes = decoder.encoding === 'utf-16le' ? 1 : 0
  let line = 1
  let hasFailed = false
  const attempt = (decodeAll: (add: (text: string) => void) => void) => {
    if (hasFailed) return
    let text = ''
    try {
      decodeAll((piece) => {
        text += piece
        for (let at = piece.indexOf('\n'); at >= 0; at = piece.indexOf('\n', at + 1)) line++
      })
    } catch (error) {
      if (!(error instanceof TypeError)) throw error
      hasFailed = true
    }
    giveAny(chunk, Buffer.from(text))
    if (hasFailed) end(new Error(`Line ${line} is not valid ${name}; check --input-encoding`))
  }
  return {
    chunk: (bytes) =>
      attempt((add) => {
        for (let from = 0, to = tailBytes; from < bytes.length; ) {
          add(decoder.decode(bytes.subarray(from, to), { stream: true }))
          from = to
          const found = bytes.indexOf(newline, from)
          to = found < 0 ? bytes.length : found + 1 + tailBytes
        }
      }),
    end(cause) {
      // An input that was cut off may end within a character.
      if (cause === undefined) attempt((add) => add(decoder.decode()))
      if (!hasFailed) end(cause)
    },
  }
}

/** With `onUtf16` null the text is known to be UTF-8, and only a mark of UTF-8 is removed. */
function unmarked(take: Take, onUtf16: (() => void) | null): Take {
  /** The first bytes, until it is clear whether they are a mark. */
  let held: Uint8Array = nothing
  let chosen: Take | null = null
  const choose = (bytes: Uint8Array) => {
    const first = held.length === 0 ? bytes : Buffer.concat([held, bytes])
    const mark = byteOrderMark(first)
    held = mark === undefined ? new Uint8Array(first) : nothing
    if (mark === undefined) return
    chosen = take
    if (mark === null || (mark.encoding !== 'utf-8' && onUtf16 === null)) return take.chunk(first)
    if (mark.encoding !== 'utf-8') {
      onUtf16?.()
      chosen = decoded(take, createUtf16Decoder(mark.encoding), mark.encoding)
    }
    giveAny(chosen.chunk, first.subarray(mark.size))
  }
  return {
    chunk: (bytes) => (chosen === null ? choose(bytes) : chosen.chunk(bytes)),
    end(cause) {
      giveAny(take.chunk, held)
      ;(chosen ?? take).end(cause)
    },
  }
}

function giveAny(take: (bytes: Uint8Array) => void, bytes: Uint8Array): void {
  if (bytes.length > 0) take(bytes)
}
