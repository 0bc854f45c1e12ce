/**
 * The invariants that hold after every step: an epoch has one leader, neither an epoch nor a high
 * watermark goes back, and all brokers have the same bytes below the high watermark.
 */

import type { BrokerNode } from '../../../src/broker/node.ts'
import { readBatches } from '../../../src/broker/quorum/metadata-batches.ts'
import type { HostedReplica } from '../../../src/broker/replication/hosted-replica.ts'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import type { MetadataRecord } from '../../../src/metadata/records.ts'
import {
  baseOffsetOf,
  batches,
  isControl,
  lastOffsetOf,
  sizeOf,
} from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import type { Trace } from '../trace.ts'
import type { SimBroker } from './broker.ts'
import { InSyncMembers } from './in-sync-members.ts'
import type { Life } from './machine.ts'
import { loose, passing, topic } from './topics.ts'

interface Seen {
  readonly life: Life
  readonly log: PartitionLog
  highWatermark: bigint
  leaderEpoch: number
  checkedTo: bigint
  /**
   * For the metadata log: batches that were written lately. A snapshot may remove them from the log
   * in the same step in which they are committed.
   */
  readonly written: Map<bigint, Buffer>
  writtenTo: bigint
}

interface WasQuorum {
  readonly leaderEpoch: number
  readonly isActive: boolean
  readonly safe: bigint
  readonly logEndOffset: bigint
}

interface Looked {
  readonly name: string
  readonly log: PartitionLog
  readonly epoch: number
  readonly safe: bigint
  /** True if this broker leads the quorum of this log. */
  readonly leads?: boolean
}

const readBytesMax = 1 << 20
const metadata = 'the metadata'

export class History {
  /** The leader of each epoch, for each partition and for the metadata quorum. */
  readonly #leaders = new Map<string, number>()
  readonly #seen = new Map<string, Seen>()
  /** Committed batches by partition and offset. */
  readonly #committed = new Map<string, Map<bigint, Buffer>>()
  readonly #members = new InSyncMembers()
  readonly #was = new WeakMap<
    HostedReplica,
    { role: string; partitionEpoch: number; safe: bigint }
  >()
  readonly #wasQuorum = new WeakMap<BrokerNode['quorum'], WasQuorum>()
  /** The latest quorum epoch of each broker. It may not go back after a restart either. */
  readonly #quorumEpochs = new Map<number, number>()
  readonly #trace: Trace
  checks = 0
  leaderships = 0
  /** The end of the newest metadata that any broker has applied, even one that has died since. */
  metadataOffset = 0n
  /** True if a broker has lost some or all of its records. */
  hasLostOne = false
  hasRollbacks = false
  /** Their replicas differ, because each broker compacts in its own time. */
  readonly compactedTopics = new Set<string>()
  /** Called when a batch is below a high watermark for the first time. */
  onCommitted: (topic: string, batch: Buffer) => void = () => {}
  /** The brokers whose files were damaged. The invariants don't hold for them. */
  readonly damagedIds = new Set<number>()
  /** Whether the quorum has one leader in each epoch, even among those brokers. */
  remembersEpochs = false

  constructor(trace: Trace) {
    this.#trace = trace
  }

  /** The latest epoch of the quorum that any broker has known. */
  get quorumEpoch(): number {
    return Math.max(0, ...this.#quorumEpochs.values())
  }

  check(broker: SimBroker): void {
    const { node } = broker
    if (node === null) return
    if (node.image.offset > this.metadataOffset) this.metadataOffset = node.image.offset
    if (this.damagedIds.has(broker.id)) {
      const isLeader = this.remembersEpochs && broker.isReady && node.quorum.isActive
      if (isLeader) this.#leads('the quorum', node.quorum.leaderEpoch, broker.id)
      return
    }
    for (const hosted of node.replicas.all()) {
      if (!this.#isNews(hosted)) continue
      const { log, state } = hosted
      const name = log.topicId + log.name
      if (state.role === 'leading') this.#leads(name, state.leaderEpoch, broker.id)
      this.#compare(broker, { name, log, epoch: state.leaderEpoch, safe: state.highWatermark })
      const fault = this.#mayLose(log.topic) ? null : this.#members.fault(name, broker.id, hosted)
      ensure(fault === null, fault ?? '')
    }
    if (!broker.isReady) this.#noteMetadata(broker, node)
    else if (this.#isNewsOfQuorum(node)) this.#checkQuorum(broker, node)
  }

  #checkQuorum(broker: SimBroker, { quorum, logs }: BrokerNode): void {
    const epochWas = this.#quorumEpochs.get(broker.id) ?? 0
    ensure(
      !broker.isVoter || quorum.leaderEpoch >= epochWas,
      `broker ${broker.id}: the epoch of the quorum went back`,
    )
    this.#quorumEpochs.set(broker.id, quorum.leaderEpoch)
    if (quorum.isActive) this.#leads('the quorum', quorum.leaderEpoch, broker.id)
    const log = logs.metadataLog()
    const { leaderEpoch: epoch, image } = quorum
    const leads = quorum.isActive
    this.#compare(broker, { name: metadata, log, epoch, safe: image.offset, leads })
  }

  /**
   * Notes the metadata of a broker that is not ready yet. A single controller may replace them by a
   * snapshot before it is ready.
   */
  #noteMetadata(broker: SimBroker, { logs }: BrokerNode): void {
    const log = logs.metadataLog()
    this.#noteWritten(this.#seenOf(broker, { name: metadata, log, epoch: 0, safe: 0n }))
  }

  /** True if the replica has changed since the last check. Most steps change few replicas. */
  #isNews(hosted: HostedReplica): boolean {
    // Each new leader epoch also has a new partition epoch.
    const { role, partitionEpoch, highWatermark } = hosted.state
    const was = this.#was.get(hosted)
    if (was?.role === role && was.partitionEpoch === partitionEpoch && was.safe === highWatermark) {
      return false
    }
    this.#was.set(hosted, { role, partitionEpoch, safe: highWatermark })
    return true
  }

  #isNewsOfQuorum({ quorum, logs }: BrokerNode): boolean {
    const { leaderEpoch, isActive, image } = quorum
    const { logEndOffset } = logs.metadataLog()
    const was = this.#wasQuorum.get(quorum)
    if (
      was?.leaderEpoch === leaderEpoch &&
      was.isActive === isActive &&
      was.safe === image.offset &&
      was.logEndOffset === logEndOffset
    ) {
      return false
    }
    this.#wasQuorum.set(quorum, { leaderEpoch, isActive, safe: image.offset, logEndOffset })
    return true
  }

  /** The values of the records below the high watermark in the log of this broker. */
  valuesOf({ node }: SimBroker, topic: string, partition: number): string[] {
    const { log, state } = node!.replicas.get(topic, partition)!
    const values: string[] = []
    for (const batch of batchesOf(log, log.logStartOffset, state.highWatermark)) {
      if (isControl(batch)) continue
      for (const { value } of records(batch)) values.push(Buffer.from(value!).toString())
    }
    return values
  }

  /** Compares the whole log with the committed batches. */
  checkWhole({ id, node }: SimBroker): void {
    for (const { log, state } of node!.replicas.all()) {
      if (this.#mayLose(log.topic)) continue
      const name = log.topicId + log.name
      this.#match(name, `${id} ${name}`, log, log.logStartOffset, state.highWatermark)
    }
  }

  /**
   * True for topics that may lose committed records: with one in-sync replica or an unclean
   * election, a replica that lost records may lead. A rollback removes records on purpose.
   */
  #mayLose(name: string): boolean {
    return (
      name === loose ||
      this.compactedTopics.has(name) ||
      (name === passing && this.hasLostOne) ||
      (name === topic && this.hasRollbacks)
    )
  }

  /**
   * All records that were ever committed to the metadata log, including those that snapshots have
   * replaced.
   */
  metadataRecords(): MetadataRecord[] {
    const committed = this.#committed.get(metadata) ?? new Map<bigint, Buffer>()
    return [...committed.values()].flatMap((batch) =>
      [...readBatches(batch)].flatMap(({ records }) => records),
    )
  }

  #leads(name: string, epoch: number, id: number): void {
    const key = `${name} ${epoch}`
    const known = this.#leaders.get(key)
    if (known === undefined) {
      this.leaderships++
      this.#trace.add(`broker${id}`, 'leads', name, 'in epoch', epoch)
    }
    ensure(known === undefined || known === id, `${key} is led by ${known} and ${id}`)
    this.#leaders.set(key, id)
  }

  #seenOf(broker: SimBroker, { name, log, epoch, safe }: Looked): Seen {
    const { life } = broker.machine
    const key = `${broker.id} ${name}`
    const known = this.#seen.get(key)
    // A replica that moved to another broker and back starts with a new log.
    if (known?.life === life && known.log === log) return known
    const seen: Seen = {
      life,
      log,
      highWatermark: safe,
      leaderEpoch: epoch,
      checkedTo: log.logStartOffset,
      written: new Map(),
      writtenTo: 0n,
    }
    this.#seen.set(key, seen)
    return seen
  }

  #compare(broker: SimBroker, at: Looked): void {
    const { name, log, epoch, safe } = at
    const key = `${broker.id} ${name}`
    const seen = this.#seenOf(broker, at)
    if (this.#mayLose(log.topic)) return
    ensure(safe >= seen.highWatermark, `${key}: the high watermark went back to ${safe}`)
    ensure(epoch >= seen.leaderEpoch, `${key}: the epoch went back to ${epoch}`)
    ensure(
      safe <= log.logEndOffset,
      `${key}: the high watermark ${safe} is after the end of the log`,
    )
    if (name === metadata) this.#noteWritten(seen)
    seen.highWatermark = safe
    seen.leaderEpoch = epoch
    if (safe === seen.checkedTo) return
    this.checks++
    let from = seen.checkedTo
    // The leader may have replaced committed batches by a snapshot in this step; take them from
    // `written`. A follower may have received a snapshot instead, and its leader has committed the
    // batches.
    for (; at.leads === true && from < log.logStartOffset && from < safe; ) {
      const batch = seen.written.get(from)
      // A snapshot has replaced the batch.
      if (batch === undefined) break
      this.#commit(name, key, batch)
      from = lastOffsetOf(batch) + 1n
    }
    if (from < log.logStartOffset) from = log.logStartOffset
    for (const offset of seen.written.keys()) if (offset < from) seen.written.delete(offset)
    this.#match(name, key, log, from, safe)
    seen.checkedTo = safe
  }

  #noteWritten(seen: Seen): void {
    const { log, written } = seen
    if (log.logEndOffset === seen.writtenTo) return
    // Uncommitted batches may have been replaced: by other batches, or all of them by another
    // broker's snapshot.
    const { writtenTo, highWatermark } = seen
    const isShorter = log.logEndOffset < writtenTo && log.logStartOffset > highWatermark
    const isReplaced = log.logStartOffset > writtenTo || isShorter
    for (const offset of written.keys()) {
      if (isReplaced || offset >= log.logEndOffset) written.delete(offset)
    }
    let from = highWatermark < writtenTo ? highWatermark : writtenTo
    if (from < log.logStartOffset) from = log.logStartOffset
    for (const batch of batchesOf(log, from, log.logEndOffset)) {
      written.set(baseOffsetOf(batch), batch)
    }
    seen.writtenTo = log.logEndOffset
  }

  /**
   * Checks that every batch below the high watermark is the one that was committed first at its
   * offset.
   */
  #match(name: string, key: string, log: PartitionLog, from: bigint, safe: bigint): void {
    let end = from
    for (const batch of batchesOf(log, from, safe)) {
      const baseOffset = baseOffsetOf(batch)
      ensure(baseOffset <= end, `${key}: the offsets from ${end} to ${baseOffset} are missing`)
      if (this.#commit(name, key, batch)) this.onCommitted(log.topic, batch)
      end = lastOffsetOf(batch) + 1n
    }
    ensure(end >= safe, `${key}: the log has no batch at ${end}, below the high watermark ${safe}`)
  }

  /** Returns true if the batch is new. */
  #commit(name: string, key: string, batch: Buffer): boolean {
    let committed = this.#committed.get(name)
    if (committed === undefined) {
      committed = new Map()
      this.#committed.set(name, committed)
    }
    const baseOffset = baseOffsetOf(batch)
    const known = committed.get(baseOffset)
    ensure(known?.equals(batch) !== false, `${key}: another batch was committed at ${baseOffset}`)
    if (known === undefined) committed.set(baseOffset, batch)
    return known === undefined
  }
}

/** Whole batches. Each read uses a buffer of its own. */
export function* batchesOf(log: PartitionLog, from: bigint, upTo: bigint): Generator<Buffer> {
  for (let offset = from; offset < upTo; ) {
    const { bytes } = log.read(offset, { bytesMax: readBytesMax, upTo, atLeastOneBatch: true })
    const began = offset
    for (const place of batches(bytes)) {
      const batch = Buffer.from(bytes.buffer, bytes.byteOffset + place, sizeOf(bytes, place))
      yield batch
      offset = lastOffsetOf(batch) + 1n
    }
    if (offset === began) return
  }
}

export class Violation extends Error {
  override name = 'Violation'
}

export function ensure(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Violation(message)
}
