/** Finds the process of this machine that has locked a directory, without disturbing it. */
import fs from 'node:fs'
import { join } from 'node:path'
import { orNull } from '../base/or-null.ts'
import { probeFileLock } from './file-lock.ts'
import {
  findOwnPlace,
  isOfOtherBoot,
  lockFileName,
  type Mark,
  parseMark,
  readText,
} from './lock-mark.ts'
import { checkProcess, exists, type Liveness, startOf, systemProcesses } from './processes.ts'

export interface LockHolder {
  readonly pid: number
  readonly identity: string
  readonly liveness: Liveness
}

export interface LockFile {
  readonly mark: Mark
  /** Changes with each renewal. */
  readonly text: string
  readonly renewedAt: number
}

/** Null if `.lock` names no process or is a copy. */
export function readLockFile(directory: string): LockFile | null {
  const path = join(directory, lockFileName)
  if (!fs.existsSync(path)) return null
  const text = readText(path)
  const mark = parseMark(text)
  if (mark === null || (mark.place !== null && mark.inode !== findInode(directory))) return null
  return { mark, text, renewedAt: findModified(path) }
}

/**
 * Null if `.lock` names no process, is a copy, or was written in another container. Always null on
 * Windows, where nobody else can read the file.
 */
export function findLockHolder(directory: string): LockHolder | null {
  const mark = readLockFile(directory)?.mark
  if (mark === undefined) return null
  const path = join(directory, lockFileName)
  const { pid, identity, place, hasFileLock } = mark
  if (!exists(pid) || isOfOtherBoot(mark)) return { pid, identity, liveness: 'ended' }
  const lock = hasFileLock ? probeFileLock(path) : 'unknown'
  if (lock === 'free') return { pid, identity, liveness: 'ended' }
  if (lock === 'held') return { pid, identity, liveness: 'alive' }
  const liveness = checkMark(path, mark)
  const isHere = liveness === 'alive' || place === null || place === findOwnPlace()
  return isHere ? { pid, identity, liveness } : null
}

/** What the process table says about the process that wrote this file. */
export function checkMark(path: string, mark: Mark): Liveness {
  if (isOfOtherBoot(mark)) return 'ended'
  const liveness = checkProcess(systemProcesses, mark)
  if (liveness !== 'unknown') return liveness
  // A process can't have written the file before it started.
  const startedAt = startOf(mark.pid)
  return startedAt !== null && startedAt > findModified(path) ? 'ended' : 'unknown'
}

const findModified = (path: string): number =>
  fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0

/** Null if nothing has this path. */
export function findInode(path: string): number | null {
  return orNull(() => fs.statSync(path).ino)
}
