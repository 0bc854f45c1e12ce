/** Changes partitions when a broker joins, leaves, or may have lost records (KIP-631, 841, 966). */
import { defaultDirectory, isActive } from './assignments.ts'
import type { KnownLog } from './best-replica.ts'
import {
  addRecord,
  brokerConfigs,
  formatLogKey,
  minInSyncReplicas,
  type Step,
} from './controller-state.ts'
import { recordVersions } from './features.ts'
import {
  configsOf,
  elrEnabled,
  type MetadataImage,
  type PartitionImage,
  type TopicImage,
} from './image.ts'
import {
  type Election,
  isReassigning,
  noLeader,
  type PartitionRules,
  type PartitionTarget,
  partitionChange,
} from './partition-change.ts'
import { record } from './records.ts'

/** Brokers whose registration in the image is about to change. */
export interface Exceptions {
  readonly leaving?: number
  readonly coming?: number
}

const lostDirectory = 'AAAAAAAAAAAAAAAAAAAAAQ'
const reservedDirectories = ['AAAAAAAAAAAAAAAAAAAAAA', 'AAAAAAAAAAAAAAAAAAAAAg']

/** Changes one partition. Returns false if nothing changed. */
export function alterPartition(
  step: Step,
  topic: TopicImage,
  partitionId: number,
  target: PartitionTarget,
  exceptions: Exceptions = {},
): boolean {
  const change = (wanted: PartitionTarget): boolean => {
    const partition = topic.partitions[partitionId]!
    const rules = rulesFor(step, topic, partitionId, wanted.directories, exceptions)
    const made = partitionChange({ topicId: topic.id, partitionId }, partition, wanted, rules)
    if (made === null) return false
    addRecord(step, made)
    if (rules.stillInSync !== undefined) {
      const members = [...new Set([...rules.stillInSync, ...partition.isr])]
      step.controller.stillInSync.set(topic.partitions[partitionId]!, members)
    }
    return true
  }
  if (!change(target)) return false
  // The change may have fulfilled the last condition of a reassignment. Complete it now, because no
  // other event would.
  if (isReassigning(topic.partitions[partitionId]!)) change({})
  return true
}

function rulesFor(
  step: Step,
  topic: TopicImage,
  partitionId: number,
  moved: ReadonlyMap<number, string> | undefined,
  { leaving, coming }: Exceptions,
): PartitionRules {
  const { image } = step
  const partition = topic.partitions[partitionId]!
  const { partition: recordVersion, directories, epochBumpOnShrink } = recordVersions(image)
  const minInSync = Math.min(
    minInSyncReplicas(step, topic.name),
    topic.partitions[0]?.replicas.length ?? 1,
  )
  return {
    acceptable: (id) =>
      id !== leaving &&
      (id === coming || isActive(image, id)) &&
      isOnline(image, id, moved?.get(id) ?? directoryOf(partition, id)),
    isStarting: (id) => step.controller.starting.has(id),
    findLog: (id) => findLog(step, topic, partitionId, id),
    stillInSync: leaving === undefined ? undefined : findStillInSync(step, partition),
    recordVersion,
    minInSync,
    elr: elrEnabled(image),
    directories,
    epochBumpOnShrink,
    defaultDirectory: (id) => defaultDirectory(image, id),
  }
}

/**
 * After a crash of all brokers, a new controller removes them from the in-sync set one by one, as
 * if the others had gone on. They haven't while each leader is a process that it never heard from.
 */
function findStillInSync({ controller }: Step, partition: PartitionImage) {
  const isUnheard = controller.sessions.get(partition.leader)?.metadataOffset === -1n
  return isUnheard ? (controller.stillInSync.get(partition) ?? []) : undefined
}

function findLog(step: Step, topic: TopicImage, partitionId: number, brokerId: number): KnownLog {
  const { image, controller, now } = step
  const partition = topic.partitions[partitionId]!
  const broker = image.brokers.get(brokerId)
  if (broker === undefined) return 'offline'
  const session = controller.sessions.get(brokerId)
  const logs = session?.logs
  if (logs === null) return 'foreign'
  const log = logs?.get(formatLogKey(topic.id, partitionId))
  // A log only stands still while its partition has no leader.
  if (partition.leader === noLeader && log?.leaderEpoch === partition.leaderEpoch) return log
  if (broker.fenced && controller.settings.isForeign?.(broker)) return 'foreign'
  if (!isOnline(image, brokerId, directoryOf(partition, brokerId))) return 'offline'
  // The session of a broker that ends before it's unfenced never expires.
  const timeoutMs = brokerConfigs(step).get('broker.session.timeout.ms')
  const isStarting = session !== undefined && now - session.lastContactAt <= timeoutMs
  return !broker.fenced || isStarting ? 'awaited' : 'absent'
}

/** Undefined if the broker has no replica. */
export function directoryOf(partition: PartitionImage, brokerId: number): string | undefined {
  return partition.directories[partition.replicas.indexOf(brokerId)]
}

/** A replica in an offline directory cannot lead (KIP-858). */
export function isOnline(
  image: MetadataImage,
  brokerId: number,
  directory: string | undefined,
): boolean {
  if (directory === undefined || reservedDirectories.includes(directory)) return true
  if (directory === lostDirectory) return false
  const logDirs = image.brokers.get(brokerId)?.logDirs ?? []
  // A broker that registered below metadata.version 3.7-IV2 has not named its directories yet.
  return logDirs.length === 0 || logDirs.includes(directory)
}

export function uncleanAllowed(step: Step, topic: string): boolean {
  const overrides = configsOf(step.image, 'topic', topic)
  return brokerConfigs(step).topic(overrides).get('unclean.leader.election.enable')
}

/** The election for partitions of this topic that have no leader. */
export const electionOf = (step: Step, topic: string): Election =>
  uncleanAllowed(step, topic) ? 'unclean' : 'online'

type Which = (partition: PartitionImage) => boolean

/** Changes all partitions that `which` selects. */
function alterAll(
  step: Step,
  which: Which,
  target: (partition: PartitionImage, topic: string) => PartitionTarget,
  exceptions: Exceptions,
): void {
  for (const topic of step.image.topicsByName.values()) {
    let election: Election | undefined
    for (const [partitionId, partition] of topic.partitions.entries()) {
      if (!which(partition)) continue
      election ??= electionOf(step, topic.name)
      alterPartition(
        step,
        topic,
        partitionId,
        { election, ...target(partition, topic.name) },
        exceptions,
      )
    }
  }
}

/** Removes the broker from every in-sync set and from every leadership. */
export function leaveInSyncSets(step: Step, brokerId: number): void {
  const isr = (partition: PartitionImage) => partition.isr.filter((id) => id !== brokerId)
  const which: Which = (partition) => partition.isr.includes(brokerId)
  alterAll(step, which, (partition) => ({ isr: isr(partition) }), { leaving: brokerId })
}

/**
 * Also removes it from the eligible replicas: after a crash it may lack records that it had
 * acknowledged.
 */
export function leaveUncleanly(step: Step, brokerId: number): void {
  const which: Which = ({ isr, elr }) => isr.includes(brokerId) || elr.includes(brokerId)
  const target = (partition: PartitionImage): PartitionTarget => ({
    isr: partition.isr.filter((id) => id !== brokerId),
    uncleanShutdown: [brokerId],
  })
  alterAll(step, which, target, { leaving: brokerId })
}

export function fence(step: Step, brokerId: number): void {
  leaveInSyncSets(step, brokerId)
  changeBroker(step, brokerId, 0, { fenced: 1 })
  step.controller.sessions.delete(brokerId)
}

export function unfence(step: Step, brokerId: number): void {
  changeBroker(step, brokerId, 0, { fenced: -1 })
  // Earlier releases could leave a leader with an empty in-sync set.
  const isIdle: Which = ({ leader, isr, replicas }) =>
    (leader === noLeader || isr.length === 0) && replicas.includes(brokerId)
  alterAll(step, isIdle, () => ({}), { coming: brokerId })
}

export function enterControlledShutdown(step: Step, brokerId: number): void {
  changeBroker(step, brokerId, 1, { inControlledShutdown: 1 })
  leaveInSyncSets(step, brokerId)
}

/** For the partitions without a leader whose topic allows unclean elections. */
export function electUncleanly(step: Step): void {
  alterAll(
    step,
    ({ leader }) => leader === noLeader,
    () => ({}),
    {},
  )
}

/**
 * A replica that a reassignment is adding may be empty, while the old ones are only stopped. So an
 * unclean election takes it only after the partition had no leader for
 * `unclean.leader.election.interval.ms`. Any change of the partition begins the wait anew.
 */
export function electAddedReplicas(step: Step, elapsedMs: number): void {
  const { leaderlessMs } = step.controller
  const waitMs = Number(brokerConfigs(step).get('unclean.leader.election.interval.ms'))
  const isDue: Which = (partition) => {
    if (partition.leader !== noLeader || partition.addingReplicas.length === 0) return false
    const before = leaderlessMs.get(partition)
    const waited = before === undefined ? 0 : before + elapsedMs
    leaderlessMs.set(partition, waited)
    return waited >= waitMs
  }
  const target = (_: PartitionImage, topic: string): PartitionTarget =>
    uncleanAllowed(step, topic) ? { election: 'last-resort' } : {}
  alterAll(step, isDue, target, {})
}

export function leadsAnything(image: MetadataImage, brokerId: number): boolean {
  for (const { partitions } of image.topicsByName.values()) {
    if (partitions.some(({ leader }) => leader === brokerId)) return true
  }
  return false
}

export function changeBroker(
  step: Step,
  brokerId: number,
  version: number,
  change: {
    fenced?: number
    inControlledShutdown?: number
    logDirs?: string[]
    cordonedLogDirs?: string[]
  },
): void {
  const { epoch } = step.image.brokers.get(brokerId)!
  addRecord(
    step,
    record('brokerRegistrationChange', version, { brokerId, brokerEpoch: epoch, ...change }),
  )
}
