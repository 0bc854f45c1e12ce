import { deleteGroups as requestDeletion } from '../../client/admin/group-offsets.ts'
import { illegalArgument, javaError, javaText } from '../../compat/exceptions.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { javaHashMapOrder } from '../../protocol/java-hash-map.ts'
import { chosenForm } from '../output/form.ts'
import { jsonLine } from '../output/json.ts'
import { failureCode } from '../run/invocation.ts'
import { type GroupType, listGroupsOf } from './list-by-type.ts'
import { type Admin, type ListedGroup, type Run, selectGroups } from './requests.ts'

export type Deletion = { readonly group: string; readonly fault: string | null }

/** `--delete`. */
export async function deleteGroups(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const form = chosenForm(options, machine)
  const describe = form === 'table' ? describeError : javaText
  const deletions = await deleteAll(admin, await selectGroups(run), describe)
  machine.stdout.write(
    form === 'json' ? jsonLine(deletions) : plainDeletions('consumer', deletions),
  )
  return deletions.some(({ fault }) => fault !== null) ? failureCode({ options, machine }) : 0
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
    return { group, fault: result.ok ? null : describe(result.error) }
  })
}

/** The output of Kafka's tools. `kind` is such as `consumer`. */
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
    else refused.push({ group, fault: describe(error) })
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
