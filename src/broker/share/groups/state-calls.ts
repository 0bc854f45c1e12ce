/**
 * Carries out what the core of a share group wants of the share coordinators, and reports the
 * results back to the group.
 */
import type { TopicPartitions } from '../../../groups/consumer/partitions.ts'
import type { Initialization, SharePartition } from '../../../groups/share/events.ts'
import { code, type ErrorName, errorName } from '../../../protocol/errors.ts'
import type { Broker } from '../../broker.ts'
import type { ShareStateResult } from '../state/persister.ts'

export type Failure = SharePartition & ShareStateResult

/** Returns the partitions that the group cannot use. */
export async function initializeState(
  { groups, shareStates, loggers }: Broker,
  groupId: string,
  { stateEpoch, partitions }: Initialization,
): Promise<Failure[]> {
  const results = await Promise.all(
    partitions.map(async ({ topicId, partition, startOffset }) => {
      const key = { groupId, topicId, partition }
      const { errorCode, errorMessage } = await shareStates.persister.initialize(key, {
        stateEpoch,
        startOffset,
      })
      return { topicId, partition, errorCode, errorMessage }
    }),
  )
  const done = results.filter(({ errorCode }) => errorCode === 0)
  const failed = results.filter(({ errorCode }) => errorCode !== 0)
  if (failed.length > 0) {
    const { errorCode, errorMessage: why } = failed[0]!
    const facts = { groupId, partitions: failed.length, error: errorName(errorCode), why }
    loggers.get('shares').warn(facts, 'cannot initialize the state of a share group')
  }
  const event = { kind: 'share-initialized' as const, stateEpoch, done, failed }
  const { error, message } = await groups.request(groupId, event)
  if (error === 'NONE') return failed
  return results.map((each) => ({ ...each, errorCode: code(error), errorMessage: message }))
}

/** Returns the first error of each topic that still has state, by topic id. */
async function deleteState(
  { shareStates }: Broker,
  groupId: string,
  topics: readonly TopicPartitions[],
): Promise<Map<string, ShareStateResult>> {
  const failures = new Map<string, ShareStateResult>()
  const calls = topics.flatMap(({ topicId, partitions }) =>
    partitions.map(async (partition) => {
      const result = await shareStates.persister.delete({ groupId, topicId, partition })
      if (result.errorCode !== 0 && !failures.has(topicId)) failures.set(topicId, result)
    }),
  )
  await Promise.all(calls)
  return failures
}

/** Deletes the state of these topics. Returns the errors by topic id. */
export async function deleteTopicsOfGroup(
  broker: Broker,
  groupId: string,
  topics: readonly TopicPartitions[],
): Promise<Map<string, ShareStateResult>> {
  const failures = await deleteState(broker, groupId, topics)
  const topicIds = topics.flatMap(({ topicId }) => (failures.has(topicId) ? [] : topicId))
  if (topicIds.length === 0) return failures
  const event = { kind: 'share-state-deleted' as const, topicIds }
  const { error, message } = await broker.groups.request(groupId, event)
  if (error === 'NONE') return failures
  for (const id of topicIds) failures.set(id, { errorCode: code(error), errorMessage: message })
  return failures
}

/** The rest of a DeleteGroups: the state of the topics, then the group itself. */
export async function deleteWithState(
  broker: Broker,
  groupId: string,
  topics: readonly TopicPartitions[],
): Promise<ErrorName> {
  const [failure] = (await deleteState(broker, groupId, topics)).values()
  if (failure !== undefined) return errorName(failure.errorCode)
  const deletedTopicIds = topics.map(({ topicId }) => topicId)
  const { error, deleting } = await broker.groups.request(groupId, {
    kind: 'delete-group',
    deletedTopicIds,
  })
  // A member or a reset may have made new state in the meantime.
  return deleting === undefined ? error : deleteWithState(broker, groupId, deleting)
}
