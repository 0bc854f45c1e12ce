import { countsText, deliveryCounts } from '../../../../inspect/groups/deliveries.ts'
import type { OffsetRow } from '../../../../inspect/lag/rows.ts'
import { remark, type Show } from '../../../groups/describe/shared.ts'
import type { GroupView } from '../../../groups/describe/view.ts'
import { plainLines, sheetOf } from '../../../output/declared-columns.ts'
import { jsonLine } from '../../../output/json.ts'
import type { Machine } from '../../../run/machine.ts'

/** `--describe --offsets`, which is also the default. */
export async function showOffsets(
  groups: ReadonlyMap<GroupView, readonly OffsetRow[]>,
  { verbose, form, machine }: Show,
): Promise<void> {
  const { stdout } = machine
  if (form === 'json') {
    stdout.write(jsonLine([...groups].map(([group, rows]) => jsonOffsets(group, rows))))
    return
  }
  for (const [group, rows] of groups) {
    remark(group, machine)
    if (rows.length === 0 || group.state === 'Dead') continue
    stdout.write(
      form === 'table'
        ? await offsetsTable(rows, { group, machine })
        : plainOffsets(rows, { verbose }),
    )
  }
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

/** Kafka's table of offsets, which begins with an empty line. */
export function plainOffsets(
  rows: readonly OffsetRow[],
  { verbose }: { verbose: boolean },
): string {
  const lines = plainLines(rows, [
    ['GROUP', { min: 15 }, ({ group }) => group],
    ['TOPIC', { min: 15 }, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    verbose && ['LEADER-EPOCH', 15, ({ leaderEpoch }) => leaderEpoch],
    ['CURRENT-OFFSET', 15, ({ currentOffset }) => currentOffset],
    ['LOG-END-OFFSET', 15, ({ logEndOffset }) => logEndOffset],
    ['LAG', 15, ({ lag }) => lag],
    ['CONSUMER-ID', { min: 15 }, ({ consumerId }) => consumerId],
    ['HOST', { min: 15 }, ({ host }) => host],
    ['CLIENT-ID', 0, ({ clientId }) => clientId],
  ])
  return `\n${lines.join('\n')}\n`
}

/**
 * The offsets as a table for a terminal: first the total lag, then each partition. Lag above 0 is
 * highlighted.
 */
async function offsetsTable(
  rows: readonly OffsetRow[],
  { group: { group, share }, machine }: { group: GroupView; machine: Machine },
): Promise<string> {
  const { colours, fits, sheetText, tableWidth } = await import('../../../output/table.ts')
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
  const title = `${colour.bold(group)}  lag ${lagText(total)}${counts}${uncommittedText(rows)}`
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

/** The protocol does not tell where a member reads before its first commit. */
function uncommittedText(rows: readonly OffsetRow[]): string {
  const count = rows.filter(({ currentOffset }) => currentOffset === null).length
  if (count === 0) return ''
  return `, and unknown in ${count === 1 ? 'one partition' : `${count} partitions`} without a commit`
}
