import {
  closeSync,
  existsSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  rmdirSync,
  statSync,
} from 'node:fs'
import { dirname, resolve } from 'node:path'
import { orNull } from '../base/or-null.ts'
import { decodeText } from '../base/text.ts'

/** Reads a file that a person has named: UTF-8 or UTF-16, without the byte-order mark. */
export function readTextFile(path: string): string {
  return decodeText(readFileSync(path), path)
}

/** Reads the same file as bytes. */
export function readBinaryFile(path: string): Uint8Array {
  return readFileSync(path)
}

const chunkBytes = 256 * 1024

/** Null if the file is larger than `bytesMax`. It may be a pipe or a device that never ends. */
export function readSmallFile(path: string, bytesMax: number): Buffer | null {
  const descriptor = openSync(path, 'r')
  try {
    const buffer = Buffer.allocUnsafe(chunkBytes)
    const chunks: Buffer[] = []
    for (let total = 0; total <= bytesMax; ) {
      const length = readSync(descriptor, buffer)
      if (length === 0) return Buffer.concat(chunks)
      chunks.push(Buffer.from(buffer.subarray(0, length)))
      total += length
    }
    return null
  } finally {
    closeSync(descriptor)
  }
}

/** The sorted names in a directory. Empty if it can't be listed. */
export function listFiles(directory: string): string[] {
  return orNull(() => readdirSync(directory).sort()) ?? []
}

/** Whether this user lacks the permission to list a directory, or to enter one above it. */
export function isListingDenied(directory: string): boolean {
  try {
    readdirSync(directory)
    return false
  } catch (error) {
    return ['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')
  }
}

/** What has this path, without following a symbolic link at its end. Null if nothing has. */
export function findKind(path: string): 'file' | 'directory' | 'link' | 'other' | null {
  try {
    const stat = lstatSync(path, { throwIfNoEntry: false })
    if (stat === undefined) return null
    if (stat.isSymbolicLink()) return 'link'
    return stat.isDirectory() ? 'directory' : stat.isFile() ? 'file' : 'other'
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOTDIR') return null
    throw error
  }
}

/** The text at the start of a regular file. Null if it can't be read. */
export function readStart(path: string, bytesMax: number): string | null {
  if (!isFile(path)) return null
  try {
    const descriptor = openSync(path, 'r')
    try {
      const buffer = Buffer.allocUnsafe(bytesMax)
      return buffer.toString('utf8', 0, readSync(descriptor, buffer))
    } finally {
      closeSync(descriptor)
    }
  } catch {
    return null
  }
}

/** Also removes what an interrupted replacement has left. A directory isn't the file, and stays. */
export function removeFiles(disk: { remove(path: string): void }, paths: readonly string[]): void {
  for (const path of paths.flatMap((path) => [`${path}.tmp`, path])) {
    const kind = findKind(path)
    if (kind !== null && kind !== 'directory') disk.remove(path)
  }
}

/** Leaves a directory that has entries, a mount point and a symbolic link. */
export function removeIfEmpty(directory: string): void {
  try {
    // On Windows, rmdir also removes a link to a directory.
    if (findKind(directory) === 'directory') rmdirSync(directory)
  } catch {
    // The directory is still in use.
  }
}

export const fileExists = (path: string): boolean => existsSync(path)

/** Whether two paths name the same file. False if one of them does not exist. */
export function isSameFile(a: string, b: string): boolean {
  const [one, other] = [a, b].map((path) => statSync(path, { bigint: true, throwIfNoEntry: false }))
  return one !== undefined && one.dev === other?.dev && one.ino === other.ino
}

/** The path without symbolic links, or the path itself if it leads nowhere. */
export function findRealPath(path: string): string {
  return orNull(() => realpathSync(path)) ?? path
}

/** Like `findRealPath`, but a link that leads nowhere gives the path that it names. */
export const findLinkTarget = (path: string): string =>
  !existsSync(path) && findKind(path) === 'link'
    ? resolve(dirname(path), readlinkSync(path))
    : findRealPath(path)

export const isNamedPipe = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFIFO() ?? false

export function isFile(path: string): boolean {
  return orNull(() => statSync(path).isFile()) ?? false
}
