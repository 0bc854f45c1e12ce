import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs'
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
  try {
    return readdirSync(directory).sort()
  } catch {
    return []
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
  try {
    return realpathSync(path)
  } catch {
    return path
  }
}

export const isNamedPipe = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFIFO() ?? false

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile()
  } catch {
    return false
  }
}
