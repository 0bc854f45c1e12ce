import { expect, test } from 'vitest'
import { widestOf } from '../../src/base/widest.ts'
import { plainList } from '../../src/cli/groups/list.ts'

test('a list of 300,000 groups is as wide as its longest name', () => {
  const groups = Array.from({ length: 300_000 }, (_, index) => {
    return { group: `group-of-${index}`, type: 'Classic', state: 'Empty' }
  })
  expect(widestOf(groups.map(({ group }) => group))).toBe('group-of-299999'.length)
  const [head] = plainList(groups, { type: false, state: true }).split('\n')
  expect(head).toBe(`${'GROUP'.padEnd(25)} ${'STATE'.padEnd(20)}`)
})
