import { widestOf } from '../../base/widest.ts'
import { left } from '../../compat/java/text.ts'
import { chosenForm, isScreen } from '../output/form.ts'
import { show } from '../output/show.ts'
import { parseNames } from './list.ts'
import { type Admin, type ListedGroup, listed, listInOrder, type Run } from './requests.ts'

/** The tools for share groups and for streams groups list them in the same way. */
export type GroupType = 'share' | 'streams'

const statesOf = {
  share: ['Dead', 'Empty', 'Stable'],
  streams: ['Assigning', 'Dead', 'Empty', 'NotReady', 'Reconciling', 'Stable'],
} as const

/** `--list`. */
export async function list(
  { options, admin, machine }: Run,
  type: GroupType = 'share',
): Promise<undefined> {
  const text = options.text('state')
  const fault = `Invalid state list '${text}'. Valid states are: `
  const wanted = text === undefined ? [] : parseNames(text, statesOf[type], fault)
  const hasStates = options.has('state')
  const groups = await listGroupsOf(admin, type, hasStates ? wanted : null)
  const form = chosenForm(options, machine)
  const isComplete = !admin.gaps?.missing.length
  if ((groups.length > 0 || !isComplete) && isScreen(form, machine)) {
    const { formatGroupList } = await import('./list-table.ts')
    const how = { cluster: admin.cluster, isFolded: false, isComplete }
    machine.stdout.write(await formatGroupList(groups, how, { options, machine }))
    return
  }
  await show(
    {
      json: () => groups,
      plain: () =>
        hasStates ? plainStates(groups) : groups.map(({ group }) => `${group}\n`).join(''),
      none: 'No matching groups.\n',
      table: () => ({
        head: ['GROUP', 'STATE'],
        rows: groups.map(({ group, state }) => [group, state]),
        shapes: ['left', 'left'],
      }),
    },
    { form, machine },
  )
}

/** Null for the groups in all states. */
export async function listGroupsOf(
  admin: Admin,
  type: GroupType,
  states: readonly string[] | null = null,
): Promise<ListedGroup[]> {
  // Brokers know this state by another name in filters.
  const more = states?.includes('NotReady') ? ['not_ready'] : []
  const filter = { types: [type], states: [...(states ?? []), ...more] }
  return (await listInOrder(admin, filter, { isFiltered: states !== null })).map(listed)
}

const groupWidthMin = 15

function plainStates(groups: readonly ListedGroup[]): string {
  const width = widestOf(
    groups.map(({ group }) => group),
    groupWidthMin,
  )
  return [{ group: 'GROUP', state: 'STATE' }, ...groups]
    .map(({ group, state }) => `${left(group, width)} ${state}\n`)
    .join('')
}

/** The ids in `--group`, or the ids of all groups. */
export async function selectGroups(
  { options, admin }: Run,
  type: GroupType = 'share',
): Promise<readonly string[]> {
  if (!options.has('all-groups')) return options.all('group')
  return (await listGroupsOf(admin, type)).map(({ group }) => group)
}
