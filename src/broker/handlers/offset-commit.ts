import { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import { code } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { isOldCommit } from '../checkpoints/old-positions.ts'
import { handler } from './handler.ts'
import { topicRef } from './requested-topic.ts'

export default handler(offsetCommit, async (broker, request, { apiVersion }) => {
  const { groups, rollback } = broker
  // Only members can have a position from before a rollback.
  const mayBeOld = rollback.hasOccurred && request.generationIdOrMemberEpoch >= 0
  const { topics } = await groups.request(request.groupId, {
    kind: 'commit',
    apiVersion,
    memberId: request.memberId,
    instanceId: request.groupInstanceId,
    generation: request.generationIdOrMemberEpoch,
    retentionMs: request.retentionTimeMs,
    topics: request.topics.map((topic) => ({
      topic: topicRef(topic, apiVersion),
      partitions: topic.partitions.map((each) => ({
        partition: each.partitionIndex,
        offset: each.committedOffset,
        leaderEpoch: each.committedLeaderEpoch,
        metadata: each.committedMetadata,
        ...(mayBeOld && isOld(broker, topic, each) ? { isIgnored: true } : {}),
      })),
    })),
  })
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partition, error }) => ({
        partitionIndex: partition,
        errorCode: code(error),
      })),
    })),
  }
})

type Topic = RequestOf<typeof offsetCommit>['topics'][number]

function isOld(
  { replicas, image }: Broker,
  { name, topicId }: Topic,
  { partitionIndex, committedOffset, committedLeaderEpoch }: Topic['partitions'][number],
): boolean {
  const topic = name === '' ? image.topicsById.get(topicId)?.name : name
  const hosted = topic === undefined ? undefined : replicas.get(topic, partitionIndex)
  return isOldCommit(hosted, { offset: committedOffset, leaderEpoch: committedLeaderEpoch })
}
