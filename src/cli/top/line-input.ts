/** A line of text that the user can edit. */
import { characters, widthOf } from '../output/characters.ts'
import type { Grid, Style } from './grid.ts'

export class LineInput {
  #before: string[]
  #after: string[] = []

  constructor(text = '') {
    this.#before = split(text)
  }

  get text(): string {
    return [...this.#before, ...this.#after].join('')
  }

  /** Returns false if the key does not edit a line. */
  press(key: string): boolean {
    switch (key) {
      case 'backspace':
        this.#before.pop()
        return true
      case 'delete':
        this.#after.shift()
        return true
      case 'left':
        if (this.#before.length > 0) this.#after.unshift(this.#before.pop()!)
        return true
      case 'right':
        if (this.#after.length > 0) this.#before.push(this.#after.shift()!)
        return true
      case 'home':
      case 'ctrl-a':
        this.#after = [...this.#before, ...this.#after]
        this.#before = []
        return true
      case 'end':
      case 'ctrl-e':
        this.#before = [...this.#before, ...this.#after]
        this.#after = []
        return true
      case 'ctrl-u':
        this.#before = []
        return true
      case 'ctrl-w':
        this.#before = split(this.#before.join('').replace(/\S*\s*$/, ''))
        return true
    }
    if (widthOf(key) === 0 || characters(key).length !== 1) return false
    this.#before.push(key)
    return true
  }

  /** Inserts pasted text as a single line. */
  paste(text: string): void {
    this.#before = [...this.#before, ...split(text.replaceAll(/\s*\n\s*/g, ' '))]
  }

  /** Draws the text. The cursor is a cell with swapped colours. */
  draw(grid: Grid, x: number, y: number, width: number, style: Style = {}): void {
    const before = this.#before
    // If the text is longer than its field, its beginning is hidden. The cursor needs a cell, too.
    let start = before.length
    for (let left = width - 1; start > 0; start--) {
      left -= widthOf(before[start - 1]!)
      if (left < 0) break
    }
    const at = grid.put(x, y, before.slice(start).join(''), style, width)
    const [cursor = ' ', ...after] = this.#after.slice(0, width)
    const next = grid.put(at, y, cursor, { ...style, isReversed: true }, x + width - at)
    grid.put(next, y, after.join(''), style, x + width - next)
  }
}

const split = (text: string): string[] => characters(text).map((each) => each.text)
