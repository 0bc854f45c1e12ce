// biome-ignore-all lint/a11y/useSemanticElements: the rows of a <table> cannot be drawn apart.
// biome-ignore-all lint/a11y/useFocusableInteractive: the table has the focus, not its rows.
// biome-ignore-all lint/a11y/useKeyWithClickEvents: the table handles the keys of its rows.
/**
 * A table that draws only the rows on the screen, so that its length costs nothing. The arrow keys,
 * Page Up, Page Down, Home and End move the current row, Enter opens it, and Space selects it.
 */
import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { type Column, isDescending, type Sorting, sorted } from '../../../inspect/watch/columns.ts'
import { changeQuery, query } from '../address.ts'
import { sentence } from '../format.ts'
import { plain } from '../plain.ts'
import { layOut, type Widths } from './column-widths.ts'
import { Sparkline } from './sparkline.tsx'

/** An array, or a list that only pretends to be one. */
export interface Rows<Row> {
  readonly length: number
  at(index: number): Row | undefined
}

export interface TableOptions<Row> {
  readonly label: string
  readonly columns: readonly Column<Row>[]
  readonly rows: Rows<Row>
  readonly keyOf: (row: Row) => string
  /** By the title of the column. */
  readonly widths?: Widths
  /** What a cell shows instead of its text, by the title of the column. */
  readonly cells?: { readonly [title: string]: (row: Row) => ComponentChildren }
  readonly onOpen?: ((row: Row) => void) | undefined
  /** Called by Escape while a row is open. */
  readonly onClose?: () => void
  readonly onSelect?: (row: Row) => void
  readonly isSelected?: (row: Row) => boolean
  /** Called with the rows on the screen, and some around them, when they change. */
  readonly onShow?: (rows: readonly Row[]) => void
  /** Called when the reader leaves the first row or returns to it. */
  readonly onAway?: (isAway: boolean) => void
  readonly openKey?: string | null
  readonly sorting?: Sorting<Row>
  readonly onSort?: (sorting: Sorting<Row>) => void
  /** Instead of rows, if there is none. */
  readonly empty?: ComponentChildren
  /** The table is as high as its rows, up to this number. Without it, it fills its place. */
  readonly rowsMax?: number
}

const rowHeight = 28
/** Left and right of a table that fills its place. */
const paddings = 40
const border = 1
/** Rows above and below the screen, for a smooth scroll. */
const spareRows = 8
/** A browser cannot draw boxes that are higher. */
const heightMax = 30_000_000

export function Table<Row>(options: TableOptions<Row>) {
  const { label, rows, keyOf, onOpen, onSelect, onAway, openKey = null, empty, rowsMax } = options
  const id = useId()
  const box = useRef<HTMLDivElement>(null)
  const widest = useRef(new Map<string, number>())
  const [top, setTop] = useState(0)
  const [size, setSize] = useState({ width: 1000, height: 600 })
  const [currentKey, setCurrentKey] = useState<string | null>(null)
  useLayoutEffect(() => {
    const element = box.current!
    const measure = () => setSize({ width: element.clientWidth, height: element.clientHeight })
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    measure()
    return () => observer.disconnect()
  }, [])

  const first = Math.max(0, Math.floor(top / rowHeight) - spareRows)
  const last = Math.min(rows.length, Math.ceil((top + size.height) / rowHeight) + spareRows)
  const shown = Array.from({ length: Math.max(0, last - first) }, (_, at) => rows.at(first + at)!)
  const { columns, template } = layOut(options.columns, {
    room: size.width - (rowsMax === undefined ? paddings : 0),
    widths: options.widths ?? {},
    textWidth: (column) => {
      // With narrower columns, all others would move whenever a text grows.
      const title = headingOf(column)
      const before = widest.current.get(title) ?? measure(title, false) + arrowWidth
      const isData = options.widths?.[column.title] === 'data'
      const texts =
        column.line === undefined ? shown.map((row) => measure(column.text(row), isData)) : []
      const width = Math.max(before, ...texts)
      widest.current.set(title, width)
      return width
    },
  })
  // A row that leaves the screen is drawn again for the next one that comes.
  const drawnMax = Math.ceil(size.height / rowHeight) + 2 * spareRows + 1
  const currentIndex = shown.findIndex((row) => keyOf(row) === currentKey)

  useEffect(() => {
    // A reader with a mouse has finished with the row. One with a keyboard goes on from there.
    if (openKey === null && document.activeElement !== box.current) setCurrentKey(null)
  }, [openKey])
  useEffect(() => options.onShow?.(shown), [shown.map(keyOf).join('\n')])
  const isAway = top > rowHeight / 2 || currentKey !== null
  useEffect(() => onAway?.(isAway), [isAway])

  // A filter field sends this event to hand over the keyboard.
  useLayoutEffect(() => {
    const element = box.current
    const enter = (event: Event) => {
      if (rows.length === 0) return
      element!.focus()
      move(0)
      if ((event as CustomEvent).detail.opensOnlyRow && rows.length === 1) onOpen?.(rows.at(0)!)
    }
    element?.addEventListener('enter', enter)
    return () => element?.removeEventListener('enter', enter)
  })

  function move(to: number): void {
    const index = Math.max(0, Math.min(rows.length - 1, to))
    const row = rows.at(index)
    if (row === undefined) return
    setCurrentKey(keyOf(row))
    if (openKey !== null) onOpen?.(row)
    const element = box.current!
    const [above, below] = [index * rowHeight, (index + 2) * rowHeight]
    if (above < element.scrollTop) element.scrollTop = above
    if (below > element.scrollTop + element.clientHeight)
      element.scrollTop = below - element.clientHeight
  }

  function onKeyDown(event: JSX.TargetedKeyboardEvent<HTMLDivElement>): void {
    if (event.target !== event.currentTarget || event.ctrlKey || event.metaKey || event.altKey)
      return
    const at = indexOfKey(rows, keyOf, currentKey)
    const page = Math.max(1, Math.floor(size.height / rowHeight) - 2)
    const steps: { [key: string]: number } = {
      ArrowDown: at + 1,
      j: at + 1,
      ArrowUp: Math.max(0, at - 1),
      k: Math.max(0, at - 1),
      PageDown: at + page,
      PageUp: at - page,
      Home: 0,
      End: rows.length - 1,
    }
    const row = at < 0 ? undefined : rows.at(at)
    if (Object.hasOwn(steps, event.key)) move(steps[event.key]!)
    else if (event.key === 'Enter' && row !== undefined) onOpen?.(row)
    else if (event.key === 'Escape' && openKey !== null) options.onClose?.()
    else if (event.key === ' ' && row !== undefined && onSelect !== undefined) onSelect(row)
    else return
    event.preventDefault()
  }

  const wanted =
    rowsMax === undefined ? undefined : (Math.min(rowsMax, rows.length) + 1) * rowHeight + border
  return (
    <div
      class={rowsMax === undefined ? 'table fills' : 'table'}
      ref={box}
      role="grid"
      aria-label={label}
      aria-rowcount={rows.length + 1}
      aria-activedescendant={currentIndex >= 0 ? `${id}-${first + currentIndex}` : undefined}
      tabIndex={0}
      onScroll={(event) => setTop(event.currentTarget.scrollTop)}
      onKeyDown={onKeyDown}
      onBlur={() => openKey === null && setCurrentKey(null)}
      style={{ height: rows.length === 0 ? undefined : wanted }}
    >
      <div class="head" role="row" aria-rowindex={1} style={{ gridTemplateColumns: template }}>
        {columns.map((column) => (
          <Heading key={column.title} column={column} options={options} />
        ))}
      </div>
      {rows.length === 0 ? (
        empty
      ) : (
        <div class="body" style={{ height: Math.min(heightMax, rows.length * rowHeight) }}>
          {shown.map((row, at) => {
            const key = keyOf(row)
            const isSelected = options.isSelected?.(row)
            return (
              <div
                key={(first + at) % drawnMax}
                id={`${id}-${first + at}`}
                role="row"
                aria-rowindex={first + at + 2}
                aria-selected={isSelected ?? key === openKey}
                class={rowClass({ isCurrent: key === currentKey, isOpen: key === openKey })}
                style={{
                  gridTemplateColumns: template,
                  transform: `translateY(${(first + at) * rowHeight}px)`,
                }}
                onClick={(event) => {
                  if ((event.target as Element).closest('a, input, button') !== null) return
                  if (getSelection()?.isCollapsed === false) return
                  setCurrentKey(key)
                  onOpen?.(row)
                }}
              >
                {columns.map((column) => (
                  <Cell key={column.title} row={row} column={column} options={options} />
                ))}
              </div>
            )
          })}
        </div>
      )}
    </div>
  )
}

/** Longer texts get no more room. */
const measuredMax = 120
/** The arrow of a sorted column, and what a canvas does not know about the font. */
const extraWidth = 4
const arrowWidth = 14

/** Of the font for keys and values. */
const dataCharacterWidth = 7.3

let canvas: CanvasRenderingContext2D | null = null

function measure(text: string, isData: boolean): number {
  const measured = text.slice(0, measuredMax)
  if (isData) return measured.length * dataCharacterWidth + extraWidth
  if (canvas === null) {
    canvas = document.createElement('canvas').getContext('2d')!
    const { fontSize, fontFamily } = getComputedStyle(document.documentElement)
    canvas.font = `${fontSize} ${fontFamily}`
  }
  return canvas.measureText(measured).width + extraWidth
}

function Cell<Row>({
  row,
  column,
  options: { cells = {} },
}: {
  row: Row
  column: Column<Row>
  options: TableOptions<Row>
}) {
  const { title, text, tone, line, isNumber = false } = column
  const special = cells[title]
  const content =
    special !== undefined ? (
      special(row)
    ) : line !== undefined ? (
      <Sparkline values={line(row)} />
    ) : isNumber ? (
      text(row)
    ) : (
      <TextCell text={text(row)} />
    )
  return (
    <div role="gridcell" class={classOf(isNumber && line === undefined, tone?.(row))}>
      {content}
    </div>
  )
}

/** What is cut is shown under the pointer. */
export function TextCell({ text }: { text: string }) {
  const shown = plain(text)
  return <bdi title={shown}>{shown}</bdi>
}

/** A number has a colour only if something is wrong. */
const classOf = (isNumber: boolean, tone = 'plain'): string =>
  isNumber ? `number ${tone === 'warning' ? '' : tone}` : tone

const rowClass = ({ isCurrent, isOpen }: { isCurrent: boolean; isOpen: boolean }) =>
  `row${isCurrent ? ' current' : ''}${isOpen ? ' open' : ''}`

function indexOfKey<Row>(rows: Rows<Row>, keyOf: (row: Row) => string, key: string | null) {
  if (key === null) return -1
  for (let index = 0; index < rows.length; index++) {
    if (keyOf(rows.at(index)!) === key) return index
  }
  return -1
}

const headingOf = <Row,>({ title, heading }: Column<Row>): string =>
  heading === undefined ? sentence(title.toLowerCase()) : plain(heading)

function Heading<Row>({
  column,
  options: { sorting, onSort },
}: {
  column: Column<Row>
  options: TableOptions<Row>
}) {
  const { help, isNumber = false, line } = column
  const isSorted = sorting?.column === column
  const isDown = isSorted && isDescending(sorting)
  const text = headingOf(column)
  return (
    <div
      role="columnheader"
      title={help}
      aria-sort={isSorted ? (isDown ? 'descending' : 'ascending') : undefined}
      class={isNumber && line === undefined ? 'number' : ''}
    >
      {onSort === undefined ? (
        text || <span class="unseen">{help}</span>
      ) : (
        <button
          type="button"
          onClick={() => onSort({ column, isReversed: isSorted && !sorting.isReversed })}
        >
          {text}
          {isSorted && <span aria-hidden="true">{isDown ? '↓' : '↑'}</span>}
        </button>
      )}
    </div>
  )
}

/** A table whose order is in the address of the page, as `lag` or `-lag`. */
export function SortedTable<Row>({
  rows,
  by,
  ...options
}: Omit<TableOptions<Row>, 'rows' | 'sorting' | 'onSort'> & {
  rows: readonly Row[]
  /** The order at first, such as `LAG`, or `-LAG` for the reversed one. */
  by: string
}) {
  const sorting = sortingOf(options.columns, by)
  return (
    <Table
      {...options}
      rows={sorted(rows, sorting)}
      sorting={sorting}
      onSort={({ column, isReversed }) =>
        changeQuery({ sort: `${isReversed ? '-' : ''}${column.title.toLowerCase()}` })
      }
    />
  )
}

export function sortingOf<Row>(columns: readonly Column<Row>[], by: string): Sorting<Row> {
  const wanted = query.value.get('sort') ?? by
  const title = wanted.replace(/^-/, '').toUpperCase()
  const column = columns.find((each) => each.title === title)
  return { column: column ?? columns[0]!, isReversed: wanted.startsWith('-') }
}
