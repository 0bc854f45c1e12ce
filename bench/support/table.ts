/**
 * Prints the results of a benchmark side by side: the median of the runs, the lowest and the highest
 * in brackets, and the ratio to each rival.
 */
import type { Rival } from './contestants.ts'
import { othersShare, shareMax } from './machine.ts'
import { median } from './measure.ts'

/** One figure, or one for each run. */
export type Figure = number | readonly number[]
export type Figures = Partial<Record<Rival, Figure>>

/** A line of the table. */
export interface Row {
  readonly job: string
  readonly figures: Figures
  readonly digits: number
  readonly better: 'less' | 'more'
  /** The largest part of the processors that other programs used between the runs. */
  readonly othersShare: number
}

const head = ['job', 'jackdaw', 'kcat', 'apache', 'kcat ÷ ours', 'apache ÷ ours']

let open: Row[] = []
const printed: Row[] = []

/** Adds a line to the table. Also prints it to stderr at once, because the whole takes minutes. */
export function row(
  job: string,
  figures: Figures,
  digits: number,
  better: 'less' | 'more' = 'less',
): void {
  const added = { job, figures, digits, better, othersShare: othersShare() }
  open.push(added)
  console.error(cellsOf(added).join('  '))
}

/** Combines several runs of each rival into one figure. */
export function mapped<T, R>(
  all: Partial<Record<Rival, T[]>>,
  view: (values: T[]) => R,
): Partial<Record<Rival, R>> {
  const entries = Object.entries(all).filter(([, values]) => values.length > 0)
  return Object.fromEntries(entries.map(([rival, values]) => [rival, view(values)]))
}

/** One figure of each run, for `row`. */
export function each<T>(all: Partial<Record<Rival, T[]>>, view: (value: T) => number): Figures {
  return mapped(all, (values) => values.map(view))
}

/** Prints the lines since the last call with their notes. */
export function print(notes: readonly string[]): void {
  if (open.length > 0) for (const line of aligned(open)) console.log(line)
  for (const note of [...notes, ...remarks(open)]) console.log(note)
  printed.push(...open)
  open = []
}

/** All lines that `print` has printed. */
export function printedRows(): readonly Row[] {
  return printed
}

/** The lines as a table in Markdown. */
export function aligned(rows: readonly Row[]): string[] {
  const table = [head, ...rows.map(cellsOf)]
  const widths = head.map((_, column) => Math.max(...table.map((cells) => cells[column]!.length)))
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(' | ')} |`
  const [names, ...others] = table.map(line)
  return [names!, `|${widths.map((width) => '-'.repeat(width + 2)).join('|')}|`, ...others]
}

/** What the marks in these lines mean. */
export function remarks(rows: readonly Row[]): string[] {
  const busiest = Math.max(0, ...rows.map((one) => one.othersShare))
  return [
    ...(rows.some(isUnsure) ? ['?: the runs overlap, so the order may be chance'] : []),
    ...(busiest > shareMax
      ? [`busy: other programs used up to ${Math.round(busiest * 100)} % of the processors`]
      : []),
  ]
}

function isUnsure(row: Row): boolean {
  return (['kcat', 'apache'] as const).some((rival) => compare(row, rival)?.isSure === false)
}

function cellsOf(row: Row): string[] {
  const { job, figures, digits, othersShare } = row
  const shown = (figure: Figure | undefined) => {
    const range = rangeOf(figure)
    if (range === null) return '–'
    const [low, middle, high] = range.map((value) => value.toFixed(digits))
    return low === high ? middle! : `${middle} (${low}–${high})`
  }
  const ratio = (rival: Rival) => {
    const compared = compare(row, rival)
    return compared === null ? '–' : `${compared.times.toFixed(2)}${compared.isSure ? '' : ' ?'}`
  }
  return [
    othersShare > shareMax ? `${job} (busy)` : job,
    ...[figures.jackdaw, figures.kcat, figures.apache].map(shown),
    ratio('kcat'),
    ratio('apache'),
  ]
}

/** How many times better ours is than this rival, and whether that holds for each pair of runs. */
function compare(
  { figures, better }: Row,
  rival: Rival,
): { times: number; isSure: boolean } | null {
  const ours = rangeOf(figures.jackdaw)
  const theirs = rangeOf(figures[rival])
  if (ours === null || theirs === null) return null
  const times = better === 'less' ? theirs[1] / ours[1] : ours[1] / theirs[1]
  // Java's tools round a short time down to 0.
  if (!Number.isFinite(times)) return null
  return { times, isSure: theirs[0] >= ours[2] || ours[0] >= theirs[2] }
}

/** The lowest value, the median and the highest value. */
function rangeOf(figure: Figure | undefined): [number, number, number] | null {
  const all = typeof figure === 'number' ? [figure] : (figure ?? [])
  return all.length === 0 ? null : [Math.min(...all), median(all), Math.max(...all)]
}
