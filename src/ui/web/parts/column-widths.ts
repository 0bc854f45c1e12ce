/** How wide the columns of a table are. Their texts decide, as far as there is room. */
import type { Column } from '../../../inspect/watch/columns.ts'

/**
 * In pixels, or a share of what is left, such as `2fr`. `data` is for keys, and `time` for texts
 * that are never cut.
 */
export type Width = number | `${number}fr` | 'data' | 'time'

export type Widths = { readonly [title: string]: Width }

const gap = 16
/** A column with long texts gives up to this width before other columns are left out. */
const narrowest = { name: 240, text: 130 }
/** For a name of this width, columns with a higher rank than `importantRank` are left out. */
const comfortableName = 480
const importantRank = 4
const numberMin = 56
const lineWidth = 84

interface Sized<Row> {
  readonly column: Column<Row>
  /** All its texts fit. */
  readonly wanted: number
  readonly least: number
  readonly share: number
}

/**
 * Leaves out the least important columns until the others have room, and gives them widths for
 * `grid-template-columns`. `textWidth` measures the widest text of a column.
 */
export function layOut<Row>(
  columns: readonly Column<Row>[],
  { room, widths, textWidth }: LayoutOptions<Row>,
): { readonly columns: readonly Column<Row>[]; readonly template: string } {
  const sized = columns.map((column): Sized<Row> => {
    const given = widths[column.title]
    if (typeof given === 'number') return { column, wanted: given, least: given, share: 0 }
    const isName = column.rank === 0
    const text = Math.ceil(textWidth(column))
    if (given === 'time') return { column, wanted: text, least: text, share: 0 }
    if (given === 'data') {
      const wanted = Math.min(text, narrowest.name)
      return { column, wanted, least: Math.min(wanted, narrowest.text), share: 0 }
    }
    if (column.isNumber === true || column.line !== undefined) {
      const wanted = Math.max(column.line === undefined ? numberMin : lineWidth, text)
      return { column, wanted, least: wanted, share: 0 }
    }
    const least = Math.min(text, isName ? narrowest.name : narrowest.text)
    const share = given === undefined ? (isName ? 2 : 1) : Number.parseFloat(given)
    return { column, wanted: text, least, share }
  })
  const needed = (some: readonly Sized<Row>[]) =>
    some.reduce((sum, { least }) => sum + least + gap, -gap)
  const [name] = sized
  const wholeName =
    name === undefined ? 0 : Math.max(0, Math.min(comfortableName, name.wanted) - name.least)
  let kept = sized
  for (;;) {
    const highest = Math.max(...kept.map(({ column }) => column.rank))
    const more = highest > importantRank ? wholeName : 0
    if (highest === 0 || needed(kept) + more <= room) break
    const last = kept.findLastIndex(({ column }) => column.rank === highest)
    kept = kept.filter((_, index) => index !== last)
  }
  // The first columns are the most important.
  let spare = room - needed(kept)
  // Keys grow only into the room that the column after them doesn't need.
  const last = kept.at(-1)
  const reserved =
    last === undefined || last.share === 0
      ? 0
      : Math.max(0, Math.min(comfortableName, last.wanted) - last.least)
  const template = kept.map(({ column, wanted, least, share }) => {
    const available = widths[column.title] === 'data' ? spare - reserved : spare
    const more = Math.max(0, Math.min(available, wanted - least))
    spare -= more
    // Without enough room, texts are cut, and the table does not become wider than its place.
    const min = spare < 0 && share > 0 ? 0 : least + more
    return share === 0 ? `${min}px` : `minmax(${min}px, ${share}fr)`
  })
  return { columns: kept.map(({ column }) => column), template: template.join(' ') }
}

export interface LayoutOptions<Row> {
  readonly room: number
  /** By the title of the column. */
  readonly widths: Widths
  readonly textWidth: (column: Column<Row>) => number
}
