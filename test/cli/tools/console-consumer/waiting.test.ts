import { expect, test } from 'vitest'
import { waitText } from '../../../../src/cli/tools/console-consumer/waiting.ts'

test.each([
  [0, undefined, 'waiting for the first record; press Ctrl-C to stop'],
  [1, undefined, 'waiting for new records; use --from-beginning to read the existing record'],
  [2, 'billing', 'waiting for new records; group billing is already past the 2 existing records'],
])('a consumer past %s records of group %s says: %s', (older, group, expected) => {
  expect(waitText(older, group)).toBe(expected)
})
