/**
 * Finds the first unread record of each group in each partition. That costs a fetch, so the result
 * is remembered until the group moves.
 */
import type { IsolationLevel } from '../../client/admin/offsets.ts'
import {
  type FirstRecord,
  findFirstRecords,
  type RecordPosition,
} from '../../client/admin/record-times.ts'
import { keyOf } from '../../client/topic-partition.ts'
import type { Denials } from '../denials.ts'
import type { Log } from './logs.ts'
import type { LagSource } from './offsets.ts'

/** The limit is for compaction, which can remove a record without moving any offset. */
export const rememberedMs = 5 * 60_000

export type Lookup = RecordPosition & {
  readonly group: string
  readonly log: Log & { readonly stable: bigint }
  /** Changes with whatever gives the log's offsets other records, such as the topic ID. */
  readonly version: string
  /** A share group's lag counts aborted records too. */
  readonly isolationLevel: IsolationLevel
  /** Leaves the lookup for a later sample if the group has just moved. */
  readonly canWait: boolean
}

export type Found = {
  /** The first record at the lookup's isolation level. */
  readonly first: FirstRecord
  /** That record's, or else that of the first record of an open transaction. */
  readonly timestamp: bigint | null
}

type Memory = {
  readonly offset: bigint
  readonly version: string
  readonly at: number
  first: FirstRecord | null
}

export class FirstRecords {
  readonly #source: LagSource
  readonly #denials: Denials
  readonly #memories = new Map<string, Memory>()
  #prunedAt = 0

  constructor(source: LagSource, denials: Denials) {
    this.#denials = denials
    this.#source = source
  }

  /** A lookup that fails or waits is left out. That can only overstate the lag. */
  async find<L extends Lookup>(lookups: readonly L[]): Promise<Map<L, Found>> {
    const now = this.#source.cluster.settings.host.clock.monotonic()
    this.#prune(now)
    const memories = new Map<L, Memory>()
    const searches = new Map<L, bigint>()
    for (const lookup of lookups) {
      const { offset, version, log } = lookup
      const key = `${keyOf(lookup)} ${lookup.group}`
      const before = this.#memories.get(key)
      const isValid =
        before?.offset === offset && before.version === version && now - before.at < rememberedMs
      const memory = isValid ? before : { offset, version, at: now, first: null }
      this.#memories.set(key, memory)
      if (lookup.canWait && before !== undefined && before.offset !== offset) continue
      memories.set(lookup, memory)
      if (offset >= log.stable) memory.first = { offset, timestamp: null }
      // A search that found no record continues where it ended.
      const from = memory.first?.offset ?? offset
      if (memory.first?.timestamp == null && from < log.stable) searches.set(lookup, from)
    }
    const unstable = new Map<L, bigint>()
    for (const [lookup, first] of await this.#search(searches)) {
      const { stable } = lookup.log
      const isStable = lookup.isolationLevel === 'read_committed' || first.offset < stable
      memories.get(lookup)!.first = isStable ? first : { offset: stable, timestamp: null }
    }
    for (const [lookup, { first }] of memories) {
      const { stable, end } = lookup.log
      if (first?.timestamp === null && first.offset >= stable && first.offset < end) {
        unstable.set(lookup, first.offset)
      }
    }
    // These aren't remembered, because the transaction may yet be aborted.
    const open = await this.#search(unstable, 'read_uncommitted')
    const found = new Map<L, Found>()
    for (const [lookup, { first }] of memories) {
      if (first === null) continue
      found.set(lookup, {
        first,
        timestamp: first.timestamp ?? open.get(lookup)?.timestamp ?? null,
      })
    }
    return found
  }

  /** Groups at the same offset share a fetch. */
  async #search<L extends Lookup>(
    offsets: ReadonlyMap<L, bigint>,
    level?: IsolationLevel,
  ): Promise<Map<L, FirstRecord>> {
    const { cluster, timeoutMs } = this.#source
    const found = new Map<L, FirstRecord>()
    const searchAt = async (isolationLevel: IsolationLevel) => {
      const positions = new Map<string, RecordPosition & { lookups: L[] }>()
      for (const [lookup, offset] of offsets) {
        if ((level ?? lookup.isolationLevel) !== isolationLevel) continue
        const { topic, partition } = lookup
        if (this.#denials.find('fetch', topic) !== null) continue
        const key = `${keyOf(lookup)} ${offset}`
        if (!positions.has(key)) positions.set(key, { topic, partition, offset, lookups: [] })
        positions.get(key)!.lookups.push(lookup)
      }
      if (positions.size === 0) return
      const options = { timeoutMs, isolationLevel }
      const results = await findFirstRecords(cluster, [...positions.values()], options)
      for (const [{ topic, lookups }, result] of results) {
        if (result.ok) for (const lookup of lookups) found.set(lookup, result.value)
        else this.#denials.note(result.error, 'fetch', topic)
      }
    }
    await Promise.all([searchAt('read_committed'), searchAt('read_uncommitted')])
    return found
  }

  #prune(now: number): void {
    if (now - this.#prunedAt < rememberedMs) return
    this.#prunedAt = now
    for (const [key, { at }] of this.#memories) {
      if (now - at >= rememberedMs) this.#memories.delete(key)
    }
  }
}
