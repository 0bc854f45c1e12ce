/**
 * The files of this process's unix sockets. A cleaner of temporary files may delete one, and
 * another process may put its own in its place.
 */
import fs from 'node:fs'
import type net from 'node:net'
import { orNull } from '../base/or-null.ts'
import { probeFileLock, takeFileLock } from './file-lock.ts'
import { readText } from './lock-mark.ts'
import { isMacOs, isWindows } from './platform.ts'
import { exists } from './processes.ts'
import { listingPath } from './unix-sockets.ts'

const listening = new Set<SocketFile>()

export class SocketFile {
  readonly path: string
  readonly #server: net.Server
  readonly #publish: (() => void) | undefined
  #inode: string | null = null
  #lock: number | null = null

  /** The server must be listening on the path, or `publish` must have written its listing there. */
  constructor(server: net.Server, path: string, publish?: () => void) {
    this.#publish = publish
    this.#server = server
    this.path = path
    this.#claim()
    listening.add(this)
  }

  get isMissing(): boolean {
    return isSocketMissing(this.path)
  }

  /** Open connections stay open. */
  listenAgain(): void {
    this.#unlock()
    if (this.#publish !== undefined) this.#publish()
    // Binds before it returns.
    else this.#server.close().listen({ path: this.path, exclusive: true })
    this.#claim()
  }

  /** Removes the file if it's still ours. */
  remove(): void {
    if (this.#isOwn) {
      if (this.#lock !== null) fs.rmSync(socketLockPath(this.path), { force: true })
      fs.rmSync(this.path, { force: true })
    }
    this.#unlock()
  }

  close(onClosed: () => void): void {
    if (!listening.delete(this)) return void this.#server.close(onClosed)
    // libuv unlinks the path whoever owns it (uv__pipe_close in src/unix/pipe.c).
    const aside = this.isMissing || this.#isOwn ? null : `${this.path}.${process.pid}`
    this.remove()
    if (aside !== null) fs.renameSync(this.path, aside)
    this.#server.close(onClosed)
    if (aside !== null) fs.renameSync(aside, this.path)
  }

  get #isOwn(): boolean {
    return this.#inode !== null && identify(this.path) === this.#inode
  }

  #claim(): void {
    fs.chmodSync(this.path, 0o600)
    this.#inode = identify(this.path)
    const lock = takeFileLock(socketLockPath(this.path))
    if (typeof lock !== 'number') return
    this.#lock = lock
    fs.writeSync(lock, `${process.pid}\n`)
  }

  #unlock(): void {
    if (this.#lock !== null) fs.closeSync(this.#lock)
    this.#lock = null
  }
}

export const socketLockPath = (path: string): string => `${path}.lock`

function identify(path: string): string | null {
  const stat = orNull(() => fs.lstatSync(path, { bigint: true }))
  return stat && `${stat.dev}-${stat.ino}`
}

/** A named pipe has no file. */
export const isSocketMissing = (path: string): boolean =>
  !isWindows && !fs.existsSync(path) && !fs.existsSync(listingPath(path))

export const findMissingSockets = (): SocketFile[] =>
  [...listening].filter(({ isMissing }) => isMissing)

/** For a process that exits without closing its servers. */
export function removeOwnSockets(): void {
  for (const socket of listening) socket.remove()
}

/**
 * When a listener's backlog is full, Linux answers EAGAIN, but macOS answers ECONNREFUSED as for a
 * dead one (unp_connect in XNU's bsd/kern/uipc_usrreq.c). There, a lock beside the socket tells
 * them apart.
 */
export function correctRefusal(error: NodeJS.ErrnoException, path: string): Error {
  if (!isMacOs || error.code !== 'ECONNREFUSED') return error
  const pid = Number.parseInt(readText(socketLockPath(path)), 10)
  if (!(pid > 0) || !exists(pid) || probeFileLock(socketLockPath(path)) !== 'held') return error
  return Object.assign(error, { code: 'EAGAIN', message: `connect EAGAIN ${path}` })
}
