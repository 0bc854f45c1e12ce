/**
 * Remembers what a user was denied, so that a monitor doesn't ask again in every round. Brokers log
 * each denial.
 */
import { failed, type Result } from '../client/result.ts'
import type { Clock } from '../host/clock.ts'
import { isErrorIn, KafkaError } from '../protocol/errors.ts'

/** A permission that is granted meanwhile takes effect after this long. */
const rememberedMs = 60_000

export class Denials {
  readonly #clock: Clock
  readonly #denied = new Map<string, { readonly error: KafkaError; readonly at: number }>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Null if the request is worth sending. */
  find(request: string, name = ''): KafkaError | null {
    const key = `${request} ${name}`
    const denial = this.#denied.get(key)
    if (denial === undefined) return null
    if (this.#clock.monotonic() - denial.at < rememberedMs) return denial.error
    this.#denied.delete(key)
    return null
  }

  /** Ignores an error that isn't a denial. */
  note(error: KafkaError, request: string, name = ''): void {
    if (!isErrorIn(error.error, 'denied') || this.find(request, name) !== null) return
    this.#denied.set(`${request} ${name}`, { error, at: this.#clock.monotonic() })
  }

  /** For a response that has no error of its own to show the denial. */
  noteClusterDenial(request: string): void {
    this.note(new KafkaError('CLUSTER_AUTHORIZATION_FAILED'), request)
  }

  /** Sends the request for the names that weren't denied. The others get their last error. */
  async ask<V>(
    request: string,
    names: readonly string[],
    send: (names: readonly string[]) => Promise<ReadonlyMap<string, Result<V>>>,
  ): Promise<Map<string, Result<V>>> {
    const results = new Map<string, Result<V>>()
    for (const name of this.#denied.size === 0 ? [] : names) {
      const error = this.find(request, name)
      if (error !== null) results.set(name, failed(error))
    }
    const allowed = names.filter((name) => !results.has(name))
    for (const [name, result] of allowed.length === 0 ? [] : await send(allowed)) {
      if (!result.ok) this.note(result.error, request, name)
      results.set(name, result)
    }
    return results
  }

  clear(): void {
    this.#denied.clear()
  }
}
