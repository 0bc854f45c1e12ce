/** Why a gate doesn't pass on a measurement, in sentences. */

import { groupDigits, joinWords } from '../../../../base/format.ts'
import { deleteOffsets } from '../../../../inspect/groups/reset-command.ts'
import { isUnsubscribed } from '../../../../inspect/groups/unsubscribed.ts'
import { hasLostRecords } from '../../../../inspect/lag/compute.ts'
import { failsOnDeleted, type Limits, listExcesses } from '../../../../inspect/lag/limits.ts'
import type { GroupLag, LagReport } from '../../../../inspect/lag/tracker.ts'
import { listSubscribed } from '../../../../inspect/lag/uncommitted.ts'
import { adviseReset } from '../../../groups/accept-loss.ts'
import { isGate } from '../../../groups/checks.ts'
import type { Run } from '../../../groups/requests.ts'
import { shows } from '../../../output/display.ts'
import { describeMissing } from '../../../output/gaps.ts'
import { suggest } from '../../../run/invocation.ts'
import type { Measurement } from './measure.ts'
import { listMissing } from './missing.ts'
import { formatNoGroups, formatNoPartitions, listUnmeasured } from './scope.ts'

/** What couldn't be measured. */
export const listGaps = ({ report, scope }: Measurement): string[] =>
  describeMissing([...scope.unlisted, ...report.groups.flatMap(listMissing)])

/** Whether a time limit only fails for ages that another fetch may find. */
export const awaitsFetch = (measurement: Measurement, limits: Limits, request: Run): boolean =>
  listViolations(measurement, limits, request).length > 0 &&
  listViolations(measurement, { ...limits, awaitsFetches: true }, request).length === 0

/** After a reset, retention would overtake a topic that the group no longer reads again. */
function adviseOnDeleted(measured: GroupLag, request: Run): string[] {
  const { group: id, type, state, description, rows } = measured
  const members = description?.members ?? []
  const assigned = members.flatMap(({ assignment }) => assignment.map(({ topic }) => topic))
  const reading = { state, assigned, subscribed: listSubscribed(members) }
  const lost = rows.filter(hasLostRecords)
  const topics = new Set(lost.map(({ topic }) => topic))
  const dropped = [...topics].filter((topic) => isUnsubscribed(topic, reading))
  const kept = lost.filter(({ topic }) => !dropped.includes(topic))
  const isShared = type === 'share'
  return [
    kept.length > 0 && [
      `they may be transaction markers or aborted records, and its next ${isShared ? 'acknowledgement' : 'commit'} there ends this alarm`,
      adviseReset({ id, type }, kept, request.admin.cluster, request),
    ],
    dropped.length > 0 &&
      `no member reads ${joinWords(dropped)}; if ${id} no longer needs ${dropped.length === 1 ? 'it' : 'them'}, ${isShared ? 'stop its members and ' : ''}run "${suggest(deleteOffsets({ id, type }, dropped), request)}"`,
  ].flatMap((lines) => lines || [])
}

/** A named group or topic with nothing to measure fails every limit. */
export function listViolations(
  { report, scope }: Measurement,
  limits: Limits,
  request: Run,
): string[] {
  const { groups } = report
  const violations = groups
    .filter(({ state }) => isGate(request) || state === 'Dead')
    .flatMap((group) => [
      ...listExcesses(group, limits, shows('remarks', request.machine) ? groupDigits : undefined),
      ...(failsOnDeleted(group, limits) ? adviseOnDeleted(group, request) : []),
    ])
  if (scope.isTopicName && scope.topics.length === 0) {
    return [
      ...violations,
      `to check the groups of the topic with that name, use --topic ${scope.groupIds[0]}`,
    ]
  }
  const idle = groups.filter(isIdle).map(({ group }) => group)
  if (scope.topics.length === 0) {
    const named = isGate(request) && request.options.has('group') ? idle : []
    const reason =
      'it has no committed offsets or assigned partitions, or you may not describe them'
    return [...violations, ...named.map((id) => `no lag was measured for group ${id}: ${reason}`)]
  }
  // The groups that couldn't be read may be the ones that consume the topic.
  if (scope.unlisted.length > 0 || groups.some(({ error }) => error !== null)) return violations
  if (scope.groupIds.length === 0) return [...violations, formatNoGroups(scope)]
  const rows = groups.flatMap((group) => group.rows)
  const idleTopics = rows.length === 0 ? [] : listUnmeasured(scope, rows)
  return [
    ...violations,
    ...idle.map((group) => formatNoPartitions(group, scope)),
    ...idleTopics.map((topic) => `no lag was measured for ${topic}`),
  ]
}

const isIdle = ({ rows, error, state }: GroupLag): boolean =>
  rows.length === 0 && error === null && state !== 'Dead'

/**
 * What keeps a gate from passing, although no limit is exceeded. A broker silently leaves out the
 * groups and topics that the user may not describe.
 */
export function listUnchecked(measurement: Measurement, { options }: Run): string[] {
  const { groups } = measurement.report
  const gaps = listGaps(measurement)
  const isNamed = options.has('group') || options.has('topic')
  if (gaps.length > 0 || isNamed || groups.some(({ rows }) => rows.length > 0)) return gaps
  const reason = groups.length === 0 ? 'no groups' : 'no committed offsets or assigned partitions'
  return [`no lag was measured: there are ${reason}, or you may not describe them`]
}

/** A new group has no partitions during its first rebalance, but it hasn't caught up. */
export const listStartingGroups = ({ groups }: LagReport): string[] =>
  groups
    .filter((group) => isIdle(group) && !['Stable', 'Empty'].includes(group.state))
    .map(({ group }) => `group ${group} has no partitions assigned yet`)
