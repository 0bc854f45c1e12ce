/** Decides what a revert removes, and where it leaves each group. */
import { larger } from '../../base/bigint.ts'
import type { prepareRevert } from '../../protocol/apis/prepare-revert.ts'
import type { revertLogs } from '../../protocol/apis/revert-logs.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isInternalTopic, schemaTopicName } from '../../protocol/names.ts'
import type { RequestOf, ResponseOf } from '../../protocol/schema.ts'
import { keyOf, type TopicPartition } from '../topic-partition.ts'

export type BrokerState = ResponseOf<typeof prepareRevert> & { readonly brokerId: number }
type SavedGroup = BrokerState['groups'][number]
type SavedShareGroup = BrokerState['shareGroups'][number]

/** `from` to `to` is removed. The range is empty if nothing was written since the checkpoint. */
export type PartitionPlan = RequestOf<typeof revertLogs>['partitions'][number] & {
  /** The log start offset after the revert. */
  readonly start: bigint
}

export type LogsPlan = {
  readonly checkpoint: BrokerState
  readonly partitions: readonly PartitionPlan[]
}

const refuse = (text: string) => new KafkaError('INVALID_REQUEST', text)

const refuseLostSeeds = (text: string) =>
  refuse(`${text}, so nothing was reverted; use rollback to restore the checkpoint's records`)

/** Throws if the revert can't restore the checkpoint. A retriable error may pass by itself. */
export function planLogs(brokers: readonly BrokerState[]): LogsPlan {
  const checkpoint = brokers.reduce((one, other) => (other.takenAt > one.takenAt ? other : one))
  if (checkpoint.takenAt < 0n) throw refuse('there is no checkpoint to revert to; take one first')
  // Serializers cache schema IDs, so the registry keeps what it has.
  const isReverted = ({ topic }: { topic: string }) => topic !== schemaTopicName
  const savedLogs = brokers
    .flatMap(({ takenAt, savedLogs }) => (takenAt === checkpoint.takenAt ? savedLogs : []))
    .filter(isReverted)
  const saved = new Map(savedLogs.map((log) => [keyOf(log), log]))
  const savedIds = new Map(checkpoint.metadata.topics.map(({ name, topicId }) => [name, topicId]))
  const replicas = new Map(
    brokers.map(({ brokerId, partitions }) => [
      brokerId,
      new Map(partitions.map((at) => [keyOf(at), at])),
    ]),
  )
  const current = replicas.get(checkpoint.brokerId)!
  for (const log of savedLogs) {
    if (log.logStartOffset === log.logEndOffset) continue
    if (current.get(keyOf(log))?.topicId !== savedIds.get(log.topic)) {
      throw refuseLostSeeds(`the topic ${log.topic} was deleted since the checkpoint`)
    }
    if (log.hasLostRecords) throw refuseLostSeeds(describeLoss(log))
  }
  const savedCounts = new Map(
    checkpoint.metadata.topics.map(({ topicId, partitions }) => [topicId, partitions.length]),
  )
  const partitions = [...current.values()].filter(isReverted).map((at): PartitionPlan => {
    const { topic, topicId, partition } = at
    const states = at.replicas.map((id) => {
      const state = replicas.get(id)?.get(keyOf(at))
      if (state?.isHosted) return state
      if (!replicas.has(id))
        throw refuse(`broker ${id} has a replica of ${keyOf(at)} but is down; start it first`)
      throw new KafkaError(
        'REPLICA_NOT_AVAILABLE',
        `the replica of ${keyOf(at)} on broker ${id} is offline`,
      )
    })
    const leaders = states.filter(({ isLeader }) => isLeader)
    if (leaders.length !== 1)
      throw new KafkaError('LEADER_NOT_AVAILABLE', `${keyOf(at)} has no leader`)
    const { logStartOffset, logEndOffset: to, lastEpoch } = leaders[0]!
    const wasSaved = partition < (savedCounts.get(topicId) ?? 0)
    const log = wasSaved ? saved.get(keyOf(at)) : undefined
    const from = log?.logEndOffset ?? 0n
    const hasSeeds = log !== undefined && log.logStartOffset < from
    // The partition may have moved to brokers that have no checkpoint to compare it with.
    if (hasSeeds && (logStartOffset > log.logStartOffset || to < from))
      throw refuseLostSeeds(describeLoss(at))
    const start = hasSeeds ? logStartOffset : to
    return { topic, topicId, partition, from, to, lastEpoch, hasSeeds, start }
  })
  // A partition without a saved log may have had seed records, even if its topic is gone by now.
  const unsaved = checkpoint.metadata.topics
    .flatMap(({ name, partitions }) =>
      partitions.map((_, partition) => ({ topic: name, partition })),
    )
    .find((at) => isReverted(at) && !saved.has(keyOf(at)))
  if (unsaved !== undefined) {
    throw refuse(
      `no running broker has the checkpoint of ${keyOf(unsaved)}; start all brokers, or take a new one`,
    )
  }
  return { checkpoint, partitions }
}

const describeLoss = (at: TopicPartition): string =>
  `records of ${keyOf(at)} from before the checkpoint were deleted or compacted`

/** A group as it is now. */
export type CurrentGroup = {
  readonly groupId: string
  readonly isShareGroup: boolean
  /** Only connected members count. */
  readonly hasMembers: boolean
  /** The partitions in which it has an offset or an assignment. */
  readonly partitions: readonly TopicPartition[]
  readonly subscribed: readonly string[]
}

type GroupsPlan = { readonly groups: SavedGroup[]; readonly shareGroups: SavedShareGroup[] }

/**
 * A group that has members, or had no lag at the checkpoint, moves to the end. Any other group
 * returns to its offsets of the checkpoint. A group that the result omits is deleted.
 */
export function planGroups(
  { checkpoint, partitions }: LogsPlan,
  current: readonly CurrentGroup[],
): GroupsPlan {
  const logs = new Map(partitions.map((log) => [keyOf(log), log]))
  const now = new Map(current.map((group) => [group.groupId, group]))
  const hasLag = (at: TopicPartition, offset: bigint) => {
    const log = logs.get(keyOf(at))
    return log?.hasSeeds === true && offset < log.from
  }
  /** The partitions in which the group moves to the end. Null if it returns to the checkpoint. */
  const listEnds = (groupId: string, saved: readonly TopicPartition[], hadLag: boolean) => {
    const { hasMembers = false, partitions: known = [], subscribed = [] } = now.get(groupId) ?? {}
    if (hadLag && !hasMembers) return null
    // Without members, a group reads those seed records again that it read since the checkpoint.
    const later = hasMembers
      ? [...known, ...partitions.filter(({ topic }) => subscribed.includes(topic))]
      : known.filter((at) => !logs.get(keyOf(at))?.hasSeeds)
    return [...new Set([...saved, ...later].map(keyOf))].flatMap((key) => logs.get(key) ?? [])
  }
  const clamp = (at: TopicPartition, offset: bigint) => {
    const log = logs.get(keyOf(at))
    if (log === undefined) return offset
    return log.hasSeeds ? larger(offset, log.start) : log.start
  }
  const isUntouched = ({ topic }: TopicPartition) =>
    topic === schemaTopicName || isInternalTopic(topic)
  /** The others belong to a deleted topic, which the revert creates again without records. */
  const exists = (at: TopicPartition) => logs.has(keyOf(at)) || isUntouched(at)

  const planGroup = ({ groupId, offsets }: SavedGroup): SavedGroup => {
    const ends = listEnds(
      groupId,
      offsets,
      offsets.some((at) => hasLag(at, at.offset)),
    )
    if (ends === null) {
      const restore = (at: SavedGroup['offsets'][number]) => {
        const offset = clamp(at, at.offset)
        return offset === at.offset ? at : { ...at, offset, leaderEpoch: -1 }
      }
      return { groupId, offsets: offsets.filter(exists).map(restore) }
    }
    const saved = new Map(offsets.map((at) => [keyOf(at), at]))
    const moved = ends.map(({ topic, partition, to: offset }) => {
      const metadata = saved.get(keyOf({ topic, partition }))?.metadata ?? ''
      return { topic, partition, offset, leaderEpoch: -1, metadata }
    })
    return { groupId, offsets: [...moved, ...offsets.filter(isUntouched)] }
  }

  const planShareGroup = ({ groupId, partitions: states }: SavedShareGroup): SavedShareGroup => {
    const ends = listEnds(
      groupId,
      states,
      states.some((at) => hasLag(at, findUnfinished(at))),
    )
    if (ends === null) {
      const restore = (at: ShareState): ShareState => {
        // Without a start offset, `share.auto.offset.reset` decides again.
        const startOffset = at.startOffset < 0n ? at.startOffset : clamp(at, at.startOffset)
        return startOffset === at.startOffset ? at : { ...at, startOffset, batches: [] }
      }
      return { groupId, partitions: states.filter(exists).map(restore) }
    }
    const moved = ends.map(({ topic, partition, to }) => ({
      topic,
      partition,
      startOffset: to,
      batches: [],
    }))
    return { groupId, partitions: [...moved, ...states.filter(isUntouched)] }
  }

  // A group with members keeps its type, even if its ID had another one at the checkpoint.
  const select = <G extends { groupId: string }>(
    saved: readonly G[],
    isShare: boolean,
    create: (id: string) => G,
  ) => {
    const active = current.filter(({ hasMembers }) => hasMembers)
    const groups = new Map(saved.map((group) => [group.groupId, group]))
    for (const { groupId, isShareGroup } of active) {
      if (isShareGroup !== isShare) groups.delete(groupId)
      else if (!groups.has(groupId)) groups.set(groupId, create(groupId))
    }
    return [...groups.values()]
  }
  return {
    groups: select(checkpoint.groups, false, (groupId) => ({ groupId, offsets: [] })).map(
      planGroup,
    ),
    shareGroups: select(checkpoint.shareGroups, true, (groupId) => ({
      groupId,
      partitions: [],
    })).map(planShareGroup),
  }
}

type ShareState = SavedShareGroup['partitions'][number]

/** The delivery states of KIP-932 that are final: acknowledged and archived. */
const finalStates = [2, 4]

/** The first offset that a share group isn't done with. */
function findUnfinished({ startOffset, batches }: ShareState): bigint {
  let offset = startOffset
  for (const { firstOffset, lastOffset, deliveryState } of batches) {
    if (firstOffset <= offset && finalStates.includes(deliveryState))
      offset = larger(offset, lastOffset + 1n)
  }
  return offset
}
