/** What a table for people holds. `table.ts` draws it, and decides what fits. */

import { terminalText } from '../../base/terminal-text.ts'
import type { Column, Tone } from '../../inspect/watch/columns.ts'

/** Users' text needs no escaping. A tone may only repeat what the text says. */
export type Cell = string | { readonly text: string; readonly tone: Tone }

/** How a column is aligned, and what a terminal does with a cell that is too long for it. */
export type Shape =
  /** A name, or anything else that someone may type next. It moves to a line of its own. */
  | 'left'
  /** A name that becomes a heading above its rows, if it repeats. */
  | 'heading'
  /** An ID, an offset, or a value that is already formatted. */
  | 'right'
  /** A quantity, whose digits a terminal shows in groups of three. */
  | 'count'
  /** Words, which continue on the next line. */
  | 'prose'
  /** Secondary text, which is shortened. */
  | 'aside'

export interface Sheet {
  /** What the table is about. The details are prose. */
  readonly title?: { readonly name: string; readonly details?: string }
  /** Lines between the title and the rows. */
  readonly preface?: readonly Cell[]
  readonly head: readonly string[]
  readonly rows: readonly (readonly Cell[])[]
  readonly shapes: readonly Shape[]
  /** The titles of the columns that a narrow terminal leaves out, the least important first. */
  readonly expendable?: readonly string[]
  /** Lines below the rows. */
  readonly notes?: readonly Cell[]
  /** The answer in words. It comes last, because a long table scrolls, and only at a terminal. */
  readonly verdict?: Cell
}

export type SheetColumn<T> = readonly [
  title: string,
  shape: Shape,
  cell: (item: T) => Cell | number | bigint | null,
]

export const toned = (text: string, tone: Tone): Cell => ({ text, tone })

export const cellText = (cell: Cell): string => (typeof cell === 'string' ? cell : cell.text)

/** False stands for a column that is left out. A null cell means "none", and is shown as `-`. */
export function sheetOf<T>(
  items: readonly T[],
  declared: readonly (SheetColumn<T> | false)[],
  frame: Omit<Sheet, 'head' | 'rows' | 'shapes'> = {},
): Sheet {
  const columns = declared.filter((column) => column !== false)
  const toCell = (value: ReturnType<SheetColumn<T>[2]>): Cell => {
    if (value === null) return toned('-', 'dim')
    return typeof value === 'object' ? value : String(value)
  }
  return {
    ...frame,
    head: columns.map(([title]) => title),
    rows: items.map((item) => columns.map(([, , cell]) => toCell(cell(item)))),
    shapes: columns.map(([, shape]) => shape),
  }
}

/** One of the columns that `top` and the web UI show. */
export const shareColumn = <T>(
  { title, text, tone, isNumber }: Column<T>,
  shape: Shape = isNumber ? 'right' : 'left',
): SheetColumn<T> => [
  title,
  shape,
  (item) => toned(terminalText(text(item)), tone?.(item) ?? 'plain'),
]
