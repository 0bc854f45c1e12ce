/**
 * Copies the records of one topic from a consumer to a writer. Their bytes are copied once, without
 * creating objects. A large compressed batch is forwarded as it is, and other records are batched
 * again with their original codec.
 */

import { smaller } from '../../base/bigint.ts'
import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import type { RecordRun } from '../../client/consumer/record-run.ts'
import type { Consumer } from '../../client/consumer.ts'
import { readOffsets } from '../../client/read-committed.ts'
import { pollMs, silenceError, silenceMsMax } from '../../client/read-range.ts'
import type { Clock } from '../../host/clock.ts'
import { type Compression, compressionOf } from '../../protocol/batch/compression/codecs.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { spanWidth } from '../../protocol/batch/spans.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { CopyRange } from './plan.ts'
import type { RecordIds } from './record-ids.ts'
import type { StepWriter } from './step-writer.ts'

/** The number of records that the writer gets at once. */
const recordsMax = 4096
/** The number of partitions that are read at once. Each takes memory on both sides. */
const partitionsMax = 16
/**
 * A request carries only one batch of a partition, so forwarding batches with less content than
 * this would be slower than compressing them again.
 */
const forwardedBytesMin = 16 * 1024

export type RecordCopierOptions = {
  /** It must have no offset reset policy, which would skip deleted records silently. */
  readonly consumer: Consumer
  readonly writer: StepWriter
  readonly ranges: readonly CopyRange[]
  readonly clock: Clock
  /** Null: the records keep their schema IDs. */
  readonly ids: RecordIds | null
  /** Whether to stop before the end. */
  readonly isStopped: () => boolean
  /** Throws if the records must not be committed. */
  readonly beforeCommit: () => void
  readonly onCopied: (records: number, bytes: number) => void
}

export class RecordCopier {
  readonly #options: RecordCopierOptions
  readonly #spans = new Int32Array(recordsMax * spanWidth)
  readonly #timestamps = new Float64Array(recordsMax)
  /** The ranges that haven't begun, by partition, the next one last. */
  readonly #waiting: Map<number, CopyRange[]>
  /** The rest of the range that each assigned partition is in. */
  readonly #reading = new Map<number, CopyRange>()
  /** The records in `#spans`: their number, their size, and where their bytes are. */
  #count = 0
  #size = 0
  #source: Uint8Array | null = null
  #compression: Compression = 'none'
  /** The decompressed batch whose IDs are already translated. */
  #translated: Uint8Array | null = null
  /** OFFSET_OUT_OF_RANGE errors that no deletion explains. */
  #unexplained = 0

  constructor(options: RecordCopierOptions) {
    this.#options = options
    this.#waiting = groupBy(options.ranges, ({ partition }) => partition)
    for (const ranges of this.#waiting.values()) ranges.reverse()
  }

  /** Resolves when everything is committed, or after a stop everything that was read. */
  async run(): Promise<void> {
    const { consumer, writer, ranges, clock, isStopped, onCopied } = this.#options
    this.#beginRanges()
    let heardAt = clock.monotonic()
    while (this.#reading.size > 0 && !isStopped() && writer.failure === null) {
      const run = await this.#poll()
      if (run === null && consumer.isDeleted(ranges[0]!.topic)) {
        await this.#commit()
        throw new UserError(`${ranges[0]!.topic} was deleted during the copy`)
      }
      if (run === null && clock.monotonic() - heardAt > silenceMsMax) {
        throw silenceError(ranges[0]!.topic)
      }
      if (run !== null && (await this.#take(run))) onCopied(0, run.size)
      this.#advance()
      await (writer.isDue ? this.#commit() : writer.room())
      if (run !== null) heardAt = clock.monotonic()
    }
    await this.#commit()
  }

  async #poll(): Promise<RecordRun | null> {
    try {
      return await this.#options.consumer.poll(pollMs)
    } catch (error) {
      if (!(error instanceof KafkaError) || error.error !== 'OFFSET_OUT_OF_RANGE') throw error
      await this.#skipDeleted(error)
      return null
    }
  }

  /** Continues after the records that the source has deleted, without counting them as read. */
  async #skipDeleted(cause: KafkaError): Promise<void> {
    const { consumer, writer, ranges } = this.#options
    this.#advance()
    const { topic } = ranges[0]!
    const partitions = [...this.#reading.keys()]
    const starts = await readOffsets(consumer.cluster, { topic, partitions }, 'earliest')
    const overtaken = [...this.#reading.values()].filter(
      ({ partition, start }) => starts.get(partition)! > start,
    )
    // Each partition may still report the error that an earlier call has dealt with.
    this.#unexplained = overtaken.length > 0 ? 0 : this.#unexplained + 1
    if (this.#unexplained > partitionsMax) throw lostError(topic, cause)
    for (const range of overtaken) {
      const start = smaller(starts.get(range.partition)!, range.end)
      writer.noteLost(range.partition, { start: range.start, end: start })
      consumer.seek(range, start)
      if (start === range.end) this.#reading.delete(range.partition)
      else this.#reading.set(range.partition, { ...range, start })
    }
    this.#beginRanges()
  }

  #commit(): Promise<void> {
    this.#options.beforeCommit()
    return this.#options.writer.commit()
  }

  #beginRanges(): void {
    const { consumer } = this.#options
    const begun: CopyRange[] = []
    for (const [partition, ranges] of this.#waiting) {
      if (this.#reading.size === partitionsMax) break
      if (this.#reading.has(partition)) continue
      begun.push(ranges.pop()!)
      this.#reading.set(partition, begun.at(-1)!)
      if (ranges.length === 0) this.#waiting.delete(partition)
    }
    // A partition that has been read isn't fetched any further.
    consumer.assign([...this.#reading.values()])
    for (const range of begun) consumer.seek(range, range.start)
  }

  /** Tells the writer how far each partition has been read. */
  #advance(): void {
    const { consumer, writer } = this.#options
    const count = this.#reading.size
    for (const [partition, range] of this.#reading) {
      const position = smaller(consumer.position(range) ?? range.start, range.end)
      if (position < range.start) throw lostError(`${range.topic}-${partition}`)
      if (position === range.start) continue
      writer.noteRead(partition, { start: range.start, end: position })
      if (position === range.end) this.#reading.delete(partition)
      else this.#reading.set(partition, { ...range, start: position })
    }
    if (this.#reading.size < count) this.#beginRanges()
  }

  /** Returns false if it has left records of the run for the next transaction. */
  async #take(run: RecordRun): Promise<boolean> {
    const { writer, ids, isStopped } = this.#options
    const { cursor, partition } = run
    const { start, end } = this.#reading.get(partition)!
    let sizeMax = writer.windowBytes
    let isFirst = true
    while (run.next()) {
      const offset = run.offset()
      if (offset >= end) break
      if (offset < start) throw lostError(`${run.topic}-${partition}`)
      if (isFirst) await writer.prepare(partition)
      // Uncompressed batches share the fetched bytes, so this only happens around compressed ones.
      const isNewSource = isFirst || cursor.bytes !== this.#source
      isFirst = false
      if (isNewSource) {
        this.#handOver(partition)
        this.#source = cursor.bytes
        this.#compression = compressionOf(layout.codecIdOf(run.batch))
      }
      if (!isNewSource || !this.#canForward(run, end) || !(await this.#forward(run))) {
        const preparing = cursor.bytes === this.#translated ? null : ids?.prepare(cursor, partition)
        if (preparing) await preparing
        writer.noteRecords(partition, offset, 1, run.leaderEpoch)
        this.#note(run)
      }
      if (this.#count === recordsMax || this.#size >= sizeMax) this.#handOver(partition)
      else if (!isNewSource) continue
      const room = writer.room()
      if (room) await room
      sizeMax = writer.windowBytes
      if (!isStopped() && !writer.isDue && writer.failure === null) continue
      this.#handOver(partition)
      return false
    }
    this.#handOver(partition)
    return true
  }

  /** Whether the cursor is at the start of a complete compressed batch that's worth forwarding. */
  #canForward({ cursor, batch }: RecordRun, end: bigint): boolean {
    if (this.#compression === 'none' || cursor.bytes.length < forwardedBytesMin) return false
    const isComplete =
      layout.magicOf(batch) === 2 &&
      cursor.offsetDelta === 0 &&
      layout.lastOffsetOf(batch) === cursor.baseOffset + BigInt(cursor.count - 1) &&
      layout.lastOffsetOf(batch) < end
    return (
      isComplete &&
      (batch[layout.attributesAt + 1]! & (layout.appendTimeBit | layout.deleteHorizonBit)) === 0 &&
      (cursor.count === 1 || batch.length <= this.#options.writer.windowBytes)
    )
  }

  /** Returns false, with the cursor back at the first record, if a schema ID had to change. */
  async #forward(run: RecordRun): Promise<boolean> {
    const { writer, ids, onCopied } = this.#options
    const { cursor, partition } = run
    const changed = ids?.changed
    do {
      const preparing = ids?.prepare(cursor, partition)
      if (preparing) await preparing
    } while (cursor.next())
    if (ids?.changed !== changed) {
      this.#translated = cursor.bytes
      cursor.rewind().next()
      return false
    }
    writer.noteRecords(partition, cursor.baseOffset, cursor.count, run.leaderEpoch)
    writer.appendBatch(partition, run.batch)
    onCopied(cursor.count, 0)
    return true
  }

  #note({ cursor }: RecordRun): void {
    const spans = this.#spans
    const at = this.#count * spanWidth
    spans[at] = cursor.keyStart
    spans[at + 1] = cursor.keyEnd
    spans[at + 2] = cursor.valueStart
    spans[at + 3] = cursor.valueEnd
    spans[at + 4] = cursor.headerCount
    spans[at + 5] = cursor.headersStart
    spans[at + 6] = cursor.headersEnd
    this.#timestamps[this.#count++] = Number(cursor.timestamp())
    this.#size +=
      cursor.keyEnd -
      cursor.keyStart +
      (cursor.valueEnd - cursor.valueStart) +
      (cursor.headersEnd - cursor.headersStart)
  }

  /** A batch has headers in the format that the producer writes, so they are copied from it. */
  #handOver(partition: number): void {
    const [count, source] = [this.#count, this.#source!]
    if (count === 0) return
    const { writer, onCopied } = this.#options
    const slices = { source, spans: this.#spans, count, headers: source }
    writer.append(partition, { ...slices, timestamps: this.#timestamps }, this.#compression)
    this.#count = 0
    this.#size = 0
    onCopied(count, 0)
  }
}

const lostError = (name: string, cause?: unknown): UserError =>
  new UserError(`${name} was rolled back or lost records during the copy`, { cause })
