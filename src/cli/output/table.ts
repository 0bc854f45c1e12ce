/** Draws every table for people. Kafka's own layouts are in `kafka-tables.ts`. */
import type { ChalkInstance } from 'chalk'
import { groupDigits } from '../../base/format.ts'
import { terminalText } from '../../base/terminal-text.ts'
import type { Tone } from '../../inspect/watch/columns.ts'
import type { Machine } from '../run/machine.ts'
import { cutEnd, cutMiddle, widthOf } from './characters.ts'
import { colours, paint } from './colours.ts'
import { alignCells } from './grid.ts'
import { getWidth, wrapProse } from './prose.ts'
import { type Cell, cellText, type Shape, type Sheet } from './sheet.ts'
import { fitColumns, gap, type MeasuredColumn } from './table-layout.ts'

interface Column extends MeasuredColumn {
  readonly texts: readonly string[]
  readonly tones: readonly Tone[]
}

/** The cells of one line of the grid, or a line of its own. */
type Line = readonly string[] | string

interface Style {
  readonly colour: ChalkInstance
  /** Infinite in a pipe, where every column and cell stays as it is. */
  readonly width: number
  /** Whether each row must be one line. Only then are names shortened. */
  readonly isRedrawn: boolean
}

const indent = '  '

export function formatTable(sheet: Sheet, machine: Machine, { isRedrawn = false } = {}): string {
  const { title, preface = [], notes = [], verdict } = sheet
  const style = { colour: colours(machine), width: getWidth(machine.stdout), isRedrawn }
  const ending = verdict !== undefined && machine.stdout.isTerminal ? [verdict] : []
  const lines = [
    ...(title === undefined ? [] : formatTitle(title, style)),
    ...preface.flatMap((line) => formatNote(line, style)),
    ...(sheet.rows.length === 0 ? [] : formatRows(sheet, style)),
    ...[...notes, ...ending].flatMap((line) => formatNote(line, style)),
  ]
  return lines.map((line) => `${line}\n`).join('')
}

/** Lines of prose in the style of a table's notes. */
export const formatNotes = (notes: readonly Cell[], machine: Machine): string =>
  formatTable({ head: [], rows: [], shapes: [], notes }, machine)

const makeSafe = (text: string, { width }: Style): string =>
  Number.isFinite(width) ? terminalText(text) : text

const getTone = (cell: Cell): Tone => (typeof cell === 'string' ? 'plain' : cell.tone)

function formatTitle({ name, details }: NonNullable<Sheet['title']>, style: Style): string[] {
  const safeName = makeSafe(name, style)
  const bold = style.colour.bold(safeName)
  if (details === undefined) return [bold]
  const text = makeSafe(details, style)
  const fits = style.isRedrawn || widthOf(safeName) + gap + widthOf(text) <= style.width
  return fits ? [`${bold}  ${text}`] : [bold, ...wrapProse(indent + text, style.width)]
}

function formatNote(note: Cell, style: Style): string[] {
  const text = makeSafe(cellText(note), style)
  const lines = style.isRedrawn ? [text] : wrapProse(text, style.width)
  return lines.map((line) => paint(line, getTone(note), style.colour))
}

function formatRows(sheet: Sheet, style: Style): string[] {
  const { colour, width, isRedrawn } = style
  const all = sheet.head.map((_, index) => readColumn(sheet, index, style))
  const heading = Number.isFinite(width) && !isRedrawn ? all.find(isHeading) : undefined
  const { widths, spilled } = fitColumns(
    all.filter((column) => column !== heading),
    { width, expendable: sheet.expendable ?? [] },
  )
  const hasTitles = sheet.head.some((title) => title !== '')
  const lines: Line[] = []
  for (const row of sheet.rows.keys()) {
    const name = heading?.texts[row]
    if (name !== undefined && name !== heading!.texts[row - 1]) lines.push(colour.bold(name))
    if (row === 0 && hasTitles)
      lines.push([...widths.keys()].map(({ title }) => colour.bold(title)))
    lines.push(...layOutRow(row, widths, style))
    for (const column of isRedrawn ? [] : spilled) lines.push(...spillCell(column, row, style))
  }
  return drawGrid(lines, widths)
}

function readColumn({ head, rows, shapes }: Sheet, index: number, style: Style): Column {
  const declared = shapes[index] ?? 'left'
  const groupsDigits = declared === 'count' && Number.isFinite(style.width)
  const cells = rows.map((row) => row[index] ?? '')
  const texts = cells.map((cell) => {
    const text = makeSafe(cellText(cell), style)
    return groupsDigits ? groupDigits(text) : text
  })
  return {
    title: head[index]!,
    shape: style.isRedrawn && !isNumber(declared) ? 'prose' : declared,
    texts,
    tones: cells.map(getTone),
    widths: texts.map(widthOf),
  }
}

const isNumber = (shape: Shape): boolean => shape === 'right' || shape === 'count'

/** With fewer than two rows for each name, headings would only make the table longer. */
function isHeading({ shape, texts }: Column): boolean {
  if (shape !== 'heading') return false
  const count = texts.filter((text, row) => text !== texts[row - 1]).length
  return count === 1 || texts.length >= 2 * count
}

/** A first name that is too long precedes its row. Other names follow it, with their title. */
function layOutRow(row: number, widths: ReadonlyMap<Column, number>, style: Style): Line[] {
  const [before, after]: [string[], string[]] = [[], []]
  const cells = [...widths].map(([column, width], index) => {
    const text = column.texts[row]!
    const tint = (part: string) => paint(part, column.tones[row]!, style.colour)
    if (column.widths[row]! <= width) return [tint(text)]
    // Names often differ only at their ends, and a list reads best from its start.
    if (column.shape === 'aside' || style.isRedrawn)
      return [tint((text.includes(' ') ? cutEnd : cutMiddle)(text, width))]
    const wrapped = column.shape === 'prose' ? wrapProse(text, width) : [text]
    if (wrapped.every((line) => widthOf(line) <= width)) return wrapped.map(tint)
    if (index === 0) before.push(...wrapped.map(tint))
    else after.push(...spillCell(column, row, style))
    return []
  })
  const height = Math.max(...cells.map(({ length }) => length))
  const grid = Array.from({ length: height }, (_, line) => cells.map((cell) => cell[line] ?? ''))
  return [...before, ...grid, ...after]
}

function spillCell({ title, shape, texts, tones }: Column, row: number, style: Style): string[] {
  const { colour, width } = style
  const text = texts[row]!
  if (text === '') return []
  const tint = (part: string) => paint(part, tones[row]!, colour)
  const label = title === '' ? indent : `${indent}${colour.dim(title)}  `
  const labelWidth = indent.length + (title === '' ? 0 : title.length + gap)
  if (labelWidth + widthOf(text) <= width) return [label + tint(text)]
  const isWords = shape === 'prose' || shape === 'aside'
  const lines = isWords ? wrapProse(indent + text, width) : [indent + text]
  return [...(title === '' ? [] : [label.trimEnd()]), ...lines.map(tint)]
}

function drawGrid(lines: readonly Line[], widths: ReadonlyMap<Column, number>): string[] {
  const drawn = alignCells(
    lines.filter((line) => typeof line !== 'string'),
    [...widths].map(([{ shape }, width]) => ({ width, align: isNumber(shape) ? 'right' : 'left' })),
  )
  let next = 0
  const all = lines.map((line) => (typeof line === 'string' ? line : drawn[next++]!))
  // In a pipe, a cell may have line breaks, which add lines to the grid.
  return [...all, ...drawn.slice(next)].map((line) => line.trimEnd())
}
