import { javaText } from '../../../compat/exceptions.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { chooseDeletable, type Deletion, deleteAll, printDeletions } from '../../groups/delete.ts'
import type { Run } from '../../groups/requests.ts'
import { deleteInternalTopics } from '../../groups/streams-topics.ts'
import { chosenForm, isScreen } from '../../output/form.ts'
import { announce } from '../../output/messages.ts'
import { failureCode } from '../../run/invocation.ts'
import { internalTopicsOf } from './internal-topics.ts'
import { describeGroup } from './requests.ts'

/** `--delete`. */
export async function deleteGroups(run: Run): Promise<number> {
  const { options, admin, machine } = run
  const form = chosenForm(options, machine)
  const describe = form === 'table' ? describeError : javaText
  const say = (text: string) => (form === 'json' ? machine.stderr : machine.stdout).write(text)
  const { refused, left } = await chooseDeletable(run, 'streams', describe)
  // Only the topology names the internal topics, and it is deleted with the group.
  const topicsOf = new Map<string, string[]>()
  for (const group of options.has('delete-all-internal-topics') ? left : []) {
    topicsOf.set(group, internalTopicsOf(await describeGroup(admin, group), say))
  }
  const deletions = [...refused, ...(await deleteAll(admin, left, describe))]
  const ofTopics: Deletion[] = []
  for (const { group, fault } of deletions) {
    const topics = topicsOf.get(group) ?? []
    if (fault !== null || topics.length === 0) continue
    const failures = await deleteInternalTopics(admin, topics)
    for (const { topic } of failures) say(`Failed to delete internal topic: ${topic}\n`)
    ofTopics.push({ group, fault: failures[0] === undefined ? null : describe(failures[0].error) })
  }
  await printDeletions('streams', deletions, run)
  if (ofTopics.every(({ fault }) => fault === null) && isScreen(form, machine))
    for (const { group } of ofTopics) announce(run, `Deleted the internal topics of ${group}.`)
  else if (ofTopics.length > 0) say(topicDeletionsText(ofTopics))
  return [...deletions, ...ofTopics].some(({ fault }) => fault !== null)
    ? failureCode({ options, machine })
    : 0
}

function topicDeletionsText(deletions: readonly Deletion[]): string {
  const failed = deletions.filter(({ fault }) => fault !== null)
  if (failed.length === 0) {
    const names = deletions.map(({ group }) => `'${group}'`).join(', ')
    return `Deletion of associated internal topics of the streams groups (${names}) was successful.\n`
  }
  const faults = failed.map(
    ({ group, fault }) =>
      `* Internal topics of the streams group '${group}' could not be deleted due to: ${fault}\n`,
  )
  return `Deletion of some associated internal topics failed:\n${faults.join('')}`
}
