/** Identifies the installed files that a process runs from. */
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { orNull } from '../base/or-null.ts'
import type { Disk } from '../host/disk.ts'

export interface Build {
  /** The hash of all code. */
  readonly id: string
  readonly directory: string
}

/** Null if the directory has no build, as when this process runs from the sources. */
export function readBuild(
  disk: Pick<Disk, 'readFile'>,
  directory = dirname(fileURLToPath(import.meta.url)),
): Build | null {
  const loader = orNull(() => Buffer.from(disk.readFile(join(directory, 'load.cjs'))).toString())
  const id = /^const build = '(\w+)'/m.exec(loader ?? '')?.[1]
  return id === undefined ? null : { id, directory }
}
