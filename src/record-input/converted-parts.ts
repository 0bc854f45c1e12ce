import { ensurePartition } from './json-parts.ts'
import { type NewRecord, packEach, RecordPacker } from './packed-records.ts'
import type { Parts } from './parts.ts'

/** Parses each piece of the input with a function, which throws for a faulty one. */
export function convertParts(convert: (piece: Buffer, line: number) => NewRecord): Parts {
  const packer = new RecordPacker()
  return {
    take: ({ source, bounds, count, numbers }) =>
      packEach(packer, { count }, (i) => {
        const [start, end] = [bounds[i * 2]!, bounds[i * 2 + 1]!]
        const line = numbers[i]!
        const piece = Buffer.from(source.buffer, source.byteOffset + start, end - start)
        packer.add(ensurePartition(convert(piece, line), line), line)
      }),
  }
}
