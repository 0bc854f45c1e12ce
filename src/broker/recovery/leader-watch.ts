/** Publishes this node's standing for as long as the metadata quorum has no leader. */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { Standing } from './quorum-order.ts'

export interface LeaderWatchOptions {
  readonly clock: Clock
  readonly hasLeader: () => boolean
  readonly describe: () => Promise<Standing>
  readonly onChange: () => void
  readonly onFailure: (cause: Error) => void
}

/** An ordinary election ends sooner, so it never causes a survey of the log. */
const surveyDelayMs = 1000
const recheckMs = 200

export class LeaderWatch {
  /** Null while there is a leader. */
  standing: Standing | null = null
  readonly #options: LeaderWatchOptions
  #cancel: Cancel | null = null
  #isOutdated = false
  #closed = false

  constructor(options: LeaderWatchOptions) {
    this.#options = options
  }

  /** Call this when the node begins to wait for a leader, and whenever the leader changes. */
  begin(): void {
    this.#isOutdated = true
    if (this.#cancel === null) this.#schedule(surveyDelayMs)
    // A standing beside nodes that have none means that this one is cut off, so it must not linger.
    if (this.#closed || this.standing === null || !this.#options.hasLeader()) return
    this.standing = null
    this.#options.onChange()
  }

  close(): void {
    this.#closed = true
    this.#cancel?.()
  }

  #schedule(delayMs: number): void {
    if (this.#closed) return
    const { clock, onFailure } = this.#options
    this.#cancel = clock.schedule(delayMs, () => void this.#check().catch(onFailure))
  }

  async #check(): Promise<void> {
    const { hasLeader, describe, onChange } = this.#options
    const known = this.#isOutdated ? null : this.standing
    this.#isOutdated = false
    const standing = hasLeader() ? null : (known ?? (await describe()))
    if (this.#closed) return
    this.#cancel = null
    if (standing !== null) this.#schedule(recheckMs)
    if (JSON.stringify(standing) === JSON.stringify(this.standing)) return
    this.standing = standing
    onChange()
  }
}
