/**
 * Locks a directory for one process. On Windows, it opens `.lock` exclusively. Elsewhere Node can't
 * lock a file as Kafka does, so three signs replace the file lock:
 *
 * - An abstract unix socket, named after the directory's inode (Linux). The kernel gives it to one
 *   process of a network namespace, and frees it when that process ends.
 * - `.lock`, which names the holder. A killed process leaves it behind. On the same machine the
 *   process id and start time tell whether the holder lives.
 * - The holder renews `.lock` every second. A process in another container, or on another machine
 *   that shares the file system, cannot look for the holder's process. It waits to see whether the
 *   file still changes.
 *
 * A holder that is suspended for longer than the others wait (SIGSTOP, a sleeping machine) may lose
 * the directory. Its next renewal notices that, and `onLost` is called.
 *
 * A running Apache Kafka is recognized by its file lock, if the system lists file locks.
 */

import fs from 'node:fs'
import net from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { isWindows } from './platform.ts'
import { isAlive, startOf, systemProcesses } from './processes.ts'
import { lockFile } from './windows/lock.ts'

export interface DirectoryLock {
  /** Removes the file, too, as after a clean stop. */
  release(): void
}

/** Another process has locked the directory. */
export class DirectoryLocked extends Error {
  override name = 'DirectoryLocked'
  readonly code = 'EBUSY'
  readonly pid: number | null

  constructor(directory: string, pid: number | null, host: string | null = null) {
    const holder = pid === null ? 'another process' : `process ${pid}`
    const where = host === null ? '' : ` in another container or on another machine, ${host}`
    super(`${directory} is in use by ${holder}${where} (it holds ${join(directory, '.lock')})`)
    this.pid = pid
  }
}

export interface LockOptions {
  /** Called once if another process has taken over the directory. */
  readonly onLost?: (error: Error) => void
  /** Processes in the same place see each other's ids and abstract sockets. */
  readonly place?: string
  readonly renewalMs?: number
  /** The holder in another place counts as dead if its `.lock` has not changed for this long. */
  readonly patienceMs?: number
}

const fileName = '.lock'
const held = new Set<string>()
/** Two processes that replace the same dead holder both write their marks within this time. */
const settleMs = 200

export const lockDirectory = isWindows ? lockExclusively : lockWithMark

function lockExclusively(directory: string, _options?: LockOptions): DirectoryLock {
  const release = lockFile(join(directory, fileName))
  if (release === null) throw new DirectoryLocked(directory, null)
  return { release }
}

function lockWithMark(
  directory: string,
  { onLost, place = ownPlace(), renewalMs = 1000, patienceMs = 4000 }: LockOptions = {},
): DirectoryLock {
  const path = join(directory, fileName)
  const { dev, ino } = fs.statSync(directory)
  const name = `${dev}-${ino}`
  if (held.has(name)) throw new DirectoryLocked(directory, process.pid)
  const socket = takeSocket(name)
  if (socket === 'taken') throw new DirectoryLocked(directory, pidOf(readText(path)))
  const mark = new Mark(path, { place, inode: ino })
  try {
    take(directory, mark, patienceMs)
  } catch (error) {
    socket?.close()
    throw error
  }
  held.add(name)
  const renewal = setInterval(() => {
    if (mark.renew()) return
    clearInterval(renewal)
    onLost?.(new DirectoryLocked(directory, pidOf(readText(path))))
  }, renewalMs)
  renewal.unref()
  return {
    release() {
      if (!held.delete(name)) return
      clearInterval(renewal)
      if (mark.isInPlace()) fs.rmSync(path, { force: true })
      socket?.close()
    },
  }
}

/** Writes our mark, unless another process holds the directory. Throws DirectoryLocked. */
function take(directory: string, mark: Mark, patienceMs: number): void {
  const { path, place } = mark
  const before = readText(path)
  const theirs = readMark(before)
  const isForeign = theirs !== null && theirs.place !== null && theirs.place !== place
  if (isForeign && changesWithin(path, before, patienceMs)) {
    throw new DirectoryLocked(directory, theirs.pid, theirs.host)
  }
  // The directory is a copy, and so is the mark of the process that holds the original.
  const isCopied = theirs?.place === place && theirs.inode !== mark.inode
  const holder = isForeign || isCopied ? null : livingHolder(path, before)
  const other = holder ?? fileLockHolder(path)
  if (other !== null) throw new DirectoryLocked(directory, other)
  if (!mark.write({ isNew: !fs.existsSync(path) })) return take(directory, mark, patienceMs)
  if (!isForeign) return
  // If another process replaces the same dead holder, the last one to write gets the directory.
  sleep(settleMs)
  if (!mark.isInPlace()) throw new DirectoryLocked(directory, pidOf(readText(path)))
}

/**
 *   4711@193750                                   process id and start time
 *   1f0c…/pid:[4026531836]/net:[4026531840] 1835045 ann   place, inode of the directory, and host
 *   000000000017                                  renewals
 */
class Mark {
  readonly path: string
  readonly place: string
  readonly inode: number
  readonly #owner: string
  #renewals = 0

  constructor(path: string, { place, inode }: { place: string; inode: number }) {
    this.path = path
    this.place = place
    this.inode = inode
    const identity = systemProcesses.identity(process.pid) ?? String(process.pid)
    this.#owner = `${identity}\n${place} ${inode} ${hostname()}\n`
  }

  get #text(): string {
    return `${this.#owner}${String(this.#renewals).padStart(12, '0')}\n`
  }

  /** Returns false if another process has created the file meanwhile. */
  write({ isNew }: { isNew: boolean }): boolean {
    try {
      fs.writeFileSync(this.path, this.#text, { flag: isNew ? 'wx' : 'w' })
      return true
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
      throw error
    }
  }

  isInPlace(): boolean {
    return readText(this.path).startsWith(this.#owner)
  }

  /** Returns false if another process has the directory now. */
  renew(): boolean {
    const there = readText(this.path)
    // The file is gone. Write it again, unless the whole directory is gone.
    if (there === '') return !fs.existsSync(join(this.path, '..')) || this.#rewrite('w')
    if (!there.startsWith(this.#owner)) return false
    this.#renewals++
    return this.#rewrite('r+')
  }

  /**
   * Written in place, because a full disk must not leave an empty file. Errors are ignored: the log
   * reports a disk that fails.
   */
  #rewrite(flag: 'r+' | 'w'): boolean {
    try {
      fs.writeFileSync(this.path, this.#text, { flag })
    } catch {}
    return true
  }
}

interface TheirMark {
  readonly pid: number | null
  /** Null in the files of earlier releases. */
  readonly place: string | null
  readonly inode: number
  readonly host: string | null
}

function readMark(text: string): TheirMark | null {
  if (text === '') return null
  const [, place = '', inode, host = ''] = /^.*\n(\S+) (\d+) (.*)\n/.exec(text) ?? []
  return { pid: pidOf(text), place: place || null, inode: Number(inode), host: host || null }
}

/** Blocks the whole process, because nothing can start before the answer. */
function changesWithin(path: string, before: string, patienceMs: number): boolean {
  const stepMs = 50
  for (let waitedMs = 0; waitedMs < patienceMs; waitedMs += stepMs) {
    sleep(stepMs)
    const now = readText(path)
    if (now !== before) return now !== ''
  }
  return false
}

function sleep(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
}

function ownPlace(): string {
  try {
    const boot = fs.readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()
    const spaces = ['pid', 'net'].map((name) => fs.readlinkSync(`/proc/self/ns/${name}`))
    return [boot, ...spaces].join('/')
  } catch {
    return hostname().replaceAll(/\s/g, '-')
  }
}

/** Null if the system has no abstract sockets. */
function takeSocket(name: string): net.Server | 'taken' | null {
  if (process.platform !== 'linux') return null
  const server = net.createServer((connection) => connection.destroy())
  // `listening` tells at once whether the socket is ours. The error event comes later.
  server.on('error', () => {})
  server.listen({ path: `\0jackdaw-directory-${name}`, exclusive: true })
  if (!server.listening) return 'taken'
  server.unref()
  return server
}

function livingHolder(path: string, text: string): number | null {
  const pid = pidOf(text)
  if (pid === null || pid === process.pid) return null
  const identity = text.split('\n')[0]!.trim()
  if (!isAlive(systemProcesses, { pid, identity })) return null
  // Without a start time only the id is known, and another program may have the same id now.
  const startedAt = identity.includes('@') ? null : startOf(pid)
  const writtenAt = fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
  return startedAt !== null && startedAt > writtenAt ? null : pid
}

function pidOf(text: string): number | null {
  const pid = Number.parseInt(text, 10)
  return Number.isInteger(pid) && pid > 0 ? pid : null
}

/** `12: POSIX  ADVISORY  WRITE 4711 08:01:1835045 0 EOF` */
function fileLockHolder(path: string): number | null {
  const stat = fs.statSync(path, { throwIfNoEntry: false })
  // Reading /proc/locks waits for every CPU to pause, which takes 5 to 20 ms.
  if (stat === undefined) return null
  for (const line of readText('/proc/locks').split('\n')) {
    const [, , , access, pid, file = ''] = line.trim().split(/\s+/)
    if (access === 'WRITE' && file.endsWith(`:${stat.ino}`)) return Number(pid)
  }
  return null
}

function readText(path: string): string {
  try {
    return fs.readFileSync(path, 'latin1')
  } catch {
    return ''
  }
}
