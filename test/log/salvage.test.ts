/** Any one flipped bit in a batch costs that batch, and no other. */
import { expect, test } from 'vitest'
import { salvageSegment } from '../../src/log/recovery/salvage.ts'
import {
  baseOffsetOf,
  batchLengthAt,
  leaderEpochAt,
  magicAt,
} from '../../src/protocol/batch/layout.ts'
import { append, defaults, topicId, world } from './support.ts'

test.each([0, 1, 2])('a salvage skips batch %i of three, whichever bit is wrong', async (index) => {
  const log = (await world()).logs.create('t', 0, topicId, defaults)
  for (let count = 0; count < 3; count++) append(log, { records: ['a=1', 'b=2'] })
  const { log: file, size } = log.store.segments.active
  const bytes = Buffer.alloc(size)
  file.read(bytes, 0)
  const start = (index * size) / 3
  const from = BigInt(2 * index)
  for (let bit = 8 * batchLengthAt; bit < (8 * size) / 3; bit++) {
    const at = bit >> 3
    if (at >= leaderEpochAt && at < magicAt) continue
    file.write(Uint8Array.of(bytes[start + at]! ^ (1 << (bit % 8))), start + at)
    const { batches, damaged } = salvageSegment(log, 0n)
    expect({ offsets: batches.map((batch) => baseOffsetOf(batch)), damaged }, `bit ${bit}`).toEqual(
      {
        offsets: [0n, 2n, 4n].filter((offset) => offset !== from),
        damaged: [{ from, to: from + 2n, place: `${file.path}, byte ${start}` }],
      },
    )
    file.write(bytes, 0)
  }
  expect(salvageSegment(log, 2n)).toMatchObject({ batches: { length: 2 }, damaged: [] })
})
