/** The faults that tests inject into requests. `faulty-net.ts` has those of the network. */
import type { Cancel, Clock } from '../../host/clock.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { shareFetch } from '../../protocol/apis/share-fetch.ts'
import { type FaultFilter, type FaultyRequest, matches } from './match-request.ts'

export interface Fault extends FaultFilter {
  readonly id: string
  readonly errorCode: number
  readonly delayMs: number
  readonly times: number
  /** The fault ends after this time. 0: it lasts until it's removed. */
  readonly durationMs: number
}

/** A client's connection, as far as faults act on it. */
export interface FaultyConnection {
  /** From the latest request. */
  clientId: string | null
  readonly disconnected: AbortSignal
  /** Whether one of its requests is held. The connection then reads on, to notice a disconnect. */
  setHolding(isHolding: boolean): void
  destroy(): void
}

/** Thrown to close a connection without a response, and to discard the requests that are queued. */
export class DropConnection extends Error {
  override name = 'DropConnection'
}

interface HeldRequest {
  readonly request: FaultyRequest
  readonly release: (next: Fault | null) => void
}

interface Entry {
  readonly fault: Fault
  readonly held: Set<HeldRequest>
  hits: number
  isOver: boolean
  cancel: Cancel
}

const canHit = ({ fault, hits, isOver }: Entry): boolean => !isOver && hits < fault.times
const isHold = ({ action }: Fault): boolean => action === 'hold'

export class Faults {
  readonly connections = new Set<FaultyConnection>()
  readonly #entries = new Map<string, Entry>()
  /** The faults that can still hit, holds first. Most brokers never have any. */
  #active: Entry[] = []
  /** Called whenever `listActive` may have changed. */
  onChange: () => void = () => {}

  get isActive(): boolean {
    return this.#active.length > 0
  }

  get canHitConsumerFetch(): boolean {
    return this.#active.some(
      ({ fault: { apiKey, followers } }) =>
        !followers && (apiKey === fetch.key || apiKey === shareFetch.key),
    )
  }

  /**
   * The requests that a removed hold releases meet the faults that are added with the same change,
   * but pass its holds. That lets a test step through requests one at a time.
   */
  change(
    { added, removed }: { readonly added: readonly Fault[]; readonly removed: readonly string[] },
    clock: Pick<Clock, 'schedule'>,
  ): void {
    const released = [...removed, ...added.map(({ id }) => id)].flatMap((id) => this.#remove(id))
    for (const fault of added) if (!isHold(fault)) this.#add(fault, clock)
    this.#release(released)
    for (const fault of added) if (isHold(fault)) this.#add(fault, clock)
  }

  /** Closes the connections, which count as the hits of the fault with this id. */
  disconnect(id: string, connections: readonly FaultyConnection[]): void {
    this.#entries.get(id)!.hits = connections.length
    for (const connection of connections) connection.destroy()
  }

  describe(): { id: string; hits: number; held: number }[] {
    return [...this.#entries].map(([id, { hits, held }]) => ({ id, hits, held: held.size }))
  }

  /** The faults that can still hit a request, or are holding one. */
  listActive(): Fault[] {
    return [...this.#entries.values()]
      .filter((entry) => canHit(entry) || entry.held.size > 0)
      .map(({ fault }) => fault)
  }

  /** Finds the fault that hits this request, and counts the hit. */
  take(request: FaultyRequest): Fault | null {
    const entry = this.#active.find(({ fault }) => matches(fault, request))
    if (entry === undefined) return null
    entry.hits++
    if (!canHit(entry)) this.#refresh()
    return entry.fault
  }

  /**
   * Waits until no hold applies to the request, and resolves with the fault that hits it then.
   * Rejects with `DropConnection` if the client disconnects or the broker stops first.
   */
  hold(fault: Fault, request: FaultyRequest): Promise<Fault | null> {
    const { disconnected } = request.call
    return new Promise((resolve, reject) => {
      const discard = () => {
        for (const { held } of this.#entries.values()) held.delete(waiting)
        this.onChange()
        reject(new DropConnection(`a held ${request.api.name} request was discarded`))
      }
      const waiting: HeldRequest = {
        request,
        release: (next) => {
          disconnected.removeEventListener('abort', discard)
          resolve(next)
        },
      }
      if (disconnected.aborted) return discard()
      disconnected.addEventListener('abort', discard, { once: true })
      this.#entries.get(fault.id)!.held.add(waiting)
      this.onChange()
    })
  }

  #add(fault: Fault, clock: Pick<Clock, 'schedule'>): void {
    const isOver = fault.action === 'disconnect'
    const entry: Entry = { fault, held: new Set(), hits: 0, isOver, cancel: () => {} }
    if (fault.durationMs > 0) {
      entry.cancel = clock.schedule(fault.durationMs, () => this.#release(this.#end(entry)))
    }
    this.#entries.set(fault.id, entry)
    this.#refresh()
  }

  #remove(id: string): HeldRequest[] {
    const entry = this.#entries.get(id)
    this.#entries.delete(id)
    return entry === undefined ? [] : this.#end(entry)
  }

  /** Returns the requests that the fault was holding. Its hits can still be read. */
  #end(entry: Entry): HeldRequest[] {
    const released = [...entry.held]
    entry.held.clear()
    entry.cancel()
    entry.isOver = true
    this.#refresh()
    return released
  }

  #release(released: readonly HeldRequest[]): void {
    for (const waiting of released) {
      const next = this.take(waiting.request)
      if (next !== null && isHold(next)) this.#entries.get(next.id)!.held.add(waiting)
      else waiting.release(next)
    }
    this.onChange()
  }

  #refresh(): void {
    this.#active = [...this.#entries.values()]
      .filter(canHit)
      .sort((a, b) => Number(isHold(b.fault)) - Number(isHold(a.fault)))
    this.onChange()
  }
}
