import { compareNames } from '../../../base/compare-names.ts'
import { plural } from '../../../base/format.ts'
import { comparePartitions, type TopicPartition } from '../../../client/topic-partition.ts'
import { shows } from '../../output/display.ts'
import { jsonLine } from '../../output/json.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { type Cell, sheetOf } from '../../output/sheet.ts'
import type { Machine } from '../../run/machine.ts'
import { formatHost } from './cells.ts'
import { remark, type Show } from './shared.ts'
import { jsonState } from './states.ts'
import type { GroupView, MemberView } from './view.ts'

/** `--describe --members`. */
export async function showMembers(
  groups: readonly GroupView[],
  { verbose, form, machine }: Show,
): Promise<void> {
  const { stdout } = machine
  if (form === 'json') {
    stdout.write(jsonLine(groups.map((group) => ({ ...jsonState(group), members: group.members }))))
    return
  }
  for (const group of groups) {
    remark(group, machine)
    if (form === 'plain') stdout.write(plainMembers(group, { verbose }))
    // `remark` has already said that the group has no members.
    else if (group.members.length > 0) stdout.write(await membersTable(group, { verbose, machine }))
  }
}

/** Kafka's table of members. It has a header even when the group is empty. */
export function plainMembers(view: GroupView, { verbose }: { verbose: boolean }): string {
  const { group, members } = view
  const hasInstances = members.some(({ instanceId }) => instanceId !== null)
  const isMixed =
    members.some(({ upgraded }) => upgraded === false) &&
    members.some(({ upgraded }) => upgraded !== null)
  const lines = plainLines(members, [
    ['GROUP', { min: 15 }, () => group],
    ['CONSUMER-ID', { min: 15 }, ({ consumerId }) => consumerId],
    hasInstances && ['GROUP-INSTANCE-ID', { min: 17 }, ({ instanceId }) => instanceId ?? ''],
    ['HOST', { min: 15 }, ({ host }) => host],
    ['CLIENT-ID', { min: 15 }, ({ clientId }) => clientId],
    ['#PARTITIONS', 15, ({ assignment }) => assignment.length],
    verbose && ['CURRENT-EPOCH', 15, ({ epoch }) => epoch],
    verbose && ['CURRENT-ASSIGNMENT', { min: 20 }, (each) => assignmentText(each.assignment)],
    verbose && ['TARGET-EPOCH', 15, () => view.targetAssignmentEpoch],
    verbose && ['TARGET-ASSIGNMENT', { min: 20 }, ({ target }) => assignmentText(target ?? [])],
    verbose && isMixed && ['UPGRADED', 0, ({ upgraded }) => upgraded],
    // Kafka's tool ends each line with a blank.
    !verbose && ['', 0, () => ''],
  ])
  return `\n${lines.join('\n')}\n`
}

/** For example `t1:0,1;t2:3`. */
export function assignmentText(partitions: readonly TopicPartition[]): string {
  if (partitions.length === 0) return '-'
  const byTopic = new Map<string, number[]>()
  for (const { topic, partition } of [...partitions].sort(comparePartitions)) {
    byTopic.set(topic, [...(byTopic.get(topic) ?? []), partition])
  }
  return [...byTopic].map(([topic, numbers]) => `${topic}:${numbers}`).join(';')
}

interface MembersOptions {
  readonly verbose: boolean
  readonly machine: Machine
  /** The lag of each member by its ID, in the order in which to list them. */
  readonly lags?: ReadonlyMap<string | null, Cell> | undefined
}

/** The members and their partitions, as a table for a terminal. */
export async function membersTable(
  { group, members, targetAssignmentEpoch }: GroupView,
  { verbose, machine, lags }: MembersOptions,
): Promise<string> {
  const { formatTable } = await import('../../output/table.ts')
  const hasInstances = members.some(({ instanceId }) => instanceId !== null)
  const isLaidOut = shows('layout', machine)
  const ranks = new Map([...(lags?.keys() ?? [])].map((id, rank) => [id, rank]))
  const rank = ({ consumerId }: MemberView) => ranks.get(consumerId) ?? -1
  const sorted = isLaidOut
    ? members.toSorted((a, b) => rank(a) - rank(b) || compareNames(a.consumerId, b.consumerId))
    : members
  // A member's ID usually begins with its client ID.
  const hasClients =
    !isLaidOut || members.some(({ consumerId, clientId }) => !consumerId.startsWith(clientId))
  const sheet = sheetOf(
    sorted,
    [
      ['CONSUMER', 'left', ({ consumerId }) => consumerId],
      hasInstances && ['INSTANCE', 'left', ({ instanceId }) => instanceId],
      ['HOST', 'left', ({ host }) => formatHost(host, machine)],
      hasClients && ['CLIENT', 'left', ({ clientId }) => clientId],
      ['PARTITIONS', 'right', ({ assignment }) => assignment.length],
      lags !== undefined && ['LAG', 'right', ({ consumerId }) => lags.get(consumerId) ?? '?'],
      verbose && ['EPOCH', 'right', ({ epoch }) => epoch],
      verbose && ['ASSIGNED', 'left', ({ assignment }) => assignmentText(assignment)],
      verbose && ['TARGET EPOCH', 'right', () => targetAssignmentEpoch],
      verbose && ['TARGET', 'left', ({ target }) => assignmentText(target ?? [])],
    ],
    { title: { name: group, details: plural(members.length, 'member') } },
  )
  return formatTable(sheet, machine)
}
