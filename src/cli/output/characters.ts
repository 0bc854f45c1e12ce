/** Measures and cuts text by the cells that it takes in a terminal. */
import type * as StringWidth from 'string-width'
import { lazily } from '../../base/lazy.ts'
import { terminalText } from '../../base/terminal-text.ts'

/**
 * A character as the terminal shows it. It may have several code points, such as a letter with an
 * accent.
 */
export interface Character {
  readonly text: string
  /** The number of cells, 1 or 2. */
  readonly width: number
}

/**
 * Characters that take one cell. For all others, the package string-width is loaded, which takes 50
 * ms.
 */
const narrow =
  /^[\u0020-\u007e\u00a1-\u00ac\u00ae-\u02ff\u2010-\u2027\u2030-\u203a\u2190-\u2193\u2212\u2264\u2500-\u259f\u25b2\u25bc]*$/
let library: typeof StringWidth | null = null

/** Whether the text is certain to be as wide as it is long. */
export const isNarrow = (text: string): boolean => narrow.test(text)

function stringWidth(text: string): number {
  library ??= lazily('string-width') as typeof StringWidth
  return library.default(text)
}

/** Created on first use, because the first Intl object takes 10 ms. */
let graphemes: Intl.Segmenter | null = null

export function characters(text: string): Character[] {
  if (isNarrow(text)) return Array.from(text, (each) => ({ text: each, width: 1 }))
  graphemes ??= new Intl.Segmenter()
  return Array.from(graphemes.segment(text), ({ segment }) => ({
    text: segment,
    width: stringWidth(segment),
  })).filter(({ width }) => width > 0)
}

export function widthOf(text: string): number {
  if (isNarrow(text)) return text.length
  return characters(text).reduce((sum, { width }) => sum + width, 0)
}

export const padToWidth = (text: string, width: number): string =>
  text + ' '.repeat(Math.max(0, width - widthOf(text)))

export const cutToWidth = (text: string, width: number): string =>
  beginning(characters(text), width)

const ellipsis = '…'

/** Cuts the end and appends `…`. */
export function cutEnd(text: string, width: number): string {
  if (widthOf(text) <= width) return text
  return width <= 0 ? '' : `${beginning(characters(text), width - 1)}${ellipsis}`
}

/** Cuts the middle, because names often differ only at their ends. */
export function cutMiddle(text: string, width: number): string {
  if (widthOf(text) <= width) return text
  if (width < 4) return cutEnd(text, width)
  const all = characters(text)
  const tailWidth = Math.floor((width - 1) / 2)
  const tail = beginning([...all].reverse(), tailWidth, true)
  return `${beginning(all, width - 1 - tailWidth)}${ellipsis}${tail}`
}

/** Escapes control characters, then wraps the text. */
export const folded = (text: string, width: number): string[] => wrapText(terminalText(text), width)

/** Breaks one line of text into several, between words if possible. */
export function wrapText(text: string, width: number): string[] {
  if (widthOf(text) <= width) return [text]
  const all = characters(text)
  const lines: string[] = []
  for (let from = 0; from < all.length; ) {
    const end = endOfLine(all, from, width)
    const line = all.slice(from, end).map((each) => each.text)
    lines.push(line.join(''))
    from = end
    while (all[from]?.text === ' ') from++
  }
  return lines
}

function endOfLine(all: readonly Character[], from: number, width: number): number {
  let end = from
  for (let left = width; end < all.length && all[end]!.width <= left; end++) left -= all[end]!.width
  if (end === all.length) return end
  const isBlank = (at: number) => all[at]!.text === ' '
  let first = from
  while (first < end && isBlank(first)) first++
  for (let space = end; space > first; space--) if (isBlank(space)) return space
  return Math.max(end, from + 1)
}

function beginning(all: readonly Character[], width: number, isReversed = false): string {
  const taken: string[] = []
  let left = width
  for (const each of all) {
    if (each.width > left) break
    left -= each.width
    taken.push(each.text)
  }
  return (isReversed ? taken.reverse() : taken).join('')
}
