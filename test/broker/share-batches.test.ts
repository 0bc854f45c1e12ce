/** Which batches of the log a member of a share group gets. */
import { expect, test } from 'vitest'
import { acquiredBatches, readLogBatches } from '../../src/broker/share/partitions/read-batches.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { baseOffsetOf, batches } from '../../src/protocol/batch/layout.ts'

const record = { key: null, value: Buffer.from('x') }
const plain = (baseOffset: bigint) => encodeBatch({ baseOffset }, [record, record])
const ofProducer = (producerId: bigint, baseOffset: bigint, control = false) =>
  encodeBatch({ baseOffset, producerId, producerEpoch: 0, transactional: true, control }, [record])

function read(all: Uint8Array[], aborted: { producerId: bigint; firstOffset: bigint }[] = []) {
  const log = { read: () => ({ bytes: Buffer.concat(all) }), abortedTransactions: () => aborted }
  const options = { bytesMax: 1 << 20, upTo: 100n, atLeastOneBatch: true, isReadCommitted: true }
  return readLogBatches(log as unknown as PartitionLog, 0n, options)
}

test('markers, and the batches of an aborted transaction up to its marker, are undeliverable', () => {
  const { undeliverable } = read(
    [
      ofProducer(1n, 0n),
      ofProducer(1n, 1n, true),
      ofProducer(2n, 2n),
      ofProducer(1n, 3n),
      ofProducer(3n, 4n),
      ofProducer(1n, 5n, true),
      ofProducer(1n, 6n),
      ofProducer(2n, 7n),
    ],
    // In the order of their markers.
    [
      { producerId: 1n, firstOffset: 3n },
      { producerId: 2n, firstOffset: 2n },
    ],
  )
  expect(undeliverable.map(({ firstOffset }) => firstOffset)).toEqual([2n, 3n, 7n, 1n, 5n])
})

// Compaction has removed the offsets 0, 1 and 6 to 9.
test.each([
  { why: 'a part of a batch', acquired: [[3, 3]], kept: [2] },
  {
    why: 'two parts of a batch',
    acquired: [
      [2, 2],
      [3, 4],
    ],
    kept: [2, 4],
  },
  {
    why: 'batches with one between',
    acquired: [
      [2, 3],
      [11, 11],
    ],
    kept: [2, 10],
  },
  { why: 'a range across removed offsets', acquired: [[5, 10]], kept: [4, 10] },
  { why: 'only removed offsets', acquired: [[6, 9]], kept: [] },
])('a member that acquires $why gets the batches at $kept', ({ acquired, kept }) => {
  const found = read([2n, 4n, 10n].map(plain))
  expect(found).toMatchObject({ firstOffset: 2n, lastOffsets: [3n, 5n, 11n] })
  const ranges = acquired.map(([first, last]) => ({
    firstOffset: BigInt(first!),
    lastOffset: BigInt(last!),
  }))
  const bytes = acquiredBatches(found, ranges)
  expect([...batches(bytes)].map((at) => Number(baseOffsetOf(bytes, at)))).toEqual(kept)
})
