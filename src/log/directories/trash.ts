import { dirname } from 'node:path'
import type { Cancel } from '../../host/clock.ts'
import type { LogContext } from '../context.ts'

type TrashHost = Pick<LogContext, 'clock' | 'disk' | 'logger'>

/**
 * Removes renamed files and folders after a delay, or at once if the disk is full. The next start
 * removes those that are left at a stop.
 *
 * Removes one file after the other. With thousands at once, requests and flushes would wait for
 * them.
 */
export class Trash {
  readonly #host: TrashHost
  /** The folders with files that are left to the next start. */
  readonly foldersWithRest = new Set<string>()
  readonly #waiting = new Map<Cancel, readonly string[]>()
  /** The part of `#waiting` whose delay isn't over. */
  readonly #delayed = new Set<Cancel>()
  readonly #isUrgent: () => boolean
  #removal: Promise<void> = Promise.resolve()
  #closed = false

  constructor(host: TrashHost, isUrgent: () => boolean) {
    this.#host = host
    this.#isUrgent = isUrgent
  }

  removeLater(paths: readonly string[], delayMs: number): void {
    const cancel = this.#host.clock.schedule(delayMs, () => this.#begin(cancel))
    this.#waiting.set(cancel, paths)
    this.#delayed.add(cancel)
    if (this.#isUrgent()) this.removeNow()
  }

  /** Ends all delays. */
  removeNow(): void {
    for (const cancel of this.#delayed) this.#begin(cancel)
  }

  #begin(cancel: Cancel): void {
    cancel()
    this.#delayed.delete(cancel)
    this.#removal = this.#removal.then(async () => {
      for (const path of this.#waiting.get(cancel)!) await this.#remove(path)
      if (!this.#closed) this.#waiting.delete(cancel)
    })
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const [cancel, paths] of this.#waiting) {
      cancel()
      for (const path of paths) this.foldersWithRest.add(dirname(path))
    }
    await this.#removal
  }

  async #remove(path: string): Promise<void> {
    const { disk, logger } = this.#host
    try {
      if (this.#closed) return
      // Like Kafka, this removes a symbolic link, and not what it leads to.
      if (!disk.isLink(path) && disk.stat(path)?.isDirectory) {
        for (const name of disk.names(path)) await this.#remove(`${path}/${name}`)
      }
      if (!this.#closed) await disk.removeTreeLater(path)
    } catch (error) {
      this.foldersWithRest.add(dirname(path))
      logger.warn({ path, error }, 'cannot delete unused files')
    }
  }
}
