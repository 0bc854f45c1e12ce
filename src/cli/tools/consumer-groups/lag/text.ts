/**
 * The lag report for a terminal: one line for each group, then the partitions with the most lag.
 */
import { stripVTControlCharacters } from 'node:util'
import { durationText } from '../../../../base/duration.ts'
import { groupBy } from '../../../../base/group-by.ts'
import { countsText } from '../../../../inspect/groups/deliveries.ts'
import type { RatedRow } from '../../../../inspect/lag/rates.ts'
import type { LagSample } from '../../../../inspect/lag/sample.ts'
import { type GroupLag, lagsOf } from '../../../../inspect/lag/totals.ts'
import { sheetOf } from '../../../output/declared-columns.ts'
import { colours, cutLine, sheetText, tableWidth } from '../../../output/table.ts'
import type { Machine } from '../../../run/machine.ts'

type Shown = { sample: LagSample; top: number; machine: Machine }

export function lagText(rows: readonly RatedRow[], { sample, top, machine }: Shown): string {
  const colour = colours(machine)
  const shown = rows.slice(0, top)
  const groups = lagsOf(sample).sort((a, b) => (a.lag === b.lag ? 0 : a.lag > b.lag ? -1 : 1))
  const byGroup = groupBy(rows, ({ group }) => group)
  const summaries = groups
    .slice(0, top)
    .map((lag) => summary(lag, byGroup.get(lag.group) ?? [], machine))
  if (groups.length > top) {
    const all = groups.reduce((sum, { lag }) => sum + lag, 0n)
    const others =
      `and ${groups.length - top} more groups with equal or lower lag; ${all} records unread ` +
      `in all ${groups.length}\n`
    summaries.push(colour.dim(others))
  }
  const more = rows.length - shown.length
  const rest = more > 0 ? colour.dim(`and ${more} more partitions with equal or lower lag\n`) : ''
  const endangered = rows.filter(({ isEndangered }) => isEndangered).length
  const warning =
    endangered > 0
      ? colour.red(
          `retention will delete records in ${endangered} partitions before they are read\n`,
        )
      : ''
  const held = rows.reduce((sum, row) => sum + heldBack(row), 0n)
  const waiting =
    held > 0n ? colour.yellow(`${held} records are waiting for an open transaction\n`) : ''
  const untold = [...new Set(groups.flatMap(({ deliveries }) => deliveries?.missing ?? []))]
  const notes = untold.map((text) => colour.dim(`${text}\n`)).join('')
  return `${summaries.join('')}${notes}${warning}${waiting}${table(shown, machine)}${rest}`
}

/**
 * The lag report, cut to the height of the screen. Lines that have scrolled away cannot be redrawn.
 */
export function lagTextWithin(linesMax: number, rows: readonly RatedRow[], shown: Shown): string {
  const width = tableWidth(shown.machine)
  for (let top = Math.max(1, Math.min(shown.top, linesMax)); ; ) {
    const lines = lagText(rows, { ...shown, top })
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

/** The number of unread records that open transactions hide from a `read_committed` consumer. */
function heldBack({ unread, logEndOffset, lastStableOffset }: RatedRow): bigint {
  if (unread === null || logEndOffset === null || lastStableOffset === null) return 0n
  const held = logEndOffset - lastStableOffset
  return held < unread ? held : unread
}

function summary(
  { group, state, lag, timeLagMs, deliveries }: GroupLag,
  own: readonly RatedRow[],
  machine: Machine,
): string {
  const colour = colours(machine)
  if (state === 'Dead') return `${group}  ${colour.red('does not exist')}\n`
  const rate = (of: (row: RatedRow) => number | null) => {
    const known = own.map(of).filter((each) => each !== null)
    return known.length === 0 ? null : known.reduce((sum, each) => sum + each, 0)
  }
  const [produced, consumed] = [rate((row) => row.produced), rate((row) => row.consumed)]
  const parts = [
    `lag ${lag === 0n ? colour.green('0') : colour.yellow(String(lag))}`,
    ...(timeLagMs === null ? [] : [`${durationText(timeLagMs)} behind`]),
    ...(produced === null ? [] : [`written ${rateText(produced)}`]),
    ...(consumed === null ? [] : [`read ${rateText(consumed)}`]),
    ...(produced !== null && consumed !== null && consumed > produced && lag > 0n
      ? [`drained in ${durationText((Number(lag) / (consumed - produced)) * 1000)}`]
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

function table(rows: readonly RatedRow[], machine: Machine): string {
  if (rows.length === 0) return ''
  const colour = colours(machine)
  const none = colour.dim('-')
  const shade = (row: RatedRow) => {
    if (row.isEndangered) return colour.red
    if (row.unread === 0n) return colour.green
    return row.trend === 'growing' ? colour.red : colour.yellow
  }
  const orNone = <T>(value: T | null, text: (value: T) => string) =>
    value === null ? none : text(value)
  // At a terminal, the line above the table already names a single group.
  const hasGroups = !machine.stdout.isTerminal || rows.some(({ group }) => group !== rows[0]!.group)
  const sheet = sheetOf(rows, [
    hasGroups && ['GROUP', 'left', ({ group }) => group],
    ['TOPIC', 'left', ({ topic }) => topic],
    ['PARTITION', 'right', ({ partition }) => partition],
    ['LAG', 'right', (row) => orNone(row.unread, (unread) => shade(row)(String(unread)))],
    ['BEHIND', 'right', ({ timeLagMs }) => orNone(timeLagMs, durationText)],
    ['WRITTEN', 'right', ({ produced }) => orNone(produced, rateText)],
    ['READ', 'right', ({ consumed }) => orNone(consumed, rateText)],
    ['TREND', 'left', (row) => (row.isEndangered ? colour.red('at risk') : (row.trend ?? none))],
    ['DRAINED IN', 'right', ({ drainedInMs }) => orNone(drainedInMs, durationText)],
  ])
  const expendable = ['WRITTEN', 'READ', 'TREND']
  return sheetText(sheet, machine, { isCounted: true, expendable })
}
