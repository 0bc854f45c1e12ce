/** CreateTopics (KIP-4). */
import { repeated } from '../base/repeated.ts'
import { uuidFrom } from '../base/uuid.ts'
import type { createTopics } from '../protocol/apis/create-topics.ts'
import { describeNewTopic } from '../protocol/configs/describe.ts'
import { topicNameFault } from '../protocol/names.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { configChanges } from './alter-configs.ts'
import {
  checkAnchored,
  checkManualAssignment,
  chosenReplicas,
  defaultPartitions,
  defaultReplicationFactor,
  firstPartitionRecord,
  inSyncOf,
  manualInSync,
} from './assignments.ts'
import { addRecord, brokerConfigs, type Step } from './controller-state.ts'
import { attempt, type Fault, fault, refuse } from './faults.ts'
import type { MetadataImage } from './image.ts'
import { type MutationQuota, mutationQuota } from './mutation-quota.ts'
import { type MetadataRecord, record } from './records.ts'

type Request = RequestOf<typeof createTopics>
type Topic = Request['topics'][number]
type Result = SentResponseOf<typeof createTopics>['topics'][number]

const metadataTopic = '__cluster_metadata'
/** The first version with the error THROTTLING_QUOTA_EXCEEDED. */
const quotaErrorSince = 6
/** As in Apache Kafka. With more, one batch of the log would be too large to be read at once. */
export const recordsMax = 10_000
export const batchFault = 'Unable to perform excessively large batch operation.'

export const duplicateName: Fault = fault('INVALID_REQUEST', 'Duplicate topic name.')

/** Why no client can create this topic with this request, or null. */
export function findCreationFault(name: string, repeatedNames: ReadonlySet<string>): Fault | null {
  if (repeatedNames.has(name)) return duplicateName
  if (name !== metadataTopic) return null
  return fault('INVALID_REQUEST', `Creation of internal topic ${metadataTopic} is prohibited.`)
}

export function makeTopics(step: Step, request: Request): SentResponseOf<typeof createTopics> {
  const names = request.topics.map(({ name }) => name)
  // As in Apache Kafka, the whole request is refused, not a part of its topics.
  const noneOf = (why: string) => {
    const refused = fault('POLICY_VIOLATION', why)
    return { throttleTimeMs: 0, topics: [...new Set(names)].map((name) => ({ name, ...refused })) }
  }
  const partitions = request.topics.reduce((sum, topic) => sum + partitionsOf(step, topic), 0)
  if (partitions > recordsMax) {
    return noneOf('Excessively large number of partitions per request.')
  }
  const twice = repeated(names)
  const wanted = request.topics.filter(({ name }) => !twice.has(name) && name !== metadataTopic)
  const quota = mutationQuota(step, quotaErrorSince)
  const made: MetadataRecord[] = []
  const spellings = indexSpellings(step)
  const topics: Result[] = wanted.map((topic) => {
    let result: Result | null = null
    const refused = attempt(() => {
      checkName(step, topic.name)
      checkFileName(step, topic.name, spellings)
      result = makeTopic(step, topic, made, quota)
      spellings?.set(topic.name.toLowerCase(), topic.name)
    })
    return result ?? { name: topic.name, ...refused }
  })
  if (made.length > recordsMax) return noneOf(batchFault)
  for (const name of new Set([...twice, ...names.filter((name) => name === metadataTopic)])) {
    topics.push({ name, ...findCreationFault(name, twice)! })
  }
  if (!request.validateOnly) for (const each of made) addRecord(step, each)
  return { throttleTimeMs: quota.throttleMs, topics }
}

/** Adds the records of one topic to `made`, or none if the topic is refused. */
function makeTopic(step: Step, topic: Topic, made: MetadataRecord[], quota: MutationQuota): Result {
  const { image } = step
  const { name } = topic
  checkConfigs(topic)
  const wanted = topic.configs.map((each) => [each.name, each.value] as const)
  const configRecords = configChanges(step, 'topic', name, new Map(wanted), { fresh: true })
  const assigned =
    topic.assignments.length > 0 ? manualReplicas(image, topic) : placedReplicas(step, topic)
  for (const { replicas } of assigned) checkAnchored(step, replicas)
  quota.charge(assigned.length)
  const topicId = uuidFrom(step.chance)
  made.push(record('topic', 0, { name, topicId }), ...configRecords)
  for (const [partitionId, { replicas, isr }] of assigned.entries()) {
    made.push(firstPartitionRecord(image, { topicId, partitionId }, replicas, isr))
  }
  const overrides = new Map(topic.configs.map((each) => [each.name, each.value ?? '']))
  return {
    name,
    topicId,
    errorCode: 0,
    errorMessage: null,
    numPartitions: assigned.length,
    replicationFactor: assigned[0]!.replicas.length,
    configs: describeNewTopic(brokerConfigs(step).topic(overrides)),
  }
}

/** The number of partitions that the request asks for, whether the topic is valid or not. */
function partitionsOf(step: Step, { assignments, numPartitions }: Topic): number {
  if (assignments.length > 0) return assignments.length
  return numPartitions === -1 ? defaultPartitions(step) : Math.max(numPartitions, 0)
}

function checkName({ controller, image }: Step, name: string): void {
  if (image.topicsByName.has(name))
    refuse('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
  const objection = topicNameFault(name)
  if (objection !== null) refuse('INVALID_TOPIC_EXCEPTION', objection)
  const other = controller.colliding.with(name)
  if (other !== undefined) {
    refuse('INVALID_TOPIC_EXCEPTION', `Topic '${name}' collides with existing topic: ${other}`)
  }
}

/** The topics by their lowercase names. Null if the file system tells cases apart. */
function indexSpellings({ controller, image }: Step): Map<string, string> | null {
  if (!controller.settings.fileNames?.ignoresCase()) return null
  return new Map([...image.topicsByName.keys()].map((name) => [name.toLowerCase(), name]))
}

/** A partition's directory is named after its topic. */
function checkFileName(
  { controller }: Step,
  name: string,
  spellings: ReadonlyMap<string, string> | null,
): void {
  const { fileNames } = controller.settings
  if (fileNames?.isReserved(`${name}-0`)) {
    refuse(
      'INVALID_TOPIC_EXCEPTION',
      `Topic '${name}' can't be stored, because Windows reserves file names that start with '${name.split('.')[0]}.'. Choose another name.`,
    )
  }
  const other = spellings?.get(name.toLowerCase())
  if (other === undefined) return
  refuse(
    'INVALID_TOPIC_EXCEPTION',
    `Topic '${name}' collides with existing topic: ${other}. The broker's file system ignores case, so choose another name.`,
  )
}

function checkConfigs({ configs }: Topic): void {
  const nulls = configs.filter(({ value }) => value === null).map((each) => each.name)
  if (nulls.length === 0) return
  refuse('INVALID_CONFIG', `Null value not supported for topic configs: ${nulls.join(',')}`)
}

interface Assigned {
  replicas: readonly number[]
  isr: readonly number[]
}

function manualReplicas(image: MetadataImage, topic: Topic): Assigned[] {
  if (topic.replicationFactor !== -1) {
    refuse(
      'INVALID_REQUEST',
      'A manual partition assignment was specified, but replication factor was not set to -1.',
    )
  }
  if (topic.numPartitions !== -1) {
    refuse(
      'INVALID_REQUEST',
      'A manual partition assignment was specified, but numPartitions was not set to -1.',
    )
  }
  const assigned = new Map<number, Assigned>()
  let replicationFactor: number | null = null
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (assigned.has(partitionIndex)) {
      refuse(
        'INVALID_REPLICA_ASSIGNMENT',
        `Found multiple manual partition assignments for partition ${partitionIndex}`,
      )
    }
    checkManualAssignment(image, brokerIds, replicationFactor)
    replicationFactor = brokerIds.length
    const isr = manualInSync(image, brokerIds, partitionIndex)
    assigned.set(partitionIndex, { replicas: brokerIds, isr })
  }
  return Array.from({ length: assigned.size }, (_, i) => {
    return (
      assigned.get(i) ??
      refuse(
        'INVALID_REPLICA_ASSIGNMENT',
        'partitions should be a consecutive 0-based integer sequence',
      )
    )
  })
}

function placedReplicas(step: Step, topic: Topic): Assigned[] {
  if (topic.replicationFactor < -1 || topic.replicationFactor === 0) {
    refuse(
      'INVALID_REPLICATION_FACTOR',
      'Replication factor must be larger than 0, or -1 to use the default value.',
    )
  }
  if (topic.numPartitions < -1 || topic.numPartitions === 0) {
    refuse('INVALID_PARTITIONS', 'Number of partitions was set to an invalid non-positive value.')
  }
  const partitions = partitionsOf(step, topic)
  const replicationFactor =
    topic.replicationFactor === -1 ? defaultReplicationFactor(step) : topic.replicationFactor
  let placed: number[][] = []
  const refused = attempt(() => {
    placed = chosenReplicas(step, { partitions, replicationFactor })
  })
  if (refused.errorCode !== 0) {
    refuse(
      'INVALID_REPLICATION_FACTOR',
      `Unable to replicate the partition ${replicationFactor} time(s): ${refused.errorMessage}`,
    )
  }
  return placed.map((replicas) => ({ replicas, isr: inSyncOf(step.image, replicas) }))
}
