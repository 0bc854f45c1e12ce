/**
 * A table that can be sorted, filtered and scrolled. The selected row stays selected when it moves.
 */

import { heights } from '../../base/format.ts'
import { type Column, isDescending, sorted } from '../../inspect/watch/columns.ts'
import { stepsMax } from '../../inspect/watch/series.ts'
import { cutEnd, cutMiddle, widthOf } from '../output/characters.ts'
import type { Area, Grid } from './grid.ts'
import { rowsFor } from './scroll-keys.ts'

const gap = 2
/**
 * The widths to which the first column may shrink. It has the names. Important columns may make it
 * as narrow as `least`, the others only `comfortable`.
 */
const nameWidths = { comfortable: 32, least: 16 }
const importantRank = 2
const lineMin = 8
const lineMax = 30

export interface ListOptions<Row> {
  readonly columns: readonly Column<Row>[]
  readonly keyOf: (row: Row) => string
  /** The title of the column by which the rows are sorted at the beginning. */
  readonly sortedBy?: string
  readonly isUnicode: boolean
}

interface Placed<Row> {
  readonly column: Column<Row>
  readonly x: number
  readonly width: number
}

export class List<Row> {
  readonly #options: ListOptions<Row>
  #rows: readonly Row[] = []
  #shown: readonly Row[] = []
  /**
   * The key of the selected row. Null selects the first row, even if another row takes its place.
   */
  #selected: string | null = null
  #index = 0
  #top = 0
  #height = 1
  #sortedBy: number
  #isReversed = false
  #filter = ''
  #area: Area = { x: 0, y: 0, width: 0, height: 0 }
  #placed: readonly Placed<Row>[] = []
  /**
   * The widest text of each column so far. With narrower columns, all others would move whenever a
   * number grows.
   */
  #widths: number[] = []

  constructor(options: ListOptions<Row>) {
    this.#options = options
    const index = options.columns.findIndex(({ title }) => title === options.sortedBy)
    this.#sortedBy = Math.max(0, index)
  }

  get rows(): readonly Row[] {
    return this.#shown
  }

  get total(): number {
    return this.#rows.length
  }

  get selected(): Row | null {
    return this.#shown[this.#index] ?? null
  }

  /** The rows on the screen. */
  get visible(): readonly Row[] {
    return this.#shown.slice(this.#top, this.#top + this.#height)
  }

  get filter(): string {
    return this.#filter
  }

  set filter(text: string) {
    this.#filter = text
    this.#arrange()
  }

  setRows(rows: readonly Row[]): void {
    if (rows === this.#rows) return
    this.#rows = rows
    this.#arrange()
  }

  #arrange(): void {
    const { columns, keyOf } = this.#options
    const wanted = this.#filter.toLowerCase()
    const fitting =
      wanted === ''
        ? this.#rows
        : this.#rows.filter((row) => keyOf(row).toLowerCase().includes(wanted))
    this.#shown = sorted(fitting, {
      column: columns[this.#sortedBy]!,
      isReversed: this.#isReversed,
    })
    const index =
      this.#selected === null ? 0 : this.#shown.findIndex((row) => keyOf(row) === this.#selected)
    this.#index = index < 0 ? Math.max(0, Math.min(this.#index, this.#shown.length - 1)) : index
  }

  /** Returns false if the key does not control a list. */
  press(key: string): boolean {
    const move = rowsFor(key, this.#height)
    if (move !== undefined) this.move(move)
    else if (key === 's') this.#sortBy((this.#sortedBy + 1) % this.#options.columns.length)
    else if (key === 'S') this.#sortBy(this.#sortedBy)
    else return false
    return true
  }

  move(by: number): void {
    this.#select(Math.max(0, Math.min(this.#shown.length - 1, this.#index + by)))
  }

  #select(index: number): void {
    const row = this.#shown[index]
    if (row === undefined) return
    this.#index = index
    this.#selected = this.#options.keyOf(row)
  }

  /** Sorts by this column. If it is already sorted by it, reverses the order. */
  #sortBy(column: number): void {
    this.#isReversed = column === this.#sortedBy && !this.#isReversed
    this.#sortedBy = column
    this.#arrange()
  }

  /** Returns whether the clicked row was already selected. */
  click(x: number, y: number): boolean {
    const { y: top } = this.#area
    if (y === top) {
      const found = this.#placed.findLast((each) => each.x <= x)
      if (found !== undefined) this.#sortBy(this.#options.columns.indexOf(found.column))
      return false
    }
    const index = this.#top + y - top - 1
    if (y < top || index >= this.#shown.length) return false
    const isSelected = index === this.#index
    this.#select(index)
    return isSelected
  }

  draw(grid: Grid, area: Area): void {
    if (area.width !== this.#area.width) this.#widths = []
    this.#area = area
    this.#height = Math.max(1, area.height - 1)
    const topMax = Math.max(0, this.#shown.length - this.#height)
    this.#top = Math.min(topMax, Math.max(this.#index - this.#height + 1, this.#top))
    this.#top = Math.min(this.#top, this.#index)
    this.#placed = this.#place(area)
    this.#drawHead(grid, area)
    for (const [i, row] of this.visible.entries()) {
      const y = area.y + 1 + i
      for (const each of this.#placed) this.#drawCell(grid, y, each, row)
      if (this.#top + i === this.#index) {
        grid.select({ ...area, y, height: 1 })
      }
    }
  }

  #drawHead(grid: Grid, area: Area): void {
    const { isUnicode, columns } = this.#options
    const [down, up] = isUnicode ? ['▼', '▲'] : ['v', '^']
    for (const { column, x, width } of this.#placed) {
      const isSorted = columns[this.#sortedBy] === column
      const arrow = isDescending({ column, isReversed: this.#isReversed }) ? down : up
      const title = formatHeading(column) + (isSorted ? arrow : '')
      const text = column.isNumber && column.line === undefined ? title.padStart(width) : title
      grid.put(x, area.y, text, { isBold: true, tone: 'dim' })
    }
  }

  #drawCell(grid: Grid, y: number, { column, x, width }: Placed<Row>, row: Row): void {
    const tone = column.tone?.(row) ?? 'plain'
    const { isUnicode } = this.#options
    if (column.line !== undefined) {
      grid.put(x, y, sparkline(column.line(row), { width, isUnicode }), { tone: 'good' }, width)
      return
    }
    if (column.share !== undefined) {
      grid.put(x, y, bar(column.share(row), { width, isUnicode }), { tone: 'good' }, width)
      return
    }
    const text = column.text(row)
    const cut = x === this.#area.x ? cutMiddle(text, width) : cutEnd(text, width)
    const start = column.isNumber ? x + width - widthOf(cut) : x
    grid.put(start, y, cut, { tone, isBold: x === this.#area.x }, width)
  }

  /** Leaves out the columns with the highest rank until the others fit. */
  #place({ x, width }: Area): Placed<Row>[] {
    const { columns } = this.#options
    for (const [i, column] of columns.entries()) {
      const isDrawn = column.line !== undefined || column.share !== undefined
      const texts = isDrawn ? [] : this.visible.map((row) => widthOf(column.text(row)))
      // The sorted column needs one more cell for its arrow.
      const least = isDrawn ? lineMin : formatHeading(column).length
      const title = formatHeading(column).length + (i === this.#sortedBy ? 1 : 0)
      this.#widths[i] = Math.max(this.#widths[i] ?? 0, least, title, ...texts)
    }
    let kept = columns.map((column, i) => ({ column, width: this.#widths[i]! }))
    const { comfortable, least } = nameWidths
    for (;;) {
      const highest = Math.max(...kept.map(({ column }) => column.rank))
      const nameMin = highest > importantRank ? comfortable : least
      const own = kept.reduce((sum, each) => sum + each.width, gap * (kept.length - 1))
      const needed = own - Math.max(0, kept[0]!.width - nameMin)
      if (needed <= width || highest === 0) break
      kept = kept.filter(({ column }) => column.rank !== highest)
    }
    const others = kept.slice(1).reduce((sum, each) => sum + each.width + gap, 0)
    const name = Math.min(kept[0]!.width, Math.max(least, width - others))
    let spare = width - others - name
    let at = x
    return kept.map(({ column, width: own }, i) => {
      const isDrawn = column.line !== undefined || column.share !== undefined
      const more = isDrawn ? Math.max(0, Math.min(spare, lineMax - own)) : 0
      spare -= more
      const placed = { column, x: at, width: i === 0 ? name : own + more }
      at += placed.width + gap
      return placed
    })
  }
}

export const formatHeading = ({
  title,
  heading,
}: Pick<Column<never>, 'title' | 'heading'>): string => heading?.toUpperCase() ?? title

const blocks = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█']
/** For terminals that only support ASCII. */
const signs = ['_', '.', ':', '-', '=', '+', '*', '#']

function sparkline(
  values: readonly (number | null)[],
  { width, isUnicode }: { width: number; isUnicode: boolean },
): string {
  const levels = isUnicode ? blocks : signs
  return heights(values, { width, valuesMax: stepsMax })
    .map((height) => (height === null ? ' ' : levels[Math.round(height * (levels.length - 1))]!))
    .join('')
}

const eighths = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉']

/** A bar for `share` of the width, from 0 to 1. */
function bar(share: number, { width, isUnicode }: { width: number; isUnicode: boolean }): string {
  if (!isUnicode) return '#'.repeat(Math.round(share * width))
  const length = Math.round(share * width * 8)
  return '█'.repeat(Math.floor(length / 8)) + eighths[length % 8]!
}
