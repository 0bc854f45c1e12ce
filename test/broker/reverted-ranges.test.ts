/** The file of the offsets that reverts have removed. */
import { expect, test } from 'vitest'
import { RevertedRanges } from '../../src/broker/checkpoints/reverted-ranges.ts'
import { SimDisk } from '../sim/disk.ts'

const path = '/1.reverted'
const imageWith = (...ids: string[]) =>
  ({ topicsById: new Map(ids.map((id) => [id, {}])) }) as never
const range = (topicId: string, from: number, to: number, takenAt: number) => ({
  topicId,
  partition: 0,
  from: BigInt(from),
  to: BigInt(to),
  takenAt: BigInt(takenAt),
})
const readText = (disk: SimDisk) => Buffer.from(disk.readFile(path)).toString()

test('a revert replaces the ranges of its checkpoint, and keeps the earlier ones', () => {
  const disk = new SimDisk()
  disk.writeFile(path, Buffer.from('a 0 0 5 1\ngone 0 0 5 1\na 0 5 8 2\nb 0 0 1 2\nb 0 1'))
  const ranges = new RevertedRanges(disk, path)
  const image = imageWith('a', 'b')
  ranges.add([range('a', 5, 100, 2)], image)
  ranges.add([range('a', 100, 101, 3), range('b', 1, 2, 3)], image)
  ranges.add([range('a', 100, 1000, 3)], imageWith('a'))
  expect(readText(disk)).toBe('a 0 0 5 1\na 0 5 100 2\nb 0 0 1 2\na 0 100 1000 3\n')
  expect(new RevertedRanges(disk, path).list()).toEqual(ranges.list())
  ranges.forget(3n)
  ranges.add([range('a', 100, 102, 3)], image)
  expect(readText(disk)).toBe('a 0 0 5 1\na 0 5 100 2\nb 0 0 1 2\na 0 100 102 3\n')
})

test('the bytes written for many checkpoints grow in proportion to their number', () => {
  const disk = new SimDisk()
  let writtenBytes = 0
  disk.faults = {
    refuse({ kind, size }) {
      if (kind === 'write') writtenBytes += size
      return null
    },
  }
  const ranges = new RevertedRanges(disk, path)
  for (let cycle = 1; cycle <= 200; cycle++) {
    const added = [range('kept', cycle, cycle + 1, cycle), range(`t${cycle}`, 0, 1, cycle)]
    ranges.add(added, imageWith('kept', `t${cycle}`))
  }
  const kept = new RevertedRanges(disk, path).list()
  expect(kept.filter(({ topicId }) => topicId === 'kept')).toHaveLength(200)
  expect(kept.length).toBeLessThan(400)
  expect(writtenBytes).toBeGreaterThan(0)
  expect(writtenBytes).toBeLessThan(6 * readText(disk).length)
})
