import { expect, test } from 'vitest'
import { Tally, Unknown } from '../../src/inspect/tally.ts'

test.each([
  ['everything was measured', ['good', 'good'], true, true],
  ['one is late', ['good', new Unknown('late')], true, false],
  ['the list may lack some', ['good', 'good'], false, false],
  ['one is bad', ['good', 'bad'], true, false],
] as const)('"all" and "none" need proof: %s', (_, things, isComplete, isProven) => {
  const tally = new Tally<'good' | 'bad'>(things, { isComplete })
  expect([tally.isAll('good'), tally.isNone('bad')]).toEqual([isProven, isProven])
})
