/** `jackdaw lag`, and `--describe` as a table or JSON: offsets with Jackdaw's definition of lag. */

import { describeGroups } from '../../../../client/admin/describe-groups.ts'
import { refused } from '../../../../compat/tool-error.ts'
import { mayHideNames } from '../../../../inspect/hidden.ts'
import { getKnown } from '../../../../inspect/lag/figure.ts'
import { formatRowNote, listHeld, listNotes } from '../../../../inspect/lag/notes.ts'
import { failureOf } from '../../../../inspect/lag/offsets.ts'
import { type LagRow, LagSampler, type SampledGroup } from '../../../../inspect/lag/sampler.ts'
import { type GroupLag, GroupTracker } from '../../../../inspect/lag/tracker.ts'
import { findExistingTopic } from '../../../../inspect/messages/existing-topic.ts'
import { isGate } from '../../../groups/checks.ts'
import { remark, type Show } from '../../../groups/describe/shared.ts'
import { type Admin, type Run, viewOf } from '../../../groups/requests.ts'
import { isScreen } from '../../../output/form.ts'
import { reportMissing } from '../../../output/gaps.ts'
import { jsonLine } from '../../../output/json.ts'
import { commandName, type Machine } from '../../../run/machine.ts'
import { buildRowBound, buildTotals } from '../lag/json.ts'
import { listMissing } from '../lag/missing.ts'
import {
  formatNoGroups,
  formatNoPartitions,
  formatTopicFallback,
  type LagScope,
  type Measurement,
  sampleScope,
} from '../lag/scope.ts'
import { formatGroupLag } from './group-screen.ts'
import { plainOffsets } from './offsets.ts'
import { formatLagOverview } from './overview-screen.ts'

/** Returns the exit code, which is 1 if some lag is unknown. */
export async function showLag(run: Run, how: Show): Promise<number> {
  const { admin, options, machine } = run
  const sampler = new LagSampler(admin, {
    readsGaps: how.form === 'table',
    ...(!options.has('any-type') && { describe: describeGroups }),
  })
  const measurement = await sampleScope(run, sampler)
  const { scope, sample } = measurement
  const isNothingRead = sample.groups.every(({ error }) => error !== null)
  for (const { notFound, error } of sample.groups) {
    const failure = notFound ?? (isNothingRead ? error : null)
    if (failure !== null) throw failureOf(admin, failure, 'groups')
  }
  // The overview has it in its verdict.
  const hasVerdict =
    isScreen(how.form, machine) && isOverview(scope, run) && sample.groups.length > 0
  if (scope.isDenied && !hasVerdict) machine.stderr.write(`${formatTopicFallback(scope)}\n`)
  if (scope.topics.length > 0) await checkScope(admin, measurement, machine)
  if (how.form === 'table') {
    const groups = sample.groups.map((group) => new GroupTracker().add(0, group))
    machine.stdout.write(formatLagScreen(groups, scope, run))
  } else printLag(sample.groups, how)
  const missing = [...scope.unlisted, ...sample.groups.flatMap(listMissing)]
  const code = reportMissing(machine, commandName('consumer-groups', machine), missing)
  const absent = new Set(missing.flatMap(({ brokers }) => brokers))
  if (run.isLocal && absent.size > 0 && !admin.cluster.outages.isWaitingFutile) {
    const { describeRemedies } = await import('../../../local/absent-brokers.ts')
    for (const remedy of describeRemedies(absent, machine, options.text('home')))
      machine.stderr.write(`${remedy}\n`)
  }
  return code
}

const isBriefReport = ({ options }: Run): boolean =>
  options.has('any-type') && !options.has('verbose')

const isOverview = (scope: LagScope, run: Run): boolean =>
  isBriefReport(run) && (run.options.has('all-groups') || scope.isTopicName)

/** A table has a row for each group, or the partitions of the groups that were named. */
export function formatLagScreen(groups: readonly GroupLag[], scope: LagScope, run: Run): string {
  const { admin, options, machine } = run
  const mayHide = mayHideNames(admin.cluster)
  const view = { isBrief: isBriefReport(run), isNamed: groups.length > 1, mayHide, machine }
  return isOverview(scope, run) || (isGate(run) && groups.length > 1)
    ? formatLagOverview(groups, scope, { options, machine, mayHide })
    : groups.map((group) => formatGroupLag(group, view)).join('\n')
}

/** The formats for scripts. */
function printLag(groups: readonly SampledGroup[], { verbose, form, machine }: Show): void {
  const { stdout, stderr } = machine
  if (form === 'json') {
    // The rows stay in the order of Kafka's report, rather than by lag.
    const reports = groups.map((group) => jsonOffsets(new GroupTracker().add(0, group), group.rows))
    stdout.write(jsonLine(reports))
    return
  }
  for (const { description, rows, state } of groups) {
    if (description !== null) remark(viewOf(description), machine)
    if (rows.length === 0 || state === 'Dead') continue
    const offsets = rows.map((row) => ({ ...row, lag: row.unread }))
    stdout.write(plainOffsets(offsets, { verbose }))
    for (const note of [...listNotes(rows), ...listHeld(rows)]) stderr.write(`${note}\n`)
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
    machine.stderr.write(
      `${formatNoGroups(scope)}${mayHideNames(admin.cluster) ? ', or you may not see it' : ''}\n`,
    )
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
    totalLag: getKnown(group.lag),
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
