/**
 * Locks a directory for one process, with the kernel's own lock wherever Node.js can reach one:
 *
 * - Windows: `.lock`, opened exclusively.
 * - macOS: `.lock`, opened with O_EXLOCK.
 * - Linux: an abstract unix socket, named after the directory's inode. Apache Kafka is recognized
 *   by its entry in /proc/locks.
 *
 * Other containers, other machines and earlier releases don't see those locks. So on POSIX systems,
 * `.lock` also names the holder, which renews it every second. A process that can't look for the
 * holder waits to see whether the file still changes. A holder that is suspended for longer than
 * that may lose the directory.
 *
 * Where Linux denies Unix sockets, a new temporary directory has only that file, and any other
 * directory is refused.
 *
 * The lock is on the directory, not on its path. It's lost if the path leads somewhere else.
 */

import fs from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import { block } from './clock.ts'
import { takeFileLock } from './file-lock.ts'
import { checkMark } from './lock-holder.ts'
import {
  findOwnPlace,
  formatMark,
  isExactPlace,
  isWrittenHere,
  lockFileName,
  type Mark,
  parseMark,
  readText,
  patienceMs as usualPatienceMs,
} from './lock-mark.ts'
import { findHostName } from './machine-facts.ts'
import { PinnedFile } from './pinned-file.ts'
import { isWindows } from './platform.ts'
import { exists, systemProcesses } from './processes.ts'
import { type Cancel, timers } from './timers.ts'
import { isExempt, UnixSocketsDenied } from './unix-sockets.ts'
import { lockFile } from './windows/lock.ts'

export interface DirectoryLock {
  /** Removes the file, too, as after a clean stop. */
  release(): void
  /** Why the lock is lost, or null. Absent if it can't be lost. */
  verify?(): Error | null
  /** The lock is also lost if this file is replaced, as when the directory is emptied. */
  pin?(name: string): void
  /** The lock is also lost if this file appears, until this is called with null. */
  forbid?(name: string | null): void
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

/** `.lock` names a process that exists, but nothing shows whether that one wrote the file. */
export class DirectoryMaybeLocked extends DirectoryLocked {
  constructor(directory: string, pid: number) {
    super(directory, pid)
    const path = join(directory, lockFileName)
    this.message = `can't tell whether ${directory} is in use: its lock names process ${pid}, which this system doesn't describe. If no Jackdaw process uses the directory, delete ${path}`
  }
}

/** The path no longer leads to the directory that this process has locked. */
export class DirectoryReplaced extends Error {
  override name = 'DirectoryReplaced'
  readonly code = 'ESTALE'

  constructor(path: string) {
    super(`${path} was deleted, moved or replaced while it was in use`)
  }
}

export interface LockOptions {
  /** Called once if the directory was replaced, or if another process has taken it over. */
  readonly onLost?: (error: Error) => void
  /** Processes in the same place see each other's ids and abstract sockets. */
  readonly place?: string
  readonly renewalMs?: number
  readonly patienceMs?: number
}

const held = new Set<string>()
/** Two processes that replace the same dead holder both write their marks within this time. */
const settleMs = 200
/** A process that probes the kernel's lock holds it for a moment. */
const lockAttemptsMax = 20
const lockRetryMs = 5

export const lockDirectory = isWindows ? lockExclusively : lockWithMark

/** Windows refuses to move or delete a directory while this file is open. */
function lockExclusively(directory: string, _options?: LockOptions): DirectoryLock {
  const release = lockFile(join(directory, lockFileName))
  if (release === null) throw new DirectoryLocked(directory, null)
  return { release }
}

function lockWithMark(directory: string, options: LockOptions = {}): DirectoryLock {
  return new MarkedLock(directory, options)
}

class MarkedLock implements DirectoryLock {
  readonly #directory: string
  readonly #path: string
  readonly #name: string
  readonly #owner: { identity: string; place: string; inode: number }
  readonly #host = findHostName()
  readonly #onLost: LockOptions['onLost']
  readonly #pins: PinnedFile[] = []
  readonly #stopRenewing: Cancel
  #socket: net.Server | null = null
  #roundedSocket: net.Server | null = null
  /** False if a holder of an earlier release might have a socket that this process couldn't get. */
  #excludesAll = true
  #fileLock: PinnedFile | null = null
  #forbidden: string | null = null
  #renewals = 0
  #written = ''
  #loss: Error | null = null
  #isReleased = false

  constructor(
    directory: string,
    { onLost, place = findOwnPlace(), renewalMs = 1000, patienceMs = usualPatienceMs }: LockOptions,
  ) {
    const { dev, ino } = fs.statSync(directory, { bigint: true })
    // Earlier releases round a number above 2^53, in the mark and in the name of their socket.
    const roundedName = `${Number(dev)}-${Number(ino)}`
    this.#directory = directory
    this.#path = join(directory, lockFileName)
    this.#name = `${dev}-${ino}`
    this.#onLost = onLost
    if (held.has(this.#name)) throw new DirectoryLocked(directory, process.pid)
    const identity = systemProcesses.identity(process.pid) ?? String(process.pid)
    this.#owner = { identity, place, inode: Number(ino) }
    try {
      this.#pins.push(new PinnedFile(directory))
      const socket = takeSocket(this.#name)
      if (socket === 'taken') throw this.#describeHolder()
      if (socket === 'denied' && !isExempt(directory)) throw new UnixSocketsDenied()
      if (socket !== 'denied') this.#socket = socket
      if (this.#socket !== null && roundedName !== this.#name) {
        // A neighbouring directory may have it too, so only the mark can then tell of a holder.
        this.#roundedSocket = bindAbstract(roundedName)
        this.#excludesAll = this.#roundedSocket !== null
      }
      if (!this.#lockFile()) throw this.#describeHolder()
      if (socket === 'denied' || !this.#excludesAll) this.#takeUnguarded(patienceMs)
      else this.#take(patienceMs)
    } catch (error) {
      this.#close()
      throw error
    }
    held.add(this.#name)
    this.#stopRenewing = timers.runEvery(renewalMs, () => this.#renew())
  }

  release(): void {
    if (this.#isReleased) return
    this.#isReleased = true
    held.delete(this.#name)
    this.#stopRenewing()
    if (this.#pins[0]!.isInPlace() && readText(this.#path) === this.#written) {
      fs.rmSync(this.#path, { force: true })
    }
    this.#close()
  }

  pin(name: string): void {
    this.#pins.push(new PinnedFile(join(this.#directory, name)))
  }

  forbid(name: string | null): void {
    this.#forbidden = name === null ? null : join(this.#directory, name)
  }

  verify(): Error | null {
    if (this.#loss !== null || this.#isReleased) return this.#loss
    const loss = this.#findLoss()
    if (loss !== null) this.#lose(loss)
    return loss
  }

  #findLoss(): Error | null {
    const replaced = this.#pins.find((pin) => !pin.isInPlace())
    if (replaced !== undefined) return new DirectoryReplaced(replaced.path)
    if (this.#forbidden !== null && fs.existsSync(this.#forbidden)) {
      return new DirectoryReplaced(this.#directory)
    }
    const text = readText(this.#path)
    if (text === '' || text === this.#written) return null
    // An earlier mark of this process comes from a backup that was copied over the directory.
    const isOwn = parseMark(text)?.identity === this.#owner.identity
    return isOwn ? new DirectoryReplaced(this.#directory) : this.#describeHolder()
  }

  #lose(loss: Error): void {
    this.#loss = loss
    this.#stopRenewing()
    this.#onLost?.(loss)
  }

  #renew(): void {
    if (this.verify() !== null) return
    if (this.#fileLock?.isInPlace() === false && !this.#lockFile()) {
      this.#lose(this.#describeHolder())
      return
    }
    this.#renewals++
    try {
      // In place, because a full disk must not leave an empty file.
      this.#write(fs.existsSync(this.#path) ? 'r+' : 'wx')
    } catch {
      // The log reports a disk that fails.
    }
  }

  /** Returns false if another process holds the kernel's lock on the file. */
  #lockFile(): boolean {
    for (let attempt = 1; ; attempt++) {
      const descriptor = takeFileLock(this.#path)
      if (descriptor === 'held') {
        if (attempt >= lockAttemptsMax) return false
        block(lockRetryMs)
        continue
      }
      this.#fileLock?.close()
      this.#fileLock = descriptor === 'unknown' ? null : new PinnedFile(this.#path, descriptor)
      // The previous holder may have removed the file between our open and our lock.
      if (this.#fileLock?.isInPlace() !== false) return true
    }
  }

  /** Writes our mark, unless a process that the kernel's lock doesn't cover holds the directory. */
  #take(patienceMs: number): void {
    const path = this.#path
    const { place, inode } = this.#owner
    const before = readText(path)
    const found = parseMark(before)
    // We have the lock that it held, whatever this machine was called then.
    const theirs = found?.hasFileLock && this.#fileLock !== null ? null : found
    const isForeign = theirs !== null && theirs.place !== null && theirs.place !== place
    if (isForeign && changesWithin(path, before, patienceMs)) {
      throw new DirectoryLocked(this.#directory, theirs.pid, theirs.host)
    }
    // The directory is a copy, and so is the mark of the process that holds the original.
    const isCopied = theirs !== null && theirs.place !== null && theirs.inode !== inode
    if (theirs !== null && theirs.pid !== process.pid && !isCopied) {
      const liveness = checkMark(path, theirs)
      if (liveness === 'alive') throw new DirectoryLocked(this.#directory, theirs.pid)
      if (liveness === 'unknown' && !isForeign) {
        if (changesWithin(path, before, patienceMs)) {
          throw new DirectoryLocked(this.#directory, theirs.pid)
        }
        if (!this.#hasSocketOf(theirs)) throw new DirectoryMaybeLocked(this.#directory, theirs.pid)
      }
    }
    const kafka = this.#fileLock === null ? findPosixLockHolder(path) : null
    if (kafka !== null) throw new DirectoryLocked(this.#directory, kafka)
    try {
      this.#write(fs.existsSync(path) ? 'w' : 'wx')
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
      this.#take(patienceMs)
      return
    }
    if (isForeign) this.#settle()
  }

  /** Whether a holder in this place would still have the abstract socket that this process got. */
  #hasSocketOf({ place }: Mark): boolean {
    const hasSocket = this.#socket !== null && this.#excludesAll
    return hasSocket && isExactPlace(place) && !isExempt(this.#directory)
  }

  /** Without the kernel's lock, several processes can get here at once. */
  #takeUnguarded(patienceMs: number): void {
    try {
      this.#write('wx')
      return
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
    // Its creator is about to fill an empty file, and a holder that exits removes its own.
    const before = readText(this.#path)
    const theirs = parseMark(before)
    if (theirs !== null && checkMark(this.#path, theirs) === 'alive') throw this.#describeHolder()
    block(settleMs)
    if (fs.existsSync(this.#path) && readText(this.#path) === before) {
      this.#take(patienceMs)
      this.#settle()
    } else this.#takeUnguarded(patienceMs)
  }

  /** If another process replaces the same dead holder, the last one to write gets the directory. */
  #settle(): void {
    block(settleMs)
    if (readText(this.#path) !== this.#written) throw this.#describeHolder()
  }

  #write(flag: 'w' | 'wx' | 'r+'): void {
    const text = formatMark(
      { ...this.#owner, hasFileLock: this.#fileLock !== null },
      { host: this.#host, renewals: this.#renewals },
    )
    try {
      fs.writeFileSync(this.#path, text, { flag })
      this.#written = text
    } catch (error) {
      // A network file system can report an error for a write that has arrived.
      if (readText(this.#path) === text) this.#written = text
      throw error
    }
  }

  #describeHolder(): DirectoryLocked {
    const mark = parseMark(readText(this.#path))
    // Apache Kafka leaves the mark of a killed broker in the file, and so does a start at first.
    const isStale = mark !== null && (mark.hasFileLock || isWrittenHere(mark)) && !exists(mark.pid)
    return new DirectoryLocked(this.#directory, isStale ? null : (mark?.pid ?? null))
  }

  #close(): void {
    for (const pin of this.#pins) pin.close()
    this.#fileLock?.close()
    this.#socket?.close()
    this.#roundedSocket?.close()
  }
}

/** Blocks the whole process, because nothing can start before the answer. */
function changesWithin(path: string, before: string, patienceMs: number): boolean {
  const stepMs = 50
  for (let waitedMs = 0; waitedMs < patienceMs; waitedMs += stepMs) {
    block(stepMs)
    const now = readText(path)
    if (now !== before) return now !== ''
  }
  return false
}

/** Null if the system has no abstract sockets. */
function takeSocket(name: string): net.Server | 'taken' | 'denied' | null {
  if (process.platform !== 'linux') return null
  const server = bindAbstract(name)
  if (server !== null) return server
  // A failure only proves a holder if a name that nobody holds can be bound.
  const spare = bindAbstract(`${name}-${process.pid}-${process.hrtime.bigint()}`)
  spare?.close()
  return spare === null ? 'denied' : 'taken'
}

function bindAbstract(name: string): net.Server | null {
  const server = net.createServer((connection) => connection.destroy())
  // `listening` tells at once whether the socket is ours. The error event comes later.
  server.on('error', () => {})
  server.listen({ path: `\0jackdaw-directory-${name}`, exclusive: true })
  return server.listening ? server.unref() : null
}

/** `12: POSIX  ADVISORY  WRITE 4711 08:01:1835045 0 EOF` */
function findPosixLockHolder(path: string): number | null {
  const stat = fs.statSync(path, { bigint: true, throwIfNoEntry: false })
  // Reading /proc/locks waits for every CPU to pause, which takes 5 to 20 ms.
  if (stat === undefined) return null
  for (const line of readText('/proc/locks').split('\n')) {
    const [, kind, , access, pid, file = ''] = line.trim().split(/\s+/)
    // The device isn't compared, because btrfs and overlayfs may report another one to `stat`.
    if (kind === 'POSIX' && access === 'WRITE' && file.endsWith(`:${stat.ino}`)) return Number(pid)
  }
  return null
}
