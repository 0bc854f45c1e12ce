/**
 * Ties a broker's process to its directories. While they're in place, it keeps the broker
 * findable. Once one is deleted, moved or replaced, the broker must exit without an orderly
 * shutdown, which would write into whatever has the path now.
 */
import { type Cancel, systemClock } from '../host/clock.ts'
import { DirectoryReplaced } from '../host/directory-lock.ts'
import type { Disk } from '../host/disk.ts'
import { type GuardedDisk, guardLocks } from '../host/guarded-disk.ts'
import { findInode } from '../host/lock-holder.ts'
import { type PinnedFile, pinPath } from '../host/pinned-file.ts'
import type { OverridesRecord } from './configs/overrides-file.ts'
import type { Logger } from './logger.ts'
import { RunFiles } from './run-files.ts'
import type { BrokerProcess } from './status-file.ts'

export interface TenancyOptions {
  readonly disk: Disk
  readonly statusFile: string | null
  readonly record?: OverridesRecord | undefined
  /** The directory of the local cluster, if any. The log directories may be outside of it. */
  readonly home: string | null
  readonly logger: Logger
  /** Restores other files in the run directory. */
  onRestore(): void
  onEvicted(error: Error): never
}

const checkIntervalMs = 900
/** `rm -rf` of the whole cluster would fail if a file came back while it runs. */
const restoreDelayMs = 200

export class Tenancy {
  /** The broker must do all of its writing through this disk. */
  readonly disk: GuardedDisk
  readonly #options: TenancyOptions
  readonly #files: RunFiles
  #metadataDirectory: string | null = null
  #home: PinnedFile | null = null
  #cancel: Cancel = () => {}
  #hasWarned = false

  constructor(options: TenancyOptions) {
    this.#options = options
    this.#files = new RunFiles(options.statusFile, options.record)
    // Any other log directory just goes offline.
    this.disk = guardLocks(options.disk, (directory, error) => {
      if (directory === this.#metadataDirectory) this.#evict(error)
    })
  }

  /** Call it once the log directories are locked. Returns what the broker can't outlive. */
  begin(metadataDirectory: string): NonNullable<BrokerProcess['directories']> {
    const { home } = this.#options
    this.#metadataDirectory = metadataDirectory
    if (home !== null) this.#home = pinPath(home)
    this.#scheduleCheck()
    const paths = home === null ? [metadataDirectory] : [metadataDirectory, home]
    return paths.map((path) => ({ path, inode: findInode(path) }))
  }

  writeStatus(status: BrokerProcess): void {
    this.#verify()
    this.#files.writeStatus(status)
  }

  end(): void {
    this.#cancel()
    this.#files.remove()
  }

  #verify(): void {
    this.disk.verifyLocks()
    if (this.#home?.isInPlace() === false) this.#evict(new DirectoryReplaced(this.#options.home!))
  }

  #evict(error: Error): never {
    try {
      this.end()
    } finally {
      this.#options.onEvicted(error)
    }
  }

  #scheduleCheck(isRestoring = false): void {
    const check = () => {
      this.#verify()
      this.#scheduleCheck(this.#check(isRestoring))
    }
    this.#cancel = isRestoring
      ? systemClock.schedule(restoreDelayMs, check)
      : systemClock.schedule(checkIntervalMs, check, { mayRunEarly: true })
  }

  /** Returns whether files are missing that the next check should restore. */
  #check(isRestoring: boolean): boolean {
    try {
      if (!isRestoring) return this.#files.areMissing
      this.#files.restore()
      this.#options.onRestore()
    } catch (error) {
      if (!this.#hasWarned) this.#options.logger.warn({ error }, 'cannot restore the run files')
      this.#hasWarned = true
    }
    return false
  }
}
