import fc from 'fast-check'
import { expect, test } from 'vitest'
import { DigestTable } from '../../../src/operations/verify/digest-table.ts'
import { matchRecords } from '../../../src/operations/verify/match-records.ts'

/** A word is a record. With compaction, its letter is the key, and `-` marks a tombstone. */
function match(source: string, target: string, { isCompacted = false, firstOffset = 0 } = {}) {
  const table = new DigestTable()
  const list = (text: string) => {
    const words = text.split(' ').filter((word) => word !== '')
    const keys = words.map(
      (word) => 2 * table.intern(Buffer.from(`key ${word[0]}`)) + Number(word.endsWith('-')),
    )
    return {
      contents: Uint32Array.from(words, (word) => table.intern(Buffer.from(word))),
      offsets: Float64Array.from(words.keys()),
      keys: isCompacted ? Uint32Array.from(keys) : null,
    }
  }
  const listings = [list(source), list(target)] as const
  const options = { numbers: table.size, firstOffset, targetCompacts: isCompacted }
  const { partners, matched, ...tallies } = matchRecords(...listings, options)
  const found = Object.entries(tallies).filter(([, { count }]) => count > 0)
  return Object.fromEntries(found.map(([name, { count }]) => [name, count]))
}

test.each([
  ['a b c', 'a b c', {}],
  ['a a b a', 'a a b a', {}],
  ['a b c', 'a c', { missing: 1 }],
  ['a a a', 'a a', { missing: 1 }],
  ['a b c', '', { missing: 3 }],
  ['a b c', 'a x c', { missing: 1, foreign: 1 }],
  ['a b c', 'a c b', { reordered: 1 }],
  ['a b a', 'a a b', { reordered: 1 }],
  ['a b c', 'a b a b c', { repeated: 2 }],
  ['b c', 'a b x c y', { foreign: 3 }],
])('%j against %j', (source, target, expected) => {
  expect(match(source, target)).toEqual(expected)
})

test.each([
  ['a1 b1 a2', 'b1 a2', { compacted: 1 }],
  ['a1 b1 a2', 'a1 b1', { missing: 1 }],
  ['b1 a2', 'a1 b1 a2', { foreign: 1 }],
  ['a1 b1 a-', 'b1', { compacted: 2 }],
  ['a1 b1 a-', 'a1 b1', { missing: 1 }],
  ['b1', 'a1 b1', { foreign: 1, stale: 1 }],
  ['b1', 'a1 a- b1', { foreign: 2 }],
  ['b1', 'b1 c1', { foreign: 1 }],
  ['a2 b1', 'a2 a1 b1', { foreign: 1, superseded: 1 }],
  ['a2 b1', 'a2 b1 a-', { foreign: 1, superseded: 1 }],
])('with compaction, %j against %j', (source, target, expected) => {
  expect(match(source, target, { isCompacted: true })).toEqual(expected)
})

test('records before the selection are optional, but are not duplicates', () => {
  expect(match('a a a', 'a', { firstOffset: 2 })).toEqual({})
  expect(match('a a a', 'a a a', { firstOffset: 2 })).toEqual({})
  expect(match('a a a', 'a a a a', { firstOffset: 2 })).toEqual({ repeated: 1 })
})

test("nothing is wrong exactly if the target equals the source without the target's own records", () => {
  const records = fc.array(fc.constantFrom('a', 'b', 'c'), { maxLength: 4 })
  const property = fc.property(records, records, (source, target) => {
    const { foreign, ...wrong } = match(source.join(' '), target.join(' '))
    const shared = target.filter((record) => source.includes(record))
    expect(Object.keys(wrong).length === 0).toBe(shared.join() === source.join())
  })
  fc.assert(property, { seed: 1, numRuns: 3000 })
})

test('a digest keeps its number while the table grows', () => {
  const table = new DigestTable()
  const numbers = Array.from({ length: 5000 }, (_, index) => index + 1)
  const intern = () => numbers.map((number) => table.intern(Buffer.from(String(number))))
  expect([intern(), intern()]).toEqual([numbers, numbers])
})
