/**
 * A rollback makes topics, configurations and quotas what they were at a checkpoint:
 *
 *   a topic that was created since           is deleted
 *   a topic that was deleted since           is created again, with a new id
 *   a topic that got more partitions         the same, because Kafka cannot remove partitions
 *   a topic that moved to other brokers      the same, because these do not have its old records
 *   a partition that was written since       gets a new leader epoch
 *
 * What follows the cluster's size stays: the replicas of Jackdaw's own topics, and the likeness of a
 * broker that was added since.
 *
 * With the new epoch, or for the new id, the brokers replace the logs by those of the checkpoint.
 * Only Kafka's own records are used, so every release can read the metadata log. A tagged field
 * names the epoch, which tells it from that of a failover, and lets a replica that was away catch up.
 */
import { groupBy } from '../base/group-by.ts'
import { uuidBytes, uuidText } from '../base/uuid.ts'
import { xxh3 } from '../base/xxh3.ts'
import type { rollBackMetadata } from '../protocol/apis/roll-back-metadata.ts'
import { isTransferable } from '../protocol/configs/broker.ts'
import { keepBeforeConfig } from '../protocol/configs/keep-before.ts'
import { resourceTypes } from '../protocol/configs/resource-types.ts'
import { isInternalTopic, isOwnTopic, offsetsTopic, ownReplicasMax } from '../protocol/names.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { configChanges, kinds, type ResourceKind } from './alter-configs.ts'
import { quotaKey } from './apply.ts'
import { firstPartitionRecord, isActive } from './assignments.ts'
import { alterPartition } from './broker-changes.ts'
import { addRecord, nextRecordOffset, type Step } from './controller-state.ts'
import { attempt, refuse } from './faults.ts'
import { recordVersions } from './features.ts'
import { configsOf, type PartitionImage, type PartitionRollback, type TopicImage } from './image.ts'
import { noLeader } from './partition-change.ts'
import { record } from './records.ts'

type Request = RequestOf<typeof rollBackMetadata>
type Response = SentResponseOf<typeof rollBackMetadata>
type Saved = Request['metadata']
type SavedTopic = Saved['topics'][number]

export function rollBack(step: Step, request: Request): Response {
  const answered = attempt(() => {
    if (request.isRevert) return revert(step, request)
    const { metadata } = request
    // Check everything first: either the whole cluster goes back, or nothing.
    for (const topic of metadata.topics) check(step, topic, request)
    const before = new Map(step.image.topicsByName)
    removeOthers(step, metadata)
    const changed = new Map(request.changed.map(({ name, partitions }) => [name, partitions]))
    const ranges = groupBy(request.ranges, ({ topic }) => topic)
    for (const topic of metadata.topics) {
      const present = step.image.topicsById.get(topic.topicId)
      const ofTopic = { ...request, ranges: ranges.get(topic.name) ?? [] }
      if (present === undefined) createAgain(step, topic, ofTopic, before.get(topic.name))
      else changeLeaderEpochs(step, present, changed.get(topic.name) ?? [], ofTopic)
    }
    resetConfigs(step, request)
    resetQuotas(step, metadata)
  })
  return { throttleTimeMs: 0, ...answered, endOffset: nextRecordOffset(step) }
}

/** Topics that were created since the checkpoint stay, and so do their configs. */
function revert(step: Step, request: Request): void {
  const { metadata } = request
  const { topicsByName } = step.image
  // A deleted topic may have been created again with fewer partitions.
  const incomplete = metadata.topics.filter(
    ({ name, partitions }) => (topicsByName.get(name)?.partitions.length ?? 0) < partitions.length,
  )
  for (const topic of incomplete) check(step, topic, request)
  for (const topic of incomplete) {
    if (topicsByName.has(topic.name)) addMissingPartitions(step, topic, request)
    else createAgain(step, topic, request)
  }
  resetConfigs(step, request)
  resetQuotas(step, metadata)
}

/**
 * The id of a topic that this rollback creates again. Every broker can calculate it, and so knows
 * which records of the checkpoint the new topic gets.
 */
export function restoredTopicId(rollbackId: string, name: string): string {
  const bytes = Uint8Array.from(uuidBytes(rollbackId))
  const hash = xxh3(Buffer.from(name))
  for (let i = 0; i < 8; i++) bytes[8 + i]! ^= Number((hash >> BigInt(8 * i)) & 0xffn)
  return uuidText(bytes)
}

/** The topic of the checkpoint if it still exists, with the same partitions on the same brokers. */
export function presentTopic(
  { image }: Pick<Step, 'image'>,
  { topicId, partitions }: SavedTopic,
): TopicImage | undefined {
  const present = image.topicsById.get(topicId)
  if (present?.partitions.length !== partitions.length) return undefined
  const hasOnlyOld = present.partitions.every(({ replicas }, partition) =>
    replicas.every((id) => partitions[partition]!.replicas.includes(id)),
  )
  return hasOnlyOld ? present : undefined
}

function check(step: Step, topic: SavedTopic, request: Request): void {
  const present = presentTopic(step, topic)
  for (const [partition, { replicas }] of topic.partitions.entries()) {
    const inSync = present?.partitions[partition]?.isr ?? replicas
    const hasLeader = present === undefined || present.partitions[partition]!.leader !== noLeader
    if (hasLeader && usable(step, inSync, request).length > 0) continue
    const ids = replicas.join(', ')
    const lacksCopy = (id: number) =>
      !step.image.brokers.has(id) ||
      (request.connectedIds.includes(id) && !request.brokerIds.includes(id))
    const problem = replicas.every(lacksCopy)
      ? 'no saved copy of it is left: take a new checkpoint'
      : 'none of its replicas can lead now: start the broker first'
    refuse(
      'LEADER_NOT_AVAILABLE',
      `${topic.name}-${partition} was on broker ${ids} at the checkpoint, and ${problem}`,
    )
  }
}

/** The replicas that can lead with the records of the checkpoint. */
const usable = ({ image }: Step, replicas: readonly number[], { brokerIds }: Request) =>
  replicas.filter((id) => brokerIds.includes(id) && isActive(image, id))

function removeOthers(step: Step, { topics }: Saved): void {
  const kept = new Set(topics.map((topic) => presentTopic(step, topic)))
  for (const topic of [...step.image.topicsByName.values()]) {
    if (kept.has(topic) || isInternalTopic(topic.name)) continue
    addRecord(step, record('removeTopic', 0, { topicId: topic.id }))
  }
}

function createAgain(step: Step, topic: SavedTopic, request: Request, replaced?: TopicImage): void {
  const { name } = topic
  addRecord(step, record('topic', 0, { name, topicId: restoredTopicId(request.rollbackId, name) }))
  addMissingPartitions(step, topic, request, replaced)
}

function addMissingPartitions(
  step: Step,
  { name, partitions }: SavedTopic,
  request: Request,
  replaced?: TopicImage,
): void {
  const { image } = step
  const { id: topicId, partitions: present } = image.topicsByName.get(name)!
  const ranges = new Map(request.ranges.map((range) => [range.partition, range]))
  for (const [partitionId, { replicas }] of [...partitions.entries()].slice(present.length)) {
    const registered = replicas.filter((id) => image.brokers.has(id))
    const known = isOwnTopic(name)
      ? placeOwnPartition(step, request, registered, replaced?.partitions[partitionId])
      : registered
    const isr = usable(step, replicas, request).filter((id) => known.includes(id))
    // Clients that do not know topic ids ignore a leader epoch that goes back. This one is above
    // all earlier ones, because each of them has a record of its own.
    const leaderEpoch = Number(nextRecordOffset(step))
    const made = firstPartitionRecord(image, { topicId, partitionId }, known, isr)
    const range = ranges.get(partitionId)
    // This tells later replicas which records have come from the checkpoint.
    const rollbacks = range?.logEndOffset ? [describeRollback(range, leaderEpoch, [])] : null
    addRecord(step, { ...made, value: { ...made.value, leaderEpoch, rollbacks } })
  }
}

/** Keeps the present number of replicas, of which one must have the checkpoint's records. */
function placeOwnPartition(
  step: Step,
  request: Request,
  saved: readonly number[],
  present: PartitionImage | undefined,
): number[] {
  const replicas =
    present?.replicas.filter((id) => !present.removingReplicas.includes(id)) ??
    [...saved, ...listAddedBrokers(step, request)].slice(0, Math.max(saved.length, ownReplicasMax))
  const sources = usable(step, saved, request)
  return replicas.some((id) => sources.includes(id)) ? replicas : replicas.with(0, sources[0]!)
}

/** The checkpoint of an earlier release only shows the brokers that had a replica or a config. */
function listSavedBrokers({ metadata, brokerIds, isRevert }: Request): readonly number[] {
  if (metadata.brokerIds.length > 0) return metadata.brokerIds
  const hosting = metadata.topics.flatMap(({ partitions }) =>
    partitions.flatMap(({ replicas }) => replicas),
  )
  const configured = metadata.configs.flatMap(({ resourceType, resourceName }) =>
    resourceType === resourceTypes.broker && resourceName !== '' ? Number(resourceName) : [],
  )
  return [...new Set([...hosting, ...configured, ...(isRevert ? [] : brokerIds)])]
}

function listAddedBrokers({ image }: Step, request: Request): number[] {
  const saved = listSavedBrokers(request)
  return [...image.brokers.keys()].filter((id) => !saved.includes(id))
}

function changeLeaderEpochs(
  step: Step,
  topic: TopicImage,
  changed: readonly number[],
  { brokerIds, ranges }: Request,
): void {
  const rangesByPartition = new Map(ranges.map((range) => [range.partition, range]))
  for (const partitionId of changed) {
    const before = topic.partitions[partitionId]
    if (before === undefined) continue
    const isr = before.isr.filter((id) => brokerIds.includes(id))
    alterPartition(step, topic, partitionId, { isr })
    const { leader, leaderEpoch, replicas, rollbacks = [] } = topic.partitions[partitionId]!
    const range = rangesByPartition.get(partitionId)
    const hasNewEpoch = leaderEpoch > before.leaderEpoch
    if (hasNewEpoch && range === undefined) continue
    const absent = replicas.filter((id) => !brokerIds.includes(id))
    const rollback = range && describeRollback(range, before.leaderEpoch + 1, absent)
    const change = {
      topicId: topic.id,
      partitionId,
      // A record that names the leader starts a new epoch, also with the same leader.
      ...(!hasNewEpoch && { leader }),
      ...(rollback && { rollbacks: addRollback(rollbacks, rollback) }),
    }
    addRecord(step, record('partitionChange', recordVersions(step.image).partition, change))
  }
}

const describeRollback = (
  { logStartOffset, logEndOffset }: Request['ranges'][number],
  leaderEpoch: number,
  missedBy: number[],
) => ({
  leaderEpoch,
  startOffset: logStartOffset,
  endOffset: logEndOffset,
  missedBy: missedBy.length > 0 ? missedBy : null,
})

/** A replica that has missed more checkpoints than this reports the oldest rollback as a loss. */
const rollbacksMax = 32

/** A rollback also removes whatever an earlier one to a later offset had removed. */
function addRollback(earlier: readonly PartitionRollback[], rollback: PartitionRollback) {
  const kept = earlier.filter(({ endOffset }) => endOffset < rollback.endOffset)
  return [...kept, rollback].slice(-rollbacksMax)
}

function resetConfigs(step: Step, request: Request): void {
  const { topics, configs } = request.metadata
  const savedTopics = new Set(topics.map(({ name }) => name))
  const saved = new Map<number, Map<string, Map<string, string>>>()
  for (const { resourceType, resourceName, name, value } of configs) {
    const resources = saved.get(resourceType) ?? new Map<string, Map<string, string>>()
    saved.set(resourceType, resources)
    const values = resources.get(resourceName) ?? new Map<string, string>()
    resources.set(resourceName, values.set(name, value))
  }
  // A later broker gets what it would have got if it had been added at the checkpoint.
  const ofBrokers = saved.get(resourceTypes.broker)
  const ofFirst = ofBrokers?.get(String(Math.min(...listSavedBrokers(request)))) ?? []
  for (const id of listAddedBrokers(step, request)) {
    ofBrokers?.set(String(id), new Map([...ofFirst].filter(([name]) => isTransferable(name))))
  }
  for (const kind of kinds) {
    const type = resourceTypes[kind]
    const names = [
      ...(step.image.configs.get(type)?.keys() ?? []),
      ...(saved.get(type)?.keys() ?? []),
    ]
    for (const name of new Set(names)) {
      // A coordinator's topic that was created since keeps the configs that it was created with.
      const wasSaved = isInternalTopic(name) ? saved.get(type)?.has(name) : savedTopics.has(name)
      const isRestored = wasSaved && step.image.topicsByName.has(name)
      if (kind === 'topic' && !isRestored) continue
      resetResource(step, { kind, name }, saved.get(type)?.get(name) ?? new Map())
    }
  }
}

function resetResource(
  step: Step,
  { kind, name }: { kind: ResourceKind; name: string },
  saved: ReadonlyMap<string, string>,
): void {
  const current = configsOf(step.image, kind, name)
  const wanted = new Map<string, string | null>()
  for (const [key, value] of saved) if (current.get(key) !== value) wanted.set(key, value)
  for (const key of current.keys()) if (!saved.has(key)) wanted.set(key, null)
  // Without this setting, the restored records would expire.
  wanted.delete(keepBeforeConfig)
  if (kind === 'topic' && isInternalTopic(name)) {
    // This follows the cluster's size. The offsets topic only has one if the user has set it.
    if (name !== offsetsTopic) wanted.delete('min.insync.replicas')
    // The checkpoint may be from after an earlier release's rollback, which dropped the policy.
    if (!saved.has('cleanup.policy')) wanted.delete('cleanup.policy')
  }
  if (wanted.size === 0) return
  // Without a check: some changes are only allowed in small steps, and nothing may fail any more.
  const made = configChanges(step, kind, name, wanted, { isRestored: true })
  for (const each of made) addRecord(step, each)
}

function resetQuotas(step: Step, { quotas }: Saved): void {
  const keyOf = ({ entity, key }: Saved['quotas'][number]) => `${quotaKey(entity)} ${key}`
  const present = savedQuotas(step.image)
  const values = new Map(present.map((each) => [keyOf(each), each.value]))
  for (const each of quotas) {
    if (values.get(keyOf(each)) === each.value) continue
    addRecord(step, record('clientQuota', 0, { ...each, remove: false }))
  }
  const kept = new Set(quotas.map(keyOf))
  for (const each of present) {
    if (!kept.has(keyOf(each))) addRecord(step, record('clientQuota', 0, { ...each, remove: true }))
  }
}

/** What a checkpoint keeps of the metadata. */
export function savedMetadata(image: Step['image']): Saved {
  return {
    topics: [...image.topicsByName.values()]
      .filter(({ name }) => !isInternalTopic(name))
      .map(({ name, id, partitions }) => ({
        name,
        topicId: id,
        partitions: partitions.map(({ replicas }) => ({ replicas: [...replicas] })),
      })),
    configs: [...image.configs].flatMap(([resourceType, resources]) =>
      [...resources].flatMap(([resourceName, values]) =>
        [...values].map(([name, value]) => ({ resourceType, resourceName, name, value })),
      ),
    ),
    quotas: savedQuotas(image),
    brokerIds: [...image.brokers.keys()],
  }
}

const savedQuotas = ({ clientQuotas }: Step['image']): Saved['quotas'] =>
  [...clientQuotas.values()].flatMap(({ entity, quotas }) =>
    [...quotas].map(([key, value]) => ({ entity: [...entity], key, value })),
  )
