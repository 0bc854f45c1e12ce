import { expect, test } from 'vitest'
import { ResponseBudget, ReusableBuffers } from '../../src/base/reusable-buffers.ts'

const mib = 1024 * 1024
const same = (a: Buffer, b: Buffer) => a.buffer === b.buffer

test('released buffers are used again, discarded ones are not', () => {
  const [one, other] = [
    new ReusableBuffers(new ResponseBudget()),
    new ReusableBuffers(new ResponseBudget()),
  ]
  const first = one.take(mib)
  const second = one.take(mib)
  expect(same(first, second)).toBe(false)
  one.release()
  const third = other.take(mib - 5)
  expect(third.length).toBe(mib - 5)
  expect([first, second].some((each) => same(each, third))).toBe(true)
  other.discard()
  other.release()
  expect(same(one.take(mib), third)).toBe(false)
  expect(same(one.take(mib), third)).toBe(false)
})

test('small and huge buffers are not reused', () => {
  const buffers = new ReusableBuffers(new ResponseBudget())
  for (const size of [1000, 20 * mib]) {
    const taken = buffers.take(size)
    expect(taken.length).toBe(size)
    buffers.release()
    expect(same(buffers.take(size), taken)).toBe(false)
  }
})

test('at most 32 MiB of unused buffers are kept', () => {
  const buffers = new ReusableBuffers(new ResponseBudget())
  const taken = new Set(Array.from({ length: 5 }, () => buffers.take(16 * mib).buffer))
  buffers.release()
  const again = Array.from({ length: 5 }, () => buffers.take(16 * mib).buffer)
  expect(again.filter((each) => taken.has(each)).length).toBeLessThanOrEqual(2)
})
