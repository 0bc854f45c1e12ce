/**
 * The kernel's file lock on macOS. Node.js doesn't export O_EXLOCK, but passes it to `open`. The
 * lock belongs to the open file, ends with its process, and conflicts with the `fcntl` lock that
 * Apache Kafka takes (open1 in XNU's bsd/vfs/vfs_syscalls.c, and bsd/kern/kern_lockf.c).
 */
import fs from 'node:fs'
import { isMacOs } from './platform.ts'

const O_EXLOCK = 0x20
const { O_RDWR, O_CREAT, O_NONBLOCK } = fs.constants

/** `unknown`: the file is missing or unreadable, or its file system has no locks. */
type Failure = 'held' | 'unknown'

/** Returns the descriptor, which holds the lock until it's closed. */
export function takeFileLock(path: string, { creates = true } = {}): number | Failure {
  if (!isMacOs) return 'unknown'
  const descriptor = openLocked(path, creates ? O_CREAT : 0)
  if (typeof descriptor !== 'number') return descriptor
  // A file system that ignores the flag grants the lock twice.
  const second = openLocked(path, 0)
  if (second === 'held') return descriptor
  if (second !== 'unknown') fs.closeSync(second)
  fs.closeSync(descriptor)
  return 'unknown'
}

/**
 * Holds a free lock for a moment, which others can see. So only ask while the process that is
 * supposed to hold it exists.
 */
export function probeFileLock(path: string): 'free' | Failure {
  const descriptor = takeFileLock(path, { creates: false })
  if (typeof descriptor !== 'number') return descriptor
  fs.closeSync(descriptor)
  return 'free'
}

function openLocked(path: string, flags: number): number | Failure {
  try {
    return fs.openSync(path, O_RDWR | O_NONBLOCK | O_EXLOCK | flags, 0o644)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 'held' : 'unknown'
  }
}
