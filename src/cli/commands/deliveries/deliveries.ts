/** `jackdaw share-groups deliveries`: a share group's acquired and archived records. */

import { plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { formatCommand } from '../../../inspect/connect-options.ts'
import {
  countOf,
  countsText,
  type Deliveries,
  type OffsetRange,
} from '../../../inspect/groups/deliveries.ts'
import { readDeliveries } from '../../../inspect/groups/read-deliveries.ts'
import { type Column, givenUpColumns, inFlightColumns } from '../../../inspect/watch/columns.ts'
import { withReadOnlyCluster } from '../../connect/cluster.ts'
import { colours } from '../../output/colours.ts'
import { shows } from '../../output/display.ts'
import { jsonLine } from '../../output/json.ts'
import { shareColumn, sheetOf, toned } from '../../output/sheet.ts'
import { formatTable } from '../../output/table.ts'
import type { Context } from '../../run/context.ts'
import type { Machine } from '../../run/machine.ts'
import { withoutStart } from '../../run/without-start.ts'

/** The number of rows of each table at a terminal. */
const rowsMax = 20

/** The exit code is 2 if the brokers do not tell. */
export async function deliveries(
  { machine }: Context,
  group: string,
  { json = false, ...options }: ConnectOptions & { readonly json?: boolean },
): Promise<number> {
  const found = await withReadOnlyCluster(withoutStart(machine), options, (cluster) =>
    readDeliveries(cluster, group),
  )
  if (json) machine.stdout.write(jsonLine(deliveriesJson(group, found, machine.clock.now())))
  else if (found.isKnown) machine.stdout.write(deliveriesText(group, found, machine))
  const hint = (text: string, words: string[]) =>
    machine.stderr.write(`${text}: ${formatCommand(words, options)}\n`)
  for (const text of found.missing) machine.stderr.write(`${text}\n`)
  if (!found.isKnown) hint('To see how many records are outstanding', ['lag', group])
  else if (!json && found.givenUpCount > 0 && shows('remarks', machine)) {
    hint(
      'To print the archived records, or send them to a dead-letter topic with --send-to TOPIC',
      ['share-groups', 'archived', group],
    )
  }
  return found.isKnown ? 0 : 2
}

function deliveriesText(group: string, found: Deliveries, machine: Machine): string {
  const colour = colours(machine)
  const table = <Row extends OffsetRange>(
    title: string,
    {
      columns,
      rows,
      total,
    }: { columns: readonly Column<Row>[]; rows: readonly Row[]; total: number },
  ): string => {
    if (rows.length === 0) return ''
    const shown = shows('layout', machine) ? rows.slice(0, rowsMax) : rows
    const more = total - countOf(shown)
    const rest = `and ${plural(more, 'more record')}; use --json to list all`
    const sheet = sheetOf(
      shown,
      columns.map((column) => shareColumn(column)),
      {
        title: { name: title },
        expendable: columns.filter(({ rank }) => rank > 1).map((column) => column.title),
        notes: more > 0 ? [toned(rest, 'dim')] : [],
      },
    )
    return `\n${formatTable(sheet, machine)}`
  }
  const { inFlight, givenUp, acquiredCount, releasedCount, givenUpCount } = found
  const limit = `at most ${found.deliveryCountMax} deliveries`
  return [
    `${colour.bold(terminalText(group))}  ${countsText(found)}, ${limit}\n`,
    table('In flight', {
      columns: inFlightColumns,
      rows: inFlight,
      total: acquiredCount + releasedCount,
    }),
    table('Archived', { columns: givenUpColumns, rows: givenUp, total: givenUpCount }),
  ].join('')
}

/** See docs/reference/json-output.md. Fields may be added, but never renamed or removed. */
function deliveriesJson(group: string, found: Deliveries, now: number) {
  const { isKnown, missing, deliveryCountMax, inFlight, givenUp } = found
  const known = <T>(value: T) => (isKnown ? value : null)
  return {
    version: 1,
    at: new Date(now).toISOString(),
    group,
    missing,
    deliveryCountMax,
    acquiredCount: known(found.acquiredCount),
    releasedCount: known(found.releasedCount),
    givenUpCount: known(found.givenUpCount),
    inFlight: known(inFlight),
    givenUp: known(
      givenUp.map(({ agoMs: _, at, ...range }) => ({ ...range, at: new Date(at).toISOString() })),
    ),
  }
}
