import { widestOf } from '../../base/widest.ts'
import { illegalArgument } from '../../compat/exceptions.ts'
import { javaSplit, left } from '../../compat/java/text.ts'
import { hiddenHedge, mayHideNames } from '../../inspect/hidden.ts'
import { isLeftoverGroup } from '../../inspect/tool-groups.ts'
import { chosenForm, isScreen } from '../output/form.ts'
import { jsonLine } from '../output/json.ts'
import { type Shown, show } from '../output/show.ts'
import { type ListedGroup, listConsumerGroups, type Run } from './requests.ts'

export const noVisibleGroups = `No matching groups, ${hiddenHedge}.\n`

/** `--list`. */
export async function list({ options, admin, machine }: Run): Promise<undefined> {
  const form = chosenForm(options, machine)
  const [typeText, stateText] = [options.text('type'), options.text('state')]
  const filter = {
    types: typeText === undefined ? [] : parseTypes(typeText),
    states: stateText === undefined ? [] : parseStates(stateText),
  }
  const isFiltered = options.has('type') || options.has('state')
  const groups = await listConsumerGroups(admin, isFiltered ? filter : null)
  const columns = { type: options.has('type'), state: options.has('state') }
  const isComplete = !admin.gaps?.missing.length
  if (form === 'json') machine.stdout.write(jsonLine(groups))
  else if (form === 'plain') machine.stdout.write(plainList(groups, columns))
  else if ((groups.length > 0 || !isComplete) && isScreen(form, machine)) {
    const { formatGroupList } = await import('./list-table.ts')
    const how = {
      cluster: admin.cluster,
      isFolded: !isFiltered,
      isComplete,
      showsType: columns.type,
    }
    machine.stdout.write(await formatGroupList(groups, how, { options, machine }))
  } else if (groups.length > 0 && !isFiltered) machine.stdout.write(foldedList(groups))
  else if (isScreen(form, machine) && mayHideNames(admin.cluster))
    machine.stdout.write(noVisibleGroups)
  else await show(shownList(groups, columns), { form, machine })
}

/** Each `console-consumer` without `--group` leaves an empty group. A person gets their number. */
function foldedList(groups: readonly ListedGroup[]): string {
  const shown = groups.filter(({ group, state }) => !isLeftoverGroup(group, state))
  const count = groups.length - shown.length
  const rest = `(${count} empty ${count === 1 ? 'group' : 'groups'} of console-consumer; --state lists all)\n`
  return plainList(shown, { type: false, state: false }) + (count === 0 ? '' : rest)
}

export const groupStates = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
] as const

export const groupTypes = ['Classic', 'Consumer'] as const

/** Parses `--state stable,empty`. Upper and lower case do not matter. */
export function parseStates(text: string): string[] {
  return parseNames(text, groupStates, `Invalid state list '${text}'. Valid states are: `)
}

export function parseTypes(text: string): string[] {
  return parseNames(text, groupTypes, `Invalid types list '${text}'. Valid types are: `)
}

/** Parses names that are separated by commas. Throws the fault, followed by the valid names. */
export function parseNames(text: string, valid: readonly string[], fault: string): string[] {
  if (text === '') return []
  return javaSplit(text, ',').map((each) => {
    const name = valid.find((one) => one.toLowerCase() === each.trim().toLowerCase())
    if (name === undefined) throw illegalArgument(fault + valid.join(', '))
    return name
  })
}

export type ListColumns = { readonly type: boolean; readonly state: boolean }

const groupWidthMin = 15
const groupGap = 10

/** The output of Kafka's tool: group names, or a table if `--type` or `--state` is given. */
export function plainList(groups: readonly ListedGroup[], { type, state }: ListColumns): string {
  if (!type && !state) return groups.map(({ group }) => `${group}\n`).join('')
  const names = groups.map(({ group }) => group)
  const width = widestOf(names, groupWidthMin) + groupGap
  const header = { group: 'GROUP', type: 'TYPE', state: 'STATE' }
  return [header, ...groups]
    .map((row) => {
      const cells = [...(type ? [row.type] : []), ...(state ? [row.state] : [])]
      return `${left(row.group, width)}${cells.map((cell) => ` ${left(cell, 20)}`).join('')}\n`
    })
    .join('')
}

/** The same list in all output formats. */
export function shownList(groups: readonly ListedGroup[], { type, state }: ListColumns): Shown {
  return {
    json: () => groups,
    plain: () => plainList(groups, { type, state }),
    none: 'No matching groups.\n',
    table: () => ({
      head: ['GROUP', ...(type ? ['TYPE'] : []), ...(state ? ['STATE'] : [])],
      rows: groups.map((each) => [
        each.group,
        ...(type ? [each.type] : []),
        ...(state ? [each.state] : []),
      ]),
      shapes: ['left', 'left', 'left'],
    }),
  }
}
