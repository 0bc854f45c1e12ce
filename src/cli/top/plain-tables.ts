/** Prints the cluster once, if the output is a pipe or a file. */

import { terminalText } from '../../base/terminal-text.ts'
import type { ClusterView } from '../../inspect/types.ts'
import {
  brokerColumns,
  type Column,
  groupColumns,
  sorted,
  topicColumns,
} from '../../inspect/watch/columns.ts'
import { listGroupNotes } from '../../inspect/watch/problems.ts'
import { columns } from '../output/columns.ts'

export function plainTables({ brokers, topics, groups, problems }: ClusterView): string {
  const own = topics.filter(({ isInternal }) => !isInternal)
  const tables = [
    table(brokerColumns, brokers),
    table(topicColumns, own),
    table(groupColumns, sorted(groups, { column: groupColumns[1]!, isReversed: false })),
  ]
  const notes = listGroupNotes(groups).map((note) => `${terminalText(note)}\n`)
  const health = problems.length === 0 ? 'healthy\n' : problems.map((each) => `${each}\n`).join('')
  return `${tables.filter((each) => each !== '').join('\n')}\n${notes.join('')}${health}`
}

/** Leaves out the columns with bars and lines. */
function table<Row>(all: readonly Column<Row>[], rows: readonly Row[]): string {
  if (rows.length === 0) return ''
  const shown = all.filter(({ line, share }) => line === undefined && share === undefined)
  const cells = rows.map((row) => shown.map(({ text }) => terminalText(text(row))))
  return columns([shown.map(({ title }) => title), ...cells], (i) => shown[i]!.isNumber === true)
}
