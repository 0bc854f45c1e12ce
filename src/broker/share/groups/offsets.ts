/** DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets. */
import { zeroUuid } from '../../../base/uuid.ts'
import type { alterShareGroupOffsets } from '../../../protocol/apis/alter-share-group-offsets.ts'
import type { deleteShareGroupOffsets } from '../../../protocol/apis/delete-share-group-offsets.ts'
import type { describeShareGroupOffsets } from '../../../protocol/apis/describe-share-group-offsets.ts'
import { errorTexts } from '../../../protocol/error-texts.ts'
import { code, type ErrorName } from '../../../protocol/errors.ts'
import type { RequestOf, SentResponseOf } from '../../../protocol/schema.ts'
import type { Broker } from '../../broker.ts'
import type { Call } from '../../handlers/handler.ts'
import type { ShareStateResult } from '../state/persister.ts'
import { forgetArchived } from './forget-archived.ts'
import { type LogEnd, logEnds } from './log-ends.ts'
import { requestOfClient } from './request.ts'
import { deleteTopicsOfGroup, initializeState } from './state-calls.ts'

type RequestedGroup = RequestOf<typeof describeShareGroupOffsets>['groups'][number]
type RequestedTopic = NonNullable<RequestedGroup['topics']>[number]
type DescribedGroup = SentResponseOf<typeof describeShareGroupOffsets>['groups'][number]
type DescribedTopic = DescribedGroup['topics'][number]

/** Java's clients show the message in place of the error's own text, so every error has one. */
function resultOf({ error, message }: { error: ErrorName; message?: string | null }) {
  const errorMessage = error === 'NONE' ? null : (message ?? errorTexts[error])
  return { errorCode: code(error), errorMessage }
}

const copied = ({ errorCode, errorMessage }: ShareStateResult) => ({ errorCode, errorMessage })

export async function describeOffsets(
  broker: Broker,
  { groups }: RequestOf<typeof describeShareGroupOffsets>,
  call: Call,
): Promise<SentResponseOf<typeof describeShareGroupOffsets>> {
  return { groups: await Promise.all(groups.map((group) => describeGroup(broker, group, call))) }
}

async function describeGroup(
  broker: Broker,
  { groupId, topics: named }: RequestedGroup,
  { access }: Call,
): Promise<DescribedGroup> {
  const outcome = await requestOfClient(broker, groupId, { kind: 'share-offsets' })
  // As in Kafka, a group that does not exist has no offsets, and that is no error.
  if (outcome.error !== 'NONE' && outcome.error !== 'GROUP_ID_NOT_FOUND') {
    return { groupId, topics: [], ...resultOf(outcome) }
  }
  const mayDescribe = ({ topicName }: RequestedTopic) =>
    access?.allows('DESCRIBE', 'TOPIC', topicName, { quiet: named === null }) ?? true
  const all = outcome.topics.flatMap(({ topicId, partitions }) => {
    const topicName = broker.image.topicsById.get(topicId)?.name
    return topicName === undefined ? [] : { topicName, partitions: [...partitions] }
  })
  const topics = (named ?? all.filter(mayDescribe)).map((topic) =>
    mayDescribe(topic)
      ? describeTopic(broker, groupId, topic)
      : withoutOffsets(topic, 'TOPIC_AUTHORIZATION_FAILED'),
  )
  return { groupId, topics: await Promise.all(topics), ...resultOf({ error: 'NONE' }) }
}

const noOffset = { startOffset: -1n, leaderEpoch: 0, lag: -1n }

const withoutOffsets = (
  { topicName, partitions }: RequestedTopic,
  error: ErrorName,
): DescribedTopic => ({
  topicName,
  topicId: zeroUuid,
  partitions: partitions.map((partitionIndex) => ({
    partitionIndex,
    ...noOffset,
    ...resultOf({ error }),
  })),
})

async function describeTopic(
  broker: Broker,
  groupId: string,
  requested: RequestedTopic,
): Promise<DescribedTopic> {
  const { topicName: topic } = requested
  const known = broker.image.topicsByName.get(topic)
  if (known === undefined) return withoutOffsets(requested, 'NONE')
  const summaries = await Promise.all(
    [...new Set(requested.partitions)].map(async (partition) => {
      // The persister would wait for a partition that does not exist.
      if (known.partitions[partition] === undefined) return { topic, partition, summary: null }
      const key = { groupId, topicId: known.id, partition }
      const summary = await broker.shareStates.persister.summary(key, -1)
      const hasStart = summary.errorCode === 0 && summary.startOffset >= 0n
      return { topic, partition, summary: hasStart ? summary : null }
    }),
  )
  // The log ends are read last, so that they are not behind what the group has completed.
  const ends = await logEnds(
    broker,
    summaries.filter(({ summary }) => summary !== null),
  )
  const partitions = summaries.map((each) => ({
    partitionIndex: each.partition,
    ...(each.summary === null
      ? { ...noOffset, ...resultOf({ error: 'NONE' }) }
      : withLag(each.summary, ends.get(each)!)),
  }))
  return { topicName: topic, topicId: known.id, partitions }
}

/** The lag counts the records that are neither accepted, rejected nor given up (KIP-1226). */
function withLag(
  summary: { startOffset: bigint; leaderEpoch: number; deliveryCompleteCount: number },
  end: LogEnd,
) {
  if (typeof end === 'string') return { ...noOffset, ...resultOf({ error: end }) }
  const { startOffset, leaderEpoch, deliveryCompleteCount } = summary
  const lag = deliveryCompleteCount < 0 ? -1n : end - startOffset - BigInt(deliveryCompleteCount)
  return { startOffset, leaderEpoch, lag, ...resultOf({ error: 'NONE' }) }
}

export async function alterOffsets(
  broker: Broker,
  { groupId, topics }: RequestOf<typeof alterShareGroupOffsets>,
): Promise<SentResponseOf<typeof alterShareGroupOffsets>> {
  const outcome = await requestOfClient(broker, groupId, {
    kind: 'share-alter-offsets',
    topics: topics.map(({ topicName, partitions }) => ({
      name: topicName,
      partitions: partitions.map(({ partitionIndex, startOffset }) => ({
        partition: partitionIndex,
        startOffset,
      })),
    })),
  })
  const { initialize } = outcome
  const failed = initialize === null ? [] : await initializeState(broker, groupId, initialize)
  const failures = new Map(failed.map((each) => [`${each.topicId} ${each.partition}`, each]))
  const moved = initialize?.partitions.filter(
    (at) => !failures.has(`${at.topicId} ${at.partition}`),
  )
  await forgetArchived(broker, groupId, moved ?? [])
  const responses = outcome.topics.map(({ name, topicId, partitions }) => ({
    topicName: name,
    topicId,
    partitions: partitions.map((each) => ({
      partitionIndex: each.partition,
      ...copied(failures.get(`${topicId} ${each.partition}`) ?? resultOf(each)),
    })),
  }))
  return { ...resultOf(outcome), responses }
}

export async function deleteOffsets(
  broker: Broker,
  { groupId, topics }: RequestOf<typeof deleteShareGroupOffsets>,
): Promise<SentResponseOf<typeof deleteShareGroupOffsets>> {
  const outcome = await requestOfClient(broker, groupId, {
    kind: 'share-delete-offsets',
    topicNames: topics.map(({ topicName }) => topicName),
  })
  const failures = await deleteTopicsOfGroup(broker, groupId, outcome.deleting)
  const deleted = outcome.deleting.flatMap(({ topicId, partitions }) =>
    failures.has(topicId)
      ? []
      : partitions.map((partition) => ({ topicId, partition, startOffset: 0n })),
  )
  await forgetArchived(broker, groupId, deleted)
  const responses = outcome.topics.map((each) => ({
    topicName: each.name,
    topicId: each.topicId,
    ...copied(failures.get(each.topicId) ?? resultOf(each)),
  }))
  return { ...resultOf(outcome), responses }
}
