/**
 * Notices when this node has lost part of its metadata log or its `quorum-state`.
 *
 * Neither shows by itself whether a bad end is damage or an unfinished write. So, as in
 * Protocol-Aware Recovery (FAST '18), a separate file records what was flushed. It's written after
 * each flush and may lag behind, but never claims too much.
 */
import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from '../../log/directories/checked-json.ts'
import { cleanShutdownFile } from '../../log/directories/directory-files.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { DamagedMetadata } from '../../log/segments/damage.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { LogView } from '../../raft/log-view.ts'
import { otherVoters, type RaftNode } from '../../raft/node.ts'
import type { MetadataLog } from '../quorum/metadata-log.ts'
import type { IncidentLog } from './incident-log.ts'

export interface MetadataRecoveryOptions {
  readonly disk: Disk
  readonly logs: LogManager
  readonly incidents: IncidentLog
}

interface Witness {
  readonly directoryId?: string | undefined
  readonly flushedTo: string
  /** The epoch of the last flushed record. */
  readonly lastEpoch: number
  /** These two are as in `quorum-state`. */
  readonly epoch: number
  readonly leaderId: number
  readonly otherVoters: number
  readonly isRejoining: boolean
}

const witnessFile = '.jackdaw_quorum'
/** The file is padded, so that one write in place replaces it, even on a full disk. */
const witnessBytes = 256
/** With fewer, every majority includes the other voter, who remembers all that this one did. */
const othersToRejoinMin = 2

export class MetadataRecovery {
  readonly #options: MetadataRecoveryOptions
  readonly #path: string
  readonly #directoryId: string | undefined
  #witness: Witness | null
  #node: RaftNode | null = null

  constructor(options: MetadataRecoveryOptions) {
    this.#options = options
    const { disk, logs } = options
    this.#path = `${logs.metadataPath}/${witnessFile}`
    this.#directoryId = logs.directoryPlaces().find(({ path }) => path === logs.metadataPath)?.id
    const witness = readChecked<Witness>(disk, this.#path)
    // `rm -r DIRECTORY/*` resets a sole node, but leaves this hidden file. A node with other voters
    // still needs it, because it has forgotten its votes.
    const isLeftover =
      witness?.otherVoters === 0 && (witness.directoryId ?? this.#directoryId) !== this.#directoryId
    this.#witness = isLeftover ? null : witness
  }

  /**
   * Runs `open` with the metadata log. If that finds damage, it runs again with an empty log, which
   * the other voters fill. Throws if there are none to ask.
   */
  async withLog<T>(
    open: (log: PartitionLog) => Promise<T> | T,
    { knowsOthers }: { knowsOthers: boolean },
  ): Promise<T> {
    const { logs } = this.#options
    try {
      return await open(logs.metadataLog(BigInt(this.#witness?.flushedTo ?? 0)))
    } catch (error) {
      const witness = this.#witness
      if (error instanceof DamagedMetadata && knowsOthers && witness?.otherVoters) {
        this.#replaceLog(error, witness)
        return open(logs.metadataLog())
      }
      if (!(error instanceof DamagedMetadata)) throw error
      logs.restoreCleanMarks()
      throw this.#explainRefusal(error)
    }
  }

  #replaceLog({ message }: DamagedMetadata, witness: Witness): void {
    const { logs, incidents } = this.#options
    const isRejoining = witness.otherVoters >= othersToRejoinMin
    this.#replace({ ...witness, isRejoining })
    const stray = logs.putMetadataAside()
    this.#replace({ ...witness, isRejoining, flushedTo: '0' })
    const text = stray === null ? message : `${message}; the damaged log is in ${stray}`
    incidents.add({ kind: 'refill', text })
    incidents.save()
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
    if (witness !== null) checkLog(node.log, witness, logs.metadataLog().directory)
    const others = Math.max(witness?.otherVoters ?? 0, otherVoters(node).length)
    const isOutdated = witness !== null && contradicts(witness, node)
    if (isOutdated) {
      node.epoch = Math.max(node.epoch, witness.epoch)
      node.leaderId = -1
    }
    const isLost = hasLostState || isOutdated
    node.isRejoining = witness?.isRejoining === true || (isLost && others >= othersToRejoinMin)
    this.#node = node
    if (isLost && this.#findRefills().length === 0) {
      incidents.add({ kind: 'refill', text: 'quorum-state was missing, damaged or out of date' })
    }
    const { missing, keptCopy } = logs.metadataLog().damage
    if (witness === null && missing.length > 0) {
      const text = `the metadata log was cut at offset ${missing[0]!.from}: ${missing[0]!.reason}${keptCopy === null ? '' : `; ${keptCopy}`}`
      incidents.add({ kind: others === 0 ? 'loss' : 'refill', text })
    }
    if (node.isRejoining && !witness?.isRejoining) {
      this.#replace({ ...this.#describe(node, 0n, 0), otherVoters: others })
    }
    incidents.save()
  }

  /** Call this when the node has caught up with a record that the others have just committed. */
  complete(): void {
    const { incidents } = this.#options
    if (this.#witness?.isRejoining) this.#replace({ ...this.#witness, isRejoining: false })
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
      this.#replace({ ...this.#witness, flushedTo: '0' })
    } catch (error) {
      throw log.store.context.handleDiskError(error)
    }
  }

  #raise(log: PartitionLog, offset: bigint): void {
    const node = this.#node
    if (node === null || this.#witness?.isRejoining) return
    if (offset <= BigInt(this.#witness?.flushedTo ?? 0)) return
    const witness = this.#describe(node, offset, log.epochs.epochAt(offset - 1n))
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
    const { epoch, leaderId, isRejoining } = node
    const others = otherVoters(node).length
    return {
      directoryId: this.#directoryId,
      flushedTo: String(flushedTo),
      lastEpoch,
      epoch,
      leaderId,
      otherVoters: others,
      isRejoining,
    }
  }

  #replace(witness: Witness): void {
    this.#options.disk.replaceFile(this.#path, formatWitness(witness))
    this.#witness = witness
  }
}

const formatWitness = (witness: Witness): Buffer =>
  Buffer.from(formatChecked(witness).toString().padEnd(witnessBytes))

function contradicts(witness: Witness, { epoch, leaderId }: RaftNode): boolean {
  if (epoch !== witness.epoch) return epoch < witness.epoch
  return leaderId >= 0 && witness.leaderId >= 0 && leaderId !== witness.leaderId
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
