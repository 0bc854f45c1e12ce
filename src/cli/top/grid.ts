/** The screen as a grid of cells. Only rows that have changed are written to the terminal. */

import { terminalText } from '../../base/terminal-text.ts'
import type { Tone } from '../../inspect/watch/columns.ts'
import { characters, folded } from '../output/characters.ts'

export interface Style {
  readonly tone?: Tone
  readonly isBold?: boolean
  /** Swaps the foreground and background colours, for the selected row. */
  readonly isReversed?: boolean
}

/** A rectangle of the screen. */
export interface Area {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

const plain: Style = {}

const colours = { plain: null, good: 32, warning: 33, bad: 31, dim: 90 } as const satisfies Record<
  Tone,
  number | null
>

const csi = '\u001b['

export class Grid {
  readonly width: number
  readonly height: number
  /** The text of each cell. The second cell of a wide character is empty. */
  readonly #texts: string[]
  readonly #styles: Style[]

  constructor(width: number, height: number) {
    this.width = width
    this.height = height
    this.#texts = new Array<string>(width * height).fill(' ')
    this.#styles = new Array<Style>(width * height).fill(plain)
  }

  get area(): Area {
    return { x: 0, y: 0, width: this.width, height: this.height }
  }

  /**
   * Writes text from left to right, up to `width` cells. Control characters are escaped. Returns
   * the column after the text.
   */
  put(x: number, y: number, text: string, style = plain, width = this.width - x): number {
    if (y < 0 || y >= this.height) return x
    const end = Math.min(this.width, x + width)
    let at = x
    for (const each of characters(terminalText(text))) {
      if (at + each.width > end) break
      const index = y * this.width + at
      this.#texts[index] = each.text
      this.#styles[index] = style
      if (each.width === 2) {
        this.#texts[index + 1] = ''
        this.#styles[index + 1] = style
      }
      at += each.width
    }
    return at
  }

  /** Writes text into the last rows of the area, and uses as many rows as necessary. */
  putAtBottom({ x, y, width, height }: Area, text: string, style = plain): void {
    const lines = text
      .split('\n')
      .flatMap((line) => folded(line, width))
      .slice(0, height)
    const top = y + height - lines.length
    this.clear({ x, y: top, width, height: lines.length })
    for (const [i, line] of lines.entries()) this.put(x, top + i, line, style, width)
  }

  /** Fills a rectangle with blanks. */
  clear({ x, y, width, height }: Area, style = plain): void {
    const blanks = ' '.repeat(width)
    for (let row = y; row < y + height; row++) this.put(x, row, blanks, style)
  }

  /** Reverses a whole row. Drops its other colours, because they would be hard to read. */
  select({ x, y, width }: Area): void {
    const start = y * this.width + x
    for (let index = start; index < start + width; index++) {
      const { isBold = false } = this.#styles[index]!
      this.#styles[index] = { isBold, isReversed: true }
    }
  }

  /** The rows as plain text, for tests and screenshots. */
  lines(): string[] {
    return Array.from({ length: this.height }, (_, y) =>
      this.#texts
        .slice(y * this.width, (y + 1) * this.width)
        .join('')
        .trimEnd(),
    )
  }

  /** The parts of a row that have the same style. */
  parts(y: number): { readonly x: number; readonly text: string; readonly style: Style }[] {
    const parts: { x: number; text: string; style: Style }[] = []
    for (let x = 0; x < this.width; x++) {
      const index = y * this.width + x
      const style = this.#styles[index]!
      const last = parts.at(-1)
      if (last !== undefined && isSame(last.style, style)) last.text += this.#texts[index]
      else parts.push({ x, text: this.#texts[index]!, style })
    }
    return parts
  }

  /** A row with the escape sequences for its colours. */
  encoded(y: number, { hasColours }: { hasColours: boolean }): string {
    let text = ''
    for (const part of this.parts(y)) {
      // Terminals disagree about the width of some emoji, so each part begins with its column.
      if (part.x > 0) text += `${csi}${part.x + 1}G`
      text += `${codesOf(part.style, hasColours)}${withPlaces(part)}`
    }
    return `${text}${csi}0m`
  }
}

const isSame = (a: Style, b: Style): boolean =>
  a === b ||
  ((a.tone ?? 'plain') === (b.tone ?? 'plain') &&
    (a.isBold ?? false) === (b.isBold ?? false) &&
    (a.isReversed ?? false) === (b.isReversed ?? false))

function codesOf({ tone = 'plain', isBold, isReversed }: Style, hasColours: boolean): string {
  const colour = hasColours ? colours[tone] : null
  const codes = [0, isBold && 1, isReversed && 7, colour].filter(
    (code) => code !== false && code != null,
  )
  return `${csi}${codes.join(';')}m`
}

const ascii = /^[\u0020-\u007e]*$/

/** Sets the column after each character that is not ASCII, for the same reason. */
function withPlaces({ x, text }: { x: number; text: string }): string {
  if (ascii.test(text)) return text
  let at = x
  let isPlaced = true
  let result = ''
  for (const each of characters(text)) {
    const isPlain = each.width === 1 && each.text.length === 1
    if (!isPlaced) result += `${csi}${at + 1}G`
    result += each.text
    at += each.width
    isPlaced = isPlain
  }
  return result
}

const asciiSigns: { readonly [character: string]: string } = {
  ...{ '…': '.', '─': '-', '│': '|', '┌': '+', '┐': '+', '└': '+', '┘': '+' },
  ...{ '›': '>', '←': '<', '→': '>', '↑': '^', '↓': 'v' },
}

/** Replaces other characters, for terminals that only support ASCII. */
const inAscii = (text: string) =>
  text.replaceAll(/[^\u0000-\u007f]/gu, (character) => asciiSigns[character] ?? '?')

/** Compares each grid with the previous one, to write only the changes. */
export class Painter {
  readonly #hasColours: boolean
  readonly #isUnicode: boolean
  #rows: string[] = []

  constructor({ hasColours, isUnicode = true }: { hasColours: boolean; isUnicode?: boolean }) {
    this.#hasColours = hasColours
    this.#isUnicode = isUnicode
  }

  /** The text that changes the terminal to this grid. Empty if nothing has changed. */
  paint(grid: Grid): string {
    const rows = Array.from({ length: grid.height }, (_, y) => {
      const row = grid.encoded(y, { hasColours: this.#hasColours })
      return this.#isUnicode ? row : inAscii(row)
    })
    const changed = rows.flatMap((row, y) =>
      row === this.#rows[y] ? [] : [`${csi}${y + 1};1H${row}`],
    )
    this.#rows = rows
    // With this mode, a terminal shows all changes at the same time. Others ignore it.
    return changed.length === 0 ? '' : `${csi}?2026h${changed.join('')}${csi}?2026l`
  }

  /** Draws the next grid completely, because the terminal has lost the previous one. */
  forget(): void {
    this.#rows = []
  }
}
