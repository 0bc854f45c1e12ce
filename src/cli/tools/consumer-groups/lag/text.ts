/**
 * The lag report for a terminal: one line for each group, then the partitions with the most lag.
 */

import { durationText } from '../../../../base/duration.ts'
import { groupDigits, plural } from '../../../../base/format.ts'
import { terminalText } from '../../../../base/terminal-text.ts'
import { countsText } from '../../../../inspect/groups/deliveries.ts'
import { hasGaps, hasLostRecords, isUpperBound } from '../../../../inspect/lag/compute.ts'
import { formatBehind, formatLag, markUpperBound } from '../../../../inspect/lag/figure.ts'
import { formatGroupNotes, listHeld, listWarnings } from '../../../../inspect/lag/notes.ts'
import { compareByLag, type GroupLag, type RatedRow } from '../../../../inspect/lag/tracker.ts'
import type { Tone } from '../../../../inspect/watch/columns.ts'
import { widthOf } from '../../../output/characters.ts'
import { shows } from '../../../output/display.ts'
import { getWidth } from '../../../output/prose.ts'
import { cutLine } from '../../../output/screen.ts'
import { type Sheet, sheetOf, toned } from '../../../output/sheet.ts'
import { formatTable } from '../../../output/table.ts'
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
  const rows = measured.flatMap((group) => group.rows).sort(compareByLag)
  const shown = rows.slice(0, top)
  const groups = measured.toSorted((a, b) => Number(b.lag.value - a.lag.value))
  const summaries = groups.slice(0, top).map((group) => formatSummary(group, what))
  // A loss is among the warnings, and says nothing about the records that are left.
  const endangered = rows.filter((row) => row.isEndangered && !hasLostRecords(row)).length
  const warnings = [...missing, ...formatWarnings(groups, '-')]
  const untold = [...new Set(groups.flatMap(({ deliveries }) => deliveries?.missing ?? []))]
  const danger = `retention will delete records in ${plural(endangered, 'partition')} before they are read`
  const preface = [
    ...(groups.length > top ? [toned(describeOtherGroups(groups, top), 'dim')] : []),
    ...warnings.map((text) => toned(terminalText(text), 'bad')),
    ...untold.map((text) => toned(text, 'dim')),
    ...(endangered > 0 ? [toned(danger, 'bad')] : []),
    ...listHeld(rows).map((text) => toned(text, 'warning')),
  ]
  const more = rows.length - shown.length
  const lower = rows.at(-1)?.unread === null ? 'equal, lower or unknown' : 'equal or lower'
  const others = plural(more, 'more partition')
  const notes = more > 0 ? [toned(`and ${others} with ${lower} lag`, 'dim')] : []
  const sheet = { ...toSheet(shown, machine), preface, notes }
  return summaries.join('') + formatTable(sheet, machine, { isRedrawn })
}

function describeOtherGroups(groups: readonly GroupLag[], top: number): string {
  const isLowerBound = groups.some(({ lag }) => lag.isLowerBound)
  const value = groups
    .filter(({ lag }) => !(isLowerBound && lag.isUpperBound))
    .reduce((sum, { lag }) => sum + lag.value, 0n)
  const others = plural(groups.length - top, 'more group')
  return isLowerBound
    ? `and ${others}; the lag of all ${groups.length} is ${formatLag({ value, isLowerBound })}`
    : `and ${others} with equal or lower lag; up to ${plural(value, 'record')} unread in all ${groups.length}`
}

export const formatWarnings = (groups: readonly GroupLag[], separator?: string): string[] =>
  formatGroupNotes(
    groups.flatMap((group) =>
      listWarnings(group.rows, separator).map((text) => ({ id: group.group, text })),
    ),
  )

/**
 * The lag report, cut to the height of the screen. Lines that have scrolled away cannot be redrawn.
 */
export function lagTextWithin(linesMax: number, groups: readonly GroupLag[], shown: Shown): string {
  const width = getWidth(shown.machine.stdout)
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

function formatSummary(measured: GroupLag, { machine, isRedrawn = false }: Shown): string {
  const name = terminalText(measured.group)
  const parts = listParts(measured, machine)
  for (const expendable of [/ partitions?$/, /^written /, /^read /]) {
    if (widthOf(`${name}  ${parts.join(', ')}`) <= getWidth(machine.stdout)) break
    const index = parts.findIndex((part) => expendable.test(part))
    if (index >= 0) parts.splice(index, 1)
  }
  const title = { name, details: parts.join(', ') }
  return formatTable({ title, head: [], rows: [], shapes: [] }, machine, { isRedrawn })
}

function listParts(measured: GroupLag, machine: Machine): string[] {
  const { state, deliveries, produced, consumed, trend, drainedInMs, rows } = measured
  if (state === 'Dead') return ['does not exist']
  const formatCounts = (text: string) => (shows('layout', machine) ? groupDigits(text) : text)
  const total = formatCounts(`lag ${formatLag(measured.lag)}`)
  if (measured.error !== null) return [total]
  const behind = formatBehind(measured.timeLagMs)
  return [
    total,
    ...(behind === null ? [] : [behind]),
    ...(produced === null ? [] : [`written ${rateText(produced)}`]),
    ...(consumed === null ? [] : [`read ${rateText(consumed)}`]),
    ...(trend === 'draining' && drainedInMs !== null
      ? [`drained in ${durationText(drainedInMs)}`]
      : []),
    ...(deliveries?.isKnown ? [countsText(deliveries)] : []),
    formatCounts(`${rows.length} ${rows.length === 1 ? 'partition' : 'partitions'}`),
    state,
  ]
}

export const rateText = (perSecond: number) =>
  `${perSecond >= 10 || perSecond === 0 ? Math.round(perSecond) : perSecond.toFixed(1)}/s`

function toSheet(rows: readonly RatedRow[], machine: Machine): Sheet {
  const isLaidOut = shows('layout', machine)
  const unknown = isLaidOut ? '?' : '-'
  // Scripts may rely on plain numbers in the columns.
  const mark = (text: string, row: RatedRow) => markUpperBound(text, isLaidOut && isUpperBound(row))
  const markCount = (row: RatedRow) => {
    const text = String(row.unread ?? unknown)
    return hasGaps(row) ? markUpperBound(text, true) : mark(text, row)
  }
  const findTone = ({ isEndangered, unread, trend }: RatedRow): Tone => {
    if (isEndangered) return 'bad'
    return unread === 0n ? 'good' : trend === 'growing' ? 'bad' : 'warning'
  }
  const isBlank = ({ unread }: RatedRow) => isLaidOut && unread === 0n
  const formatAge = (row: RatedRow) => {
    if (isBlank(row)) return null
    return row.timeLagMs === null ? unknown : mark(durationText(row.timeLagMs), row)
  }
  // At a terminal, the line above the table already names a single group.
  const hasGroups = !isLaidOut || rows.some(({ group }) => group !== rows[0]!.group)
  // The rows are sorted by lag, so those of one topic don't stay under one heading.
  const hasOneTopic = rows.every(({ topic }) => topic === rows[0]!.topic)
  return sheetOf(
    rows,
    [
      hasGroups && ['GROUP', 'left', ({ group }) => terminalText(group)],
      ['TOPIC', hasOneTopic ? 'heading' : 'left', ({ topic }) => topic],
      ['PARTITION', 'right', ({ partition }) => partition],
      ['LAG', 'count', (row) => toned(markCount(row), findTone(row))],
      ['BEHIND', 'right', formatAge],
      ['WRITTEN', 'count', ({ produced }) => (produced === null ? null : rateText(produced))],
      ['READ', 'count', ({ consumed }) => (consumed === null ? null : rateText(consumed))],
      ['TREND', 'left', (row) => (row.isEndangered ? toned('at risk', 'bad') : row.trend)],
      [
        'DRAINED IN',
        'right',
        (row) => (row.drainedInMs === null || isBlank(row) ? null : durationText(row.drainedInMs)),
      ],
    ],
    { expendable: ['WRITTEN', 'READ', 'TREND'] },
  )
}
