/** CreatePartitions (KIP-195). */
import { repeated } from '../base/repeated.ts'
import type { createPartitions } from '../protocol/apis/create-partitions.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import {
  checkAnchored,
  checkManualAssignment,
  chosenReplicas,
  firstPartitionRecord,
  inSyncOf,
  manualInSync,
} from './assignments.ts'
import { addRecord, type Step } from './controller-state.ts'
import { batchFault, duplicateName, recordsMax } from './create-topics.ts'
import { attempt, fault, refuse } from './faults.ts'
import { type MutationQuota, mutationQuota } from './mutation-quota.ts'
import type { MetadataRecord } from './records.ts'

type Request = RequestOf<typeof createPartitions>
type Topic = Request['topics'][number]

/** The first version with the error THROTTLING_QUOTA_EXCEEDED. */
const quotaErrorSince = 3

export function extendTopics(
  step: Step,
  request: Request,
): SentResponseOf<typeof createPartitions> {
  const names = request.topics.map(({ name }) => name)
  if (newPartitions(step, request) > recordsMax) {
    const refused = fault('POLICY_VIOLATION', batchFault)
    return { throttleTimeMs: 0, results: [...new Set(names)].map((name) => ({ name, ...refused })) }
  }
  const twice = repeated(names)
  const quota = mutationQuota(step, quotaErrorSince)
  const made: MetadataRecord[] = []
  const results = request.topics
    .filter(({ name }) => !twice.has(name))
    .map((topic) => ({ name: topic.name, ...attempt(() => extendTopic(step, topic, made, quota)) }))
  for (const name of twice) results.push({ name, ...duplicateName })
  if (!request.validateOnly) for (const each of made) addRecord(step, each)
  return { throttleTimeMs: quota.throttleMs, results }
}

function newPartitions({ image }: Step, { topics }: Request): number {
  return topics.reduce((sum, { name, count }) => {
    const present = image.topicsByName.get(name)?.partitions.length
    return present === undefined ? sum : sum + Math.max(count - present, 0)
  }, 0)
}

function extendTopic(
  step: Step,
  { name, count, assignments }: Topic,
  made: MetadataRecord[],
  quota: MutationQuota,
): void {
  const { image } = step
  const topic = image.topicsByName.get(name)
  if (topic === undefined) return refuse('UNKNOWN_TOPIC_OR_PARTITION')
  const present = topic.partitions.length
  if (count === present) {
    refuse('INVALID_PARTITIONS', `Topic already has ${present} partition(s).`)
  }
  if (count < present) {
    refuse(
      'INVALID_PARTITIONS',
      `The topic ${name} currently has ${present} partition(s); ${count} would not be an increase.`,
    )
  }
  const partitions = count - present
  if (assignments !== null && assignments.length !== partitions) {
    refuse(
      'INVALID_REPLICA_ASSIGNMENT',
      `Attempted to add ${partitions} additional partition(s), but only ${assignments.length} assignment(s) were specified.`,
    )
  }
  quota.charge(partitions)
  const replicationFactor = topic.partitions[0]!.replicas.length
  const assigned =
    assignments?.map(({ brokerIds }, i) => {
      checkManualAssignment(image, brokerIds, replicationFactor)
      checkAnchored(step, brokerIds)
      return { replicas: brokerIds, isr: manualInSync(image, brokerIds, present + i) }
    }) ??
    chosenReplicas(step, { partitions, replicationFactor }).map((replicas) => ({
      replicas,
      isr: inSyncOf(image, replicas),
    }))
  for (const [i, { replicas, isr }] of assigned.entries()) {
    const at = { topicId: topic.id, partitionId: present + i }
    made.push(firstPartitionRecord(image, at, replicas, isr))
  }
}
