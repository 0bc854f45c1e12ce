/** The format of Jackdaw's own files in a log directory: a JSON object with a checksum. */
import { crc32c } from '../../base/checksum.ts'
import type { Disk } from '../../host/disk.ts'

export function formatChecked(content: object): Buffer {
  return Buffer.from(JSON.stringify({ ...content, checksum: computeChecksum(content) }))
}

/**
 * Null if the file is missing or damaged, because such a file is no evidence. Earlier releases
 * wrote no checksum.
 */
export function readChecked<T extends object>(disk: Disk, path: string): T | null {
  if (disk.stat(path) === null) return null
  const text = Buffer.from(disk.readFile(path)).toString()
  try {
    const { checksum, ...content } = JSON.parse(text)
    // A flipped bit in the name of the checksum leaves the content intact.
    return checksum === undefined || checksum === computeChecksum(content) ? content : null
  } catch {
    return null
  }
}

const computeChecksum = (content: object): number => crc32c(Buffer.from(JSON.stringify(content)))
