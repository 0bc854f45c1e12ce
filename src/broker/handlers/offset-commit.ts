import type { CommitEvent } from '../../groups/events.ts'
import { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import { code } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { handler } from './handler.ts'
import { hasTopicIds, requestedTopic, topicRef } from './requested-topic.ts'

export default handler(offsetCommit, async (broker, request, { apiVersion }) => {
  const { groups, rollback } = broker
  // Only members can have a position from before a rollback.
  const mayBeOld = rollback.hasOccurred && request.generationIdOrMemberEpoch >= 0
  const findName = (topic: Topic) => requestedTopic(broker.image, topic, hasTopicIds(apiVersion))
  const { topics } = await groups.request(request.groupId, {
    kind: 'commit',
    apiVersion,
    memberId: request.memberId,
    instanceId: request.groupInstanceId,
    generation: request.generationIdOrMemberEpoch,
    retentionMs: request.retentionTimeMs,
    topics: request.topics.map((topic) => ({
      topic: topicRef(topic, apiVersion),
      partitions: topic.partitions.map((requested) => {
        const commit = {
          partition: requested.partitionIndex,
          offset: requested.committedOffset,
          leaderEpoch: requested.committedLeaderEpoch,
          metadata: requested.committedMetadata,
        }
        return mayBeOld ? correctCommit(broker, request.groupId, findName(topic), commit) : commit
      }),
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
type Commit = CommitEvent['topics'][number]['partitions'][number]

function correctCommit(
  { replicas, rollback }: Broker,
  groupId: string,
  topic: string | null,
  commit: Commit,
): Commit {
  if (topic === null) return commit
  const { partition } = commit
  const hosted = replicas.get(topic, partition)
  const corrected = rollback.oldCommits.correct({ groupId, topic, partition }, hosted, commit)
  return corrected === null ? { ...commit, isIgnored: true } : { partition, ...corrected }
}
