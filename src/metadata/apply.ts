/**
 * Applies metadata records to an image (KIP-631 and later). The active controller, the standby
 * controllers and the replay at startup all use this code.
 */
import { assert, unreachable } from '../base/assert.ts'
import { emptyDelta, type MetadataDelta, touchConfig, touchPartition } from './delta.ts'
import { setFeature } from './features.ts'
import {
  type BrokerImage,
  type MetadataImage,
  type PartitionImage,
  type PartitionRollback,
  type QuotaEntity,
  scramKey,
  type TopicImage,
  tokenKey,
} from './image.ts'
import type { MetadataRecord, ValueOfKind } from './records.ts'

const noLeaderChange = -2
const recovering = 1
/** Kafka's DirectoryId.MIGRATING: the record is too old to name the replica's directory. */
const migratingDirectory = 'AAAAAAAAAAAAAAAAAAAAAg'

export function applyRecord(
  image: MetadataImage,
  record: MetadataRecord,
  delta: MetadataDelta = emptyDelta(),
): void {
  switch (record.kind) {
    case 'topic':
      return createTopic(image, record.value, delta)
    case 'removeTopic':
      return removeTopic(image, record.value.topicId, delta)
    case 'partition':
      return addPartition(image, record.value, delta)
    case 'partitionChange':
      return changePartition(image, record.value, delta)
    case 'clearElr':
      return clearElr(image, record.value.topicName, delta)
    case 'config':
      return setConfig(image, record.value, delta)
    case 'registerBroker':
      return registerBroker(image, record.value, delta)
    case 'unregisterBroker':
      image.brokers.delete(record.value.brokerId)
      delta.brokers.add(record.value.brokerId)
      return
    case 'brokerRegistrationChange':
      return changeBroker(image, record.value, delta)
    case 'fenceBroker':
      return setFenced(image, record.value.id, true, delta)
    case 'unfenceBroker':
      return setFenced(image, record.value.id, false, delta)
    case 'registerController':
      return registerController(image, record.value)
    case 'unregisterController':
      image.controllers.delete(record.value.controllerId)
      return
    case 'featureLevel':
      delta.features = true
      return setFeature(image, record.value)
    case 'producerIds':
      image.nextProducerId = record.value.nextProducerId
      image.producerIdsOwner = record.value
      return
    case 'clientQuota':
      return setQuota(image, record.value, delta)
    case 'accessControlEntry':
      image.acls.set(record.value.id, record.value)
      delta.acls.add(record.value.id)
      return
    case 'removeAccessControlEntry':
      image.acls.delete(record.value.id)
      delta.acls.add(record.value.id)
      return
    case 'userScramCredential':
    case 'delegationToken':
      image.kept.set(keptKey(record), record)
      return
    case 'removeUserScramCredential':
    case 'removeDelegationToken':
      image.kept.delete(keptKey(record))
      return
    case 'noOp':
    case 'zkMigrationState':
    // The reader of the log handles transactions. Records of an aborted one never get here.
    case 'beginTransaction':
    case 'endTransaction':
    case 'abortTransaction':
      return
    default:
      unreachable(record)
  }
}

function createTopic(
  image: MetadataImage,
  { name, topicId }: ValueOfKind<'topic'>,
  delta: MetadataDelta,
): void {
  const topic: TopicImage = { name, id: topicId, partitions: [] }
  image.topicsByName.set(name, topic)
  image.topicsById.set(topicId, topic)
  delta.topicsCreated.add(name)
}

function removeTopic(image: MetadataImage, topicId: string, delta: MetadataDelta): void {
  const topic = image.topicsById.get(topicId)
  assert(topic !== undefined, `RemoveTopicRecord names ${topicId}, which is no topic`)
  image.topicsById.delete(topicId)
  image.topicsByName.delete(topic.name)
  const resources = image.configs.get(2)
  if (resources?.delete(topic.name) === true) touchConfig(delta, 2, topic.name)
  delta.partitions.delete(topic.name)
  // A topic that was created and deleted in the same batch is no change.
  if (!delta.topicsCreated.delete(topic.name)) delta.topicsDeleted.set(topic.name, topic)
}

function topicOf(image: MetadataImage, topicId: string): TopicImage {
  const topic = image.topicsById.get(topicId)
  assert(topic !== undefined, `a partition record names ${topicId}, which is no topic`)
  return topic
}

function addPartition(
  image: MetadataImage,
  value: ValueOfKind<'partition'>,
  delta: MetadataDelta,
): void {
  const topic = topicOf(image, value.topicId)
  topic.partitions[value.partitionId] = {
    leader: value.leader,
    leaderEpoch: value.leaderEpoch,
    partitionEpoch: value.partitionEpoch,
    replicas: value.replicas,
    isr: value.isr,
    elr: value.eligibleLeaderReplicas ?? [],
    lastKnownElr: value.lastKnownElr ?? [],
    addingReplicas: value.addingReplicas,
    removingReplicas: value.removingReplicas,
    directories:
      value.directories.length > 0
        ? value.directories
        : value.replicas.map(() => migratingDirectory),
    leaderRecoveryState: value.leaderRecoveryState,
    lastInSync: value.lastInSync ?? undefined,
    cleanSinceEpoch: value.cleanSinceEpoch < 0 ? value.leaderEpoch : value.cleanSinceEpoch,
    lossyElection: value.lossyElection ?? undefined,
    rollbacks: value.rollbacks ?? undefined,
  }
  touchPartition(delta, topic.name, value.partitionId)
}

function changePartition(
  image: MetadataImage,
  value: ValueOfKind<'partitionChange'>,
  delta: MetadataDelta,
): void {
  const topic = topicOf(image, value.topicId)
  const old = topic.partitions[value.partitionId]
  assert(old !== undefined, `a change of ${topic.name}-${value.partitionId}, which is no partition`)
  topic.partitions[value.partitionId] = changedPartition(old, value)
  touchPartition(delta, topic.name, value.partitionId)
}

/**
 * Absent fields keep their value. A leader in the record starts a new epoch, even if it is the same
 * leader.
 */
export function changedPartition(
  old: PartitionImage,
  value: ValueOfKind<'partitionChange'>,
): PartitionImage {
  const elected = value.leader !== noLeaderChange
  const leaderRecoveryState =
    value.leaderRecoveryState < 0 ? old.leaderRecoveryState : value.leaderRecoveryState
  // Kafka's own fields show this, so it also holds for elections of another controller.
  const mayBeUnclean = value.leader >= 0 && leaderRecoveryState === recovering
  return {
    leader: elected ? value.leader : old.leader,
    leaderEpoch: elected ? old.leaderEpoch + 1 : old.leaderEpoch,
    partitionEpoch: old.partitionEpoch + 1,
    replicas: value.replicas ?? old.replicas,
    isr: value.isr ?? old.isr,
    elr: value.eligibleLeaderReplicas ?? old.elr,
    lastKnownElr: value.lastKnownElr ?? old.lastKnownElr,
    addingReplicas: value.addingReplicas ?? old.addingReplicas,
    removingReplicas: value.removingReplicas ?? old.removingReplicas,
    directories: value.directories ?? old.directories,
    leaderRecoveryState,
    // A controller that doesn't know this set must not leave an outdated one.
    lastInSync: value.lastInSync ?? (value.isr === null ? old.lastInSync : undefined),
    cleanSinceEpoch: mayBeUnclean ? old.leaderEpoch + 1 : old.cleanSinceEpoch,
    lossyElection: value.lossyElection ?? old.lossyElection,
    rollbacks: (value.rollbacks ?? old.rollbacks)?.map((rollback) =>
      noteInSync(rollback, value.isr),
    ),
  }
}

function noteInSync(rollback: PartitionRollback, isr: readonly number[] | null): PartitionRollback {
  if (isr === null || !rollback.missedBy) return rollback
  const missedBy = rollback.missedBy.filter((id) => !isr.includes(id))
  return { ...rollback, missedBy: missedBy.length > 0 ? missedBy : null }
}

/** An empty name means all topics. */
function clearElr(image: MetadataImage, topicName: string, delta: MetadataDelta): void {
  const topics = topicName === '' ? [...image.topicsByName.keys()] : [topicName]
  for (const name of topics) {
    const topic = image.topicsByName.get(name)
    assert(topic !== undefined, `ClearElrRecord names ${name}, which is no topic`)
    for (const [index, partition] of topic.partitions.entries()) {
      // Under a lower minimum, a leader may commit records without the former members.
      const lastInSync = partition.isr.length === 0 ? partition.lastInSync : undefined
      if (partition.elr.length === 0 && partition.lastKnownElr.length === 0) {
        if (lastInSync !== partition.lastInSync)
          topic.partitions[index] = { ...partition, lastInSync }
        continue
      }
      const { partitionEpoch } = partition
      topic.partitions[index] = {
        ...partition,
        elr: [],
        lastKnownElr: [],
        lastInSync,
        partitionEpoch: partitionEpoch + 1,
      }
      touchPartition(delta, name, index)
    }
  }
}

function setConfig(
  image: MetadataImage,
  { resourceType, resourceName, name, value }: ValueOfKind<'config'>,
  delta: MetadataDelta,
): void {
  touchConfig(delta, resourceType, resourceName)
  const resources = image.configs.get(resourceType) ?? new Map<string, Map<string, string>>()
  image.configs.set(resourceType, resources)
  const values = resources.get(resourceName) ?? new Map<string, string>()
  if (value === null) values.delete(name)
  else values.set(name, value)
  if (values.size === 0) resources.delete(resourceName)
  else resources.set(resourceName, values)
}

function registerBroker(
  image: MetadataImage,
  value: ValueOfKind<'registerBroker'>,
  delta: MetadataDelta,
): void {
  image.brokers.set(value.brokerId, {
    id: value.brokerId,
    epoch: value.brokerEpoch,
    incarnationId: value.incarnationId,
    endpoints: value.endPoints,
    features: value.features,
    rack: value.rack,
    fenced: value.fenced,
    inControlledShutdown: value.inControlledShutdown,
    logDirs: value.logDirs,
    cordonedLogDirs: value.cordonedLogDirs,
    ...(value.uncleanEpoch >= 0n && { uncleanEpoch: value.uncleanEpoch }),
  })
  delta.brokers.add(value.brokerId)
}

function changeBroker(
  image: MetadataImage,
  value: ValueOfKind<'brokerRegistrationChange'>,
  delta: MetadataDelta,
): void {
  const old = image.brokers.get(value.brokerId)
  assert(old !== undefined, `a change of broker ${value.brokerId}, which is not registered`)
  const { fenced, inControlledShutdown, logDirs, cordonedLogDirs } = value
  const changed: BrokerImage = {
    ...old,
    fenced: fenced === 0 ? old.fenced : fenced > 0,
    inControlledShutdown: inControlledShutdown === 0 ? old.inControlledShutdown : true,
    logDirs: logDirs.length === 0 ? old.logDirs : logDirs,
    cordonedLogDirs: cordonedLogDirs ?? old.cordonedLogDirs,
  }
  image.brokers.set(value.brokerId, changed)
  delta.brokers.add(value.brokerId)
}

function setFenced(image: MetadataImage, id: number, fenced: boolean, delta: MetadataDelta): void {
  const old = image.brokers.get(id)
  assert(old !== undefined, `a fence for broker ${id}, which is not registered`)
  image.brokers.set(id, { ...old, fenced })
  delta.brokers.add(id)
}

function registerController(image: MetadataImage, value: ValueOfKind<'registerController'>): void {
  const { controllerId: id, incarnationId, endPoints, features } = value
  image.controllers.set(id, { id, incarnationId, endpoints: endPoints, features })
}

function setQuota(
  image: MetadataImage,
  { entity, key, value, remove }: ValueOfKind<'clientQuota'>,
  delta: MetadataDelta,
): void {
  delta.clientQuotas = true
  const name = quotaKey(entity)
  const quotas = new Map(image.clientQuotas.get(name)?.quotas)
  if (remove) quotas.delete(key)
  else quotas.set(key, value)
  if (quotas.size === 0) image.clientQuotas.delete(name)
  else image.clientQuotas.set(name, { entity, quotas })
}

/** The key of an entity, which does not depend on the order of its parts. */
export function quotaKey(entity: readonly QuotaEntity[]): string {
  return JSON.stringify(
    sortedEntity(entity).map(({ entityType, entityName }) => [entityType, entityName]),
  )
}

/** Kafka's responses name client-id before user too. */
export function sortedEntity(entity: readonly QuotaEntity[]): QuotaEntity[] {
  return [...entity].sort((a, b) => (a.entityType < b.entityType ? -1 : 1))
}

type KeptRecord = Extract<
  MetadataRecord,
  {
    kind:
      | 'userScramCredential'
      | 'removeUserScramCredential'
      | 'delegationToken'
      | 'removeDelegationToken'
  }
>

function keptKey(record: KeptRecord): string {
  switch (record.kind) {
    case 'userScramCredential':
    case 'removeUserScramCredential':
      return scramKey(record.value.mechanism, record.value.name)
    case 'delegationToken':
    case 'removeDelegationToken':
      return tokenKey(record.value.tokenId)
  }
}
