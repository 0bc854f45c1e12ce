/**
 * Random histories of a share partition beside a simple model, which has an entry for each offset.
 * Members acquire, acknowledge, repeat themselves and vanish; writes fail, with and without effect;
 * leaders change.
 */
import { expect, test } from 'vitest'
import { assert } from '../../../src/base/assert.ts'
import { acknowledge } from '../../../src/shares/partition/acknowledge.ts'
import { acquire, nextAcquirable } from '../../../src/shares/partition/acquire.ts'
import { releaseExpired, releaseMember } from '../../../src/shares/partition/release.ts'
import {
  type ExhaustedRecords,
  openSharePartition,
  type ShareLimits,
  type SharePartition,
  startAt,
} from '../../../src/shares/partition/share-partition.ts'
import { beginWrite, endWrite, type ShareWrite } from '../../../src/shares/partition/write.ts'
import { SeededRandom } from '../../sim/random.ts'
import { checkRanges } from './support.ts'

/** What the model knows of a record. */
interface Entry {
  deliveries: number
  holder: string | null
  /** Its holder has acknowledged it, and waits for the answer. */
  isWriting: boolean
  lockedUntil: number
  /** What a member has said and the share state may have, even if the answer was an error. */
  readonly said: Set<number>
  /** It was answered that this is written. */
  isDone: boolean
  /** It was delivered too often. Only the present leader is sure to know that. */
  isExhausted: boolean
}

interface Pending {
  readonly write: number
  readonly offsets: readonly (readonly [number, number])[]
}

const [accept, release, reject] = [1, 2, 3]
const members = ['a', 'b', 'c', 'd']

class History {
  readonly #random: SeededRandom
  readonly #limits: ShareLimits
  /** The last offset of each batch in the log. */
  readonly #batches: number[] = []
  readonly #entries: Entry[] = []
  readonly #stored = new Map<number, { state: number; count: number }>()
  #storedStart = 0
  #logStart = 0
  #now = 1000
  #partition: SharePartition = openSharePartition(0n)
  #pending: Pending[] = []
  #write: ShareWrite | null = null

  constructor(seed: number) {
    this.#random = new SeededRandom(seed)
    this.#limits = {
      deliveryCountMax: 2 + this.#random.below(6),
      recordLocksMax: 5 + this.#random.below(60),
      lockDurationMs: 50 + this.#random.below(200),
    }
  }

  play(steps: number): void {
    const actions = [
      () => this.#produce(),
      () => this.#fetch(this.#random.pick(members)),
      () => this.#fetch(this.#random.pick(members)),
      () => this.#acknowledge(),
      () => this.#acknowledge(),
      () => this.#beginWrite(),
      () => this.#endWrite(this.#random.chance(0.2)),
      () => this.#endWrite(this.#random.chance(0.2)),
      () => this.#expire(this.#random.below(100)),
      () => this.#random.chance(0.2) && this.#vanish(this.#random.pick(members)),
      () => this.#random.chance(0.1) && this.#changeLeader(),
      () => this.#random.chance(0.05) && this.#deleteRecords(),
    ]
    for (let step = 0; step < steps; step++) {
      this.#random.pick(actions)()
      checkRanges(this.#partition)
      const { ranges, start, end } = this.#partition
      assert(ranges.length <= end - start, `${ranges.length} ranges for ${end - start} records`)
    }
  }

  /** Accepts everything that can still be had. Then nothing may be missing. */
  finish(): void {
    for (let round = 0; ; round++) {
      assert(round < 10_000, 'the group never gets through')
      this.#endWrite(false)
      this.#beginWrite()
      this.#endWrite(false)
      this.#expire(this.#limits.lockDurationMs)
      if (!this.#fetch('last') && this.#partition.ranges.length === 0) break
      for (const [offset, { holder }] of this.#entries.entries()) {
        if (holder === 'last') this.#say('last', [offset, offset], [accept])
      }
    }
    const lost = this.#entries.flatMap(({ isDone, said, deliveries }, offset) => {
      const isExplained =
        isDone ||
        said.has(accept) ||
        said.has(reject) ||
        deliveries >= this.#limits.deliveryCountMax
      return isExplained || offset < this.#logStart ? [] : [offset]
    })
    expect(lost, 'records that nobody has got').toEqual([])
    expect(this.#partition.start + Number(this.#partition.base)).toBe(this.#entries.length)
  }

  #produce(): void {
    const size = 1 + this.#random.below(12)
    for (let count = 0; count < size; count++) {
      this.#entries.push({
        deliveries: 0,
        holder: null,
        isWriting: false,
        lockedUntil: 0,
        said: new Set(),
        isDone: false,
        isExhausted: false,
      })
    }
    this.#batches.push(this.#entries.length - 1)
  }

  #fetch(memberId: string): boolean {
    const next = nextAcquirable(this.#partition, this.#limits)
    const index =
      next === null ? -1 : this.#batches.findIndex((last) => last >= Number(next.offset))
    if (next === null || index < 0) return false
    const read = this.#batches.slice(index, index + 1 + this.#random.below(5))
    const isExact = this.#random.chance(0.3)
    const recordsMax = 1 + this.#random.below(20)
    const { acquired, exhausted } = acquire(
      this.#partition,
      { memberId, recordsMax, isExact, batchSize: 1 + this.#random.below(20) },
      {
        firstOffset: BigInt((this.#batches[index - 1] ?? -1) + 1),
        lastOffsets: read.map(BigInt),
        undeliverable: [],
      },
      this.#limits,
      this.#now,
    )
    this.#noteExhausted(exhausted)
    let count = 0
    for (const { firstOffset, lastOffset, deliveryCount } of acquired) {
      assert(deliveryCount <= this.#limits.deliveryCountMax, `delivery ${deliveryCount}`)
      for (let offset = Number(firstOffset); offset <= Number(lastOffset); offset++) {
        const entry = this.#entries[offset]!
        assert(!entry.isDone && !entry.isExhausted, `${offset} is done, and comes again`)
        assert(entry.holder === null, `${offset} already belongs to ${entry.holder}`)
        entry.deliveries++
        entry.holder = memberId
        entry.lockedUntil = this.#now + this.#limits.lockDurationMs
        count++
      }
    }
    assert(!isExact || count <= recordsMax, `${count} records instead of ${recordsMax}`)
    return true
  }

  #acknowledge(): void {
    const held = this.#entries.flatMap(({ holder }, offset) => (holder === null ? [] : [offset]))
    if (held.length === 0) return
    const first = this.#random.pick(held)
    const last = Math.min(this.#entries.length - 1, first + this.#random.below(8))
    const types = Array.from({ length: this.#random.chance(0.5) ? 1 : last - first + 1 }, () =>
      this.#random.pick([accept, accept, accept, release, reject]),
    )
    const memberId = this.#random.chance(0.1)
      ? this.#random.pick(members)
      : this.#entries[first]!.holder!
    this.#say(memberId, [first, last], types)
  }

  #say(memberId: string, [first, last]: readonly [number, number], types: readonly number[]): void {
    const batch = { firstOffset: BigInt(first), lastOffset: BigInt(last), acknowledgeTypes: types }
    const answer = acknowledge(this.#partition, memberId, [batch], 0)
    const entries = this.#entries.slice(first, last + 1)
    const isKnown = ({ holder, isWriting }: Entry, index: number) =>
      (holder === memberId && !isWriting) || first + index < this.#startOffset()
    const isRight = entries.every(isKnown)
    const isTaken = answer === null || typeof answer === 'number'
    assert(isTaken === isRight, `${memberId} says ${first}–${last}, which is right: ${isRight}`)
    if (typeof answer !== 'number') return
    const offsets: [number, number][] = []
    for (const [index, entry] of entries.entries()) {
      if (first + index < this.#startOffset()) continue
      const type = types[index] ?? types[0]!
      entry.said.add(type)
      entry.isWriting = true
      offsets.push([first + index, type])
    }
    this.#pending.push({ write: answer, offsets })
  }

  #beginWrite(): void {
    this.#write ??= beginWrite(this.#partition, this.#limits)
  }

  #endWrite(hasFailed: boolean): void {
    const write = this.#write
    if (write === null) return
    this.#write = null
    if (!hasFailed || this.#random.chance(0.5)) this.#store(write)
    const { number } = write
    this.#noteExhausted(endWrite(this.#partition, { number, hasFailed }, this.#limits, this.#now))
    const isIn = (pending: Pending) => pending.write === number
    for (const { offsets } of this.#pending.filter(isIn)) {
      for (const [offset, type] of offsets) {
        const entry = this.#entries[offset]!
        entry.isWriting = false
        if (!hasFailed || entry.lockedUntil <= this.#now) entry.holder = null
        if (!hasFailed) entry.isDone = type !== release
      }
    }
    this.#pending = this.#pending.filter((pending) => !isIn(pending))
  }

  /** As the share coordinator joins the new batches with the old ones. */
  #store({ startOffset, batches }: ShareWrite): void {
    this.#storedStart = Number(startOffset)
    for (const { firstOffset, lastOffset, deliveryState: state, deliveryCount: count } of batches) {
      for (let offset = Number(firstOffset); offset <= Number(lastOffset); offset++) {
        const known = this.#stored.get(offset)
        const isNewer =
          known === undefined ||
          count > known.count ||
          (count === known.count && state > known.state)
        if (isNewer) this.#stored.set(offset, { state, count })
      }
    }
  }

  #expire(afterMs: number): void {
    this.#now += afterMs
    this.#noteExhausted(releaseExpired(this.#partition, this.#limits, this.#now))
    for (const entry of this.#entries) {
      if (entry.lockedUntil <= this.#now && !entry.isWriting) entry.holder = null
    }
  }

  #vanish(memberId: string): void {
    for (const entry of this.#entries) {
      if (entry.holder !== memberId) continue
      if (entry.isWriting) entry.lockedUntil = Math.min(entry.lockedUntil, this.#now)
      else entry.holder = null
    }
    this.#noteExhausted(releaseMember(this.#partition, memberId, this.#limits, this.#now))
  }

  #changeLeader(): void {
    this.#write = null
    this.#pending = []
    for (const entry of this.#entries) {
      entry.holder = null
      entry.isWriting = false
      entry.isExhausted = false
    }
    const batches = [...this.#stored]
      .filter(([offset]) => offset >= this.#storedStart)
      .sort(([one], [other]) => one - other)
      .map(([offset, { state, count }]) => ({
        firstOffset: BigInt(offset),
        lastOffset: BigInt(offset),
        deliveryState: state,
        deliveryCount: count,
      }))
    this.#partition = openSharePartition(BigInt(this.#storedStart), batches)
    startAt(this.#partition, BigInt(this.#logStart))
  }

  #deleteRecords(): void {
    const isBefore = (last: number) => last < this.#startOffset() + 10
    const last = this.#batches.filter(isBefore).at(-1) ?? -1
    this.#logStart = Math.max(this.#logStart, last + 1)
    startAt(this.#partition, BigInt(this.#logStart))
  }

  #noteExhausted(records: readonly ExhaustedRecords[]): void {
    for (const { firstOffset, lastOffset, deliveryCount, isRejected } of records) {
      const isAtLimit = deliveryCount >= this.#limits.deliveryCountMax
      assert(isRejected || isAtLimit, `given up after ${deliveryCount}`)
      for (let offset = Number(firstOffset); offset <= Number(lastOffset); offset++) {
        const entry = this.#entries[offset]!
        assert(entry.deliveries >= deliveryCount, `${offset} came ${entry.deliveries} times`)
        if (isRejected) assert(entry.said.has(reject), `nobody has rejected ${offset}`)
        else entry.isExhausted = true
      }
    }
  }

  #startOffset(): number {
    return this.#partition.start + Number(this.#partition.base)
  }
}

const seeds = 40

test('a share partition does as its model', () => {
  for (let seed = 1; seed <= seeds; seed++) {
    const history = new History(seed)
    try {
      history.play(400)
      history.finish()
    } catch (cause) {
      throw new Error(`seed ${seed}: ${(cause as Error).message}`, { cause })
    }
  }
})
