import {
  describeStreamsGroups,
  type StreamsGroupDescription,
} from '../../../client/admin/streams-groups.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { executionError, runtimeError } from '../../../compat/exceptions.ts'
import type { Committed } from '../../../inspect/lag/rows.ts'
import { type Admin, readCommittedOffsets } from '../../groups/requests.ts'

export async function describeGroup(
  { cluster, timeoutMs }: Admin,
  group: string,
  { includeTopology = false } = {},
): Promise<StreamsGroupDescription> {
  const result = (
    await describeStreamsGroups(cluster, [group], { timeoutMs, includeTopology })
  ).get(group)!
  if (result.ok) return result.value
  throw executionError(result.error)
}

/** The topics that the application reads, without its own repartition topics. */
export const inputTopicsOf = ({ subtopologies }: StreamsGroupDescription): string[] =>
  subtopologies.flatMap(({ sourceTopics }) => sourceTopics)

/** The committed offsets of a group in its input topics. */
export async function readInputOffsets(
  admin: Admin,
  group: string,
): Promise<(TopicPartition & Committed)[]> {
  try {
    const topics = inputTopicsOf(await describeGroup(admin, group))
    const offsets = await readCommittedOffsets(admin, group)
    return [...offsets.values()].filter(({ topic }) => topics.includes(topic))
  } catch (error) {
    throw runtimeError(error)
  }
}
