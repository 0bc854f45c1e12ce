import { expect, test } from 'vitest'
import {
  type Cleanup,
  compareLogs,
  type ReplicaLog,
} from '../../../src/operations/verify/compare-logs.ts'
import { controlKey } from '../../../src/protocol/batch/control.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { baseOffsetOf, lastOffsetOf } from '../../../src/protocol/batch/layout.ts'

const nowMs = 1000n

/** `a=1 _ b=` has a record, a gap that compaction has left, and a tombstone. */
function batch(offset: number, text: string, fields: { at?: bigint; producerId?: bigint } = {}) {
  const { at = 900n, producerId } = fields
  const entries = text.split(' ')
  const records = entries.flatMap((entry, offsetDelta) => {
    if (entry === '_') return []
    const [key, value] = entry.split('=')
    return { key: Buffer.from(key!), value: value ? Buffer.from(value) : null, offsetDelta }
  })
  const header = {
    baseOffset: BigInt(offset),
    lastOffsetDelta: entries.length - 1,
    baseTimestamp: at,
  }
  return encodeBatch(
    { ...header, ...(producerId && { producerId, transactional: true }) },
    records,
  ).slice()
}

const marker = (offset: number, type: 'ABORT' | 'COMMIT') =>
  encodeBatch({ baseOffset: BigInt(offset), producerId: 7n, transactional: true, control: true }, [
    { key: controlKey(type), value: new Uint8Array(6) },
  ]).slice()

function log(name: string, batches: Uint8Array[], startOffset = 0n): ReplicaLog {
  return {
    ...{ name, startOffset },
    async *read(from) {
      yield* batches.filter((bytes) => lastOffsetOf(bytes) >= from)
    },
    measureBytes: async () => BigInt(batches.reduce((sum, { length }) => sum + length, 0)),
  }
}

const keeps: Cleanup = { retentionMs: null, retentionBytes: null, tombstoneRetentionMs: null }
const compacts = { ...keeps, tombstoneRetentionMs: 500n }
const [first, second, third] = [batch(0, 'a=1 b=1'), batch(2, 'a=2'), batch(3, 'c=1')]
const all = [first, second, third]
const damaged = Uint8Array.from(second, (byte, at) => (at === second.length - 2 ? byte ^ 1 : byte))
const inTransaction = { producerId: 7n }

type Row = [why: string, Cleanup, source: Uint8Array[], target: Uint8Array[], fault: string | null]

async function compare([, cleanup, source, target]: Row, startOffset = 0n) {
  const to = lastOffsetOf(source.at(-1)!) + 1n
  return compareLogs(log('old', source), log('new', target, startOffset), {
    from: 0n,
    to,
    cleanup,
    nowMs,
  })
}

const lacksKey = (offset: number) =>
  `new lacks offset ${offset} of old, and no later record replaces its key`

test.each<Row>([
  ['is identical', keeps, all, all, null],
  ['has newer records too', keeps, [first], all, null],
  ['is empty', keeps, all, [], 'new lacks offsets 0 to 1 of old'],
  ['has a hole', keeps, all, [first, third], 'new lacks offset 2 of old'],
  ['ends early', keeps, all, [first, second], 'new lacks offset 3 of old'],
  [
    'has another value',
    keeps,
    all,
    [first, batch(2, 'a=9'), third],
    'the batch at offset 2 differs between old and new',
  ],
  [
    'has a flipped bit',
    keeps,
    all,
    [first, damaged, third],
    'the batch at offset 2 is corrupt on new',
  ],
  [
    'was compacted without that policy',
    keeps,
    all,
    [batch(0, '_ b=1'), second, third],
    'the batch at offsets 0 to 1 differs between old and new',
  ],
  ['was compacted', compacts, all, [batch(0, '_ b=1'), second, third], null],
  ['was compacted less than the original', compacts, [batch(0, '_ b=1'), second], all, null],
  ['was compacted by a newer record', compacts, [first], [batch(0, '_ b=1'), second], null],
  ["lacks a key's only record", compacts, all, [batch(0, 'a=1 _'), second, third], lacksKey(1)],
  ["lacks a key's latest record", compacts, all, [first, third], lacksKey(2)],
  [
    'has another value after compaction',
    compacts,
    all,
    [batch(0, '_ b=9'), second, third],
    'the batch at offsets 0 to 1 differs between old and new',
  ],
  ['has dropped an old tombstone', compacts, [second, batch(3, 'a=', { at: 1n })], [], null],
  ['lacks a recent tombstone', compacts, [second, batch(3, 'a=')], [], lacksKey(3)],
  [
    'has dropped an aborted record',
    compacts,
    [batch(0, 'a=1', inTransaction), marker(1, 'ABORT')],
    [],
    null,
  ],
  [
    'lacks a committed record',
    compacts,
    [batch(0, 'a=1', inTransaction), marker(1, 'COMMIT')],
    [],
    lacksKey(0),
  ],
  [
    'lacks a record that only an aborted one replaces',
    compacts,
    [second, batch(3, 'a=3', inTransaction), marker(4, 'ABORT')],
    [],
    lacksKey(2),
  ],
])('a copy that %s', async (...row) => {
  expect(await compare(row)).toBe(row[4])
})

const startsLate =
  "new starts at offset 2, but old has records from offset 0 that retention doesn't explain"

test.each<[string, Partial<Cleanup>, string | null]>([
  ['nothing expires', {}, startsLate],
  ['the records are younger than the retention', { retentionMs: 101n }, startsLate],
  ['the records have expired', { retentionMs: 100n }, null],
  ['the rest is below the size limit', { retentionBytes: 1000n }, startsLate],
  ['the rest fills the size limit', { retentionBytes: 100n }, null],
  ['the topic is only compacted', compacts, lacksKey(1)],
])('a copy starts later than the original, and %s', async (why, cleanup, fault) => {
  const row: Row = [why, { ...keeps, ...cleanup }, all, [second, third], fault]
  expect(await compare(row, baseOffsetOf(second))).toBe(fault)
})
