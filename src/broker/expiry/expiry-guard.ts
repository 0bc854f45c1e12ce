/**
 * Decides whether records and offsets that are past their retention may be deleted yet. Both ask
 * here before anything expires by age.
 *
 * A local cluster sleeps with its laptop, so after a break it grants a grace period in which the
 * user can still keep everything.
 */

import { orNull } from '../../base/or-null.ts'
import type { Cancel, Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import { formatKeepArguments } from '../../protocol/configs/keep-before.ts'
import type { Logger } from '../logger.ts'

export interface ExpiryGuardOptions {
  readonly clock: Clock
  readonly disk: Pick<Disk, 'readFile' | 'writeFile'>
  readonly logger: Logger
  /** The file with the time at which the broker last ran. Null: there is no grace period. */
  readonly path: string | null
  /** The value of `keepBeforeConfig`. */
  readonly keepBefore: () => string | undefined
}

const minuteMs = 60_000
const breakMinMs = 10 * minuteMs
/** The first retention check after a wake-up may take five minutes to come, and to warn. */
const graceMs = 15 * minuteMs

interface Grace {
  readonly startedAt: number
  /** On the monotonic clock. */
  readonly endsAt: number
  /** A quick restart doesn't postpone the short retention times that tests use. */
  readonly retentionMinMs: number
  isLogged: boolean
}

export class ExpiryGuard {
  readonly #options: ExpiryGuardOptions
  #seenAt: number | null = null
  #grace: Grace | null = null
  #cancel: Cancel = () => {}

  constructor(options: ExpiryGuardOptions) {
    this.#options = options
  }

  start({ isRestart }: { readonly isRestart: boolean }): void {
    const { clock, path } = this.#options
    if (path === null) return
    if (isRestart) this.#beginGrace(breakMinMs)
    this.#seenAt = this.#readSeenAt(path) ?? clock.now()
    this.#tick(path)
  }

  close(): void {
    this.#cancel()
  }

  /** 0 outside a grace period. */
  get graceLeftMs(): number {
    const grace = this.#findGrace()
    return grace === null ? 0 : grace.endsAt - this.#options.clock.monotonic()
  }

  get keepBefore(): string | undefined {
    return this.#options.keepBefore()
  }

  /** Call this for data from this time that is about to expire. */
  keeps = (timestamp: number, retentionMs: number): boolean => {
    if (this.isKeptForGood(timestamp)) return true
    if (!this.postpones(timestamp, retentionMs)) return false
    this.#warnOnce(this.#grace!)
    return true
  }

  /** Whether only the grace period keeps expired data from this time. */
  postpones = (timestamp: number, retentionMs: number): boolean => {
    const grace = this.#findGrace()
    if (grace === null || this.isKeptForGood(timestamp)) return false
    return timestamp < grace.startedAt && retentionMs >= grace.retentionMinMs
  }

  /** A mistyped time keeps everything, because a deletion can't be undone. */
  isKeptForGood = (timestamp: number): boolean => {
    const text = this.keepBefore
    if (text === undefined) return false
    const limit = Date.parse(text)
    return Number.isNaN(limit) || timestamp <= limit
  }

  /** Looks for a break first: after a wake-up, a retention check may run before `#tick`. */
  #findGrace(): Grace | null {
    if (this.#seenAt === null) return null
    const { clock } = this.#options
    const now = clock.now()
    if (now - this.#seenAt >= breakMinMs) this.#beginGrace(0)
    this.#seenAt = now
    if (this.#grace !== null && clock.monotonic() >= this.#grace.endsAt) this.#grace = null
    return this.#grace
  }

  #beginGrace(retentionMinMs: number): void {
    const { clock } = this.#options
    const endsAt = clock.monotonic() + graceMs
    this.#grace = { startedAt: clock.now(), endsAt, retentionMinMs, isLogged: false }
  }

  #warnOnce(grace: Grace): void {
    if (grace.isLogged) return
    grace.isLogged = true
    const { clock, logger } = this.#options
    const minutes = Math.floor(this.graceLeftMs / minuteMs)
    const command = ['jackdaw', 'configs', ...formatKeepArguments(clock.now())].join(' ')
    logger.warn(
      {},
      `records or committed offsets are past their retention after a break, and will expire in ${minutes} minutes at the earliest. To keep everything, run: ${command}`,
    )
  }

  #tick(path: string): void {
    const { clock, disk } = this.#options
    // A broker that stops during the grace period must find the same break at its next start.
    if (this.#findGrace()?.retentionMinMs !== 0) {
      try {
        disk.writeFile(path, Buffer.from(`${clock.now()}\n`))
      } catch {
        // An outdated time only grants another grace period.
      }
    }
    this.#cancel = clock.schedule(minuteMs, () => this.#tick(path))
  }

  #readSeenAt(path: string): number | null {
    // The file is missing if the cluster is new, or from an earlier release.
    return orNull(() => Number(Buffer.from(this.#options.disk.readFile(path)).toString()) || null)
  }
}
