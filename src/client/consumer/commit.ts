/** Commits offsets for a group, as one of its members or from outside. */
import { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import { errorName, isErrorIn, KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import {
  findTopicName,
  hasTopicId,
  type IdentifiedPartition,
  topicNamesMax,
  topicsToCommit,
} from '../committed.ts'
import { errorOf } from '../result.ts'
import { partitionKey } from '../topic-partition.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { ConsumerSettings } from './settings.ts'
import type { TopicBindings } from './topic-bindings.ts'

export type OffsetCommit = IdentifiedPartition & {
  readonly offset: bigint
  readonly leaderEpoch: number | null
  readonly metadata?: string
}

/** The member that commits. A client outside the group has an empty member id and generation −1. */
export type CommitIdentity = {
  readonly groupId: string
  readonly memberId: string
  readonly generation: number
  readonly groupInstanceId: string | null
}

/** The group of a consumer. */
export type ConsumerGroup = {
  readonly coordinator: GroupCoordinator
  readonly identity: () => CommitIdentity
  readonly protocol: ConsumerSettings['groupProtocol']
}

interface Committing {
  readonly identity: () => CommitIdentity
  readonly bindings: Pick<TopicBindings, 'isDeleted' | 'confirmDeletion'>
  readonly timeoutMs: number
  /** Called for each offset that the coordinator has stored in a commit that partly failed. */
  readonly onStored?: (offset: OffsetCommit) => void
}

/**
 * Retries until the timeout, and returns the committed offsets, which leave out deleted topics.
 * Throws the first error of a partition. `wanted` is called before every attempt, because
 * partitions may have been revoked and positions may have moved since the last one.
 */
export async function commitOffsets(
  cluster: Cluster,
  coordinator: GroupCoordinator,
  wanted: () => readonly OffsetCommit[],
  { identity, bindings, timeoutMs, onStored = () => {} }: Committing,
): Promise<readonly OffsetCommit[]> {
  const listOffsets = () => wanted().filter(({ topic }) => !bindings.isDeleted(topic))
  if (listOffsets().length === 0) return []
  const { cache } = cluster
  const call = { callName: 'commitOffsets', timeoutMs, retriable: ['staleMember'] as const }
  /** The topics that the last attempt couldn't commit, because they seem to be gone. */
  let refusals = new Map<string, KafkaError>()
  return cluster.retrying(call, async (attempt) => {
    try {
      const connection = await coordinator.connection()
      const takesIds = (connection.version(offsetCommit) ?? 0) > topicNamesMax
      const outdated = new Set([
        ...refusals.keys(),
        ...(takesIds ? [] : listOutdated(cluster, listOffsets())),
      ])
      if (outdated.size > 0) await cluster.metadata([...outdated], { on: connection })
      attempt.begin()
      const offsets = listOffsets()
      const usesIds = takesIds && offsets.every(hasTopicId)
      // A denial hides the topic's ID, so only the coordinator can decide on that commit.
      const isSafe = ({ topic, topicId }: OffsetCommit) =>
        usesIds || !topicId || cache.lists(topic, topicId) || cache.isDenied(topic)
      const withheld = offsets.filter((at) => !isSafe(at))
      refusals = await send(connection, offsets.filter(isSafe), identity(), { usesIds, onStored })
      for (const { topic } of withheld)
        refusals.set(topic, new KafkaError('UNKNOWN_TOPIC_OR_PARTITION'))
      // The coordinator may only be behind, and then the commit is retried.
      await Promise.all(
        [...refusals].map(async ([topic, error]) => {
          if (!(await bindings.confirmDeletion(topic))) throw error
        }),
      )
      return offsets.filter(({ topic }) => !refusals.has(topic))
    } catch (error) {
      if (error instanceof KafkaError) coordinator.handleError(error)
      throw error
    }
  })
}

/** A commit by name is only as safe as the cached metadata is new. */
const metadataAgeMsMax = 1000

function listOutdated({ cache, settings }: Cluster, offsets: readonly OffsetCommit[]): string[] {
  const oldest = settings.host.clock.monotonic() - metadataAgeMsMax
  return offsets
    .filter((at) => hasTopicId(at) && (cache.topics.get(at.topic)?.updatedAt ?? oldest) <= oldest)
    .map(({ topic }) => topic)
}

/** Returns the errors of the topics that the coordinator doesn't know, and throws any other. */
async function send(
  connection: Connection,
  offsets: readonly OffsetCommit[],
  { generation, ...member }: CommitIdentity,
  { usesIds, onStored }: { usesIds: boolean; onStored: (offset: OffsetCommit) => void },
): Promise<Map<string, KafkaError>> {
  const refusals = new Map<string, KafkaError>()
  if (offsets.length === 0) return refusals
  const ids = new Map(offsets.map(({ topic, topicId }) => [topic, topicId!]))
  const topics = topicsToCommit(offsets).map((topic) =>
    usesIds ? { ...topic, topicId: ids.get(topic.name)! } : topic,
  )
  const response = await connection.call(
    offsetCommit,
    { ...member, generationIdOrMemberEpoch: generation, topics },
    usesIds ? {} : { highest: topicNamesMax },
  )
  for (const { partitions, ...names } of response.topics) {
    for (const { errorCode } of partitions) {
      if (errorCode === 0) continue
      if (!isErrorIn(errorName(errorCode), 'unknownTopic')) {
        for (const offset of listStored(offsets, response)) onStored(offset)
        throw errorOf(errorCode)
      }
      refusals.set(findTopicName(offsets, names), errorOf(errorCode))
    }
  }
  return refusals
}

function listStored(
  offsets: readonly OffsetCommit[],
  { topics }: ResponseOf<typeof offsetCommit>,
): OffsetCommit[] {
  const stored = new Set<string>()
  for (const { partitions, ...names } of topics) {
    for (const { partitionIndex, errorCode } of partitions)
      if (errorCode === 0) stored.add(partitionKey(findTopicName(offsets, names), partitionIndex))
  }
  return offsets.filter(({ topic, partition }) => stored.has(partitionKey(topic, partition)))
}
