import { expect, test } from 'vitest'
import { cutLine } from '../../../src/cli/output/screen.ts'

test.each([
  { line: 'short', width: 5, cut: 'short', why: 'it fits' },
  { line: 'longer', width: 5, cut: 'long…', why: 'it is too long' },
  {
    line: '\u001b[1mab\u001b[22mcdef',
    width: 4,
    cut: '\u001b[1mab\u001b[22mc…',
    why: 'colours take no width',
  },
  {
    line: 'abcd\u001b[1mef\u001b[22m',
    width: 4,
    cut: 'abc…\u001b[1m\u001b[22m',
    why: 'colours are reset after the cut',
  },
  {
    line: 'abc\u001b[1mdef\u001b[22m',
    width: 4,
    cut: 'abc\u001b[1m\u001b[22m',
    why: 'the cut is at a colour',
  },
])('a line is cut to $width: $why', ({ line, width, cut }) => {
  expect(cutLine(line, width)).toBe(cut)
})
