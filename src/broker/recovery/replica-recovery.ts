/**
 * Follows each damaged replica from startup until it's in sync again.
 *
 *   found ──▶ reported to the controller ──▶ follows, and is refilled ──────▶ repair or loss
 *                                        └─▶ leads, as no copy is better ───▶ loss
 */
import { larger, smaller } from '../../base/bigint.ts'
import { plural } from '../../base/format.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { ReplicaLog } from '../../metadata/best-replica.ts'
import type { MetadataImage, PartitionImage } from '../../metadata/image.ts'
import type { Settings } from '../configs/settings.ts'
import { DamagedJournals } from './damaged-journals.ts'
import type { IncidentLog } from './incident-log.ts'
import type { Incident, MissingRange, ReplicaId } from './incidents.ts'
import { type Inspected, inspectReplica, mergeMissing } from './inspect-replica.ts'
import type { LastRun, LogEndsFile } from './last-run.ts'
import {
  describeShutdown,
  findLostStartEnd,
  isRolledBack,
  isWhole,
  parseRange,
} from './missing-range.ts'
import {
  type EarlierRollbacks,
  findLogEnd,
  findMissedRollback,
  findRollbackWithout,
  restoredReason,
} from './rollback-epochs.ts'

export interface ReplicaRecoveryOptions {
  readonly brokerId: number
  readonly logs: LogManager
  readonly settings: Settings
  readonly image: () => MetadataImage
  readonly incidents: IncidentLog
  readonly rollbacks: EarlierRollbacks
  readonly logEnds: LogEndsFile
  /** Called when the controller needs a report. */
  readonly onLeaderless: () => void
}

type Refill = Incident & { readonly replica: ReplicaId; readonly missing: MissingRange }

const formatKey = ({ topicId, partition }: Omit<ReplicaId, 'topic'>) => `${topicId} ${partition}`

/** Two logs that differ by more leader changes than this are compared by their last epochs. */
const reportedEpochsMax = 50

export class ReplicaRecovery {
  readonly journals: DamagedJournals
  readonly #options: ReplicaRecoveryOptions
  readonly #refills = new Map<string, Refill>()
  readonly #leaderless = new Map<string, ReplicaId>()
  /** The latest election of each partition whose possible loss this broker has reported. */
  readonly #reportedEpochs = new Map<string, number>()
  /** The leader epoch of the latest missed rollback that each log has been compared with. */
  readonly #comparedRollbacks = new WeakMap<PartitionLog, number>()
  #hasInspected = false

  constructor(options: ReplicaRecoveryOptions) {
    this.#options = options
    this.journals = new DamagedJournals(options.incidents)
  }

  /** Call this when the metadata are up to date, before any replica is started. */
  inspect(): void {
    const { brokerId, logs, settings, image, incidents, logEnds } = this.#options
    this.dropDeleted()
    const lastRun = logEnds.read(image().brokers.get(brokerId))
    if (lastRun.isForgotten) this.#reportForgottenTopics()
    const losses = new Map<string, MissingRange[]>()
    for (const incident of incidents.all()) {
      const { kind, replica, missing, electionEpoch } = incident
      if (replica === undefined) continue
      const key = formatKey(replica)
      if (electionEpoch !== undefined) this.#reportedEpochs.set(key, electionEpoch)
      if (missing === undefined) continue
      if (kind === 'refill') this.#refills.set(key, incident as Refill)
      else losses.set(key, [...(losses.get(key) ?? []), missing])
    }
    for (const { name: topic, id: topicId, partitions } of image().topicsByName.values()) {
      const config = settings.log(topic)
      for (const [partition, assignment] of partitions.entries()) {
        if (!assignment.replicas.includes(brokerId)) continue
        const replica = { topic, topicId, partition, brokerId, assignment, config }
        this.#inspect(replica, losses.get(formatKey(replica)) ?? [], lastRun)
      }
    }
    incidents.save()
    logs.dropEvidence()
    logEnds.remove()
    this.#hasInspected = true
  }

  /** Call this when the logs are closed. */
  noteShutdown(brokerEpoch: bigint): void {
    const { image, logEnds } = this.#options
    if (this.#hasInspected && image().brokers.size > 1) logEnds.write(brokerEpoch)
  }

  /** These logs look like those of deleted topics, but the metadata has never heard of them. */
  #reportForgottenTopics(): void {
    const { logs, incidents } = this.#options
    const names = [...logs.all()]
      .filter((log) => log.topicId !== '' && this.#findAssignment(log) === undefined)
      .map(({ name }) => name)
    if (names.length === 0) return
    const others = names.length > 1 ? ` and ${plural(names.length - 1, 'other partition')}` : ''
    incidents.add({
      kind: 'loss',
      text: `the metadata is an older copy that lacks ${names[0]}${others}; the directories of unknown topics are renamed to -stray`,
    })
  }

  #inspect(inspected: Inspected, losses: readonly MissingRange[], lastRun: LastRun): void {
    const { logs, incidents } = this.#options
    const { topic, topicId, partition, assignment } = inspected
    const replica = { topic, topicId, partition }
    const before = logs.get(topic, partition)
    const ownEpoch = before?.topicId === topicId ? findLogEnd(before).lastEpoch : -1
    const { log, missing: found, repairs, keptCopy } = inspectReplica(logs, inspected, lastRun)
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
    // A replica that was already damaged in its last run didn't have all records at its end.
    const end = earlier === undefined ? lastRun.findEnd(replica) : undefined
    const shutdownEnd = end === undefined ? earlier?.shutdownEnd : String(end.endOffset)
    const lacksStart =
      log !== undefined &&
      found.some((range) => range.from < log.logStartOffset && range.unless !== 'deleted-again')
    const missing = {
      ...(lacksStart && { foundStart: String(log.logStartOffset) }),
      lastEpoch: earlier?.lastEpoch ?? end?.lastEpoch ?? ownEpoch,
      ...(shutdownEnd !== undefined && { shutdownEnd }),
      from: String(from),
      to: to === null ? null : String(to),
      leaderEpoch: earlier?.leaderEpoch ?? assignment.leaderEpoch,
      hasHole: log !== undefined && from < log.logEndOffset,
      isDoubtful: unless === 'wrong-checkpoint',
    }
    const text = keptCopy === null ? reason : `${reason}; ${keptCopy}`
    if (isRolledBack(missing, assignment)) return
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
        epochs: (log?.epochs.all() ?? [])
          .filter(({ startOffset }) => startOffset < endOffset)
          .slice(-reportedEpochsMax),
        highWatermark: smaller(log?.highWatermark ?? 0n, endOffset),
        logEndOffset: log?.logEndOffset ?? 0n,
        ...describeShutdown(missing, assignment),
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
  prepare(log: PartitionLog, assignment: PartitionImage): void {
    const { brokerId } = this.#options
    const { leader, isr, lossyElection } = assignment
    this.#findRestoredRecords(log, assignment)
    const refill = this.#refills.size === 0 ? undefined : this.#refills.get(formatKey(log))
    if (refill !== undefined && leader >= 0) {
      if (isr.includes(brokerId)) this.#complete(refill, log, assignment)
      else if (refill.missing.hasHole) this.#cutHole(refill, log)
    }
    if (lossyElection?.leader === brokerId) this.#reportElection(log, lossyElection.leaderEpoch)
  }

  /**
   * Starts a refill if a missed rollback has restored records before the log's start. A follower
   * never moves its start back, and would pass it on to the others once it leads.
   */
  #findRestoredRecords(log: PartitionLog, assignment: PartitionImage): void {
    const { brokerId, incidents } = this.#options
    const rollback = findRollbackWithout(assignment, brokerId)
    if (rollback === undefined || this.#comparedRollbacks.get(log) === rollback.leaderEpoch) return
    this.#comparedRollbacks.set(log, rollback.leaderEpoch)
    const { topic, topicId, partition, logStartOffset } = log
    const { lastEpoch } = findLogEnd(log)
    if (lastEpoch >= rollback.leaderEpoch || logStartOffset <= rollback.startOffset) return
    const earlier = this.#refills.get(formatKey(log))
    // A log whose records were all deleted has no last epoch, so `findRollbackEnd` hasn't cut it.
    if (log.logEndOffset > rollback.endOffset && !earlier?.missing.hasHole) {
      log.truncateDamaged(rollback.endOffset)
    }
    const to = smaller(logStartOffset, rollback.endOffset)
    if (to <= rollback.startOffset) return
    const { leaderEpoch } = assignment
    const missing = { to: String(to), lastEpoch, leaderEpoch, ...earlier?.missing }
    this.#setRefill({
      kind: 'refill',
      replica: { topic, topicId, partition },
      missing: { ...missing, from: String(rollback.startOffset), hasHole: true, isDoubtful: false },
      text: earlier?.text ?? restoredReason,
    })
    incidents.save()
  }

  /** Where a rollback that this log has missed cuts it. One with a hole waits for its refill. */
  findRollbackEnd(log: PartitionLog, assignment: PartitionImage): bigint | undefined {
    if (assignment.rollbacks === undefined) return undefined
    if (this.#refills.get(formatKey(log))?.missing.hasHole) return undefined
    return findMissedRollback(assignment, findLogEnd(log))?.endOffset
  }

  #reportElection(log: PartitionLog, electionEpoch: number): void {
    const { incidents } = this.#options
    const key = formatKey(log)
    if ((this.#reportedEpochs.get(key) ?? -1) >= electionEpoch) return
    this.#reportedEpochs.set(key, electionEpoch)
    const { topic, topicId, partition, epochs, logEndOffset } = log
    const from = epochs.all().find(({ epoch }) => epoch >= electionEpoch)?.startOffset
    incidents.add({
      kind: 'loss',
      replica: { topic, topicId, partition },
      electionEpoch,
      text: `any records from offset ${from ?? logEndOffset} on may be lost: this replica was out of sync, and became the leader because no intact replica that was in sync was available`,
    })
    queueMicrotask(() => incidents.save())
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

  #complete(refill: Refill, log: PartitionLog, assignment: PartitionImage): void {
    const { incidents, brokerId } = this.#options
    const { replica, missing, text } = refill
    incidents.remove(refill)
    this.#refills.delete(formatKey(replica))
    const next = log.epochs.all().find(({ epoch }) => epoch > missing.leaderEpoch)
    const refilledTo = missing.hasHole
      ? BigInt(missing.from)
      : (next?.startOffset ?? log.logEndOffset)
    const isLeader = assignment.leader === brokerId
    const reached = isLeader ? refilledTo : larger(refilledTo, log.logStartOffset)
    const lostStartEnd = isLeader ? null : findLostStartEnd(missing, assignment, log.logStartOffset)
    if (lostStartEnd !== null) {
      const lost = { ...missing, to: String(lostStartEnd) }
      this.#reportLoss({ replica, missing: lost, text }, BigInt(missing.from))
    }
    if (isWhole(missing, assignment, { reached, isLeader })) {
      if (lostStartEnd !== null) return
      incidents.add({ kind: 'repair', replica, text: `refilled from the other replicas: ${text}` })
      return
    }
    const election = assignment.lossyElection
    const electionEpoch = election?.leader === brokerId ? election.leaderEpoch : undefined
    if (electionEpoch !== undefined) this.#reportedEpochs.set(formatKey(replica), electionEpoch)
    this.#reportLoss(
      { ...refill, ...(electionEpoch !== undefined && { electionEpoch }) },
      refilledTo,
    )
  }

  #reportLoss(loss: Omit<Refill, 'kind' | 'at'>, from: bigint): void {
    const { incidents } = this.#options
    const { replica, missing, text } = loss
    const { to } = parseRange(missing)
    const isKnown = to !== null && to > from
    const records = isKnown
      ? `records in offsets ${from} to ${to - 1n}`
      : `any records from offset ${from} on`
    const isSole = this.#findAssignment(replica)?.replicas.length === 1
    const certain = missing.isDoubtful ? 'are lost, unless the checkpoint is wrong' : 'are lost'
    const verb = isKnown || isSole ? certain : 'may be lost'
    incidents.add({ ...loss, kind: 'loss', text: `${records} ${verb}: ${text}` })
    queueMicrotask(() => incidents.save())
  }

  /** Call this before a follower removes records that its leader doesn't have. */
  beforeTruncation(log: PartitionLog, offset: bigint): void {
    const { incidents } = this.#options
    const { topic, topicId, partition, highWatermark, recoveryPoint, logStartOffset } = log
    const replica = { topic, topicId, partition }
    const from = larger(offset, logStartOffset)
    const reportLoss = (records: string, cause: string, keptCopy: string | null) => {
      const text = `${records}: ${cause}${keptCopy === null ? '' : `; ${keptCopy}`}`
      incidents.add({ kind: 'loss', replica, text })
      incidents.save()
    }
    // Only committed records are deleted, so a leader that lacks the offsets before this log's
    // start has lost its log. That holds even if no checkpoint shows what else was committed.
    if (offset < from && from >= highWatermark && from < log.logEndOffset) {
      const records = `records in offsets ${from} to ${log.logEndOffset - 1n} may be lost`
      const cause = `the new leader's copy of this log ends at offset ${offset}`
      return reportLoss(records, cause, log.setAside(from))
    }
    if (from >= larger(highWatermark, recoveryPoint)) return
    // A leader from a clean election has every committed record, so these never were.
    const cleanSinceEpoch = this.#findAssignment(replica)?.cleanSinceEpoch ?? Infinity
    if (from >= highWatermark && log.epochs.epochAt(from) >= cleanSinceEpoch) return
    const keptCopy = log.setAside(from)
    if (from >= highWatermark) return
    const records = `records in offsets ${from} to ${highWatermark - 1n} are lost`
    reportLoss(records, "the new leader doesn't have them", keptCopy)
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
