/**
 * Notices when this node has lost part of its metadata log or its `quorum-state`.
 *
 * Neither shows by itself whether a bad end is damage or an unfinished write. So, as in
 * Protocol-Aware Recovery (FAST '18), a separate file records what was flushed. It's written after
 * each flush and may lag behind, but never claims too much.
 *
 * `metadata-state.ts` draws the states and makes the decisions. This class writes the files.
 */
import { dirname } from 'node:path'
import { smaller } from '../../base/bigint.ts'
import { zeroUuid } from '../../base/uuid.ts'
import type { Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import {
  cleanShutdownFile,
  metadataTopic,
  metaPropertiesFile,
  parseFolder,
  witnessFile,
} from '../../log/directories/names.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { DamagedMetadata } from '../../log/segments/damage.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { LogView } from '../../raft/log-view.ts'
import { otherVoters, type RaftNode } from '../../raft/node.ts'
import { isVoter, type Voter } from '../../raft/voters.ts'
import type { MetadataLog } from '../quorum/metadata-log.ts'
import type { IncidentLog } from './incident-log.ts'
import {
  canRejoin,
  canReplaceLog,
  decideStart,
  findStanding,
  findState,
  type KnownNodes,
  type MetadataFiles,
  type MetadataState,
  mustRejoin,
} from './metadata-state.ts'
import {
  comparePositions,
  type QuorumOrder,
  readOrder,
  type Standing,
  writeOrder,
} from './quorum-order.ts'
import { formatWitness, readWitness, type Witness } from './witness.ts'

export interface MetadataRecoveryOptions {
  readonly disk: Disk
  readonly logs: LogManager
  readonly incidents: IncidentLog
  /** Where `jackdaw start` leaves its order. Absent if nothing gives any. */
  readonly orderPath?: string | undefined
  /** Absent if this node knows of no other. */
  readonly others?: OtherNodes | undefined
}

export interface OtherNodes extends KnownNodes {
  /** Resolves with false if there is no leader in time. */
  readonly awaitLeader: () => Promise<boolean>
}

const noWitness: Witness = {
  flushedTo: '0',
  lastEpoch: 0,
  epoch: 0,
  leaderId: -1,
  otherVoters: 0,
  isRejoining: false,
}

export class MetadataRecovery {
  readonly #options: MetadataRecoveryOptions
  readonly #path: string
  readonly #directoryId: string | undefined
  #witness: Witness | null
  #order: QuorumOrder | null
  #node: RaftNode | null = null

  constructor(options: MetadataRecoveryOptions) {
    this.#options = options
    const { disk, logs, orderPath } = options
    this.#path = `${logs.metadataPath}/${witnessFile}`
    this.#directoryId = logs.directoryPlaces().find(({ path }) => path === logs.metadataPath)?.id
    const witness = readWitness(disk, logs.metadataPath)
    // `rm -r DIRECTORY/*` resets a sole node, but leaves this hidden file. A node with other voters
    // still needs it, because it has forgotten its votes.
    const isLeftover =
      witness?.otherVoters === 0 && (witness.directoryId ?? this.#directoryId) !== this.#directoryId
    this.#witness = isLeftover ? null : witness
    this.#order = orderPath === undefined ? null : readOrder(disk, orderPath)
  }

  get #files(): MetadataFiles {
    return { witness: this.#witness, order: this.#order }
  }

  get #state(): MetadataState {
    return findState(this.#files)
  }

  /** Whether this node has been ordered to go on from its log. `takeOver` must come first then. */
  get isTakingOver(): boolean {
    return this.#state.name === 'taking-over'
  }

  /** Whether it goes on from a log that may lack committed records. */
  get mayHaveLost(): boolean {
    const state = this.#state
    return state.name === 'taking-over' && state.order.mayHaveLost
  }

  /** Whether it was a voter before another node took over, and isn't one again yet. */
  get isFormerVoter(): boolean {
    return this.#order?.kind === 'rejoin' && this.#order.isVoter
  }

  noteVoter(): void {
    if (this.isFormerVoter) this.#setOrder(null)
  }

  /** Each step can be repeated, and the order stays until this node has registered. */
  async takeOver(own: Omit<Voter, 'directoryId'>, clock: Clock): Promise<void> {
    const state = this.#state
    if (state.name !== 'taking-over') return
    const { disk, logs, incidents } = this.#options
    const [survey, { takeOver }] = await Promise.all([this.#survey(), import('./take-over.ts')])
    const { epoch, log, cause, mayHaveLost } = state.order
    if (survey.position.lastEpoch < epoch) {
      this.#replace({ ...noWitness, ...this.#witness, isRejoining: true })
      // The files have changed since they were compared, so the nodes have to be compared again.
      if (comparePositions(survey.position, log) !== 0) return this.#setOrder(null)
      const text = `${cause}, so the cluster went on from this broker's metadata log`
      const lost = `any changes to topics, configs and ACLs from metadata offset ${log.endOffset} on may be lost, and the directories of unknown topics are renamed to -stray`
      incidents.add(
        mayHaveLost ? { kind: 'loss', text: `${lost}: ${text}` } : { kind: 'repair', text },
      )
      incidents.save()
      this.#removeQuorumState()
      const directoryId = this.#directoryId ?? zeroUuid
      takeOver({ disk, clock, logs, survey, epoch, own: { ...own, directoryId } })
    }
    if (this.#witness?.isRejoining) {
      this.#replace({ ...noWitness, directoryId: this.#directoryId, epoch })
    }
  }

  /**
   * Runs `open` with the metadata log. If that finds damage, it runs again with an empty log once
   * there is a leader to fill it. Throws if there are no other voters to ask.
   */
  async withLog<T>(open: (log: PartitionLog) => Promise<T> | T): Promise<T> {
    const { logs, others } = this.#options
    const state = this.#state
    if (state.name === 'replacing-log') {
      await this.#replaceLog(state.order.cause)
      this.#setOrder({ ...state.order, log: null })
    } else if (state.name === 'keeping-log') {
      this.#keepLog(state.order.cause)
      this.#removeQuorumState()
      this.#setOrder({ ...state.order, log: null })
    }
    try {
      return await open(logs.metadataLog(BigInt(this.#witness?.flushedTo ?? 0)))
    } catch (error) {
      if (!(error instanceof DamagedMetadata)) throw error
      if (others !== undefined && canReplaceLog(this.#files)) {
        await this.#replaceLog(error.message)
        return open(logs.metadataLog())
      }
      logs.restoreCleanMarks()
      throw this.#explainRefusal(error)
    }
  }

  /** If it names this node as leader, a log that ends before the last stop counts as damaged. */
  #removeQuorumState(): void {
    const { disk, logs } = this.#options
    const path = `${logs.metadataPath}/${metadataTopic}-0/quorum-state`
    if (disk.stat(path) !== null) disk.remove(path)
  }

  #keepLog(cause: string): void {
    const { incidents } = this.#options
    this.#replace({ ...noWitness, ...this.#witness, flushedTo: '0', isRejoining: true })
    if (this.#findRefills().length === 0) incidents.add({ kind: 'refill', text: cause })
  }

  async #replaceLog(cause: string): Promise<void> {
    const { logs, incidents, others } = this.#options
    const witness = this.#witness ?? noWitness
    const isRejoining = mustRejoin(this.#files, others)
    this.#node = null
    if (isRejoining && !(await others?.awaitLeader())) {
      logs.restoreCleanMarks()
      throw new KafkaError(
        'KAFKA_STORAGE_ERROR',
        `${cause}, and the metadata quorum has no leader to replace this log from. Start the other controllers, or restore ${logs.metadataPath} from a backup`,
      )
    }
    // The leader's epoch may be lower than one that this node knew before another took over.
    const base = this.#order === null ? witness : { ...noWitness, otherVoters: witness.otherVoters }
    this.#replace({ ...witness, isRejoining })
    const stray = logs.putMetadataAside()
    this.#replace({ ...base, isRejoining, flushedTo: '0' })
    const text = stray === null ? cause : `${cause}; the previous log is in ${stray}`
    incidents.add({ kind: 'refill', text })
    incidents.save()
  }

  async #survey() {
    const { disk, logs } = this.#options
    const { surveyMetadata } = await import('./metadata-survey.ts')
    return surveyMetadata(disk, logs.metadataPath, this.#witness)
  }

  /** Only valid while there is no leader. */
  async describeStanding(): Promise<Standing> {
    const survey = await this.#survey()
    return findStanding({
      ...this.#files,
      survey,
      directoryId: this.#directoryId,
      node: this.#node,
      hasStoppedCleanly: (this.#options.logs.previousBrokerEpoch ?? -1n) >= 0n,
    })
  }

  #setOrder(order: QuorumOrder | null): void {
    const { disk, orderPath } = this.#options
    if (order !== null) writeOrder(disk, orderPath!, order)
    else {
      disk.remove(orderPath!)
      disk.syncDirectory(dirname(orderPath!))
    }
    this.#order = order
  }

  #explainRefusal(cause: DamagedMetadata): KafkaError {
    const { disk, logs } = this.#options
    const marks = [witnessFile, cleanShutdownFile].filter(
      (name) => disk.stat(`${logs.metadataPath}/${name}`) !== null,
    )
    const continuing =
      cause.hasIntactStart && marks.length > 0
        ? `, or remove ${marks.join(' and ')} from it to continue with the remaining metadata, which renames the directories of unknown topics to -stray`
        : ''
    const copying =
      this.#witness?.otherVoters === 0
        ? ''
        : '. If there are at least two other controllers, you can move the whole directory away instead. This node then copies its data from the others, but partitions that have no other replica are lost'
    return new KafkaError(
      'KAFKA_STORAGE_ERROR',
      `${cause.message}: some of the topics and configurations are lost. Restore ${logs.metadataPath} from a backup${continuing}${copying}`,
      { cause },
    )
  }

  /**
   * Call this before the node takes part. Throws DamagedMetadata if its log has changed, and makes
   * it an observer if it may have forgotten a vote or a record.
   */
  check(node: RaftNode, { hasLostState }: { hasLostState: boolean }): void {
    const { logs, incidents } = this.#options
    const witness = this.#witness
    this.#checkSoleVoter(node)
    if (witness !== null) checkLog(node.log, witness, logs.metadataLog().directory)
    const { epoch, leaderId } = node
    const loaded = { epoch, leaderId, otherVoters: otherVoters(node).length, hasLostState }
    const decision = decideStart(witness, loaded)
    const isEmpty = witness === null && this.#hasLostEverything(node)
    if (isEmpty) this.#keepLog(`${metadataTopic}-0 was missing or empty`)
    node.epoch = decision.epoch
    node.leaderId = decision.leaderId
    node.isRejoining = decision.isRejoining || isEmpty
    this.#node = node
    if (decision.mayHaveForgottenVote && this.#findRefills().length === 0) {
      incidents.add({ kind: 'refill', text: 'quorum-state was missing, damaged or out of date' })
    }
    const { missing, keptCopy } = logs.metadataLog().damage
    if (witness === null && missing.length > 0) {
      const text = `the metadata log was cut at offset ${missing[0]!.from}: ${missing[0]!.reason}${keptCopy === null ? '' : `; ${keptCopy}`}`
      incidents.add({ kind: decision.otherVoters === 0 ? 'loss' : 'refill', text })
    }
    incidents.save()
  }

  /** With another directory ID, the only controller would wait for a leader for ever. */
  #checkSoleVoter({ key, voters }: RaftNode): void {
    const { logs, others } = this.#options
    const [voter] = voters
    if (others !== undefined || voters.length !== 1 || voter!.id !== key.id) return
    if (isVoter(voters, key)) return
    logs.restoreCleanMarks()
    throw new KafkaError(
      'KAFKA_STORAGE_ERROR',
      `${logs.metadataPath}/${metaPropertiesFile} has the directory.id ${key.directoryId}, which isn't that of the cluster's only voter; restore the line "directory.id=${voter!.directoryId}" in that file`,
    )
  }

  /** The quorum has gone on without records that this node has applied. Returns advice. */
  noteLostCommits(cause: string): string {
    const { logs, incidents, orderPath } = this.#options
    if (orderPath === undefined) {
      return `Restore their files from a backup, or move ${logs.metadataPath} away so that this node copies its data from them. Partitions that have no other replica are then lost`
    }
    const text = `changes to topics, configs and ACLs may be lost, and the directories of unknown topics are renamed to -stray: ${cause}`
    incidents.add({ kind: 'loss', text })
    incidents.save()
    this.#setOrder({ kind: 'rejoin', log: 'replace', isVoter: false, cause })
    return "Start this broker again to go on with the controller's metadata. Its own metadata log is kept in a -stray directory"
  }

  /** A node only gets partitions from a metadata log, so it had one. */
  #hasLostEverything({ log }: RaftNode): boolean {
    const { disk, logs, others } = this.#options
    if (log.endOffset > 0n || others === undefined) return false
    const isPartition = (name: string) =>
      (parseFolder(name)?.topic ?? metadataTopic) !== metadataTopic
    return canRejoin(others) && disk.names(logs.metadataPath).some(isPartition)
  }

  /** Call this when the node has caught up with a record that the others have just committed. */
  complete(): void {
    const { incidents } = this.#options
    if (this.#witness?.isRejoining) this.#replace({ ...this.#witness, isRejoining: false })
    if (this.#order !== null && !this.isFormerVoter) this.#setOrder(null)
    for (const refill of this.#findRefills()) {
      incidents.remove(refill)
      incidents.add({ kind: 'repair', text: `recovered its metadata: ${refill.text}` })
    }
  }

  #findRefills() {
    const { incidents } = this.#options
    return incidents.all().filter(({ kind, replica }) => kind === 'refill' && !replica)
  }

  /** The log for the quorum to use, so that the witness follows its flushes and truncations. */
  watch(log: PartitionLog): MetadataLog {
    return {
      get logStartOffset() {
        return log.logStartOffset
      },
      get logEndOffset() {
        return log.logEndOffset
      },
      appendAsLeader: (records, options) => log.appendAsLeader(records, options),
      appendAsFollower: (batches) => log.appendAsFollower(batches),
      read: (offset, options) => log.read(offset, options),
      advanceHighWatermark: (offset) => log.advanceHighWatermark(offset),
      advanceLogStartOffset: (offset) => log.advanceLogStartOffset(offset),
      truncateTo: (offset) => {
        this.#lower(log, offset)
        log.truncateTo(offset)
      },
      restartAt: (offset) => {
        // At startup, a log that ends before its snapshot is restarted there, which hides its end.
        if (this.#witness !== null && BigInt(this.#witness.flushedTo) > offset) {
          checkEnd(log.logEndOffset, this.#witness, log.directory)
        }
        this.#lower(log, offset)
        log.restartAt(offset)
      },
      flush: async () => {
        const { logEndOffset, truncations } = log
        await log.flush()
        if (log.truncations === truncations) this.#raise(log, logEndOffset)
      },
    }
  }

  #lower(log: PartitionLog, offset: bigint): void {
    if (this.#witness === null || BigInt(this.#witness.flushedTo) <= offset) return
    try {
      this.#replace({ ...this.#witness, flushedTo: '0', committedTo: '0' })
    } catch (error) {
      throw log.store.context.handleDiskError(error)
    }
  }

  #raise(log: PartitionLog, offset: bigint): void {
    const node = this.#node
    if (node === null || this.#witness?.isRejoining) return
    if (offset <= BigInt(this.#witness?.flushedTo ?? 0)) return
    this.#overwrite(this.#describe(node, offset, log.epochs.epochAt(offset - 1n)))
  }

  /** The last records are only committed after their flush, and other voters may lose them. */
  noteShutdown(): void {
    const [node, witness] = [this.#node, this.#witness]
    if (node === null || !witness?.otherVoters || witness.isRejoining) return
    const committedTo = smaller(node.highWatermark, BigInt(witness.flushedTo))
    if (committedTo > BigInt(witness.committedTo ?? 0)) {
      this.#overwrite({ ...witness, committedTo: String(committedTo) })
    }
  }

  #overwrite(witness: Witness): void {
    try {
      const file = this.#options.disk.open(this.#path, 'create')
      try {
        this.#witness = witness
        file.write(formatWitness(witness), 0)
      } finally {
        file.close()
      }
    } catch {
      // A witness that lags behind is still right, and the log reports a disk that fails.
    }
  }

  #describe(node: RaftNode, flushedTo: bigint, lastEpoch: number): Witness {
    const { epoch, leaderId } = node
    const others = otherVoters(node).length
    return {
      directoryId: this.#directoryId,
      flushedTo: String(flushedTo),
      committedTo: String(smaller(node.highWatermark, flushedTo)),
      lastEpoch,
      epoch,
      leaderId,
      otherVoters: others,
      ...(others === node.voters.length && { isObserver: true }),
      isRejoining: false,
    }
  }

  #replace(witness: Witness): void {
    this.#options.disk.replaceFile(this.#path, formatWitness(witness))
    this.#witness = witness
  }
}

function checkEnd(endOffset: bigint, { flushedTo }: Witness, folder: string): void {
  if (endOffset >= BigInt(flushedTo)) return
  throw new DamagedMetadata(
    `${folder} ends at offset ${endOffset}, although it was flushed up to offset ${flushedTo}`,
  )
}

function checkLog(log: LogView, witness: Witness, folder: string): void {
  checkEnd(log.endOffset, witness, folder)
  const flushedTo = BigInt(witness.flushedTo)
  // No checksum covers a batch's epoch. It only matters when logs are compared.
  if (witness.otherVoters === 0) return
  const flushed = log.epochs.findLast(({ startOffset }) => startOffset < flushedTo)
  const isAscending = log.epochs.every(({ epoch }, i) => epoch > (log.epochs[i - 1]?.epoch ?? -1))
  const isSame =
    flushed === undefined || witness.lastEpoch < 0 || flushed.epoch === witness.lastEpoch
  if (!isAscending || !isSame) throw new DamagedMetadata(`${folder} has a batch with a wrong epoch`)
}
