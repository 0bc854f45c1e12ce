import { expect, test } from 'vitest'
import { commandNames } from '../../../src/compat/command-names.ts'

test.each([
  { called: 'topics', own: 'topics', other: 'get-offsets', general: 'jackdaw configs' },
  { called: 'jackdaw topics', own: 'jackdaw topics', other: 'jackdaw get-offsets' },
  { called: 'jackdaw-topics', own: 'jackdaw-topics', other: 'jackdaw-get-offsets' },
  { called: 'kafka-topics.sh', own: 'kafka-topics.sh', other: 'kafka-get-offsets.sh' },
  // The file of a bundle, or a name that the user has given the tool.
  { called: 'topics.cjs', own: 'jackdaw topics', other: 'jackdaw get-offsets' },
])('hints for a caller of $called name $own and $other', ({ called, own, other, general }) => {
  const names = commandNames(called, 'topics')
  expect(names.own).toBe(own)
  expect(names.of('get-offsets')).toBe(other)
  if (general !== undefined) expect(names.of('configs')).toBe(general)
})

test('hints for a caller of a jackdaw verb name the verb, and examples name the tool', () => {
  const names = commandNames('jackdaw consume', 'console-consumer')
  expect(names.own).toBe('jackdaw consume')
  expect(names.of('console-consumer')).toBe('jackdaw console-consumer')
})
