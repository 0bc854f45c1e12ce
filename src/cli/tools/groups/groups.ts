import { widestOf } from '../../../base/widest.ts'
import { type GroupListing, listGroups, readsTopics } from '../../../client/admin/list-groups.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { exceptionOf, executionError, illegalArgument } from '../../../compat/exceptions.ts'
import { groupsInOrder } from '../../../compat/java/group-order.ts'
import { left } from '../../../compat/java/text.ts'
import { type ToolError, usageError } from '../../../compat/tool-error.ts'
import { mayHideNames } from '../../../inspect/hidden.ts'
import { runReport } from '../../connect/report.ts'
import { groupStates, noVisibleGroups, parseNames } from '../../groups/list.ts'
import { refuseTogether } from '../../options/checks.ts'
import type { Options } from '../../options/options.ts'
import { isScreen } from '../../output/form.ts'
import type { Gaps } from '../../output/gaps.ts'
import { reportMissing } from '../../output/gaps.ts'
import { type Shown, show } from '../../output/show.ts'
import { adminTool, type Run } from '../../run/admin-tool.ts'
import type { Machine } from '../../run/machine.ts'
import { executionFailure, traced, withHelp } from '../../run/reports.ts'
import type { GroupsOption } from './declaration.ts'
import { groupsDeclaration } from './declaration.ts'

export const tool = adminTool(groupsDeclaration, {
  check(options, { needsServer }) {
    if (needsServer) throw usageError('Missing required option(s) [bootstrap-server]')
    if (!options.has('list')) {
      throw usageError('Command must include exactly one action: --list.')
    }
    const isOfKind = filterOf(options)
    const stateText = options.text('state') ?? ''
    const states = parseNames(
      stateText,
      allStates,
      `Invalid state list '${stateText}'. Valid states are: `,
    )
    const isInState = ({ state }: GroupListing) => states.length === 0 || states.includes(state!)
    const filter: Filter = (group) => isOfKind(group) && isInState(group)
    return { filter, showsState: options.has('state') }
  },
  act: (run) =>
    runReport(run.cluster, async () => {
      await list(run, run.wanted)
      // The state of the cluster explains the gaps, so it comes after them.
      return reportMissing(run.machine, run.presentation.name, run.gaps.missing.splice(0))
    }),
  failure,
  parserFailure: withHelp,
})

async function list(
  { options, cluster, form, machine, gaps }: Run<GroupsOption>,
  { filter, showsState }: { filter: Filter; showsState: boolean },
): Promise<void> {
  const found = await listMatching(cluster, filter, gaps)
  const isComplete = gaps.missing.length === 0
  if (found.length === 0 && isComplete && isScreen(form, machine) && mayHideNames(cluster))
    return machine.stdout.write(noVisibleGroups)
  if ((found.length === 0 && isComplete) || !isScreen(form, machine))
    return show(shown(found, showsState), { form, machine })
  const [{ formatGroupList }, { listed }] = await Promise.all([
    import('../../groups/list-table.ts'),
    import('../../groups/requests.ts'),
  ])
  const how = {
    cluster,
    isFolded: !showsState,
    isComplete,
    otherProtocols: new Set(found.flatMap((group) => (readsTopics(group) ? [] : group.groupId))),
  }
  machine.stdout.write(await formatGroupList(found.map(listed), how, { options, machine }))
}

// Errors in the command line are printed as exceptions. Errors of the cluster are printed as a line
// on stdout and a log event.
const beforehand = /^(joptsimple|java\.nio\.file|java\.io|java\.lang\.IllegalArgumentException)/

function failure(error: unknown, { clock }: Machine): ToolError {
  if (beforehand.test(exceptionOf(error))) return traced(error)
  const logger = 'org.apache.kafka.tools.GroupsCommand'
  return executionFailure(error, { what: 'groups', logger, clock })
}

type Filter = (group: GroupListing) => boolean

/** Streams groups add a state to those of consumer groups. */
const allStates = [...groupStates, 'NotReady']
const types = ['classic', 'consumer', 'share', 'streams']
const typeOf = ({ type }: GroupListing) => (type ?? 'classic').toLowerCase()

/** As in Kafka's tool, empty if the broker does not report the type. */
const typeText = ({ type }: GroupListing) =>
  type === null ? '' : `${type.charAt(0).toUpperCase()}${type.slice(1).toLowerCase()}`

function filterOf(options: Options<GroupsOption>): Filter {
  const wanted = options.text('group-type')?.toLowerCase()
  if (wanted !== undefined && !types.includes(wanted)) {
    throw illegalArgument('--group-type must be a valid group type.')
  }
  refuseTogether(options, 'consumer', ['group-type', 'protocol', 'share', 'streams'])
  refuseTogether(options, 'share', ['consumer', 'group-type', 'protocol', 'streams'])
  refuseTogether(options, 'streams', ['consumer', 'group-type', 'protocol', 'share'])
  const protocol = options.text('protocol')
  if (options.has('consumer')) return isOfConsumers
  if (options.has('share')) return (group) => typeOf(group) === 'share'
  if (options.has('streams')) return (group) => typeOf(group) === 'streams'
  return (group) =>
    (wanted === undefined || typeOf(group) === wanted) &&
    (protocol === undefined || group.protocolType === protocol)
}

function isOfConsumers(group: GroupListing): boolean {
  const isSimple = typeOf(group) === 'classic' && ['', 'consumer'].includes(group.protocolType)
  return isSimple || typeOf(group) === 'consumer'
}

async function listMatching(cluster: Cluster, filter: Filter, gaps: Gaps): Promise<GroupListing[]> {
  const { groups, errors } = await listGroups(cluster)
  for (const error of errors) gaps.add({ part: 'some groups' }, error, executionError)
  return groupsInOrder(groups).filter(filter)
}

const widthMin = 20

function shown(found: readonly GroupListing[], showsState: boolean): Shown {
  const head = ['GROUP', 'TYPE', 'PROTOCOL', ...(showsState ? ['STATE'] : [])]
  const rows = found.map((group) =>
    [group.groupId, typeText(group), group.protocolType, group.state ?? 'Unknown'].slice(
      0,
      head.length,
    ),
  )
  return {
    json: () => rows.map(([group, type, protocol, state]) => ({ group, type, protocol, state })),
    plain: () => {
      const width = widestOf(rows.flat(), widthMin)
      const line = (cells: readonly string[]) => cells.map((cell) => left(cell, width)).join(' ')
      return [`${line(head)}\n`, ...rows.map((row) => `${line(row)} \n`)].join('')
    },
    none: 'No matching groups.\n',
    table: () => ({ head, rows, shapes: head.map(() => 'left' as const) }),
  }
}
