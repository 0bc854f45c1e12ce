import type Crypto from 'node:crypto'
import { closeSync, openSync, readSync } from 'node:fs'
import { lazily } from '../base/lazy.ts'
import { isWindows } from './platform.ts'

/** The only access to random numbers. */
export interface Random {
  /** At least 0 and below 1. */
  number(): number
  bytes(size: number): Uint8Array
}

/** Most processes need only a few UUIDs, and loading `node:crypto` takes 4 ms. */
const deviceReadsMax = 100
let deviceReads = 0
let crypto: typeof Crypto | null = null

export const systemRandom: Random = {
  number: () => Math.random(),
  bytes(size) {
    const bytes = deviceReads++ < deviceReadsMax ? readDevice(size) : null
    if (bytes !== null) return bytes
    crypto ??= lazily('node:crypto') as typeof Crypto
    return crypto.randomBytes(size)
  },
}

function readDevice(size: number): Buffer | null {
  // On Windows, this path would be an ordinary file.
  if (isWindows) return null
  try {
    const descriptor = openSync('/dev/urandom', 'r')
    try {
      const bytes = Buffer.alloc(size)
      return readSync(descriptor, bytes) === size ? bytes : null
    } finally {
      closeSync(descriptor)
    }
  } catch {
    return null
  }
}
