import { expect, test } from 'vitest'
import { formatPipedPassage, passageText } from '../../../src/inspect/why/passage-text.ts'

const passed = { group: 'billing', committed: 20n, hasPassed: true }

test.each([
  {
    known: { at: null, members: [] },
    text: 'is past it.',
    piped: "has consumed it, but the history doesn't show when.",
  },
  {
    known: { at: 0, members: ['a'] },
    text: 'is past it, since noon.',
    piped: 'committed past it at 1970-01-01T00:00:00.000Z: a',
  },
  {
    known: { at: 0, members: ['a', 'b'], isByMember: true as const },
    text: 'is past it: a or b committed at noon.',
    piped: 'committed past it at 1970-01-01T00:00:00.000Z: a or b',
  },
  {
    known: { at: null, members: [], hasPassed: false, committed: 10n },
    text: "hasn't reached it yet: 7 records are ahead of it.",
    piped: "hasn't consumed it yet: 7 records are ahead of it.",
  },
])('a terminal only says what the history proves: $text', ({ known, text, piped }) => {
  expect(passageText({ ...passed, ...known }, 17n, () => 'noon')).toBe(text)
  expect(formatPipedPassage({ ...passed, ...known }, 17n)).toBe(piped)
})
