/**
 * Limits the size of a local broker's log. The file is the standard output of the broker, of its
 * supervisor and of the registry, which can't reopen it. So it's copied and truncated, not renamed.
 */

import type { Disk } from '../host/disk.ts'
import { olderOf } from './history-files.ts'
import type { LogOutput } from './logger.ts'

export const logBytesMax = 10 << 20
const checkEveryBytes = 64 << 10
const ownerOnly = 0o600

/** Moves a full log to `<path>.1`. Of a far larger one, only the end is kept. */
export function rotateLog(disk: Disk, path: string): void {
  try {
    const size = disk.stat(path)?.size ?? 0
    if (size < logBytesMax) return
    const start = size > 2 * logBytesMax ? size - logBytesMax : 0
    const kept = readLog(disk, path, start)
    disk.replaceFile(
      olderOf(path),
      start > 0 ? kept.subarray(kept.indexOf('\n') + 1) : kept,
      ownerOnly,
    )
    const file = disk.open(path, 'write')
    try {
      file.truncate(0)
    } finally {
      file.close()
    }
  } catch {
    // A full disk must not end the broker, and the next check tries again.
  }
}

/** Reads from this position, or from the start if the log has been rotated since. */
export function readLog(disk: Disk, path: string, position: number): Buffer {
  const size = disk.stat(path)?.size ?? 0
  if (size === 0) return Buffer.alloc(0)
  const start = position > size ? 0 : position
  const bytes = Buffer.allocUnsafe(Math.min(size - start, 2 * logBytesMax))
  const file = disk.open(path, 'read')
  try {
    return bytes.subarray(0, file.read(bytes, start))
  } finally {
    file.close()
  }
}

/** Checks the size as lines are written, so an idle broker needs no timer. */
export function withRotation(output: LogOutput, disk: Disk, path: string): LogOutput {
  let unchecked = 0
  return {
    write(text) {
      unchecked += text.length
      if (unchecked >= checkEveryBytes) {
        unchecked = 0
        rotateLog(disk, path)
      }
      return output.write(text)
    },
  }
}
