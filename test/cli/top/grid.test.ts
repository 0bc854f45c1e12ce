import { expect, test } from 'vitest'
import { cutEnd, cutMiddle, folded } from '../../../src/cli/output/characters.ts'
import { Grid, Painter } from '../../../src/cli/top/grid.ts'
import { EmulatedScreen } from '../../support/emulated-screen.ts'

test('a wide character takes two cells, and is left out if only one is free', () => {
  const grid = new Grid(6, 1)
  expect(grid.put(0, 0, '大輔a')).toBe(5)
  expect(grid.put(5, 0, '輔')).toBe(5)
  expect(grid.lines()).toEqual(['大輔a'])
})

test('control characters of a record are escaped', () => {
  const grid = new Grid(40, 1)
  grid.put(0, 0, 'a\u001b[2Jb\u202ec\nd')
  expect(grid.lines()).toEqual(['a\\u001b[2Jb\\u202ec\\nd'])
})

test.each([
  ['short', 10, 'short', 'short'],
  ['shop.events.page-views', 12, 'shop.events…', 'shop.e…views'],
  ['大輔大輔大輔', 7, '大輔大…', '大…輔'],
  ['abc', 2, 'a…', 'a…'],
])('%s is shortened to %i cells', (text, width, end, middle) => {
  expect(cutEnd(text, width)).toBe(end)
  expect(cutMiddle(text, width)).toBe(middle)
})

test.each([
  ['one two three', 8, ['one two', 'three']],
  ['大輔大輔', 5, ['大輔', '大輔']],
  ['    indented', 8, ['    inde', 'nted']],
  ['a\u001b[2J', 20, ['a\\u001b[2J']],
  ['', 5, ['']],
])('%j is wrapped at %i cells', (text, width, lines) => {
  expect(folded(text, width)).toEqual(lines)
})

test('the painter draws the whole screen, and later only changed rows', () => {
  const painter = new Painter({ hasColours: true })
  const screen = new EmulatedScreen(20, 3)
  const draw = (texts: readonly string[]) => {
    const grid = new Grid(20, 3)
    for (const [y, text] of texts.entries()) grid.put(0, y, text, { tone: 'good', isBold: true })
    const written = painter.paint(grid)
    screen.write(written)
    expect(screen.lines).toEqual(texts)
    return written
  }
  draw(['first 🚚 row', 'second', '大輔 third'])
  const written = draw(['first 🚚 row', 'changed', '大輔 third'])
  expect(written).toContain('changed')
  expect(written).not.toContain('third')
  expect(draw(['first 🚚 row', 'changed', '大輔 third'])).toBe('')
  painter.forget()
  expect(draw(['first 🚚 row', 'changed', '大輔 third'])).toContain('third')
})

test('without colours, only bold and reverse remain', () => {
  const grid = new Grid(5, 1)
  grid.put(0, 0, 'a', { tone: 'bad', isBold: true })
  grid.put(1, 0, 'b', { tone: 'good', isReversed: true })
  const codes = grid.encoded(0, { hasColours: false }).match(/\u001b\[[\d;]*m/g)
  expect(codes).toEqual(['\u001b[0;1m', '\u001b[0;7m', '\u001b[0m', '\u001b[0m'])
})

test('without Unicode, each character is replaced by one of ASCII', () => {
  const grid = new Grid(12, 1)
  grid.put(0, 0, '│大…│ →')
  const screen = new EmulatedScreen(12, 1)
  screen.write(new Painter({ hasColours: false, isUnicode: false }).paint(grid))
  expect(screen.lines).toEqual(['|? .| >'])
})
