/**
 * Applies committed changes of the metadata to this broker: it starts or stops leading partitions,
 * creates and deletes replicas, and uses new configurations.
 */
import type { LogManager } from '../../log/log-manager.ts'
import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { resourceTypes } from '../../protocol/configs/resource-types.ts'
import type { ConfigWarnings } from '../configs/config-warnings.ts'
import type { Settings } from '../configs/settings.ts'
import type { GroupCoordinator } from '../groups/group-coordinator.ts'
import type { ReplicaRecovery } from '../recovery/replica-recovery.ts'
import type { Replicas } from '../replication/replicas.ts'
import type { Replication } from '../replication/replication.ts'
import type { ShareStates } from '../share/state/share-states.ts'
import type { ClientTimeline } from '../timeline/timeline.ts'

export interface MetadataUsers {
  readonly settings: Settings
  readonly replicas: Replicas
  readonly recovery: Pick<ReplicaRecovery, 'dropDeleted'>
  readonly groups: GroupCoordinator
  readonly shareStates: Pick<ShareStates, 'topicsDeleted'>
  readonly logs: Pick<LogManager, 'settings' | 'removeFromCheckpoints'>
  readonly replication: Pick<Replication, 'featuresChanged'>
  readonly configWarnings: ConfigWarnings
  readonly timeline: Pick<ClientTimeline, 'forgetTopics'>
}

export function applyChanges(
  users: MetadataUsers,
  image: MetadataImage,
  delta: MetadataDelta,
): void {
  if (delta.snapshot) {
    applyAll(users, image)
    return users.recovery.dropDeleted()
  }
  const { settings, replicas, groups, shareStates, logs, replication, configWarnings } = users
  configWarnings.check(image, delta)
  groups.onMetadata(delta)
  const deleted = [...delta.topicsDeleted.keys()]
  for (const name of deleted) {
    settings.topicChanged(name)
    replicas.topicDeleted(name)
  }
  if (deleted.length > 0) {
    groups.onTopicsDeleted(deleted)
    users.timeline.forgetTopics(deleted)
    shareStates.topicsDeleted()
  }
  const brokerChanged = delta.configs.has(resourceTypes.broker) || delta.features
  if (brokerChanged) refreshSettings(users)
  const topics = delta.configs.get(resourceTypes.topic) ?? []
  for (const name of topics) settings.topicChanged(name)
  const created = [...delta.topicsCreated].flatMap((name) => {
    return [...(delta.partitions.get(name) ?? [])].map((partition) => `${name}-${partition}`)
  })
  if (created.length > 0) logs.removeFromCheckpoints(created)
  for (const [name, partitions] of delta.partitions) replicas.topicChanged(name, partitions)
  if (deleted.length > 0 || delta.partitions.size > 0) users.recovery.dropDeleted()
  if (delta.brokers.size > 0) replicas.brokersChanged()
  if (delta.features) replication.featuresChanged()
  const reconfigured = brokerChanged ? image.topicsByName.keys() : topics
  for (const name of reconfigured) replicas.configChanged(name)
}

/** Called at the start, and when a snapshot has replaced all metadata. */
export function applyAll(users: MetadataUsers, image: MetadataImage): void {
  const { replicas, groups, shareStates, replication, configWarnings } = users
  refreshSettings(users)
  configWarnings.checkAll(image)
  groups.onMetadata(null)
  const deleted = replicas.listDeletedTopics()
  for (const name of deleted) replicas.topicDeleted(name)
  users.timeline.forgetTopics(deleted)
  // `deleted` lacks the topics without a replica here.
  groups.onTopicsDeleted(null)
  shareStates.topicsDeleted()
  for (const [name, { partitions }] of image.topicsByName) {
    replicas.topicChanged(name, partitions.keys())
    replicas.configChanged(name)
  }
  replicas.brokersChanged()
  replication.featuresChanged()
}

/** The log cleaner and the expiration of producer ids use the settings of the log manager. */
function refreshSettings({ settings, logs }: MetadataUsers): void {
  settings.refresh()
  logs.settings = settings.broker
}
