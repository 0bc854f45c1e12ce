/**
 * The files through which other processes find a broker: its status file, overrides and sockets.
 * The broker restores them if they're deleted, and never touches those of a successor.
 */
import { dirname } from 'node:path'
import { systemDisk } from '../host/disk.ts'
import { type PinnedFile, pinPath } from '../host/pinned-file.ts'
import { makePrivateFolder } from '../host/private-folder.ts'
import { findMissingSockets, removeOwnSockets } from '../host/socket-files.ts'
import {
  type OverridesRecord,
  overridesPath,
  writeOverridesFile,
} from './configs/overrides-file.ts'
import { type BrokerProcess, formatStatus } from './status-file.ts'

export class RunFiles {
  /** Null if the broker belongs to no local cluster. */
  readonly #statusFile: string | null
  readonly #record: OverridesRecord | undefined
  #status: BrokerProcess | null = null
  #written: PinnedFile | null = null

  constructor(statusFile: string | null, record?: OverridesRecord) {
    this.#record = record
    this.#statusFile = statusFile
  }

  get areMissing(): boolean {
    return this.#isStatusMissing || findMissingSockets().length > 0
  }

  writeStatus(status: BrokerProcess): void {
    const path = this.#statusFile
    if (path === null) return
    this.#status = status
    if (!restoreDirectory(dirname(path))) return
    this.#updateOverrides(overridesPath(path), status)
    const marked = this.#record ? { ...status, hasOverridesFile: true as const } : status
    // Not synced: the file counts only while this process runs.
    systemDisk.writeFile(`${path}.tmp`, Buffer.from(formatStatus(marked)))
    systemDisk.rename(`${path}.tmp`, path)
    const written = pinPath(path)
    this.#written?.close()
    this.#written = written
  }

  /** In a lasting home, the overrides end with the broker. */
  #updateOverrides(path: string, { state }: BrokerProcess): void {
    const record = this.#record
    if (record === undefined) return
    if (state === 'stopping' && record.temporary === undefined) systemDisk.remove(path)
    else if (this.#written === null || systemDisk.stat(path) === null)
      writeOverridesFile(systemDisk, path, record)
  }

  /** The sockets come first, because whoever finds the status file connects to them. */
  restore(): void {
    for (const socket of findMissingSockets()) {
      if (restoreDirectory(dirname(socket.path))) socket.listenAgain()
    }
    if (this.#isStatusMissing) this.writeStatus(this.#status!)
  }

  remove(): void {
    removeOwnSockets()
    const isOwn = this.#status !== null && this.#written?.isInPlace() !== false
    this.#status = null
    if (isOwn) systemDisk.remove(this.#statusFile!)
  }

  get #isStatusMissing(): boolean {
    return this.#status !== null && systemDisk.stat(this.#statusFile!) === null
  }
}

/** Returns false if the parent is gone too: a deleted cluster directory must stay deleted. */
function restoreDirectory(path: string): boolean {
  if (systemDisk.stat(path) !== null) return true
  if (systemDisk.stat(dirname(path)) === null) return false
  makePrivateFolder(path)
  return true
}
