/** Short ways to set up a share partition, and to show what is in it. */

import { assert } from '../../../src/base/assert.ts'
import { acknowledge } from '../../../src/shares/partition/acknowledge.ts'
import {
  type AcquireRequest,
  acquire,
  nextAcquirable,
} from '../../../src/shares/partition/acquire.ts'
import {
  openSharePartition,
  type ShareLimits,
  type SharePartition,
  type StoredBatch,
} from '../../../src/shares/partition/share-partition.ts'
import { beginWrite, endWrite } from '../../../src/shares/partition/write.ts'

export const limits: ShareLimits = {
  deliveryCountMax: 5,
  recordLocksMax: 2000,
  lockDurationMs: 30_000,
}

/** `batchSize` is the number of records in each batch of the log. */
export interface Log {
  readonly end: number
  readonly batchSize: number
}

/** Fetches what a member can get at `now`, as text such as `0-9×1`. */
export function fetch(
  partition: SharePartition,
  log: Log,
  {
    limits: given = limits,
    now = 0,
    ...request
  }: Partial<AcquireRequest> & { limits?: ShareLimits; now?: number } = {},
): string {
  const next = nextAcquirable(partition, given)
  if (next === null) return 'nothing'
  const first = Math.floor(Number(next.offset) / log.batchSize) * log.batchSize
  const lastOffsets: bigint[] = []
  for (let end = first + log.batchSize; end <= log.end; end += log.batchSize) {
    lastOffsets.push(BigInt(end - 1))
  }
  const { acquired } = acquire(
    partition,
    { memberId: 'a', recordsMax: 500, batchSize: 500, isExact: false, ...request },
    { firstOffset: BigInt(first), lastOffsets, undeliverable: [] },
    given,
    now,
  )
  checkRanges(partition)
  const ranges = acquired.map(
    ({ firstOffset, lastOffset, deliveryCount }) => `${firstOffset}-${lastOffset}×${deliveryCount}`,
  )
  return ranges.join(' ') || 'nothing'
}

const types = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 }

/** Acknowledges all offsets from `first` to `last`. Returns the error, or NONE. */
export function say(
  partition: SharePartition,
  what: keyof typeof types,
  [first, last]: readonly [number, number],
  { memberId = 'a', renewedUntil = 0 } = {},
): string {
  const batch = {
    firstOffset: BigInt(first),
    lastOffset: BigInt(last),
    acknowledgeTypes: [types[what]],
  }
  const answer = acknowledge(partition, memberId, [batch], renewedUntil)
  checkRanges(partition)
  return answer !== null && typeof answer === 'object' ? answer.error : 'NONE'
}

/** Writes all changes to the share state. Returns what is written. */
export function write(
  partition: SharePartition,
  { hasFailed = false, now = 0, limits: given = limits } = {},
): string {
  const begun = beginWrite(partition, given)
  if (begun === null) return 'nothing'
  endWrite(partition, { number: begun.number, hasFailed }, given, now)
  checkRanges(partition)
  return [`start ${begun.startOffset}`, `done ${begun.deliveryCompleteCount}`]
    .concat(begun.batches.map(batchText))
    .join(', ')
}

const names = new Map([
  [0, 'available'],
  [2, 'acknowledged'],
  [4, 'archived'],
])

const batchText = ({ firstOffset, lastOffset, deliveryState, deliveryCount }: StoredBatch) =>
  `${firstOffset}-${lastOffset} ${names.get(deliveryState)}×${deliveryCount}`

export const opened = (
  startOffset = 0,
  batches: readonly (readonly [number, number, number, number])[] = [],
): SharePartition =>
  openSharePartition(
    BigInt(startOffset),
    batches.map(([first, last, deliveryState, deliveryCount]) => ({
      firstOffset: BigInt(first),
      lastOffset: BigInt(last),
      deliveryState,
      deliveryCount,
    })),
  )

/** Throws if the ranges do not cover everything in flight. For tests and the simulation. */
export function checkRanges({ ranges, start, end }: SharePartition): void {
  let next = start
  for (const { first, last } of ranges) {
    assert(first === next && last >= first, `a range is at ${first}–${last} instead of ${next}`)
    next = last + 1
  }
  assert(next === end, `the ranges end at ${next} instead of ${end}`)
}
