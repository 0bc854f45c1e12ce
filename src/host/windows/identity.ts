/**
 * Windows reuses process IDs quickly, and Node.js can't read another process's start time. So a
 * process that records its identity also locks a file named after its ID, until it exits.
 */
import fs from 'node:fs'
import { join } from 'node:path'
import { isLocked, lockedWhileHeld } from './held-files.ts'
import { runtimeDirectory } from './profile.ts'
import { retry } from './retry.ts'

export const processPath = (pid: number, kind: 'alive' | 'paused' | 'signals'): string =>
  join(runtimeDirectory(), `${pid}.${kind}`)

function readMark(pid: number): string | null {
  const path = processPath(pid, 'alive')
  try {
    const stat = fs.statSync(path, { throwIfNoEntry: false })
    return stat !== undefined && isLocked(path) ? `${pid}@${Math.round(stat.mtimeMs)}` : null
  } catch {
    // The file is being deleted.
    return null
  }
}

function markThisProcess(): void {
  fs.mkdirSync(runtimeDirectory(), { recursive: true })
  resume(process.pid)
  const descriptor = retry(() => fs.openSync(processPath(process.pid, 'alive'), lockedWhileHeld))
  // The file may be left from a power cut.
  const now = new Date()
  fs.futimesSync(descriptor, now, now)
}

export function identity(pid: number): string | null {
  const mark = readMark(pid)
  if (mark !== null) return mark
  if (pid === process.pid) {
    markThisProcess()
    return readMark(pid)
  }
  try {
    process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return null
  }
  return `${pid}`
}

export function isPaused(pid: number): boolean | null {
  if (identity(pid) === null) return null
  return fs.existsSync(processPath(pid, 'paused'))
}

export function resume(pid: number): void {
  retry(() => fs.rmSync(processPath(pid, 'paused'), { force: true }))
}
