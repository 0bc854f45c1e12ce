import type { Disk } from '../host/disk.ts'
import { findSpareBytes, measureDisk } from '../log/directories/disk-space.ts'

/** The largest batch that a topic accepts by default. */
const roomMinBytes = 1 << 20

/** Whether a broker with this log directory has no room for records. Any process can ask. */
export const isDiskFull = (disk: Disk, path: string): boolean =>
  findSpareBytes(measureDisk(disk, path), 'records') < roomMinBytes
