import { addressOf, addressText } from '../../../client/bootstrap.ts'
import { jsonLine } from '../../output/json.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { sheetOf } from '../../output/sheet.ts'
import type { Machine } from '../../run/machine.ts'
import { remark, type Show } from './shared.ts'
import type { GroupView } from './view.ts'

/** `--describe --state`. */
export async function showStates(
  groups: readonly GroupView[],
  { verbose, form, machine }: Show,
): Promise<void> {
  const { stdout } = machine
  if (form === 'json') {
    stdout.write(jsonLine(groups.map(jsonState)))
    return
  }
  if (form === 'table') {
    const there = groups.filter(({ state }) => state !== 'Dead')
    for (const group of groups) if (group.state === 'Dead') remark(group, machine)
    if (there.length > 0) stdout.write(await statesTable(there, { verbose, machine }))
    return
  }
  for (const group of groups) {
    remark(group, machine)
    if (group.state !== 'Dead') stdout.write(plainState(group, { verbose }))
  }
}

export function jsonState(group: GroupView) {
  const { coordinator, strategy, state, groupEpoch, targetAssignmentEpoch, members } = group
  return {
    group: group.group,
    state,
    coordinator: { id: coordinator.id, host: coordinator.host, port: coordinator.port },
    assignmentStrategy: strategy === '' ? null : strategy,
    groupEpoch,
    targetAssignmentEpoch,
    memberCount: members.length,
  }
}

/** Kafka's table for `--state`, which has one row. */
export function plainState(view: GroupView, { verbose }: { verbose: boolean }): string {
  const { host, port, id } = view.coordinator
  const lines = plainLines(
    [view],
    [
      ['GROUP', { min: 15 }, ({ group }) => group],
      ['COORDINATOR (ID)', { min: 25 }, () => `${host}:${port}  (${id})`],
      ['ASSIGNMENT-STRATEGY', 20, ({ strategy }) => strategy || '-'],
      ['STATE', 20, ({ state }) => state],
      verbose && ['GROUP-EPOCH', 15, ({ groupEpoch }) => groupEpoch],
      verbose && ['TARGET-ASSIGNMENT-EPOCH', 25, (each) => each.targetAssignmentEpoch],
      ['#MEMBERS', 0, ({ members }) => members.length],
    ],
  )
  return `\n${lines.join('\n')}\n`
}

/** The states as a table for a terminal, with one row for each group. */
export async function statesTable(
  groups: readonly GroupView[],
  { verbose, machine }: { verbose: boolean; machine: Machine },
): Promise<string> {
  const { formatTable } = await import('../../output/table.ts')
  const addressOfGroup = ({ coordinator: { host, port, id } }: GroupView) =>
    `${addressText(addressOf(host, port))} (${id})`
  const sheet = sheetOf(groups, [
    ['GROUP', 'left', ({ group }) => group],
    ['COORDINATOR', 'left', addressOfGroup],
    ['STRATEGY', 'left', ({ strategy }) => strategy || '-'],
    ['STATE', 'left', ({ state }) => state],
    verbose && ['EPOCH', 'right', ({ groupEpoch }) => groupEpoch ?? '-'],
    verbose && ['TARGET EPOCH', 'right', (each) => each.targetAssignmentEpoch ?? '-'],
    ['MEMBERS', 'right', ({ members }) => members.length],
  ])
  return formatTable(sheet, machine)
}
