/** The repartition and changelog topics of a Kafka Streams application. */
import type { StreamsGroupDescription } from '../../../client/admin/streams-groups.ts'
import { deleteTopics } from '../../../client/admin/topics.ts'
import type { KafkaError } from '../../../protocol/errors.ts'
import type { Admin } from '../../groups/requests.ts'
import { inputTopicsOf } from './requests.ts'

const endings =
  /-(changelog|repartition|subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$/

/** Whether Kafka Streams could have given a topic of this application this name. */
export const isNamedAsInternal = (topic: string, applicationId: string): boolean =>
  topic.startsWith(`${applicationId}-`) && endings.test(topic)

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

/** Returns the topics that could not be deleted. */
export async function deleteInternalTopics(
  { cluster, timeoutMs }: Admin,
  topics: readonly string[],
): Promise<{ topic: string; error: KafkaError }[]> {
  if (topics.length === 0) return []
  const results = await deleteTopics(cluster, [...new Set(topics)], { timeoutMs })
  return [...results].flatMap(([topic, each]) => (each.ok ? [] : [{ topic, error: each.error }]))
}
