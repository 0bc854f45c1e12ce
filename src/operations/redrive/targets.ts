/** What a redrive has to know about the topics that it writes to. */

import { UserError } from '../../base/user-error.ts'
import { describeResource } from '../../client/admin/configs.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import { listGroups } from '../../client/admin/list-groups.ts'
import { shareGroupOffsets } from '../../client/admin/share-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { findExistingTopic } from '../../inspect/messages/existing-topic.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { schemaTopicName, topicNameFault } from '../../protocol/names.ts'
import { isJournal } from '../journal-topic.ts'
import { isWriteDenied } from './permission.ts'

type TopicRules = {
  readonly isCompacted: boolean
  /** Whether retention deletes records. */
  readonly expires: boolean
  readonly batchBytesMax: number
}

export type Target = TopicRules & {
  readonly topic: string
  readonly topicId: string
  readonly partitionCount: number
  readonly isWriteDenied: boolean
}

/** It ends a run, but the next one can continue. */
export class TopicRecreated extends UserError {}

export async function readTopicRules(
  cluster: Cluster,
  name: string,
  { isNew = false } = {},
): Promise<TopicRules> {
  const entries = orThrow(await describeResource(cluster, { type: 'topic', name }, { isNew }))
  const get = (config: string) => entries.find((entry) => entry.name === config)?.value
  const policy = get('cleanup.policy') ?? 'delete'
  return {
    isCompacted: policy.includes('compact'),
    expires:
      policy.includes('delete') &&
      (get('retention.ms') !== '-1' || get('retention.bytes') !== '-1'),
    batchBytesMax: Number(get('max.message.bytes') ?? Number.POSITIVE_INFINITY),
  }
}

/** Returns the reason instead if no record may be sent to the topic. */
export async function findTarget(cluster: Cluster, topic: string): Promise<Target | string> {
  if (topicNameFault(topic) !== null) return "the target isn't a valid topic name"
  try {
    const { isInternal, partitions, topicId } = await findExistingTopic(cluster, topic)
    if (isInternal || isJournal(topic) || topic === schemaTopicName) {
      return `${topic} is an internal topic`
    }
    return {
      topic,
      topicId,
      partitionCount: partitions.length,
      isWriteDenied: await isWriteDenied(cluster, topic),
      ...(await readTopicRules(cluster, topic)),
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    if (error.error === 'UNKNOWN_TOPIC_OR_PARTITION') return `topic ${topic} does not exist`
    if (error.error !== 'TOPIC_AUTHORIZATION_FAILED') throw error
    return `you need DESCRIBE and DESCRIBE_CONFIGS on ${topic}, to check whether it's compacted`
  }
}

/** A recreated topic may have other partitions and rules than its records were routed by. */
export async function checkTargets(cluster: Cluster, targets: readonly Target[]): Promise<void> {
  const described = await describeTopics(
    cluster,
    targets.map(({ topic }) => topic),
  )
  for (const { topic, topicId, partitionCount } of targets) {
    const now = orThrow(described.get(topic)!)
    if ((now.topicId ?? topicId) !== topicId || now.partitions.length < partitionCount) {
      throw new TopicRecreated(`${topic} was recreated during the redrive`)
    }
  }
}

export type Readers = {
  readonly groupsByTopic: ReadonlyMap<string, readonly string[]>
  /** False if a broker or a group didn't answer. */
  readonly isComplete: boolean
}

/** The groups that have offsets in the topics, as far as this user may see them. */
export async function findReaders(cluster: Cluster, topics: readonly string[]): Promise<Readers> {
  const groupsByTopic = new Map(topics.map((topic) => [topic, [] as string[]]))
  if (topics.length === 0) return { groupsByTopic, isComplete: true }
  const { groups, errors } = await listGroups(cluster)
  const listIds = (isShare: boolean) =>
    groups.flatMap(({ groupId, type }) => ((type === 'share') === isShare ? groupId : []))
  const results = [
    ...(await groupOffsets(cluster, new Map(listIds(false).map((id) => [id, null])))),
    ...(await shareGroupOffsets(cluster, listIds(true))),
  ]
  for (const [group, result] of results) {
    if (!result.ok) continue
    for (const topic of new Set(result.value.map((offset) => offset.topic))) {
      groupsByTopic.get(topic)?.push(group)
    }
  }
  for (const readers of groupsByTopic.values()) readers.sort()
  return { groupsByTopic, isComplete: errors.length === 0 && results.every(([, { ok }]) => ok) }
}
