/** The repartition and changelog topics of a Kafka Streams application. */

import type { StreamsGroupDescription } from '../../../client/admin/streams-groups.ts'
import { isNamedAsInternal } from '../../groups/streams-topics.ts'
import { inputTopicsOf } from './requests.ts'

/**
 * The internal topics in a group's topology. An input topic may serve as a changelog, and is none
 * of them. Neither is a topic with another kind of name, which is reported.
 */
export function internalTopicsOf(
  group: StreamsGroupDescription,
  report: (text: string) => void = () => {},
): string[] {
  const inputs = inputTopicsOf(group)
  const names = group.subtopologies
    .flatMap((each) => [...each.repartitionSourceTopics, ...each.stateChangelogTopics])
    .map(({ name }) => name)
    .filter((name) => !inputs.includes(name))
  return [...new Set(names)].filter((topic) => {
    if (isNamedAsInternal(topic, group.groupId)) return true
    report(
      `\nError: The internal topic '${topic}' is not inferred as internal and thus will not be deleted with the group '${group.groupId}'.\n`,
    )
    return false
  })
}
