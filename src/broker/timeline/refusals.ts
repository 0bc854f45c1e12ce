/** The errors and throttling that clients got, which they often don't report themselves. */
import { principalText } from '../../protocol/principal.ts'
import { type ClientConnection, clip } from './client-connection.ts'

export interface RefusedRequest {
  readonly api: string
  readonly error: string
  readonly reason?: string
  readonly topic?: string
  readonly group?: string
  readonly throttledMs?: number
  readonly apiVersion?: number
  readonly lowestVersion?: number
}

export interface Refusal extends Required<RefusedRequest> {
  readonly clientId: string
  readonly clientHost: string
  readonly principal: string
  readonly listener: string
  readonly connectionId: number
  readonly count: number
  readonly firstAt: number
  readonly lastAt: number
  readonly lastSequence: number
  readonly times: readonly number[]
}

const refusalsMax = 500
const timesMax = 16

/** A client that retries keeps one entry, even if it reconnects for each attempt. */
export class Refusals {
  /** Ordered by the last occurrence, oldest first. */
  readonly #refusals = new Map<string, Refusal>()

  list(): Refusal[] {
    return [...this.#refusals.values()]
  }

  forgetTopics(topics: ReadonlySet<string>): void {
    for (const [key, { topic }] of this.#refusals) if (topics.has(topic)) this.#refusals.delete(key)
  }

  add(connection: ClientConnection, refused: RefusedRequest, at: number, sequence: number): void {
    const { api, error, reason = '', topic = '', group = '', throttledMs = 0 } = refused
    const identity = {
      api,
      error,
      apiVersion: refused.apiVersion ?? 0,
      lowestVersion: refused.lowestVersion ?? 0,
      reason: clip(reason),
      topic: clip(topic),
      group: clip(group),
      clientId: connection.clientId ?? '',
      clientHost: connection.origin.host,
      principal: clip(principalText(connection.principal)),
      listener: connection.origin.listener,
    }
    const key = Object.values(identity).join('\n')
    const known = this.#refusals.get(key)
    this.#refusals.delete(key)
    this.#refusals.set(key, {
      ...identity,
      connectionId: connection.id,
      count: (known?.count ?? 0) + 1,
      throttledMs: (known?.throttledMs ?? 0) + throttledMs,
      firstAt: known?.firstAt ?? at,
      lastAt: at,
      lastSequence: sequence,
      times: [...(known?.times.slice(1 - timesMax) ?? []), at],
    })
    if (this.#refusals.size > refusalsMax) {
      this.#refusals.delete(this.#refusals.keys().next().value!)
    }
  }
}
