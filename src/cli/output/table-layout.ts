/** Shares a terminal's width between the columns of a table. */
import type { Shape } from './sheet.ts'

export const gap = 2

export interface MeasuredColumn {
  readonly title: string
  readonly shape: Shape
  /** The display width of each cell. */
  readonly widths: readonly number[]
}

/** The width of each column that stays in the grid. The cells of `spilled` go below their row. */
export interface Layout<C> {
  readonly widths: ReadonlyMap<C, number>
  readonly spilled: readonly C[]
}

/** Less important columns are left out before the first one is narrower than this. */
const firstWidthMin = 24
const textWidthMin = 16
/** A shortened text says little in less than this. */
const asideWidthMin = 24

export function fitColumns<C extends MeasuredColumn>(
  all: readonly C[],
  { width, expendable }: { width: number; expendable: readonly string[] },
): Layout<C> {
  const natural = new Map(all.map((column) => [column, findWidest(column)]))
  const findMin = (column: C, textMin: number) =>
    column.shape === 'right' || column.shape === 'count'
      ? natural.get(column)!
      : Math.min(natural.get(column)!, Math.max(column.title.length, textMin))
  const findTextMin = ({ shape }: C) => (shape === 'aside' ? asideWidthMin : textWidthMin)
  const comfortable = (column: C) =>
    findMin(column, column === all[0] ? firstWidthMin : findTextMin(column))
  const least = (column: C) => findMin(column, findTextMin(column))
  let kept = all
  for (const title of expendable) {
    if (sumWidths(kept.map(comfortable)) <= width) break
    kept = kept.filter((column) => column.title !== title)
  }
  let count = kept.length
  while (count > 1 && sumWidths(kept.slice(0, count).map(least)) > width) count--
  const grid = kept.slice(0, count)
  const widths = new Map(grid.map((column) => [column, least(column)]))
  const findSpare = () => Math.max(0, width - sumWidths([...widths.values()]))
  // Names come first, and the narrowest are satisfied first. What a name can't use goes to prose.
  for (const shapes of [['left', 'heading'], ['prose'], ['aside']]) {
    const growing = grid
      .filter(({ shape }) => shapes.includes(shape))
      .sort((a, b) => natural.get(a)! - natural.get(b)!)
    for (const column of growing) {
      const room = widths.get(column)! + findSpare()
      const isName = shapes.includes('left')
      widths.set(column, isName ? findWidest(column, room) : Math.min(natural.get(column)!, room))
    }
  }
  return { widths, spilled: kept.slice(count) }
}

/** The width of the title, or of the widest cell that fits the limit. */
const findWidest = ({ title, widths }: MeasuredColumn, limit = Infinity): number =>
  widths.reduce(
    (widest, width) => (width > widest && width <= limit ? width : widest),
    title.length,
  )

const sumWidths = (widths: readonly number[]): number =>
  widths.reduce((sum, width) => sum + width, gap * (widths.length - 1))
