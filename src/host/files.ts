import { existsSync, readFileSync, statSync } from 'node:fs'
import { decodeText } from '../base/text.ts'

/** Reads a file that a person has named: UTF-8 or UTF-16, without the byte-order mark. */
export function readTextFile(path: string): string {
  return decodeText(readFileSync(path), path)
}

/** Reads the same file as bytes. */
export function readBinaryFile(path: string): Uint8Array {
  return readFileSync(path)
}

export const fileExists = (path: string): boolean => existsSync(path)

/** Whether two paths name the same file. False if one of them does not exist. */
export function isSameFile(a: string, b: string): boolean {
  const [one, other] = [a, b].map((path) => statSync(path, { throwIfNoEntry: false }))
  return one !== undefined && one.dev === other?.dev && one.ino === other.ino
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
