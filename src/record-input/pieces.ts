import type { CutLines, Cutter } from './parts.ts'

export type Piece = { readonly text: string; readonly line: number }

/** Splits a whole input. Unlike a pipe's path, this creates a string for each piece. */
export function* listPieces(input: Uint8Array, cutter: Cutter): Generator<Piece> {
  let total = 0
  const decode = ({ source, bounds, count, numbers }: CutLines): Piece[] =>
    Array.from({ length: count }, (_, i) => ({
      text: Buffer.from(source.subarray(bounds[i * 2], bounds[i * 2 + 1])).toString(),
      line: numbers?.[i] ?? ++total,
    }))
  for (const lines of cutter.push(input)) yield* decode(lines)
  const last = cutter.finish()
  if (last !== null) yield* decode(last)
}
