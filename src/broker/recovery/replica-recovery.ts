/**
 * Follows each damaged replica from startup until it's in sync again.
 *
 *   found ──▶ reported to the controller ──▶ follows, and is refilled ──────▶ repair or loss
 *                                        └─▶ leads, as no copy is better ───▶ loss
 */
import { larger } from '../../base/bigint.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { ReplicaLog } from '../../metadata/best-replica.ts'
import type { MetadataImage, PartitionImage } from '../../metadata/image.ts'
import type { Settings } from '../configs/settings.ts'
import type { IncidentLog } from './incident-log.ts'
import type { Incident, MissingRange, ReplicaId } from './incidents.ts'
import { type Inspected, inspectReplica, mergeMissing } from './inspect-replica.ts'
import type { RollbackEpochs } from './rollback-epochs.ts'

export interface ReplicaRecoveryOptions {
  readonly brokerId: number
  readonly logs: LogManager
  readonly settings: Settings
  readonly image: () => MetadataImage
  readonly incidents: IncidentLog
  readonly rollbacks: RollbackEpochs
  /** Where the log ended at this broker's checkpoint, to which a rollback truncates it. */
  readonly findCheckpointEnd: (log: PartitionLog) => bigint | undefined
  /** Called when the controller needs a report. */
  readonly onLeaderless: () => void
}

type Refill = Incident & { readonly replica: ReplicaId; readonly missing: MissingRange }

const formatKey = ({ topicId, partition }: Omit<ReplicaId, 'topic'>) => `${topicId} ${partition}`

export class ReplicaRecovery {
  readonly #options: ReplicaRecoveryOptions
  readonly #refills = new Map<string, Refill>()
  readonly #leaderless = new Map<string, ReplicaId>()

  constructor(options: ReplicaRecoveryOptions) {
    this.#options = options
  }

  /** Call this when the metadata are up to date, before any replica is started. */
  inspect(): void {
    const { brokerId, logs, settings, image, incidents } = this.#options
    this.dropDeleted()
    const losses = new Map<string, MissingRange[]>()
    for (const incident of incidents.all()) {
      const { kind, replica, missing } = incident
      if (replica === undefined || missing === undefined) continue
      const key = formatKey(replica)
      if (kind === 'refill') this.#refills.set(key, incident as Refill)
      else losses.set(key, [...(losses.get(key) ?? []), missing])
    }
    for (const { name: topic, id: topicId, partitions } of image().topicsByName.values()) {
      const config = settings.log(topic)
      for (const [partition, assignment] of partitions.entries()) {
        if (!assignment.replicas.includes(brokerId)) continue
        const replica = { topic, topicId, partition, brokerId, assignment, config }
        this.#inspect(replica, losses.get(formatKey(replica)) ?? [])
      }
    }
    incidents.save()
    logs.dropEvidence()
  }

  #inspect(inspected: Inspected, losses: readonly MissingRange[]): void {
    const { logs, incidents } = this.#options
    const { topic, topicId, partition, assignment } = inspected
    const replica = { topic, topicId, partition }
    const { log, missing: found, repairs, keptCopy } = inspectReplica(logs, inspected)
    if (repairs.length > 0) {
      incidents.add({ kind: 'repair', replica, text: `rebuilt ${repairs.join(', ')}` })
    }
    // A hole that no replica could fill stays in the log, and is only reported once.
    const news = found.filter(
      ({ from, to }) =>
        to === null ||
        !losses.some(
          (loss) => loss.hasHole && BigInt(loss.from) <= from && to <= BigInt(loss.to ?? 0),
        ),
    )
    if (news.length === 0) return
    const earlier = this.#refills.get(formatKey(replica))?.missing
    if (earlier !== undefined) {
      // The replica has refilled the log up to its present damage, unless it still has the hole.
      const { from, to } = parseRange(earlier)
      news.push({ from: earlier.hasHole ? from : news[0]!.from, to, reason: news[0]!.reason })
    }
    const { from, to, reason, unless } = mergeMissing(news)
    const missing = {
      from: String(from),
      to: to === null ? null : String(to),
      leaderEpoch: earlier?.leaderEpoch ?? assignment.leaderEpoch,
      hasHole: log !== undefined && from < log.logEndOffset,
      isDoubtful: unless === 'wrong-checkpoint',
    }
    const text = keptCopy === null ? reason : `${reason}; ${keptCopy}`
    if (assignment.replicas.length > 1) this.#setRefill({ kind: 'refill', replica, missing, text })
    else this.#reportLoss({ replica, missing, text }, from)
  }

  /** Forgets the incidents of deleted topics, and the refills of replicas that have moved away. */
  dropDeleted(): void {
    const { brokerId, incidents } = this.#options
    for (const incident of incidents.all()) {
      const { kind, replica } = incident
      if (replica === undefined) continue
      const replicas = this.#findAssignment(replica)?.replicas
      if (replicas !== undefined && (kind !== 'refill' || replicas.includes(brokerId))) continue
      incidents.remove(incident)
      if (kind === 'refill') this.#refills.delete(formatKey(replica))
    }
  }

  /** For the heartbeat. A replica whose log is still to be created is empty. */
  listLogs(): ReplicaLog[] {
    const { brokerId, logs, rollbacks } = this.#options
    const replicas = new Map(this.#leaderless)
    for (const [key, { replica }] of this.#refills) replicas.set(key, replica)
    return [...replicas].flatMap(([key, replica]) => {
      const { topic, topicId, partition } = replica
      const assignment = this.#findAssignment(replica)
      const missing = this.#refills.get(key)?.missing
      const index = assignment?.replicas.indexOf(brokerId) ?? -1
      if (assignment === undefined || index < 0 || assignment.leader >= 0) {
        this.#leaderless.delete(key)
        if (missing === undefined || !assignment?.elr.includes(brokerId)) return []
      }
      const found = logs.get(topic, partition)
      const log = found?.topicId === topicId ? found : undefined
      if (log === undefined && logs.mayComeBack(assignment.directories[index])) return []
      const endOffset = missing?.hasHole ? BigInt(missing.from) : (log?.logEndOffset ?? 0n)
      const lastEpoch =
        log === undefined
          ? -1
          : Math.max(log.epochs.epochAt(endOffset - 1n), rollbacks.find(log, endOffset))
      return {
        topicId,
        partitionIndex: partition,
        leaderEpoch: assignment.leaderEpoch,
        lastEpoch,
        endOffset,
        startOffset: log?.logStartOffset ?? 0n,
        isDamaged: missing !== undefined,
      }
    })
  }

  /** Call this for each change of a partition that this broker has a replica of. */
  noteAssignment(replica: ReplicaId, { leader, replicas }: PartitionImage): void {
    if (leader >= 0 || replicas.length === 1) return
    this.#leaderless.set(formatKey(replica), replica)
    this.#options.onLeaderless()
  }

  /** Call this before the replica takes the role that the assignment gives it. */
  prepare(log: PartitionLog, { leader, isr }: PartitionImage): void {
    if (this.#refills.size === 0 || leader < 0) return
    const { brokerId } = this.#options
    const refill = this.#refills.get(formatKey(log))
    if (refill === undefined) return
    if (isr.includes(brokerId)) this.#complete(refill, log, { isLeader: leader === brokerId })
    else if (refill.missing.hasHole) this.#cutHole(refill, log)
  }

  #cutHole({ replica, missing, text }: Refill, log: PartitionLog): void {
    const { from, to } = parseRange(missing)
    const end = larger(to ?? 0n, log.highWatermark)
    const keptCopy = log.setAside(from)
    log.truncateDamaged(from)
    this.#setRefill({
      kind: 'refill',
      replica,
      missing: { ...missing, to: end > from ? String(end) : null, hasHole: false },
      text: keptCopy === null ? text : `${text}; ${keptCopy}`,
    })
    this.#options.incidents.save()
  }

  #complete(refill: Refill, log: PartitionLog, { isLeader }: { isLeader: boolean }): void {
    const { incidents, findCheckpointEnd } = this.#options
    const { replica, missing, text } = refill
    const { from, to } = parseRange(missing)
    incidents.remove(refill)
    this.#refills.delete(formatKey(replica))
    const next = log.epochs.all().find(({ epoch }) => epoch > missing.leaderEpoch)
    const refilledTo = missing.hasHole ? from : (next?.startOffset ?? log.logEndOffset)
    const isWhole = isLeader
      ? !missing.hasHole && to !== null && refilledTo >= to
      : to === null ||
        larger(refilledTo, log.logStartOffset) >= to ||
        refilledTo === findCheckpointEnd(log) ||
        // The leader's log agrees with this one, and not with the checkpoint.
        (missing.isDoubtful && refilledTo === from)
    if (!isWhole) return this.#reportLoss(refill, refilledTo)
    incidents.add({ kind: 'repair', replica, text: `refilled from the other replicas: ${text}` })
  }

  #reportLoss({ replica, missing, text }: Omit<Refill, 'kind' | 'at'>, from: bigint): void {
    const { incidents } = this.#options
    const { to } = parseRange(missing)
    const records =
      to === null
        ? `any records from offset ${from} on`
        : `records in offsets ${from} to ${to - 1n}`
    const verb = missing.isDoubtful ? 'are lost, unless the checkpoint is wrong' : 'are lost'
    incidents.add({ kind: 'loss', replica, missing, text: `${records} ${verb}: ${text}` })
    queueMicrotask(() => incidents.save())
  }

  /** Call this before a follower removes records that its leader doesn't have. */
  beforeTruncation(log: PartitionLog, offset: bigint): void {
    const { incidents, findCheckpointEnd } = this.#options
    const { topic, topicId, partition, highWatermark, recoveryPoint, logStartOffset } = log
    const from = larger(offset, logStartOffset)
    if (from >= larger(highWatermark, recoveryPoint)) return
    // This broker was down during a rollback.
    if (offset === findCheckpointEnd(log)) return
    const keptCopy = log.setAside(from)
    if (from >= highWatermark) return
    incidents.add({
      kind: 'loss',
      replica: { topic, topicId, partition },
      text: `records in offsets ${from} to ${highWatermark - 1n} are lost: the new leader doesn't have them${keptCopy === null ? '' : `; ${keptCopy}`}`,
    })
    incidents.save()
  }

  noteRollback(log: PartitionLog, { leaderEpoch, replicas }: PartitionImage): void {
    if (replicas.length > 1) this.#options.rollbacks.add(log, leaderEpoch)
  }

  #setRefill(refill: Omit<Refill, 'at'>): void {
    const { incidents } = this.#options
    const key = formatKey(refill.replica)
    const earlier = this.#refills.get(key)
    if (earlier !== undefined) incidents.remove(earlier)
    this.#refills.set(key, incidents.add(refill) as Refill)
  }

  #findAssignment({ topicId, partition }: ReplicaId): PartitionImage | undefined {
    return this.#options.image().topicsById.get(topicId)?.partitions[partition]
  }
}

const parseRange = ({ from, to }: MissingRange) => ({
  from: BigInt(from),
  to: to === null ? null : BigInt(to),
})
