import { illegalArgument, javaError, javaText, sentenceOf } from '../../errors/exceptions.ts'
import type { ToolError } from '../../errors/tool-error.ts'
import { type Deletion, deleteAll, plainDeletions } from '../../groups/delete.ts'
import { type GroupType, listGroupsOf } from '../../groups/list-by-type.ts'
import type { ListedGroup, Run } from '../../groups/requests.ts'
import { chosenForm } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { failureCode } from '../../run/machine.ts'

/** `--delete`. */
export async function deleteGroups(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const form = chosenForm(options, machine)
  const describe = form === 'table' ? sentenceOf : javaText
  const { refused, left } = await chooseDeletable(run, 'share', describe)
  const deletions = [...refused, ...(await deleteAll(admin, left, describe))]
  machine.stdout.write(form === 'json' ? jsonLine(deletions) : plainDeletions('share', deletions))
  return deletions.some(({ fault }) => fault !== null) ? failureCode(machine) : 0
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
    { sentence: 'it has members' },
  )
}
