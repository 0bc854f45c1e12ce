/** How many files a process may have open. Connections count as files. */
import { spawnSync } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import type net from 'node:net'
import { nodeInternals } from './node-internals.ts'
import { isWindows } from './platform.ts'

/** The part of the open files that is kept for the logs, and its minimum. */
const logsShare = 0.1
const logsLeast = 50
/** The number of these files that are only open for a moment. */
const momentaryMax = 30
const logFilesMax = 512

let known: number | undefined

/** The limit of this process (ulimit -n). Infinity if the system does not report it. */
function openFilesMax(): number {
  known ??= readLimit()
  return known
}

/** How many files the logs may keep open. A low limit leaves most of them to connections. */
export function chooseLogFilesMax(max = openFilesMax()): number {
  return max >= 2 * logFilesMax ? logFilesMax : Math.floor(max / 4)
}

function readLimit(): number {
  try {
    const limits = readFileSync('/proc/self/limits', 'utf8')
    return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY)
  } catch {
    return isWindows ? Number.POSITIVE_INFINITY : askShell()
  }
}

/** Node.js has no getrlimit, but a shell inherits the limit. */
function askShell(): number {
  const { stdout } = spawnSync('/bin/sh', ['-c', 'ulimit -n'], { encoding: 'utf8' })
  return Number.parseInt(stdout, 10) || Number.POSITIVE_INFINITY
}

/**
 * Explains why this new connection must be closed. Null if there are enough files. Without any
 * left, the broker could not write its logs and would end.
 */
export function openFilesFault(socket: net.Socket, max = openFilesMax()): string | null {
  if (max === Number.POSITIVE_INFINITY) return null
  // A new descriptor is the lowest free number, so at least this many files are open.
  const fd = nodeInternals.getDescriptor(socket) ?? findFreeDescriptor() ?? max
  const forLogs = Math.max(Math.ceil(max * logsShare), logsLeast)
  if (fd < max - forLogs) return null
  return (
    `${fd} files are open, and the last ${forLogs} of ${max} are reserved for the logs: ` +
    'raise the open file limit (ulimit -n)'
  )
}

/** Undefined if no descriptor is free. Windows reports no limit, so this file exists. */
function findFreeDescriptor(): number | undefined {
  try {
    const fd = openSync('/dev/null', 'r')
    closeSync(fd)
    return fd
  } catch {
    return undefined
  }
}

/** Whether the logs have to close other files when one of them gets this descriptor. */
export const isNearLimit = (fd: number): boolean => fd >= openFilesMax() - momentaryMax
