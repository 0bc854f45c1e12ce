/** Commits offsets for a group, as one of its members or from outside. */
import { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import { topicNamesMax, topicsToCommit } from '../committed.ts'
import { errorOf } from '../result.ts'
import type { TopicPartition } from '../topic-partition.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { ConsumerSettings } from './settings.ts'

export type OffsetCommit = TopicPartition & {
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

/**
 * Retries until the timeout, and returns the committed offsets. Throws the first error of a
 * partition. `wanted` is called before every attempt, because partitions may have been revoked and
 * positions may have moved since the last one.
 */
export async function commitOffsets(
  cluster: Cluster,
  coordinator: GroupCoordinator,
  wanted: () => readonly OffsetCommit[],
  { identity, timeoutMs }: { identity: () => CommitIdentity; timeoutMs: number },
): Promise<readonly OffsetCommit[]> {
  if (wanted().length === 0) return []
  const call = { callName: 'commitOffsets', timeoutMs, retriable: ['staleMember'] as const }
  return cluster.retrying(call, async (attempt) => {
    try {
      const connection = await coordinator.connection()
      attempt.begin()
      const offsets = wanted()
      if (offsets.length === 0) return []
      const { groupId, memberId, generation, groupInstanceId } = identity()
      const response = await connection.call(
        offsetCommit,
        {
          groupId,
          memberId,
          generationIdOrMemberEpoch: generation,
          groupInstanceId,
          topics: topicsToCommit(offsets),
        },
        { highest: topicNamesMax },
      )
      for (const { partitions } of response.topics) {
        for (const { errorCode } of partitions) if (errorCode !== 0) throw errorOf(errorCode)
      }
      return offsets
    } catch (error) {
      if (error instanceof KafkaError) coordinator.handleError(error)
      throw error
    }
  })
}
