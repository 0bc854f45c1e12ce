/**
 * Notices nodes of this machine whose process is suspended (SIGSTOP, Ctrl-Z), long before their
 * sessions time out. The system knows the state of a process for certain. So a busy process never
 * counts as suspended, and these short intervals cause no false alarm.
 */
import { beatMs, type Cancel, type Clock } from '../../host/clock.ts'

export interface PausedPeersOptions {
  readonly clock: Clock
  readonly isPaused: (nodeId: number) => boolean
  /** The other nodes. */
  readonly ids: () => readonly number[]
  readonly onPaused: (nodeId: number) => void
  readonly onResumed: (nodeId: number) => void
}

/** Every third look shares its wake-up with the heartbeats. */
const intervalMs = Math.ceil(beatMs / 3)
/** A suspension is confirmed by a second look, at most 300 ms after it began. */
const confirmationMs = 300 - intervalMs

export class PausedPeers {
  readonly #options: PausedPeersOptions
  /** Suspended the last time. Tools that take a snapshot of a process suspend it for a moment. */
  #suspected = new Set<number>()
  readonly #paused = new Set<number>()
  #cancel: Cancel = () => {}
  #isClosed = false

  constructor(options: PausedPeersOptions) {
    this.#options = options
    this.#schedule()
  }

  close(): void {
    this.#isClosed = true
    this.#cancel()
  }

  #schedule(): void {
    const { clock } = this.#options
    const isConfirming = [...this.#suspected].some((id) => !this.#paused.has(id))
    const look = () => {
      this.#look()
      if (!this.#isClosed) this.#schedule()
    }
    this.#cancel = isConfirming
      ? clock.schedule(confirmationMs, look)
      : clock.schedule(intervalMs, look, { mayRunEarly: true })
  }

  #look(): void {
    const { ids, isPaused, onPaused, onResumed } = this.#options
    const suspected = new Set(ids().filter(isPaused))
    for (const id of suspected) {
      if (!this.#suspected.has(id) || this.#paused.has(id)) continue
      this.#paused.add(id)
      onPaused(id)
    }
    for (const id of this.#paused) {
      if (!suspected.has(id)) {
        this.#paused.delete(id)
        onResumed(id)
      }
    }
    this.#suspected = suspected
  }
}
