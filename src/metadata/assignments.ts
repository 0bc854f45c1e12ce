/** The replicas of new partitions, as a user names them or as the controller chooses them. */
import { zeroUuid } from '../base/uuid.ts'
import { brokerConfigs, type Step } from './controller-state.ts'
import { refuse } from './faults.ts'
import { recordVersions } from './features.ts'
import type { BrokerImage, MetadataImage } from './image.ts'
import { type PlacementSpec, place } from './placement.ts'
import { type RecordOf, record } from './records.ts'

/** Whether a broker can lead and be in sync: it is registered, not fenced and not shutting down. */
export function isActive(image: MetadataImage, brokerId: number): boolean {
  const broker = image.brokers.get(brokerId)
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}

/**
 * The directory of a broker that has only one. With several, the broker chooses one and reports it
 * (KIP-858).
 */
export function defaultDirectory(image: MetadataImage, brokerId: number): string {
  const broker = image.brokers.get(brokerId)
  return broker?.logDirs.length === 1 ? broker.logDirs[0]! : zeroUuid
}

/**
 * `present`: the partition's current replicas, which may also stay on a broker with cordoned
 * directories.
 */
export function checkManualAssignment(
  image: MetadataImage,
  replicas: readonly number[],
  replicationFactor: number | null,
  present: readonly number[] = [],
): void {
  const error = 'INVALID_REPLICA_ASSIGNMENT'
  const say = 'The manual partition assignment includes'
  if (replicas.length === 0) refuse(error, `${say} an empty replica list.`)
  let previous: number | null = null
  for (const id of [...replicas].sort((a, b) => a - b)) {
    const broker = image.brokers.get(id)
    if (broker === undefined) {
      return refuse(error, `${say} broker ${id}, but no such broker is registered.`)
    }
    if (allCordoned(broker) && !present.includes(id)) {
      refuse(error, `${say} broker ${id}, but all its log directories are cordoned.`)
    }
    if (id === previous) refuse(error, `${say} the broker ${id} more than once.`)
    previous = id
  }
  if (replicationFactor === null || replicas.length === replicationFactor) return
  refuse(
    error,
    `${say} a partition with ${replicas.length} replica(s), but this is not consistent with ` +
      `previous partitions, which have ${replicationFactor} replica(s).`,
  )
}

/** The initial in-sync set of a partition with manually assigned replicas. */
export function manualInSync(
  image: MetadataImage,
  replicas: readonly number[],
  partitionId: number,
): number[] {
  const isr = replicas.filter((id) => isActive(image, id))
  if (isr.length > 0) return isr
  return refuse(
    'INVALID_REPLICA_ASSIGNMENT',
    `All brokers specified in the manual partition assignment for partition ${partitionId} are fenced or in controlled shutdown.`,
  )
}

/** Chooses replicas. Throws INVALID_REPLICATION_FACTOR. */
export function chosenReplicas(step: Step, spec: PlacementSpec): number[][] {
  const random = () => step.chance.number()
  const usable = usableBrokers(step.image)
  const anchorIds = step.controller.settings.anchorIds?.() ?? []
  if (anchorIds.length === 0) return place(usable, spec, random)
  // Other brokers only get the replicas for which there aren't enough anchors.
  const anchors = usable.filter(({ id }) => anchorIds.includes(id))
  const replicationFactor = Math.min(spec.replicationFactor, anchors.length)
  const anchored = place(anchors, { ...spec, replicationFactor: replicationFactor || 1 }, random)
  if (replicationFactor === spec.replicationFactor) return anchored
  return place(usable, spec, random).map((replicas, partition) =>
    [...new Set([...anchored[partition]!, ...replicas])].slice(0, spec.replicationFactor),
  )
}

export function checkAnchored({ controller }: Step, replicas: readonly number[]): void {
  const anchorIds = controller.settings.anchorIds?.() ?? []
  if (anchorIds.length === 0 || replicas.some((id) => anchorIds.includes(id))) return
  refuse(
    'INVALID_REPLICA_ASSIGNMENT',
    `Until the migration is confirmed, each partition needs a replica on one of the local brokers (${anchorIds.join(', ')}).`,
  )
}

export function inSyncOf(image: MetadataImage, replicas: readonly number[]): number[] {
  const isr = replicas.filter((id) => isActive(image, id))
  if (isr.length > 0) return isr
  return refuse(
    'INVALID_REPLICATION_FACTOR',
    `Unable to replicate the partition ${replicas.length} time(s): All brokers are currently fenced or in controlled shutdown.`,
  )
}

function usableBrokers(image: MetadataImage) {
  return (
    [...image.brokers.values()]
      // A broker in controlled shutdown may never come back.
      .filter((broker) => !allCordoned(broker) && !(broker.inControlledShutdown && !broker.fenced))
      .sort((a, b) => a.id - b.id)
      .map(({ id, rack, fenced }) => ({ id, rack, fenced }))
  )
}

const allCordoned = ({ logDirs, cordonedLogDirs }: BrokerImage): boolean =>
  logDirs.length > 0 && logDirs.every((each) => cordonedLogDirs?.includes(each) === true)

export function firstPartitionRecord(
  image: MetadataImage,
  at: { topicId: string; partitionId: number },
  replicas: readonly number[],
  isr: readonly number[],
): RecordOf<'partition'> {
  const { partition: version, directories } = recordVersions(image)
  return record('partition', version, {
    ...at,
    replicas: [...replicas],
    isr: [...isr],
    removingReplicas: [],
    addingReplicas: [],
    leader: isr[0]!,
    leaderEpoch: 0,
    partitionEpoch: 0,
    ...(directories ? { directories: replicas.map((id) => defaultDirectory(image, id)) } : {}),
  })
}

export function defaultPartitions(step: Step): number {
  return brokerConfigs(step).get('num.partitions')
}

export function defaultReplicationFactor(step: Step): number {
  return brokerConfigs(step).get('default.replication.factor')
}
