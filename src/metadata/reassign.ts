/** AlterPartitionReassignments and ListPartitionReassignments (KIP-455, KIP-860). */
import type { alterPartitionReassignments } from '../protocol/apis/alter-partition-reassignments.ts'
import type { listPartitionReassignments } from '../protocol/apis/list-partition-reassignments.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { checkAnchored, checkManualAssignment } from './assignments.ts'
import { alterPartition, uncleanAllowed } from './broker-changes.ts'
import type { Step } from './controller-state.ts'
import { attempt, refuse } from './faults.ts'
import type { TopicImage } from './image.ts'
import { isReassigning } from './partition-change.ts'

type Request = RequestOf<typeof alterPartitionReassignments>
type Response = SentResponseOf<typeof alterPartitionReassignments>

export function reassign(step: Step, request: Request): Response {
  const { allowReplicationFactorChange } = request
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex, replicas }) => ({
      partitionIndex,
      ...attempt(() => {
        const topic = topicOf(step, name, partitionIndex)
        if (replicas === null) return cancel(step, topic, partitionIndex)
        change(step, topic, partitionIndex, replicas, allowReplicationFactorChange)
      }),
    })),
  }))
  return {
    throttleTimeMs: 0,
    allowReplicationFactorChange,
    errorCode: 0,
    errorMessage: null,
    responses,
  }
}

function topicOf({ image }: Step, name: string, partitionId: number): TopicImage {
  const error = 'UNKNOWN_TOPIC_OR_PARTITION'
  const topic = image.topicsByName.get(name)
  if (topic === undefined) return refuse(error, `Unable to find a topic named ${name}.`)
  if (topic.partitions[partitionId] !== undefined) return topic
  return refuse(error, `Unable to find partition ${name}:${partitionId}.`)
}

/** Removes the replicas that were being added, and keeps those that were being removed. */
function cancel(step: Step, topic: TopicImage, partitionId: number): void {
  const partition = topic.partitions[partitionId]!
  if (!isReassigning(partition)) refuse('NO_REASSIGNMENT_IN_PROGRESS')
  const { addingReplicas } = partition
  const replicas = partition.replicas.filter((id) => !addingReplicas.includes(id))
  const kept = partition.isr.filter((id) => !addingReplicas.includes(id))
  if (partition.isr.length === 0) {
    // There is no leader. The eligible replicas stay eligible.
    alterPartition(step, topic, partitionId, { replicas, removing: [], adding: [] })
    return
  }
  const unclean = uncleanAllowed(step, topic.name)
  if (kept.length === 0 && !unclean) {
    refuse(
      'INVALID_REPLICA_ASSIGNMENT',
      `Unable to revert partition assignment for ${topic.name}:${partitionId} because it would require an unclean leader election.`,
    )
  }
  alterPartition(step, topic, partitionId, {
    isr: kept.length > 0 ? kept : replicas.slice(0, 1),
    replicas,
    removing: [],
    adding: [],
    election: unclean ? 'unclean' : 'online',
  })
}

function change(
  step: Step,
  topic: TopicImage,
  partitionId: number,
  target: readonly number[],
  factorMayChange: boolean,
): void {
  const partition = topic.partitions[partitionId]!
  const { replicas, addingReplicas, removingReplicas } = partition
  checkManualAssignment(step.image, target, null, replicas)
  checkAnchored(step, target)
  const goal = replicas.filter((id) => !removingReplicas.includes(id))
  if (!factorMayChange && target.length !== goal.length) {
    refuse(
      'INVALID_REPLICATION_FACTOR',
      `The replication factor is changed from ${goal.length} to ${target.length}`,
    )
  }
  // This replaces a running reassignment. The replicas that it was adding may be incomplete, so
  // they still count as added. If they are not wanted any more, they go at once: later nothing
  // would tell them from the replicas that have the records.
  const settled = replicas.filter((id) => !addingReplicas.includes(id))
  const complete = [...settled, ...partition.isr, ...partition.elr, ...partition.lastKnownElr]
  const removing = replicas
    .filter((id) => !target.includes(id) && complete.includes(id))
    .sort((a, b) => a - b)
  const adding = target.filter((id) => !settled.includes(id)).sort((a, b) => a - b)
  const merged = [...target, ...removing]
  // A partition without a leader stays without one: its old replicas may come back, and the new
  // ones may lack records.
  alterPartition(step, topic, partitionId, { replicas: merged, removing, adding })
}

export function listReassignments(
  { image }: Step,
  request: RequestOf<typeof listPartitionReassignments>,
): SentResponseOf<typeof listPartitionReassignments> {
  const requested =
    request.topics ??
    [...image.topicsByName.values()].map(({ name, partitions }) => ({
      name,
      partitionIndexes: [...partitions.keys()],
    }))
  const topics = requested.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.flatMap((partitionIndex) => {
      const partition = image.topicsByName.get(name)?.partitions[partitionIndex]
      if (partition === undefined || !isReassigning(partition)) return []
      const { replicas, addingReplicas, removingReplicas } = partition
      return [{ partitionIndex, replicas, addingReplicas, removingReplicas }]
    }),
  }))
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    errorMessage: null,
    topics: topics.filter(({ partitions }) => partitions.length > 0),
  }
}
