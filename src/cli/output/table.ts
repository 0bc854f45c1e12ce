import { stripVTControlCharacters } from 'node:util'
import { Chalk, type ChalkInstance } from 'chalk'
import Table from 'cli-table3'
import type { Machine } from '../run/machine.ts'
import { cutToWidth, widthOf, wrapText } from './characters.ts'
import { measureColumns } from './columns.ts'
import { escapeForeign, own } from './terminal-guard.ts'

/**
 * The colours of the terminal. There are none if NO_COLOR is set (no-color.org) or if the output is
 * not a terminal.
 */
export function colours({ env, stdout }: Machine): ChalkInstance {
  const isWanted = (env.NO_COLOR ?? '') === '' && env.TERM !== 'dumb'
  const isForced = env.FORCE_COLOR !== undefined && env.FORCE_COLOR !== '0'
  const chalk = new Chalk({ level: isForced || (isWanted && stdout.isTerminal) ? 1 : 0 })
  return stdout.isTerminal && chalk.level > 0 ? withStamps(chalk) : chalk
}

/** Marks the colours as our own, but not those that are already in the text. */
function withStamps(style: ChalkInstance): ChalkInstance {
  const [open = '', close = ''] = own(style(' ')).split(' ')
  const paint = (text: unknown) =>
    String(text).replace(/[^\n]+/g, (line) => open + line.replaceAll(close, close + open) + close)
  return new Proxy(paint as ChalkInstance, {
    get(_, name) {
      const value = Reflect.get(style, name)
      return typeof value === 'function' ? withStamps(value) : value
    },
  })
}

/** The width of the terminal. Unlimited if the output is not a terminal. */
export function tableWidth({ stdout }: Machine): number {
  return stdout.isTerminal ? stdout.columns() : Number.POSITIVE_INFINITY
}

export type Align = 'left' | 'right'

export type TableOptions = {
  aligns: readonly Align[]
  colour: ChalkInstance
  width: number
  /**
   * The caller relies on one line for each row. Cells are only stacked if not even the titles fit.
   */
  isCounted?: boolean
}

export type Sheet = {
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
  readonly aligns: readonly Align[]
}

/**
 * A table with the colours and the width of the terminal. A narrow terminal does not show all of
 * the `expendable` columns. The first one is dropped first.
 */
export function sheetText(
  sheet: Sheet,
  machine: Machine,
  { isCounted = false, expendable = [] as readonly string[] } = {},
): string {
  const [colour, width] = [colours(machine), tableWidth(machine)]
  let kept = sheet
  for (const title of expendable) {
    if (fits(kept, width)) break
    kept = withoutColumn(kept, title)
  }
  const { head, rows, aligns } = kept
  return tableText(head, rows, { aligns, colour, width, isCounted })
}

/** Whether no cell has to continue on the next line. */
export const fits = ({ head, rows }: Sheet, width: number): boolean =>
  fittingWidths(head, rows, width) === null

function withoutColumn({ head, rows, aligns }: Sheet, title: string): Sheet {
  const index = head.indexOf(title)
  const others = <T>(cells: readonly T[]) => cells.filter((_, i) => i !== index)
  return { head: others(head), rows: rows.map(others), aligns: others(aligns) }
}

/** A table for people, without a frame. Cells that do not fit continue on the next line. */
export function tableText(
  head: readonly string[],
  given: readonly (readonly string[])[],
  { aligns, colour, width, isCounted = false }: TableOptions,
): string {
  // Escaping changes a cell's width.
  const rows = Number.isFinite(width) ? given.map((row) => row.map(escapeForeign)) : given
  const isHeadless = head.every((title) => title === '')
  const least = leastWidth(head, isCounted ? [] : rows)
  if (!isHeadless && least > width && head.length > 2) {
    return oneBelowTheOther(head, rows, colour)
  }
  const widths = fittingWidths(head, rows, width)
  const titles = head.map((title) => colour.bold(title))
  const cells = rows.map((row) =>
    row.map((cell, i) => (widths === null ? cell : wrapCell(cell, widths[i]!))),
  )
  const draw = (part: readonly (readonly string[])[]): string[] => {
    const table = new Table({
      colAligns: [...aligns],
      style: { head: [], border: [], 'padding-left': 0, 'padding-right': gap },
      chars: frameless,
    })
    for (const row of part) table.push([...row])
    return table.toString().split('\n')
  }
  const lines = drawInParts([titles, ...cells], draw).slice(isHeadless ? 1 : 0)
  return lines.map((line) => `${line.trimEnd()}\n`).join('')
}

/** cli-table3 takes quadratic time, and overflows the stack at about 100,000 rows. */
const partRowsMax = 200

/** Each part gets an extra row as wide as the whole table, so that their columns line up. */
function drawInParts(
  rows: readonly (readonly string[])[],
  draw: (part: readonly (readonly string[])[]) => string[],
): string[] {
  if (rows.length <= partRowsMax) return draw(rows)
  const ruler = rows[0]!.map((_, i) => {
    const lines = rows.flatMap((row) => (row[i] ?? '').split('\n'))
    return '-'.repeat(
      lines.reduce((widest, line) => Math.max(widest, widthOf(stripVTControlCharacters(line))), 0),
    )
  })
  const lines: string[] = []
  for (let start = 0; start < rows.length; start += partRowsMax) {
    lines.push(...draw([...rows.slice(start, start + partRowsMax), ruler]).slice(0, -1))
  }
  return lines
}

/** Cuts a line to the width, so that the terminal does not wrap it. */
export function cutLine(line: string, width: number): string {
  if (widthOf(stripVTControlCharacters(line)) <= width) return line
  let left = width - 1
  const pieces = line.split(ansi).map((piece, i) => {
    // Every other piece is a colour code, which has no width. All of them stay, so that each colour
    // ends.
    if (i % 2 === 1) return piece
    const isCut = widthOf(piece) > left
    const part = isCut ? cutToWidth(piece, left) : piece
    const isEnd = isCut && left > 0
    left = isCut ? 0 : left - widthOf(piece)
    return isEnd ? `${part}…` : part
  })
  return pieces.join('')
}

const ansi = /(\u001b\[[0-9;]*m)/

const gap = 2
const columnMin = 8

/** The smallest usable width: each column has room for its title and for readable text. */
function leastWidth(head: readonly string[], rows: readonly (readonly string[])[]): number {
  const own = naturalWidths(head, rows)
  const least = head.map((title, i) => Math.min(own[i]!, Math.max(title.length, columnMin)))
  return least.reduce((sum, each) => sum + each, 0) + gap * (head.length - 1)
}

function naturalWidths(head: readonly string[], rows: readonly (readonly string[])[]): number[] {
  const cells = rows.map((row) => head.map((_, i) => stripVTControlCharacters(row[i] ?? '')))
  return measureColumns([head, ...cells])
}

/** For very narrow terminals: one line for each cell that is not empty. */
function oneBelowTheOther(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  colour: ChalkInstance,
): string {
  const widest = Math.max(...head.map((title) => title.length))
  const blocks = rows.map((row) =>
    head
      .flatMap((title, i) => (row[i] ? [`${colour.bold(title.padEnd(widest))}  ${row[i]}\n`] : []))
      .join(''),
  )
  return blocks.join('\n')
}

/**
 * The width of each column. Null if the table fits. The widest columns shrink first, but never
 * below their titles.
 */
function fittingWidths(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  width: number,
): number[] | null {
  const least = head.map((title) => Math.max(title.length, columnMin))
  const widths = naturalWidths(head, rows)
  const taken = widths.reduce((sum, each) => sum + each, 0) + gap * (widths.length - 1)
  if (taken <= width) return null
  for (let excess = taken - width; excess > 0; excess--) {
    const spare = widths.map((each, i) => each - least[i]!)
    const widest = widths.indexOf(Math.max(...widths.filter((_, i) => spare[i]! > 0)))
    if (widest < 0) break
    widths[widest]!--
  }
  return widths
}

/** Coloured cells are short, and stay whole. */
function wrapCell(cell: string, width: number): string {
  if (cell !== stripVTControlCharacters(cell)) return cell
  return cell
    .split('\n')
    .flatMap((line) => wrapText(line, width))
    .join('\n')
}

const frameless = {
  top: '',
  'top-mid': '',
  'top-left': '',
  'top-right': '',
  bottom: '',
  'bottom-mid': '',
  'bottom-left': '',
  'bottom-right': '',
  left: '',
  'left-mid': '',
  mid: '',
  'mid-mid': '',
  right: '',
  'right-mid': '',
  middle: '',
}
