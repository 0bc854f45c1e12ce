/** `jackdaw lag`, and `--describe` as a table or JSON: offsets with Jackdaw's definition of lag. */

import { durationText } from '../../../../base/duration.ts'
import { terminalText } from '../../../../base/terminal-text.ts'
import { describeGroups } from '../../../../client/admin/describe-groups.ts'
import { refused } from '../../../../compat/tool-error.ts'
import { countsText } from '../../../../inspect/groups/deliveries.ts'
import { formatBehind } from '../../../../inspect/lag/figure.ts'
import {
  formatRowNote,
  listHeld,
  listNotes,
  listUnknownAges,
} from '../../../../inspect/lag/notes.ts'
import { failureOf } from '../../../../inspect/lag/offsets.ts'
import { type LagRow, LagSampler, type SampledGroup } from '../../../../inspect/lag/sampler.ts'
import { type GroupLag, GroupTracker } from '../../../../inspect/lag/tracker.ts'
import { findExistingTopic } from '../../../../inspect/messages/existing-topic.ts'
import { remark, type Show } from '../../../groups/describe/shared.ts'
import { type Admin, type Run, viewOf } from '../../../groups/requests.ts'
import { sheetOf } from '../../../output/declared-columns.ts'
import { shows } from '../../../output/display.ts'
import { reportMissing } from '../../../output/gaps.ts'
import { jsonLine } from '../../../output/json.ts'
import { colours, fits, sheetText, tableWidth } from '../../../output/table.ts'
import { commandName, type Machine } from '../../../run/machine.ts'
import { buildRowBound, buildTotals } from '../lag/json.ts'
import { listMissing } from '../lag/missing.ts'
import { formatNoGroups, formatNoPartitions, type Measurement, sampleScope } from '../lag/scope.ts'
import { formatTotal, markRow } from '../lag/text.ts'
import { plainOffsets } from './offsets.ts'

/** Returns the exit code, which is 1 if some lag is unknown. */
export async function showLag(run: Run, how: Show): Promise<number> {
  const { admin, options, machine } = run
  const sampler = new LagSampler(admin, options.has('any-type') ? {} : { describe: describeGroups })
  const measurement = await sampleScope(run, sampler)
  const { scope, sample } = measurement
  const isNothingRead = sample.groups.every(({ error }) => error !== null)
  for (const { notFound, error } of sample.groups) {
    const failure = notFound ?? (isNothingRead ? error : null)
    if (failure !== null) throw failureOf(admin, failure, 'groups')
  }
  if (scope.topics.length > 0) await checkScope(admin, measurement, machine)
  printLag(sample.groups, how)
  const missing = [...scope.unlisted, ...sample.groups.flatMap(listMissing)]
  const code = reportMissing(machine, commandName('consumer-groups', machine), missing)
  const absent = new Set(missing.flatMap(({ brokers }) => brokers))
  if (run.isLocal && absent.size > 0) {
    const { suggestRemedies } = await import('../../../local/absent-brokers.ts')
    for (const command of suggestRemedies(absent, run)) machine.stderr.write(`Run "${command}".\n`)
  }
  return code
}

export function printLag(groups: readonly SampledGroup[], { verbose, form, machine }: Show): void {
  const { stdout, stderr } = machine
  // The rows stay in the order of Kafka's report, rather than by lag.
  const totals = groups.map((group) => new GroupTracker().add(0, group))
  if (form === 'json') {
    stdout.write(jsonLine(groups.map(({ rows }, index) => jsonOffsets(totals[index]!, rows))))
    return
  }
  for (const [index, { description, rows, state }] of groups.entries()) {
    if (description !== null) remark(viewOf(description), machine)
    if (rows.length === 0 || state === 'Dead') continue
    const notes = [...listNotes(rows), ...listHeld(rows)].map((note) => `${note}\n`).join('')
    if (form === 'table') stdout.write(offsetsTable(rows, totals[index]!, machine) + notes)
    else {
      const offsets = rows.map((row) => ({ ...row, lag: row.unread }))
      stdout.write(plainOffsets(offsets, { verbose }))
      if (notes !== '') stderr.write(notes)
    }
  }
}

/** An empty report would look as if there were no lag. */
async function checkScope(
  admin: Admin,
  { scope, sample: { groups } }: Measurement,
  machine: Machine,
): Promise<void> {
  for (const text of scope.topics) await findExistingTopic(admin.cluster, text.split(':')[0]!)
  if (groups.length + scope.unlisted.length === 0)
    machine.stderr.write(`${formatNoGroups(scope)}\n`)
  for (const { group, state, rows, error } of groups) {
    if (rows.length > 0 || state === 'Dead' || error !== null) continue
    throw refused(formatNoPartitions(group, scope))
  }
}

/** The JSON output that docs/reference/json-output.md documents. */
function jsonOffsets(group: GroupLag, rows: readonly LagRow[]) {
  return {
    group: group.group,
    state: group.state,
    totalLag: group.lag.value,
    ...buildTotals(group),
    partitions: rows.map((row) => ({
      topic: row.topic,
      partition: row.partition,
      currentOffset: row.currentOffset,
      leaderEpoch: row.leaderEpoch,
      logEndOffset: row.logEndOffset,
      lag: row.unread,
      timeLagMs: row.timeLagMs,
      ...buildRowBound(row),
      consumerId: row.consumerId,
      host: row.host,
      clientId: row.clientId,
      note: formatRowNote(row),
    })),
  }
}

/**
 * The offsets as a table for a terminal: first the total lag, then each partition. Lag above 0 is
 * highlighted.
 */
function offsetsTable(rows: readonly LagRow[], total: GroupLag, machine: Machine): string {
  const colour = colours(machine)
  const unknown = shows('layout', machine) ? '?' : '-'
  const lagText = (row: LagRow) =>
    row.unread === 0n
      ? colour.green('0')
      : colour.yellow(markRow(String(row.unread ?? unknown), row, machine))
  const formatAge = (row: LagRow) => {
    const { unread, timeLagMs } = row
    if (unread === 0n) return colour.dim('-')
    return timeLagMs === null ? '?' : markRow(durationText(timeLagMs), row, machine)
  }
  // Scripts may rely on the columns, and can get the ages as JSON.
  const hasAges = shows('layout', machine)
  const hasMembers = rows.some(({ consumerId }) => consumerId !== null)
  const shown = (value: unknown) => (value === null ? colour.dim('-') : terminalText(String(value)))
  const sheetWith = (name: (row: LagRow) => string | null) =>
    sheetOf(rows, [
      ['TOPIC', 'left', ({ topic }) => topic],
      ['PARTITION', 'right', ({ partition }) => partition],
      ['OFFSET', 'right', ({ currentOffset }) => shown(currentOffset)],
      ['END', 'right', ({ logEndOffset }) => logEndOffset ?? unknown],
      ['LAG', 'right', lagText],
      hasAges && ['BEHIND', 'right', formatAge],
      hasMembers && ['CONSUMER', 'left', (row) => shown(name(row))],
      hasMembers && ['HOST', 'left', ({ host }) => shown(host)],
    ])
  const whole = sheetWith(({ consumerId }) => consumerId)
  const sheet = fits(whole, tableWidth(machine)) ? whole : sheetWith(shortNames(rows))
  const { group, deliveries } = total
  const parts = [
    formatTotal(total, machine),
    hasAges && total.lag.value > 0n && formatBehind(total.timeLagMs),
    deliveries?.isKnown && countsText(deliveries),
  ]
  const title = `${colour.bold(terminalText(group))}  ${parts.filter(Boolean).join(', ')}`
  const notes = (deliveries?.missing ?? []).map((text) => colour.dim(`${text}\n`)).join('')
  const expendable = ['HOST', 'CONSUMER', 'BEHIND']
  const ages = hasAges ? listUnknownAges(rows).map((note) => `${note}\n`) : []
  return `${title}\n${notes}${sheetText(sheet, machine, { expendable })}${ages.join('')}`
}

/** Enough of a member's random id to tell it from others of the same client. */
const idLength = 8

/**
 * Returns a member's short name: its client id, which people have chosen, and the beginning of the
 * random part if several members have the same client id. `--members` shows whole ids.
 */
function shortNames(rows: readonly LagRow[]): (row: LagRow) => string | null {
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
