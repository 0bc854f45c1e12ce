import { compareNames } from '../../base/compare-names.ts'
import { describeMissingNames } from '../../base/missing-name.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { deleteGroups as requestDeletion } from '../../client/admin/group-offsets.ts'
import { illegalArgument, javaError, javaText } from '../../compat/exceptions.ts'
import { ToolError } from '../../compat/tool-error.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { javaHashMapOrder } from '../../protocol/java-hash-map.ts'
import { warnAboutData } from '../output/data-warning.ts'
import { chosenForm, isScreen } from '../output/form.ts'
import { jsonLine } from '../output/json.ts'
import { announce } from '../output/messages.ts'
import { failureCode } from '../run/invocation.ts'
import { commandName } from '../run/machine.ts'
import { follows } from '../run/own-command-rules.ts'
import { explainRefusal, listGroupNames } from './failures.ts'
import { type GroupType, listGroupsOf } from './list-by-type.ts'
import { type Admin, type ListedGroup, type Run, selectGroups } from './requests.ts'

export type Deletion = {
  readonly group: string
  /** The text of `error` for the output format. Null if the group was deleted. */
  readonly fault: string | null
  readonly error?: unknown
}

/** `--delete`. */
export async function deleteGroups(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const describe = chosenForm(options, machine) === 'table' ? describeError : javaText
  if (follows('requireEveryName', machine)) await requireGroups(admin, options.all('group'))
  const deletions = await deleteAll(admin, await selectGroups(run), describe)
  await printDeletions('consumer', deletions, run)
  return deletions.some(({ fault }) => fault !== null) ? failureCode({ options, machine }) : 0
}

/**
 * In `groups delete orders from billing`, not every word is a name. A list of groups leaves out the
 * denied and the unreachable ones, so this asks for each. A single name needs no check in advance.
 */
async function requireGroups(
  { cluster, timeoutMs }: Admin,
  groupIds: readonly string[],
): Promise<void> {
  const names = [...new Set(groupIds)]
  if (names.length < 2) return
  const { describeAnyGroups, hasDeniedTopic, isMissing } = await import(
    '../../client/admin/any-groups.ts'
  )
  const results = await describeAnyGroups(cluster, names, { timeoutMs, allowsAnyProtocol: true })
  const refuse = (sentence: string) =>
    new ToolError(terminalText(sentence), { hint: 'Nothing was deleted.' })
  const missing = names.filter((name) => isMissing(results.get(name)))
  if (missing.length > 0)
    throw refuse(describeMissingNames('group', missing, await listGroupNames(cluster)))
  for (const [name, result] of results)
    if (!result.ok && !hasDeniedTopic(result))
      throw refuse(`can't look up group ${name}: ${describeError(result.error)}`)
}

/** `kind` is such as `consumer`. */
export async function printDeletions(
  kind: string,
  deletions: readonly Deletion[],
  run: Run,
): Promise<void> {
  const { options, machine } = run
  const form = chosenForm(options, machine)
  if (form === 'json')
    return machine.stdout.write(jsonLine(deletions.map(({ group, fault }) => ({ group, fault }))))
  if (!isScreen(form, machine)) return machine.stdout.write(plainDeletions(kind, deletions))
  if (deletions.length === 0) announce(run, 'There are no groups to delete.')
  const sorted = deletions.toSorted((a, b) => compareNames(a.group, b.group))
  for (const { group, fault } of sorted)
    if (fault === null) announce(run, `Deleted group ${group}.`)
  for (const { group, error } of sorted.filter(({ fault }) => fault !== null))
    warnAboutData(
      machine,
      commandName(`${kind}-groups`, machine),
      ...(await explainRefusal(group, error, run)),
    )
}

/** Each group succeeds or fails on its own. */
export async function deleteAll(
  { cluster, timeoutMs }: Admin,
  groupIds: readonly string[],
  describe: (error: unknown) => string,
): Promise<Deletion[]> {
  const groups = javaHashMapOrder([...new Set(groupIds)])
  const results =
    groups.length === 0 ? new Map() : await requestDeletion(cluster, groups, { timeoutMs })
  return groups.map((group) => {
    const result = results.get(group)!
    return result.ok
      ? { group, fault: null }
      : { group, fault: describe(result.error), error: result.error }
  })
}

/** The output of Kafka's tools. */
export function plainDeletions(kind: string, deletions: readonly Deletion[]): string {
  const done = deletions.filter(({ fault }) => fault === null)
  const names = done.map(({ group }) => `'${group}'`).join(', ')
  const failed = deletions.filter(({ fault }) => fault !== null)
  if (failed.length === 0)
    return `Deletion of requested ${kind} groups (${names}) was successful.\n`
  const faults = failed.map(
    ({ group, fault }) => `* Group '${group}' could not be deleted due to: ${fault}\n`,
  )
  const end = kind === 'streams' ? '.' : ''
  const rest =
    done.length === 0 ? '' : `\nThese ${kind} groups were deleted successfully: ${names}${end}\n`
  return `\nError: Deletion of some ${kind} groups failed:\n${faults.join('')}${rest}`
}

/** A group that has members, or is of another type, is refused without a request. */
export async function chooseDeletable(
  { options, admin }: Run,
  type: GroupType,
  describe: (error: unknown) => string,
): Promise<{ refused: Deletion[]; left: string[] }> {
  const known = await listGroupsOf(admin, type)
  const wanted = options.has('all-groups') ? known.map(({ group }) => group) : options.all('group')
  const refused: Deletion[] = []
  const left: string[] = []
  for (const group of new Set(wanted)) {
    const listed = known.find((each) => each.group === group)
    const error = refusal(group, type, listed)
    if (error === null) left.push(group)
    else refused.push({ group, fault: describe(error), error })
  }
  return { refused, left }
}

const words = {
  share: { name: 'Share', unlisted: 'is not a share group' },
  streams: { name: 'Streams', unlisted: 'does not exist or is not a streams group' },
} as const

function refusal(group: string, type: GroupType, listed?: ListedGroup): ToolError | null {
  const { name, unlisted } = words[type]
  if (listed === undefined) return illegalArgument(`Group '${group}' ${unlisted}.`)
  if (listed.state === 'Empty') return null
  return javaError(
    'org.apache.kafka.common.errors.GroupNotEmptyException',
    `${name} group '${group}' is not EMPTY.`,
    { sentence: 'it has active members' },
  )
}
