/** Prints the cluster once, if the output is a pipe or a file. */

import { terminalText } from '../../base/terminal-text.ts'
import { describeFaultCount, judge } from '../../inspect/findings/finding.ts'
import type { ClusterView } from '../../inspect/types.ts'
import {
  brokerColumns,
  type Column,
  groupColumns,
  sorted,
  topicColumns,
} from '../../inspect/watch/columns.ts'
import { listGroupNotes } from '../../inspect/watch/problems.ts'
import { shareColumn, sheetOf } from '../output/sheet.ts'
import { formatTable } from '../output/table.ts'
import type { Machine } from '../run/machine.ts'

export function plainTables(
  { brokers, topics, groups, findings }: ClusterView,
  machine: Machine,
): string {
  const own = topics.filter(({ isInternal }) => !isInternal)
  const tables = [
    table(brokerColumns, brokers, machine),
    table(topicColumns, own, machine),
    table(groupColumns, sorted(groups, { column: groupColumns[1]!, isReversed: false }), machine),
  ]
  const notes = listGroupNotes(groups).map((note) => `${terminalText(note)}\n`)
  const health = listHealthLines(findings).map((line) => `${terminalText(line)}\n`)
  return `${tables.filter((each) => each !== '').join('\n')}\n${notes.join('')}${health.join('')}`
}

function listHealthLines(findings: ClusterView['findings']): string[] {
  const { isAllClear, problems, faults, notes } = judge(findings)
  const verdict = isAllClear ? 'healthy' : `healthy, but ${describeFaultCount(faults.length)}`
  return [
    ...notes.map(({ text }) => text),
    ...faults.map(({ text, commands }) => `${text}; run "${commands[0]}"`),
    ...(problems.length > 0 ? problems.map(({ text }) => text) : [verdict]),
  ]
}

/** Leaves out the columns with bars and lines. */
function table<Row>(all: readonly Column<Row>[], rows: readonly Row[], machine: Machine): string {
  const shown = all.filter(({ line, share }) => line === undefined && share === undefined)
  const columns = shown.map((column) => shareColumn(column))
  return formatTable(sheetOf(rows, columns), machine)
}
