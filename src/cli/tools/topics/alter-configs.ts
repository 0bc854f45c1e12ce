import type { Run } from '../../run/admin-tool.ts'
import { bracketList, buildChanges, parseChanges } from '../configs/changes.ts'
import { alterResource, readConfigs } from '../configs/resources.ts'
import type { TopicsOption } from './declaration.ts'

/** Parses `--config` and `--delete-config`, and returns the function that applies them. */
export function prepareConfigChange({
  options,
  cluster,
  machine,
  presentation,
}: Run<TopicsOption>): (topics: readonly string[]) => Promise<void> {
  // As with --create, a single value may contain commas without the brackets that `configs` needs.
  const pairs = options.all('config').flatMap((text) => parseChanges(bracketList(text)))
  const changes = buildChanges(pairs, options.all('delete-config'))
  return async (topics) => {
    if (changes.removed.length > 0) {
      // A broker accepts the deletion of any name.
      const known = await readConfigs(cluster, { type: 'topics', name: topics[0]!, all: true })
      for (const name of changes.removed) {
        if (!known.some((config) => config.name === name))
          presentation.warn(
            `--delete-config ${name} has no effect, because there is no such config`,
          )
      }
    }
    for (const name of topics) {
      await alterResource(cluster, { type: 'topics', name, changes })
      machine.stdout.write(`Completed updating config for topic ${name}.\n`)
    }
  }
}
