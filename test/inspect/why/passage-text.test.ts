import { expect, test } from 'vitest'
import { passageText } from '../../../src/inspect/why/passage-text.ts'

const passed = { group: 'billing', committed: 20n, hasPassed: true }

test.each([
  {
    known: { at: null, members: [] },
    text: 'is past it.',
  },
  {
    known: { at: 0, members: ['a'] },
    text: 'is past it, since noon.',
  },
  {
    known: { at: 0, members: ['a', 'b'], isByMember: true as const },
    text: 'is past it: a or b committed at noon.',
  },
  {
    known: { at: null, members: [], hasPassed: false, committed: 10n },
    text: "hasn't reached it yet: 7 records are ahead of it.",
  },
])('a passage only says what the history proves: $text', ({ known, text }) => {
  expect(passageText({ ...passed, ...known }, 17n, () => 'noon')).toBe(text)
})
