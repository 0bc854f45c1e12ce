/** The options of `produce` that change each record, applied to its byte ranges. */
import { prependToLines } from '../protocol/batch/engine/engine.ts'
import { HeaderBytes } from '../protocol/batch/header-bytes.ts'
import { encodeHeaders, type Header } from '../protocol/batch/headers.ts'
import { type Slices, spanWidth } from '../protocol/batch/spans.ts'
import { packEach, RecordPacker } from './packed-records.ts'
import type { Parts, Taken } from './parts.ts'

/**
 * `lines` has the line on which each record starts. A stage may overwrite the spans that it gets.
 * The result is valid until the next call.
 */
export type Stage = (taken: Taken, lines: Int32Array) => Taken

export const withStages = (parts: Parts, stages: readonly Stage[]): Parts => ({
  take: (lines) => stages.reduce((taken, stage) => stage(taken, lines.numbers), parts.take(lines)),
})

export type Side = 'key' | 'value'

export function readPart({ source, spans }: Slices, index: number, side: Side): Buffer | null {
  const at = index * spanWidth + (side === 'key' ? 0 : 2)
  const start = spans[at]!
  if (start < 0) return null
  return Buffer.from(source.buffer, source.byteOffset + start, spans[at + 1]! - start)
}

/** `--empty-as-null` */
export const nullEmptyParts: Stage = (taken) => {
  const { spans, count } = taken.slices
  for (let at = 0; at < count * spanWidth; at += spanWidth) {
    if (spans[at] === spans[at + 1]) spans.fill(-1, at, at + 2)
    if (spans[at + 2] === spans[at + 3]) spans.fill(-1, at + 2, at + 4)
  }
  return taken
}

/** `--key`: the key of every record that has none. */
export function addKey(key: Uint8Array): Stage {
  const packer = new RecordPacker()
  return (taken, lines) => {
    const { slices, fault } = taken
    const { spans, count } = slices
    const source = prependToLines(slices.source, key)
    if (source === null) {
      return packEach(packer, { count, fault }, (i) =>
        packer.addFrom(taken, i, lines[i]!, spans[i * spanWidth]! < 0 ? key : undefined),
      )
    }
    const shift = source.length - slices.source.length
    for (let at = 0; at < count * spanWidth; at += spanWidth) {
      const hasKey = spans[at]! >= 0
      spans[at] = hasKey ? spans[at]! + shift : 0
      spans[at + 1] = hasKey ? spans[at + 1]! + shift : key.length
      if (spans[at + 2]! < 0) continue
      spans[at + 2]! += shift
      spans[at + 3]! += shift
    }
    return { ...taken, slices: { ...slices, source } }
  }
}

/** `--header`: follows the headers that a record already has. */
export function addHeaders(added: readonly Header[]): Stage {
  const bytes = encodeHeaders(added)
  const merged = new HeaderBytes()
  return (taken) => {
    const { spans, count, headers } = taken.slices
    const end = count * spanWidth
    let hasOwn = false
    for (let at = 0; at < end && !hasOwn; at += spanWidth) hasOwn = spans[at + 4]! > 0
    merged.clear()
    for (let at = 0; at < end; at += spanWidth) {
      const start = merged.length
      if (spans[at + 4]! > 0) merged.encoded(headers!, spans[at + 5]!, spans[at + 6]!)
      if (hasOwn) merged.encoded(bytes, 0, bytes.length)
      spans[at + 4]! += added.length
      spans[at + 5] = start
      spans[at + 6] = hasOwn ? merged.length : bytes.length
    }
    return { ...taken, slices: { ...taken.slices, headers: hasOwn ? merged.bytes : bytes } }
  }
}
