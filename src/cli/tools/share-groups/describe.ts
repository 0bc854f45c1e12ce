import {
  describeShareGroups,
  type ShareOffset,
  shareGroupOffsets,
} from '../../../client/admin/share-groups.ts'
import { knowTopics } from '../../../client/know-topics.ts'
import { comparePartitions, type TopicPartition } from '../../../client/topic-partition.ts'
import { explainLeaderless } from '../../../client/unavailable.ts'
import { executionError, runtimeError } from '../../../compat/exceptions.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { formatCount, toLagCell } from '../../groups/describe/cells.ts'
import { assignmentText, membersTable } from '../../groups/describe/members.ts'
import { remark, type Show } from '../../groups/describe/shared.ts'
import { jsonState, statesTable } from '../../groups/describe/states.ts'
import type { GroupView } from '../../groups/describe/view.ts'
import { selectGroups } from '../../groups/list-by-type.ts'
import { type Admin, describeInOrder, type Run } from '../../groups/requests.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { sheetOf } from '../../output/sheet.ts'

/** `--describe`: prints offsets, members or state, one group after the other. */
export async function describe(run: Run): Promise<undefined> {
  const { options, admin, machine } = run
  const groups = await describeInOrder(admin, await selectGroups(run), describeShareGroups)
  const how = {
    verbose: options.has('verbose'),
    form: chosenForm(options, machine),
    machine,
  }
  if (options.has('members')) await showMembers(groups, how)
  else if (options.has('state')) await showStates(groups, how)
  else await showOffsets(await readOffsets(admin, groups), how)
}

async function showMembers(
  groups: readonly GroupView[],
  { verbose, form, machine }: Show,
): Promise<void> {
  const { stdout } = machine
  if (form === 'json') {
    stdout.write(jsonLine(groups.map((group) => ({ ...jsonState(group), members: group.members }))))
    return
  }
  for (const group of groups) {
    remark(group, machine, 'Share')
    if (group.members.length === 0) continue
    stdout.write(
      form === 'plain'
        ? plainMembers(group, { verbose })
        : await membersTable(group, { verbose, machine }),
    )
  }
}

function plainMembers({ group, members }: GroupView, { verbose }: { verbose: boolean }): string {
  const sorted = [...members].sort((a, b) => (a.consumerId < b.consumerId ? -1 : 1))
  const text = (assignment: readonly TopicPartition[]) =>
    assignment.length === 0 ? '' : assignmentText(assignment)
  const lines = plainLines(sorted, [
    ['GROUP', { min: 15 }, () => group],
    ['CONSUMER-ID', { min: 15 }, ({ consumerId }) => consumerId],
    ['HOST', { min: 15 }, ({ host }) => host],
    ['CLIENT-ID', { min: 15 }, ({ clientId }) => clientId],
    ['#PARTITIONS', 12, ({ assignment }) => assignment.length],
    verbose && ['MEMBER-EPOCH', 13, ({ epoch }) => epoch],
    ['ASSIGNMENT', 0, ({ assignment }) => text(assignment)],
  ])
  return `\n${lines.join('\n')}\n`
}

async function showStates(
  groups: readonly GroupView[],
  { verbose, form, machine }: Show,
): Promise<void> {
  const { stdout } = machine
  if (form === 'json') return stdout.write(jsonLine(groups.map(jsonState)))
  if (form === 'table') return stdout.write(await statesTable(groups, { verbose, machine }))
  for (const group of groups) {
    remark(group, machine, 'Share')
    stdout.write(plainState(group, { verbose }))
  }
}

function plainState(view: GroupView, { verbose }: { verbose: boolean }): string {
  const { host, port, id } = view.coordinator
  const lines = plainLines(
    [view],
    [
      ['GROUP', { min: 15 }, ({ group }) => group],
      ['COORDINATOR (ID)', { min: 25 }, () => `${host}:${port}  (${id})`],
      ['STATE', 15, ({ state }) => state],
      verbose && ['GROUP-EPOCH', 12, ({ groupEpoch }) => groupEpoch],
      verbose && ['ASSIGNMENT-EPOCH', 17, (each) => each.targetAssignmentEpoch],
      ['#MEMBERS', 0, ({ members }) => members.length],
    ],
  )
  return `\n${lines.join('\n')}\n`
}

type Offsets = ReadonlyMap<GroupView, readonly ShareOffset[]>

async function readOffsets(
  { cluster, timeoutMs, acceptGap }: Admin,
  groups: readonly GroupView[],
): Promise<Offsets> {
  const ids = groups.map(({ group }) => group)
  const results = await shareGroupOffsets(cluster, ids, { timeoutMs, keepsFailed: true })
  const failed = [...results].flatMap(([group, result]) =>
    result.ok
      ? result.value
          .filter(({ hasFailed }) => hasFailed)
          .map(({ topic, partition }) => ({ group, topic, partition }))
      : [],
  )
  if (failed.length > 0 && !cluster.settings.imitatesKafka) await knowTopics({ cluster }, failed)
  for (const at of failed) {
    const unread = new KafkaError('NETWORK_EXCEPTION', "the group's coordinator couldn't read it")
    acceptGap?.(at, explainLeaderless(cluster.cache, at) ?? unread)
  }
  return new Map(
    groups.map((group) => {
      const result = results.get(group.group)!
      if (!result.ok) throw runtimeError(executionError(result.error))
      return [group, result.value.filter(({ hasFailed }) => !hasFailed).sort(comparePartitions)]
    }),
  )
}

async function showOffsets(offsets: Offsets, { verbose, form, machine }: Show): Promise<void> {
  const { stdout } = machine
  if (form === 'json') {
    stdout.write(jsonLine([...offsets].map(([group, rows]) => jsonOffsets(group, rows))))
    return
  }
  for (const [{ group }, rows] of offsets) {
    if (rows.length === 0) stdout.write(`\nShare group '${group}' has no offset information.\n`)
    else if (form === 'plain') stdout.write(plainOffsets(group, rows, { verbose }))
    else stdout.write(await offsetsTable(group, rows, machine))
  }
}

/** The JSON output that docs/reference/json-output.md documents. */
function jsonOffsets({ group, state }: GroupView, partitions: readonly ShareOffset[]) {
  return { group, state, totalLag: totalOf(partitions), partitions }
}

const totalOf = (rows: readonly ShareOffset[]): bigint =>
  rows.reduce((sum, { lag }) => sum + (lag ?? 0n), 0n)

function plainOffsets(
  group: string,
  rows: readonly ShareOffset[],
  { verbose }: { verbose: boolean },
): string {
  const lines = plainLines(rows, [
    ['GROUP', { min: 15 }, () => group],
    ['TOPIC', { min: 15 }, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partition],
    verbose && ['LEADER-EPOCH', 13, ({ leaderEpoch }) => leaderEpoch],
    ['START-OFFSET', 13, ({ startOffset }) => startOffset],
    ['LAG', 0, ({ lag }) => lag],
  ])
  return `\n${lines.join('\n')}\n`
}

/** First the total lag, then each partition. */
async function offsetsTable(
  group: string,
  rows: readonly ShareOffset[],
  machine: Show['machine'],
): Promise<string> {
  const { formatTable } = await import('../../output/table.ts')
  const untouched = rows.filter(({ startOffset }) => startOffset === null).length
  const parts = untouched === 1 ? 'one partition' : `${untouched} partitions`
  const rest = untouched === 0 ? '' : `, and unknown in ${parts} without an acknowledgement`
  const sheet = sheetOf(
    rows,
    [
      ['TOPIC', 'heading', ({ topic }) => topic],
      ['PARTITION', 'right', ({ partition }) => partition],
      ['START', 'right', ({ startOffset }) => startOffset],
      ['LAG', 'count', ({ lag }) => (lag === null ? null : toLagCell(lag))],
    ],
    { title: { name: group, details: `lag ${formatCount(totalOf(rows), machine)}${rest}` } },
  )
  return formatTable(sheet, machine)
}
