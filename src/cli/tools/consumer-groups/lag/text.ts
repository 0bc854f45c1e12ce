/**
 * The lag report for a terminal: one line for each group, then the partitions with the most lag.
 */

import { stripVTControlCharacters } from 'node:util'
import { durationText } from '../../../../base/duration.ts'
import { terminalText } from '../../../../base/terminal-text.ts'
import { countsText } from '../../../../inspect/groups/deliveries.ts'
import { hasLostRecords, isUpperBound } from '../../../../inspect/lag/compute.ts'
import { formatBehind, formatLag, markUpperBound } from '../../../../inspect/lag/figure.ts'
import { formatGroupNotes, listHeld, listWarnings } from '../../../../inspect/lag/notes.ts'
import type { LagRow } from '../../../../inspect/lag/sampler.ts'
import { compareByLag, type GroupLag, type RatedRow } from '../../../../inspect/lag/tracker.ts'
import { sheetOf } from '../../../output/declared-columns.ts'
import { shows } from '../../../output/display.ts'
import { colours, cutLine, sheetText, tableWidth } from '../../../output/table.ts'
import type { Machine } from '../../../run/machine.ts'

type Shown = {
  top: number
  machine: Machine
  /** What is missing, for a report that is redrawn over whatever is on stderr. */
  missing?: readonly string[]
  isRedrawn?: boolean
}

export function lagText(measured: readonly GroupLag[], what: Shown): string {
  const { top, machine, missing = [], isRedrawn = false } = what
  const colour = colours(machine)
  const rows = measured.flatMap((group) => group.rows).sort(compareByLag)
  const shown = rows.slice(0, top)
  const groups = measured.toSorted((a, b) => Number(b.lag.value - a.lag.value))
  const summaries = groups.slice(0, top).map((group) => summary(group, machine))
  if (groups.length > top) {
    const isLowerBound = groups.some(({ lag }) => lag.isLowerBound)
    const value = groups
      .filter(({ lag }) => !(isLowerBound && lag.isUpperBound))
      .reduce((sum, { lag }) => sum + lag.value, 0n)
    const count = groups.length - top
    const others = isLowerBound
      ? `and ${count} more groups; the lag of all ${groups.length} is ${formatLag({ value, isLowerBound })}\n`
      : `and ${count} more groups with equal or lower lag; up to ${value} records unread in all ${groups.length}\n`
    summaries.push(colour.dim(others))
  }
  const explanations = [...missing, ...formatWarnings(groups)].map((text) =>
    colour.red(`${terminalText(text)}\n`),
  )
  const more = rows.length - shown.length
  const lower = rows.at(-1)?.unread === null ? 'equal, lower or unknown' : 'equal or lower'
  const rest = more > 0 ? colour.dim(`and ${more} more partitions with ${lower} lag\n`) : ''
  // A screen has no room to say twice that records were deleted.
  const endangered = rows.filter(
    (row) => row.isEndangered && !(isRedrawn && hasLostRecords(row)),
  ).length
  const warning =
    endangered > 0
      ? colour.red(
          `retention will delete records in ${endangered} partitions before they are read\n`,
        )
      : ''
  const waiting = listHeld(rows)
    .map((text) => colour.yellow(`${text}\n`))
    .join('')
  const untold = [...new Set(groups.flatMap(({ deliveries }) => deliveries?.missing ?? []))]
  const notes = untold.map((text) => colour.dim(`${text}\n`)).join('')
  return `${summaries.join('')}${explanations.join('')}${notes}${warning}${waiting}${table(shown, machine)}${rest}`
}

export const formatWarnings = (groups: readonly GroupLag[]): string[] =>
  formatGroupNotes(
    groups.flatMap((group) => listWarnings(group.rows).map((text) => ({ id: group.group, text }))),
  )

/**
 * The lag report, cut to the height of the screen. Lines that have scrolled away cannot be redrawn.
 */
export function lagTextWithin(linesMax: number, groups: readonly GroupLag[], shown: Shown): string {
  const width = tableWidth(shown.machine)
  for (let top = Math.max(1, Math.min(shown.top, linesMax)); ; ) {
    const lines = lagText(groups, { ...shown, top, isRedrawn: true })
      .split('\n')
      .map((line) => cutLine(line, width))
    const over = lines.length - 1 - linesMax
    if (over <= 0) return lines.join('\n')
    if (top === 1) return `${lines.slice(0, linesMax).join('\n')}\n`
    // Lower `top` by half the excess: one less can remove both a group's line and a partition's
    // line.
    top = Math.max(1, top - Math.ceil(over / 2))
  }
}

/** `lag at least 81`, coloured by whether there is any. */
export function formatTotal({ lag }: GroupLag, machine: Machine): string {
  const colour = colours(machine)
  const isDrained = lag.value === 0n && !lag.isLowerBound
  return `lag ${(isDrained ? colour.green : colour.yellow)(formatLag(lag))}`
}

function summary(measured: GroupLag, machine: Machine): string {
  const { state, deliveries, produced, consumed, trend, drainedInMs, rows: own } = measured
  const group = terminalText(measured.group)
  const colour = colours(machine)
  if (state === 'Dead') return `${group}  ${colour.red('does not exist')}\n`
  if (measured.error !== null) return `${colour.bold(group)}  ${formatTotal(measured, machine)}\n`
  const behind = formatBehind(measured.timeLagMs)
  const parts = [
    formatTotal(measured, machine),
    ...(behind === null ? [] : [behind]),
    ...(produced === null ? [] : [`written ${rateText(produced)}`]),
    ...(consumed === null ? [] : [`read ${rateText(consumed)}`]),
    ...(trend === 'draining' && drainedInMs !== null
      ? [`drained in ${durationText(drainedInMs)}`]
      : []),
    ...(deliveries?.isKnown ? [countsText(deliveries)] : []),
    `${own.length} ${own.length === 1 ? 'partition' : 'partitions'}`,
    state,
  ]
  const line = () => `${colour.bold(group)}  ${parts.join(', ')}`
  for (const expendable of [/ partitions?$/, /^written /, /^read /]) {
    if (stripVTControlCharacters(line()).length <= tableWidth(machine)) break
    const index = parts.findIndex((part) => expendable.test(part))
    if (index >= 0) parts.splice(index, 1)
  }
  return `${line()}\n`
}

export const rateText = (perSecond: number) =>
  `${perSecond >= 10 || perSecond === 0 ? Math.round(perSecond) : perSecond.toFixed(1)}/s`

/** Scripts may rely on plain numbers in the columns. */
export const markRow = (text: string, row: LagRow, machine: Machine): string =>
  markUpperBound(text, shows('layout', machine) && isUpperBound(row))

function table(rows: readonly RatedRow[], machine: Machine): string {
  if (rows.length === 0) return ''
  const colour = colours(machine)
  const none = colour.dim('-')
  const unknown = shows('layout', machine) ? '?' : '-'
  const shade = (row: RatedRow) => {
    if (row.isEndangered) return colour.red
    if (row.unread === 0n) return colour.green
    return row.trend === 'growing' ? colour.red : colour.yellow
  }
  const orNone = <T>(value: T | null, text: (value: T) => string) =>
    value === null ? none : text(value)
  // At a terminal, the line above the table already names a single group.
  const hasGroups = !shows('layout', machine) || rows.some(({ group }) => group !== rows[0]!.group)
  const sheet = sheetOf(rows, [
    hasGroups && ['GROUP', 'left', ({ group }) => terminalText(group)],
    ['TOPIC', 'left', ({ topic }) => topic],
    ['PARTITION', 'right', ({ partition }) => partition],
    ['LAG', 'right', (row) => shade(row)(markRow(String(row.unread ?? unknown), row, machine))],
    [
      'BEHIND',
      'right',
      (row) =>
        row.timeLagMs === null ? unknown : markRow(durationText(row.timeLagMs), row, machine),
    ],
    ['WRITTEN', 'right', ({ produced }) => orNone(produced, rateText)],
    ['READ', 'right', ({ consumed }) => orNone(consumed, rateText)],
    ['TREND', 'left', (row) => (row.isEndangered ? colour.red('at risk') : (row.trend ?? none))],
    ['DRAINED IN', 'right', ({ drainedInMs }) => orNone(drainedInMs, durationText)],
  ])
  const expendable = ['WRITTEN', 'READ', 'TREND']
  return sheetText(sheet, machine, { isCounted: true, expendable })
}
