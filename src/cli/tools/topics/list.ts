import { describeNone, hiddenHedge, mayHideNames } from '../../../inspect/hidden.ts'
import { warnOfQuorum } from '../../connect/report.ts'
import { explainWildcard } from '../../options/topic-pattern.ts'
import { type Form, isScreen } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import { printProblem } from '../../output/messages.ts'
import type { Run } from '../../run/admin-tool.ts'
import { isForPerson } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import type { TopicsOption } from './declaration.ts'
import { findTopics } from './selection.ts'

export async function list(run: Run<TopicsOption>): Promise<void> {
  const { options, cluster, machine, form } = run
  await cluster.outages.beginReport({ hasVerdict: isScreen(form, machine) })
  if (isScreen(form, machine)) await cluster.outages.readLocalEvidence()
  const found = await findTopics(run)
  if (found.length > 0 && isScreen(form, machine)) {
    const { formatTopicList } = await import('./list-table.ts')
    return machine.stdout.write(await formatTopicList(found, run))
  }
  const mayHide = isScreen(form, machine) && mayHideNames(cluster)
  const none = options.has('topic')
    ? `No matching topics${mayHide ? `, ${hiddenHedge}` : ''}.`
    : `There are ${describeNone('topics', mayHide)}.`
  await showNames(found, { form, machine, none })
  const hint = found.length === 0 ? explainWildcard(options.text('topic') ?? '') : null
  if (hint !== null && isForPerson(machine)) printProblem(machine, run.presentation.name, hint)
  await warnOfQuorum(cluster)
}

async function showNames(
  names: readonly string[],
  { form, machine: { stdout }, none }: { form: Form; machine: Machine; none: string },
): Promise<void> {
  if (form === 'json') stdout.write(jsonLine(names))
  // For a person, a sentence replaces the empty line.
  else if (form === 'table') {
    stdout.write(names.map((name) => `${name}\n`).join('') || `${none}\n`)
  } else stdout.write(plainNames(names))
}

/** The output of Kafka's `--list`. Without topics it is an empty line. */
export function plainNames(names: readonly string[]): string {
  return `${names.join('\n')}\n`
}
