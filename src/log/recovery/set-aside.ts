/**
 * Keeps a copy of bytes that are about to be cut from a log, because they may be the last one. It
 * goes into a `-stray` directory, which Apache Kafka accepts and ignores too.
 */
import { basename, dirname } from 'node:path'
import { sizeText } from '../../base/format.ts'
import type { Disk } from '../../host/disk.ts'
import { isDiskFull } from '../../host/full-disk.ts'
import { baseOffsetOf } from '../../protocol/batch/layout.ts'
import * as names from '../directories/names.ts'
import { lastOffsetOf } from '../segments/batch-fields.ts'
import type { Segment } from '../segments/segment.ts'
import type { SegmentStore } from '../segments/segment-store.ts'

/** For all copies in a log directory together. No copy is ever deleted to make room. */
export const setAsideBytesMax = 250_000_000
const pieceBytesMax = 1 << 20

/** The end of a log, from a batch boundary on. */
export interface Tail {
  readonly segment: Segment
  readonly position: number
  /** The offset at that position. */
  readonly offset: bigint
}

/** Returns a clause that tells the user where the bytes are, or null if there are none. */
export function setAside(store: SegmentStore, tail: Tail): string | null {
  const { disk, random } = store.context
  const later = [...store.segments].filter(({ baseOffset }) => baseOffset > tail.segment.baseOffset)
  const parts = [
    tail,
    ...later.map((segment) => ({ segment, position: 0, offset: segment.baseOffset })),
  ].filter(({ segment, position }) => segment.size > position)
  const size = parts.reduce((sum, { segment, position }) => sum + segment.size - position, 0)
  if (size === 0) return null
  const root = dirname(store.folder)
  const limit = `${root} already keeps ${sizeText(setAsideBytesMax)} in -stray directories`
  let room = setAsideBytesMax - measureCopies(disk, root)
  if (room <= 0) return `the ${sizeText(size)} that were cut aren't kept, because ${limit}`
  const { topic, partition } = names.parseFolder(basename(store.folder))!
  const uniqueHex = Buffer.from(random.bytes(16)).toString('hex')
  const folder = `${root}/${names.markedFolder(topic, partition, { state: 'stray', uniqueHex })}`
  try {
    disk.makeDirectory(folder)
    disk.writeFile(`${folder}/${names.setAsideFile}`, new Uint8Array(0))
    for (const part of parts) if (room > 0) room -= copy(disk, part, { folder, bytesMax: room })
  } catch (error) {
    if (!isDiskFull(error)) throw error
    disk.removeTree(folder)
    return `the ${sizeText(size)} that were cut aren't kept, because the disk is full`
  }
  disk.syncDirectory(folder)
  disk.syncDirectory(root)
  return room > 0
    ? `the bytes that were cut are in ${folder}`
    : `only the start of the ${sizeText(size)} that were cut is in ${folder}, because ${limit}`
}

function copy(
  disk: Disk,
  { segment, position, offset }: Tail,
  { folder, bytesMax }: { folder: string; bytesMax: number },
): number {
  const size = Math.min(segment.size - position, bytesMax)
  const buffer = Buffer.allocUnsafe(Math.min(size, pieceBytesMax))
  const file = disk.open(`${folder}/${names.offsetName(offset)}${names.logSuffix}`, 'create')
  try {
    for (let done = 0; done < size; done += buffer.length) {
      const piece = buffer.subarray(0, Math.min(buffer.length, size - done))
      file.write(piece.subarray(0, segment.log.read(piece, position + done)), done)
    }
    file.syncNow()
  } finally {
    file.close()
  }
  return size
}

function measureCopies(disk: Disk, root: string): number {
  return disk
    .names(root)
    .filter((name) => name.endsWith('-stray') && disk.stat(`${root}/${name}/${names.setAsideFile}`))
    .flatMap((name) => disk.names(`${root}/${name}`).map((file) => `${root}/${name}/${file}`))
    .reduce((sum, path) => sum + (disk.stat(path)?.size ?? 0), 0)
}

/** The log from the batch with this offset on. If damage hides it, from the damage on. */
export function findTail({ segments }: SegmentStore, offset: bigint): Tail {
  const segment = segments.floor(offset) ?? segments.first
  const scan = segment.scanTowards(offset)
  while (scan.next()) {
    if (lastOffsetOf(scan.bytes, scan.at) >= offset) {
      return { segment, position: scan.position, offset: baseOffsetOf(scan.bytes, scan.at) }
    }
  }
  return { segment, position: scan.end, offset }
}
