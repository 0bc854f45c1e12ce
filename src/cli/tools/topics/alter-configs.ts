import { refused } from '../../../compat/tool-error.ts'
import { explainIgnored } from '../../connect/ineffective-configs.ts'
import { createLateExplainer } from '../../connect/late-configs.ts'
import { isScreen } from '../../output/form.ts'
import { announce } from '../../output/messages.ts'
import type { Run } from '../../run/admin-tool.ts'
import { buildChanges, describeChanges } from '../configs/changes.ts'
import { alterResource, listUnset, refuseUnknownRemovals } from '../configs/resources.ts'
import type { TopicsOption } from './declaration.ts'
import { parseConfigLists } from './topic-options.ts'

/** Parses `--config` and `--delete-config`, and returns the function that applies them. */
export function prepareConfigChange(
  run: Run<TopicsOption>,
): (topics: readonly string[]) => Promise<void> {
  const { options, cluster } = run
  const pairs = parseConfigLists(options.all('config'))
  const changes = buildChanges(pairs, options.all('delete-config'))
  if (changes.set.size + changes.removed.length === 0)
    throw refused('--delete-config requires the name of a config')
  return async (topics) => {
    await refuseUnknownRemovals(cluster, topics[0]!, changes)
    const notes = isScreen(run.form, run.machine)
      ? await explainIgnored(cluster, 'topic', changes.set)
      : []
    const explainLate = createLateExplainer(cluster, changes)
    for (const name of topics) {
      const change = { type: 'topics', name, changes } as const
      const unset = isScreen(run.form, run.machine) ? await listUnset(cluster, change) : []
      await alterResource(cluster, change)
      const late = isScreen(run.form, run.machine) ? await explainLate(name) : []
      announce(
        run,
        [describeChanges(changes, name, unset), ...notes, ...late].join(' '),
        `Completed updating config for topic ${name}.\n`,
      )
    }
  }
}
