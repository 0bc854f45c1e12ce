/** The repartition and changelog topics of a Kafka Streams application. */

import { deleteTopics } from '../../client/admin/topics.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { isPurgedByStreams } from '../../protocol/names.ts'
import type { Admin } from './requests.ts'

/** Whether Kafka Streams could have given a topic of this application this name. */
export const isNamedAsInternal = (topic: string, applicationId: string): boolean =>
  topic.startsWith(`${applicationId}-`) &&
  (topic.endsWith('-changelog') || isPurgedByStreams(topic))

/** Returns the topics that could not be deleted. */
export async function deleteInternalTopics(
  { cluster, timeoutMs }: Admin,
  topics: readonly string[],
): Promise<{ topic: string; error: KafkaError }[]> {
  if (topics.length === 0) return []
  const results = await deleteTopics(cluster, [...new Set(topics)], { timeoutMs })
  return [...results].flatMap(([topic, each]) => (each.ok ? [] : [{ topic, error: each.error }]))
}
