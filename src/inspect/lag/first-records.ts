/**
 * Finds the first unread record of each group in each partition. That costs a fetch, so the result
 * is remembered until the group moves.
 */
import type { IsolationLevel } from '../../client/admin/offsets.ts'
import type { FirstRecord, RecordPosition } from '../../client/admin/record-search.ts'
import { findFirstRecords } from '../../client/admin/record-times.ts'
import { done, type Results } from '../../client/result.ts'
import type { Progress } from '../../client/retry.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { Throttled, Unanswered } from '../../client/unavailable.ts'
import type { Denials } from '../denials.ts'
import type { Answers } from './answers.ts'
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
  /** The first record at the lookup's isolation level. Null if its fetch is late. */
  readonly first: FirstRecord | null
  /**
   * That record's, or else that of the first record of an open transaction. If the fetch is late,
   * it's that of the group's previous position.
   */
  readonly timestamp: bigint | null
  readonly isThrottled?: boolean
}

type Memory = {
  readonly offset: bigint
  readonly version: string
  readonly at: number
  first: FirstRecord | null
  /** The reading of the log for which `first` was found. */
  log?: Log
}

/** A live view may get the answer to a group's earlier search. */
type Searched = { readonly from: bigint; readonly version: string; readonly first: FirstRecord }

export class FirstRecords {
  readonly #source: LagSource
  readonly #denials: Denials
  readonly #answers: Answers
  readonly #memories = new Map<string, Memory>()
  #prunedAt = 0

  constructor(source: LagSource, denials: Denials, answers: Answers) {
    this.#answers = answers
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
      const memory: Memory = isValid ? before : { offset, version, at: now, first: null }
      this.#memories.set(key, memory)
      if (lookup.canWait && before !== undefined && before.offset !== offset) continue
      memories.set(lookup, memory)
      if (offset >= log.stable) memory.first = { offset, timestamp: null }
      // A search that found no record continues where it ended, once the log has been read again.
      const from = memory.first?.offset ?? offset
      const isDue = memory.first?.timestamp == null && memory.log !== log
      if (isDue && from < log.stable) searches.set(lookup, from)
    }
    const unstable = new Map<L, bigint>()
    const found = new Map<L, Found>()
    for (const [lookup, searched] of await this.#search(searches)) {
      const { first } = searched
      if (first === null) {
        found.set(lookup, searched)
        continue
      }
      const { stable } = lookup.log
      const isStable = lookup.isolationLevel === 'read_committed' || first.offset < stable
      memories.get(lookup)!.log = lookup.log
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
    for (const [lookup, { first }] of memories) {
      if (first === null) continue
      found.set(lookup, {
        first,
        timestamp: first.timestamp ?? open.get(lookup)?.timestamp ?? null,
        ...(open.get(lookup)?.isThrottled && { isThrottled: true }),
      })
    }
    return found
  }

  async #search<L extends Lookup>(
    offsets: ReadonlyMap<L, bigint>,
    level?: IsolationLevel,
  ): Promise<Map<L, Found>> {
    const found = new Map<L, Found>()
    const searchAt = async (isolationLevel: IsolationLevel) => {
      const lookups = [...offsets.keys()].filter(
        (lookup) =>
          (level ?? lookup.isolationLevel) === isolationLevel &&
          this.#denials.find('fetch', lookup.topic) === null,
      )
      const results = await this.#answers.ask<L, Searched>(lookups, {
        name: `records ${level ?? 'own'}`,
        identify: (lookup) => `${keyOf(lookup)} ${lookup.group}`,
        send: (some, progress) => this.#fetch(some, offsets, isolationLevel, progress),
      })
      for (const [lookup, result] of results) {
        if (!result.ok) {
          this.#denials.note(result.error, 'fetch', lookup.topic)
          const isThrottled = result.error instanceof Throttled
          if (result.error instanceof Unanswered)
            found.set(lookup, { first: null, timestamp: null, isThrottled })
          continue
        }
        const { from, version, first } = result.value
        const isSameLog = version === lookup.version
        found.set(lookup, {
          first: isSameLog && from === offsets.get(lookup) ? first : null,
          timestamp: isSameLog && from <= offsets.get(lookup)! ? first.timestamp : null,
        })
      }
    }
    await Promise.all([searchAt('read_committed'), searchAt('read_uncommitted')])
    return found
  }

  /** Groups at the same offset share a fetch. */
  async #fetch<L extends Lookup>(
    lookups: readonly L[],
    offsets: ReadonlyMap<L, bigint>,
    isolationLevel: IsolationLevel,
    { onResult }: Progress<L, Searched>,
  ): Promise<Results<L, Searched>> {
    const { cluster, timeoutMs } = this.#source
    const positions = new Map<string, RecordPosition & { lookups: L[] }>()
    for (const lookup of lookups) {
      const { topic, partition } = lookup
      const offset = offsets.get(lookup)!
      const key = `${keyOf(lookup)} ${offset}`
      if (!positions.has(key)) positions.set(key, { topic, partition, offset, lookups: [] })
      positions.get(key)!.lookups.push(lookup)
    }
    const results: Results<L, Searched> = new Map()
    await findFirstRecords(cluster, [...positions.values()], {
      timeoutMs,
      isolationLevel,
      onResult({ offset: from, lookups: alike }, found) {
        for (const lookup of alike) {
          const { version } = lookup
          results.set(lookup, found.ok ? done({ from, version, first: found.value }) : found)
          onResult?.(lookup, results.get(lookup)!)
        }
      },
    })
    return results
  }

  #prune(now: number): void {
    if (now - this.#prunedAt < rememberedMs) return
    this.#prunedAt = now
    for (const [key, { at }] of this.#memories) {
      if (now - at >= rememberedMs) this.#memories.delete(key)
    }
  }
}
