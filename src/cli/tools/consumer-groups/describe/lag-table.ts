/** `jackdaw lag`, and `--describe` as a table or JSON: offsets with Jackdaw's definition of lag. */

import { groupBy } from '../../../../base/group-by.ts'
import { refused } from '../../../../compat/tool-error.ts'
import { countsText, deliveryCounts } from '../../../../inspect/groups/deliveries.ts'
import { computeLag, explainLag } from '../../../../inspect/lag/compute.ts'
import type { OffsetRow } from '../../../../inspect/lag/rows.ts'
import { withShareProgress } from '../../../../inspect/lag/rows.ts'
import { type MeasuredRow, measureRows } from '../../../../inspect/lag/sample.ts'
import { findExistingTopic } from '../../../../inspect/messages/existing-topic.ts'
import { namesOf } from '../../../../inspect/why/why-lag.ts'
import { remark, type Show } from '../../../groups/describe/shared.ts'
import type { GroupView } from '../../../groups/describe/view.ts'
import type { Admin } from '../../../groups/requests.ts'
import { sheetOf } from '../../../output/declared-columns.ts'
import { jsonLine } from '../../../output/json.ts'
import { colours, fits, sheetText, tableWidth } from '../../../output/table.ts'
import type { Machine } from '../../../run/machine.ts'
import { formatNoGroups, formatNoPartitions, type LagScope } from '../lag/scope.ts'
import { plainOffsets } from './offsets.ts'

export async function showLag(
  admin: Admin,
  described: readonly GroupView[],
  { verbose, form, machine, scope }: Show & { readonly scope: LagScope | null },
): Promise<void> {
  const groups = await measureRows(
    admin,
    await withShareProgress(admin, described),
    scope?.includes,
  )
  if (scope !== null && scope.topics.length > 0) await checkScope(admin, groups, { scope, machine })
  printLag(groups, { verbose, form, machine })
}

export function printLag(
  groups: ReadonlyMap<GroupView, readonly MeasuredRow[]>,
  { verbose, form, machine }: Show,
): void {
  const { stdout, stderr } = machine
  if (form === 'json') {
    stdout.write(jsonLine([...groups].map(([group, rows]) => jsonOffsets(group, rows.map(toRow)))))
    return
  }
  for (const [group, measured] of groups) {
    remark(group, machine)
    if (measured.length === 0 || group.state === 'Dead') continue
    const rows = measured.map(toRow)
    const notes = formatNotes(measured)
    if (form === 'table') stdout.write(offsetsTable(rows, { group, machine }) + notes)
    else {
      stdout.write(plainOffsets(rows, { verbose }))
      if (notes !== '') stderr.write(notes)
    }
  }
}

/** An empty report would look as if there were no lag. */
async function checkScope(
  admin: Admin,
  groups: ReadonlyMap<GroupView, readonly MeasuredRow[]>,
  { scope, machine }: { scope: LagScope; machine: Machine },
): Promise<void> {
  for (const text of scope.topics) await findExistingTopic(admin.cluster, text.split(':')[0]!)
  if (groups.size === 0) machine.stderr.write(`${formatNoGroups(scope)}\n`)
  for (const [{ group, state }, rows] of groups) {
    if (rows.length === 0 && state !== 'Dead') throw refused(formatNoPartitions(group, scope))
  }
}

function toRow(measured: MeasuredRow): OffsetRow {
  const { group, topic, partition, currentOffset, leaderEpoch, logEndOffset } = measured
  const { consumerId, host, clientId } = measured
  const lag = computeLag(measured)
  return {
    group,
    topic,
    partition,
    currentOffset,
    leaderEpoch,
    logEndOffset,
    lag,
    consumerId,
    host,
    clientId,
  }
}

/** One line for each reason why a partition's lag isn't END minus OFFSET. */
function formatNotes(rows: readonly MeasuredRow[]): string {
  return [...groupBy(rows, explainLag)]
    .flatMap(([reason, affected]) => (reason === null ? [] : `${namesOf(affected)}: ${reason}\n`))
    .join('')
}

/** The JSON output that docs/reference/json-output.md documents. */
function jsonOffsets(group: GroupView, rows: readonly OffsetRow[]) {
  const { state } = group
  const lags = rows.flatMap(({ lag }) => (lag === null ? [] : [lag]))
  return {
    group: group.group,
    state,
    ...(group.share && { deliveries: deliveryCounts(group.share.deliveries) }),
    totalLag: lags.reduce((sum, lag) => sum + lag, 0n),
    partitions: rows.map(({ group: _, ...row }) => row),
  }
}

/**
 * The offsets as a table for a terminal: first the total lag, then each partition. Lag above 0 is
 * highlighted.
 */
function offsetsTable(
  rows: readonly OffsetRow[],
  { group: { group, share }, machine }: { group: GroupView; machine: Machine },
): string {
  const colour = colours(machine)
  const total = rows.reduce((sum, { lag }) => sum + (lag ?? 0n), 0n)
  const lagText = (lag: bigint | null) => {
    if (lag === null) return colour.dim('-')
    return lag === 0n ? colour.green('0') : colour.yellow(String(lag))
  }
  const hasMembers = rows.some(({ consumerId }) => consumerId !== null)
  const shown = (value: unknown) => (value === null ? colour.dim('-') : String(value))
  const sheetWith = (name: (row: OffsetRow) => string | null) =>
    sheetOf(rows, [
      ['TOPIC', 'left', ({ topic }) => topic],
      ['PARTITION', 'right', ({ partition }) => partition],
      ['OFFSET', 'right', ({ currentOffset }) => shown(currentOffset)],
      ['END', 'right', ({ logEndOffset }) => shown(logEndOffset)],
      ['LAG', 'right', ({ lag }) => lagText(lag)],
      hasMembers && ['CONSUMER', 'left', (row) => shown(name(row))],
      hasMembers && ['HOST', 'left', ({ host }) => shown(host)],
    ])
  const whole = sheetWith(({ consumerId }) => consumerId)
  const sheet = fits(whole, tableWidth(machine)) ? whole : sheetWith(shortNames(rows))
  const counts = share?.deliveries.isKnown ? `, ${countsText(share.deliveries)}` : ''
  const title = `${colour.bold(group)}  lag ${lagText(total)}${counts}`
  const notes = (share?.deliveries.missing ?? []).map((text) => colour.dim(`${text}\n`)).join('')
  return `${title}\n${notes}${sheetText(sheet, machine, { expendable: ['HOST', 'CONSUMER'] })}`
}

/** Enough of a member's random id to tell it from others of the same client. */
const idLength = 8

/**
 * Returns a member's short name: its client id, which people have chosen, and the beginning of the
 * random part if several members have the same client id. `--members` shows whole ids.
 */
function shortNames(rows: readonly OffsetRow[]): (row: OffsetRow) => string | null {
  const ids = new Map(rows.map(({ clientId }) => [clientId, new Set<string | null>()]))
  for (const { clientId, consumerId } of rows) ids.get(clientId)!.add(consumerId)
  return ({ clientId, consumerId }) => {
    if (consumerId === null || (clientId && ids.get(clientId)!.size === 1)) return clientId
    const random = consumerId.slice(
      consumerId.startsWith(`${clientId}-`) ? clientId!.length + 1 : 0,
    )
    return [clientId, random.slice(0, idLength)].filter(Boolean).join('-')
  }
}
