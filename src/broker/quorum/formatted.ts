/** Inspects log directories without loading the code that formats them, which is large. */

import type { Disk } from '../../host/disk.ts'
import { readMetaProperties } from '../../log/directories/directory-files.ts'
import { metaPropertiesFile } from '../../log/directories/names.ts'

/** Whether the directory belongs to a node already. */
export function isFormatted(disk: Disk, directory: string): boolean {
  return disk.stat(`${directory}/${metaPropertiesFile}`) !== null
}

/** The cluster to which a directory belongs. Null if it is new. */
export const readClusterId = (disk: Disk, directory: string): string | null =>
  readMetaProperties(disk, directory)?.clusterId ?? null

export const readDirectoryId = (disk: Disk, directory: string): string | null =>
  readMetaProperties(disk, directory)?.directoryId ?? null
