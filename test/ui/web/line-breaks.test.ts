import fc from 'fast-check'
import { expect, test } from 'vitest'
import { applyEdit, showIn } from '../../../src/ui/web/line-breaks.ts'

test.each([
  ['types at the end', 'textarea', 'a\r\nb', 'a\nbc', 'a\r\nbc'],
  ['types before a CR LF', 'textarea', 'a\r\nb', 'ax\nb', 'ax\r\nb'],
  ['types after a CR LF', 'textarea', 'a\r\n\r\nb', 'a\n\nxb', 'a\r\n\r\nxb'],
  ['deletes a CR LF', 'textarea', 'a\r\nb\r\nc', 'ab\nc', 'ab\r\nc'],
  ['types beside a lone CR', 'textarea', 'a\rb\nc', 'a\nbx\nc', 'a\rbx\nc'],
  ['replaces everything', 'textarea', 'a\r\nb', 'x', 'x'],
  ['replaces half of a surrogate pair', 'textarea', '\r\n😀', '\n😁', '\r\n😁'],
  [
    'edits a stack trace',
    'input',
    'Error\n\tat a\r\n\tat b',
    'Error\tat x\tat b',
    'Error\n\tat x\r\n\tat b',
  ],
  ['deletes across lines', 'input', 'ab\ncd', 'ad', 'ad'],
] as const)('a user who %s keeps the other line breaks', (_, control, text, edited, expected) => {
  expect(applyEdit(control, text, edited)).toBe(expected)
  expect(showIn(control, expected)).toBe(edited)
})

test('a control shows exactly what the user has typed, after any edit', () => {
  const texts = fc.string({ unit: fc.constantFrom('a', 'b', '\r', '\n'), maxLength: 6 })
  const controls = fc.constantFrom('textarea' as const, 'input' as const)
  const property = fc.property(controls, texts, texts, (control, text, typed) => {
    const edited = showIn(control, typed)
    expect(showIn(control, applyEdit(control, text, edited))).toBe(edited)
  })
  fc.assert(property, { seed: 1, numRuns: 2000 })
})
