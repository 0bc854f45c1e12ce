import type { Area, Grid, Style } from './grid.ts'
import { rowsFor } from './scroll-keys.ts'

export type Line = readonly { readonly text: string; readonly style?: Style }[]

/** Lines of text that can be scrolled, as in `less`. */
export class Pages {
  #top = 0
  #height = 1
  #count = 0

  /** Returns false if the key does not scroll. */
  press(key: string): boolean {
    const move = rowsFor(key, this.#height)
    if (move === undefined) return false
    this.scroll(move)
    return true
  }

  scroll(lines: number): void {
    this.#top = Math.max(0, Math.min(this.#count - this.#height, this.#top + lines))
  }

  draw(grid: Grid, { x, y, width, height }: Area, lines: readonly Line[]): void {
    const isLonger = lines.length > height
    this.#height = isLonger ? height - 1 : height
    this.#count = lines.length
    this.scroll(0)
    for (const [i, line] of lines.slice(this.#top, this.#top + this.#height).entries()) {
      let at = x
      for (const { text, style } of line) at = grid.put(at, y + i, text, style, x + width - at)
    }
    if (!isLonger) return
    const last = this.#top + this.#height
    const text = last === lines.length ? 'end' : `line ${last} of ${lines.length}, press j for more`
    grid.put(x, y + height - 1, text, { tone: 'dim' }, width)
  }
}
