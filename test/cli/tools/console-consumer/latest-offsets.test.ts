import { expect, test } from 'vitest'
import { LatestOffsets } from '../../../../src/cli/tools/console-consumer/latest-offsets.ts'

test('the table keeps the last offset of each key and partition while it grows', () => {
  const table = new LatestOffsets()
  const model = [new Map<string, number>(), new Map<string, number>()]
  for (let offset = 0; offset < 60_000; offset++) {
    const [key, partition] = [String((offset * 7919) % 9001), offset % 2]
    const bytes = Buffer.from(key)
    const isTombstone = offset % 11 === 0
    table.put(
      { bytes, keyStart: 0, keyEnd: bytes.length },
      1,
      partition,
      isTombstone ? null : offset,
    )
    model[partition]!.delete(key)
    if (!isTombstone) model[partition]!.set(key, offset)
  }
  expect(table.size).toBe(2 * 9001)
  expect(table.listOffsets(2).map((list) => [...list])).toEqual(
    model.map((map) => [...map.values()]),
  )
})
