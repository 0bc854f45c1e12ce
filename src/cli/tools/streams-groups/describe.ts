import { terminalText } from '../../../base/terminal-text.ts'
import type {
  StreamsGroupDescription as Group,
  StreamsMember,
} from '../../../client/admin/streams-groups.ts'
import { addressOf, addressText } from '../../../client/bootstrap.ts'
import type { Show } from '../../groups/describe/shared.ts'
import { selectGroups } from '../../groups/list-by-type.ts'
import type { Run } from '../../groups/requests.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { sheetOf } from '../../output/sheet.ts'
import { offsetsView } from './offsets.ts'
import { describeGroup } from './requests.ts'
import type { View } from './view.ts'

/** `--describe`: prints offsets, members or state, one group after the other. */
export async function describe(run: Run): Promise<number> {
  const { options, admin, machine } = run
  if (options.has('topology')) return (await import('./topology.ts')).describeTopologies(run)
  const how = { verbose: options.has('verbose'), form: chosenForm(options, machine), machine }
  const objects: object[] = []
  for (const groupId of await selectGroups(run, 'streams')) {
    const group = await describeGroup(admin, groupId)
    let view: View
    if (options.has('members')) view = membersView(group, how)
    else if (options.has('state')) view = stateView(group, how)
    else view = await offsetsView(group, admin, how)
    if (how.form === 'json') objects.push({ group: groupId, state: group.state, ...view.json() })
    else machine.stdout.write(how.form === 'plain' ? view.plain() : await view.table())
  }
  if (how.form === 'json') machine.stdout.write(jsonLine(objects))
  return 0
}

function stateView(group: Group, { verbose, machine }: Show): View {
  const { groupId, state, members, groupEpoch, targetAssignmentEpoch, topologyEpoch } = group
  const { id, host, port } = group.coordinator
  return {
    json: () => ({
      coordinator: { id, host, port },
      groupEpoch,
      targetAssignmentEpoch,
      topologyEpoch,
      memberCount: members.length,
    }),
    plain() {
      const lines = plainLines(
        [group],
        [
          ['GROUP', { min: 15 }, () => groupId],
          ['COORDINATOR (ID)', { min: 25 }, () => `${host}:${port} (${id})`],
          ['STATE', 25, () => state],
          verbose && ['GROUP-EPOCH', 15, () => groupEpoch],
          verbose && ['TARGET-ASSIGNMENT-EPOCH', 25, () => targetAssignmentEpoch],
          ['#MEMBERS', 0, () => members.length],
        ],
      )
      const remark = state === 'Empty' ? `\nError: ${noMembers(group)}\n` : ''
      return `${remark}${lines.join('\n')}\n`
    },
    async table() {
      const { formatTable } = await import('../../output/table.ts')
      const sheet = sheetOf(
        [group],
        [
          ['GROUP', 'left', () => terminalText(groupId)],
          ['COORDINATOR', 'left', () => `${addressText(addressOf(host, port))} (${id})`],
          ['STATE', 'left', () => state],
          verbose && ['EPOCH', 'right', () => groupEpoch],
          verbose && ['TARGET EPOCH', 'right', () => targetAssignmentEpoch],
          ['MEMBERS', 'right', () => members.length],
        ],
      )
      return formatTable(sheet, machine) + (state === 'NotReady' ? notReady : '')
    },
  }
}

const notReady = 'A topic of the application is missing, or has a wrong number of partitions.\n'

const noMembers = ({ groupId }: Group) => `Streams group '${groupId}' has no active members.`

type Assignment = StreamsMember['assignment']
type Tasks = Assignment['activeTasks']

function membersView(group: Group, { verbose, machine }: Show): View {
  const { members } = group
  return {
    json: () => ({
      members: members.map((member) => ({
        memberId: member.memberId,
        processId: member.processId,
        clientId: member.clientId,
        host: member.clientHost,
        epoch: member.memberEpoch,
        assignment: member.assignment,
        target: member.targetAssignment,
      })),
    }),
    plain: () => (members.length === 0 ? '' : plainMembers(group, { verbose })),
    async table() {
      if (members.length === 0) return `${terminalText(noMembers(group))}\n`
      const { formatTable } = await import('../../output/table.ts')
      const hasStandbys = members.some(({ assignment }) => assignment.standbyTasks.length > 0)
      const sheet = sheetOf(members, [
        ['CLIENT', 'left', ({ clientId }) => terminalText(clientId)],
        verbose && ['MEMBER', 'left', ({ memberId }) => terminalText(memberId)],
        verbose && ['EPOCH', 'right', ({ memberEpoch }) => memberEpoch],
        ['TASKS', 'prose', ({ assignment }) => taskNames(assignment.activeTasks)],
        hasStandbys && ['STANDBY', 'prose', ({ assignment }) => taskNames(assignment.standbyTasks)],
        verbose && ['TARGET', 'prose', (each) => taskNames(each.targetAssignment.activeTasks)],
      ])
      const title = { name: terminalText(group.groupId), details: group.state }
      return formatTable({ ...sheet, title }, machine)
    },
  }
}

/** The names that Kafka Streams has in its log and its state directory, such as `0_1`. */
function taskNames(tasks: Tasks): string {
  const names = tasks.flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => `${subtopologyId}_${partition}`),
  )
  return terminalText(names.join(' ')) || '-'
}

function plainMembers(group: Group, { verbose }: { verbose: boolean }): string {
  const lines = plainLines(group.members, [
    ['GROUP', { min: 15 }, () => group.groupId],
    verbose && ['TARGET-ASSIGNMENT-EPOCH', 25, () => group.targetAssignmentEpoch],
    verbose && ['TOPOLOGY-EPOCH', 14, () => group.topologyEpoch],
    ['MEMBER', { min: 15 }, ({ memberId }) => memberId],
    verbose && ['MEMBER-PROTOCOL', 15, ({ isClassic }) => (isClassic ? 'classic' : 'streams')],
    verbose && ['MEMBER-EPOCH', 15, ({ memberEpoch }) => memberEpoch],
    ['PROCESS', { min: 15 }, ({ processId }) => processId],
    ['CLIENT-ID', { min: 15 }, ({ clientId }) => clientId],
    [
      'ASSIGNMENTS',
      0,
      ({ assignment, targetAssignment }) =>
        plainAssignment(assignment) + (verbose ? plainAssignment(targetAssignment, 'TARGET-') : ''),
    ],
  ])
  return `${lines.join('\n')}\n`
}

function plainAssignment({ activeTasks, standbyTasks, warmupTasks }: Assignment, lead = '') {
  const text = (kind: string, tasks: Tasks) => {
    const each = tasks.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions}]; `)
    return tasks.length === 0 ? '' : `${lead}${kind}: ${each.join('')}`
  }
  return text('ACTIVE', activeTasks) + text('STANDBY', standbyTasks) + text('WARMUP', warmupTasks)
}
