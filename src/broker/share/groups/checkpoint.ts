/** Saves the state of share groups for a checkpoint, and restores it in a rollback. */
import { groupBy } from '../../../base/group-by.ts'
import type { Initialization } from '../../../groups/share/events.ts'
import { pause } from '../../../host/clock.ts'
import type { saveCheckpoint } from '../../../protocol/apis/save-checkpoint.ts'
import { code, type ErrorName, errorName, KafkaError } from '../../../protocol/errors.ts'
import type { RequestOf } from '../../../protocol/schema.ts'
import { isFinalState } from '../../../shares/partition/share-partition.ts'
import type { Broker } from '../../broker.ts'
import { shareGroupConfig } from '../../groups/share-config.ts'
import type { TopicPartition } from '../../replication/replicas.ts'
import type { ShareStateResult } from '../state/persister.ts'
import { logEnds } from './log-ends.ts'
import { hasShareGroups } from './request.ts'
import { deleteTopicsOfGroup, deleteWithState, initializeState } from './state-calls.ts'

type SaveRequest = RequestOf<typeof saveCheckpoint>
type SavedGroup = SaveRequest['shareGroups'][number]
type SavedPartition = SavedGroup['partitions'][number]

/** Share coordinators accept this leader epoch without noting it. */
const anyLeaderEpoch = -1
const undecided = -1n
const logEndPollMs = 5

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

/** Adds their share state to the partitions of the request, as far as the saved logs reach. */
export function withShareState(broker: Broker, request: SaveRequest): Promise<SavedGroup[]> {
  const ends = new Map(
    request.topics.flatMap(({ name, partitions }) =>
      partitions.map(
        (each) =>
          [nameOf({ topic: name, partition: each.partitionIndex }), each.endOffset] as const,
      ),
    ),
  )
  const read = async (groupId: string, at: TopicPartition): Promise<SavedPartition[]> => {
    const { topic, partition } = at
    const topicId = broker.image.topicsByName.get(topic)?.id
    const end = ends.get(nameOf(at))
    if (topicId === undefined || end === undefined) return []
    const key = { groupId, topicId, partition }
    const state = await broker.shareStates.persister.read(key, anyLeaderEpoch)
    ensureNone(groupId, 'read', state)
    // Members may have acknowledged newer records while the checkpoint is being taken.
    const batches = state.batches
      .filter(({ firstOffset }) => firstOffset < end)
      .map((each) => (each.lastOffset < end ? each : { ...each, lastOffset: end - 1n }))
    const startOffset = state.startOffset < end ? state.startOffset : end
    return [{ topic, partition, startOffset, batches }]
  }
  return Promise.all(
    request.shareGroups.map(async ({ groupId, partitions }) => {
      const saved = await Promise.all(partitions.map((each) => read(groupId, each)))
      return { groupId, partitions: saved.flat() }
    }),
  )
}

/**
 * Restores the share groups of this coordinator. `present` has the ids of those that exist now.
 * Meanwhile the leaders of all partitions hand out no records.
 */
export async function restoreShareGroups(
  broker: Broker,
  { saved, present }: { saved: readonly SavedGroup[]; present: readonly string[] },
  withinMs: number,
): Promise<void> {
  if (!hasShareGroups(broker)) return
  const deadline = broker.clock.monotonic() + withinMs
  const own = saved.filter(({ groupId }) => broker.groups.isCoordinatorOf(groupId))
  const savedIds = new Set(own.map(({ groupId }) => groupId))
  await Promise.all([
    ...own.map((group) => restore(broker, group, deadline)),
    ...present.filter((id) => !savedIds.has(id)).map((id) => forget(broker, id, deadline)),
  ])
}

/** A group that the checkpoint does not have is deleted. With members it only loses its state. */
async function forget(broker: Broker, groupId: string, deadline: number): Promise<void> {
  const outcome = await broker.groups.request(groupId, { kind: 'delete-group' })
  const { deleting } = outcome
  const error = deleting ? await deleteWithState(broker, groupId, deleting) : outcome.error
  if (error === 'NON_EMPTY_GROUP') return restore(broker, { groupId, partitions: [] }, deadline)
  if (error !== 'GROUP_ID_NOT_FOUND') ensureNone(groupId, 'deleted', resultOf(error))
}

async function restore(broker: Broker, saved: SavedGroup, deadline: number): Promise<void> {
  const { groupId } = saved
  const topics = [...groupBy(saved.partitions, ({ topic }) => topic)].map(([name, list]) => ({
    name,
    partitions: list.map(({ partition }) => partition),
  }))
  const { error, message, deleting, initialize, subscribed } = await broker.groups.request(
    groupId,
    { kind: 'share-restore', topics },
  )
  ensureNone(groupId, 'restored', resultOf(error, message))
  const failures = await deleteTopicsOfGroup(broker, groupId, deleting)
  for (const failure of failures.values()) ensureNone(groupId, 'restored', failure)
  if (initialize === null) return
  const { stateEpoch } = initialize
  const partitions = withSavedState(broker, initialize, saved)
  // The leader would decide on `latest` at the next fetch. A test may write before that fetch.
  if (shareGroupConfig(broker.settings, groupId).autoOffsetReset === 'latest') {
    const waiting = partitions.filter(
      ({ topic, startOffset }) => startOffset === undecided && subscribed.includes(topic),
    )
    for (const [each, end] of await restoredEnds(broker, waiting, deadline)) each.startOffset = end
  }
  const failed = await initializeState(broker, groupId, { stateEpoch, partitions })
  for (const failure of failed) ensureNone(groupId, 'restored', failure)
  const writes = partitions
    .filter(({ batches }) => batches.length > 0)
    .map(({ topicId, partition, startOffset, batches }) =>
      broker.shareStates.persister.write(
        { groupId, topicId, partition },
        {
          stateEpoch,
          leaderEpoch: anyLeaderEpoch,
          startOffset,
          deliveryCompleteCount: completeCount(batches),
          batches,
        },
      ),
    )
  for (const result of await Promise.all(writes)) ensureNone(groupId, 'restored', result)
}

function withSavedState({ image }: Broker, { partitions }: Initialization, saved: SavedGroup) {
  const states = new Map(saved.partitions.map((each) => [nameOf(each), each]))
  return partitions.flatMap(({ topicId, partition }) => {
    const topic = image.topicsById.get(topicId)?.name
    if (topic === undefined) return []
    const { startOffset = undecided, batches = [] } = states.get(nameOf({ topic, partition })) ?? {}
    return { topic, topicId, partition, startOffset, batches }
  })
}

/** Waits for leaders that have not applied the rollback yet. */
async function restoredEnds<P extends TopicPartition>(
  broker: Broker,
  partitions: readonly P[],
  deadline: number,
): Promise<Map<P, bigint>> {
  for (;;) {
    const ends = await logEnds(broker, partitions)
    const failed = [...ends].find(([, end]) => typeof end === 'string')
    if (failed === undefined) return ends as Map<P, bigint>
    if (broker.clock.monotonic() >= deadline) {
      const text = `the end of ${nameOf(failed[0])} cannot be found`
      throw new KafkaError(failed[1] as ErrorName, text)
    }
    await pause(broker.clock, logEndPollMs)
  }
}

const completeCount = (batches: SavedPartition['batches']): number =>
  batches
    .filter(({ deliveryState }) => isFinalState(deliveryState))
    .reduce((sum, { firstOffset, lastOffset }) => sum + Number(lastOffset - firstOffset) + 1, 0)

const resultOf = (error: ErrorName, errorMessage: string | null = null): ShareStateResult => ({
  errorCode: code(error),
  errorMessage,
})

function ensureNone(groupId: string, verb: string, result: ShareStateResult): void {
  if (result.errorCode === 0) return
  const error = errorName(result.errorCode)
  const why = result.errorMessage ?? error
  throw new KafkaError(error, `the share group ${groupId} cannot be ${verb}: ${why}`)
}
