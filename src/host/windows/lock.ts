/** Locks a directory by opening its `.lock` exclusively, which also keeps Apache Kafka out. */
import fs from 'node:fs'
import { lockedWhileHeld } from './held-files.ts'
import { retry } from './retry.ts'

/** Long enough for a virus scanner, or for a killed holder to lose its handles. */
const patienceMs = 250

/** Returns the function that releases the lock, or null if another process holds it. */
export function lockFile(path: string): (() => void) | null {
  let descriptor: number | null
  try {
    descriptor = retry(() => fs.openSync(path, lockedWhileHeld), { patienceMs })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EBUSY') return null
    throw error
  }
  return () => {
    if (descriptor !== null) fs.closeSync(descriptor)
    descriptor = null
  }
}
