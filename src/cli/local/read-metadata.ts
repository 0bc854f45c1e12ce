/** Reads files of a metadata log into an image. */
import { basename, join } from 'node:path'
import { executionError, illegalArgument, noSuchFile } from '../../compat/exceptions.ts'
import { systemDisk } from '../../host/disk.ts'
import { BatchScan } from '../../log/segments/batch-scan.ts'
import { OpenFiles } from '../../log/segments/open-files.ts'
import { ImageLoader } from '../../metadata/image-loader.ts'
import { decodeRecord } from '../../metadata/records.ts'
import { type ControlType, controlTypeOf } from '../../protocol/batch/control.ts'
import { isIntact } from '../../protocol/batch/integrity.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { records } from '../../protocol/batch/reader.ts'

type OnControl = (type: ControlType | null, offset: bigint) => void

/** `path` is a snapshot, a segment, or a folder with both. */
export function readMetadata(path: string, onControl: OnControl): ImageLoader {
  const stat = systemDisk.stat(path)
  if (stat === null) throw executionError(noSuchFile(path))
  if (/^0*[1-9]\d*\.log$/.test(basename(path))) {
    throw illegalArgument(`${path} continues earlier files of the metadata log: name its folder`)
  }
  const loader = new ImageLoader()
  for (const { file, from } of stat.isDirectory ? filesOf(path) : [{ file: path, from: 0n }]) {
    try {
      readFile(file, { loader, from, onControl })
    } catch (error) {
      throw illegalArgument(`${file} cannot be read as metadata: ${(error as Error).message}`)
    }
  }
  if (loader.image.features.size > 0) return loader
  throw illegalArgument(`${path} is neither a snapshot nor the beginning of a metadata log`)
}

/** The newest snapshot, and the segments with the first offset that it does not contain. */
function filesOf(folder: string): { file: string; from: bigint }[] {
  const names = systemDisk
    .list(folder)
    .map(({ name }) => name)
    .sort()
  const snapshot = names.findLast((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name))
  const from = BigInt(snapshot?.slice(0, 20) ?? 0)
  const segments = names.filter((name) => /^\d{20}\.log$/.test(name))
  return [
    ...(snapshot === undefined ? [] : [{ file: join(folder, snapshot), from: 0n }]),
    ...segments.map((name) => ({ file: join(folder, name), from })),
  ]
}

function readFile(
  path: string,
  { loader, from, onControl }: { loader: ImageLoader; from: bigint; onControl: OnControl },
): void {
  const file = new OpenFiles(systemDisk).file(path)
  // A running broker may be in the middle of its last batch.
  const scan = new BatchScan(file, { start: 0, end: file.size(), whole: true, lenient: true })
  while (scan.next()) {
    const { bytes, at, position, size } = scan
    if (!isIntact(bytes, at)) throw new Error(`the batch at byte ${position} is damaged`)
    const baseOffset = layout.baseOffsetOf(bytes, at)
    if (baseOffset < from) continue
    // The scan reuses its buffer, and the image keeps bytes of some records.
    const batch = [...records(Uint8Array.prototype.slice.call(bytes, at, at + size))]
    if (layout.isControl(bytes, at)) {
      for (const { key, offset } of batch) {
        const type = controlTypeOf(key!)
        if (type !== 'LEADER_CHANGE') onControl(type, offset)
      }
      continue
    }
    // A snapshot counts its own offsets, so the batches do not follow each other.
    loader.image.offset = baseOffset
    loader.apply({
      baseOffset,
      lastOffset: layout.lastOffsetOf(bytes, at),
      epoch: layout.leaderEpochOf(bytes, at),
      timestamp: layout.maxTimestampOf(bytes, at),
      sizeBytes: size,
      records: batch.map(({ value }) => decodeRecord(value ?? new Uint8Array())),
    })
  }
}
