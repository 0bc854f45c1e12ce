import { deleteGroups as requestDeletion } from '../../client/admin/group-offsets.ts'
import { javaHashMapOrder } from '../../protocol/java-hash-map.ts'
import { javaText, sentenceOf } from '../errors/exceptions.ts'
import { chosenForm } from '../output/form.ts'
import { jsonLine } from '../output/json.ts'
import { failureCode } from '../run/machine.ts'
import { type Admin, type Run, selectGroups } from './requests.ts'

export type Deletion = { readonly group: string; readonly fault: string | null }

/** `--delete`. */
export async function deleteGroups(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const form = chosenForm(options, machine)
  const describe = form === 'table' ? sentenceOf : javaText
  const deletions = await deleteAll(admin, await selectGroups(run), describe)
  machine.stdout.write(
    form === 'json' ? jsonLine(deletions) : plainDeletions('consumer', deletions),
  )
  return deletions.some(({ fault }) => fault !== null) ? failureCode(machine) : 0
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
