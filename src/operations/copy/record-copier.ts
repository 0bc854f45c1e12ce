/**
 * Copies the records of one topic from a consumer to a writer. Their bytes are copied once, without
 * creating objects.
 */

import { groupBy } from '../../base/group-by.ts'
import { UserError } from '../../base/user-error.ts'
import type { RecordRun } from '../../client/consumer/record-run.ts'
import type { Consumer } from '../../client/consumer.ts'
import type { Clock } from '../../host/clock.ts'
import { spanWidth } from '../../protocol/batch/spans.ts'
import type { CopyRange } from './plan.ts'
import { min } from './ranges.ts'
import { pollMs, silenceError, silenceMsMax } from './read-range.ts'
import type { RecordIds } from './record-ids.ts'
import type { StepWriter } from './step-writer.ts'

/** The number of records that the writer gets at once. */
const recordsMax = 4096
/** So many partitions are read at the same time. Each takes memory on both sides. */
const partitionsMax = 16

export type RecordCopierOptions = {
  readonly consumer: Consumer
  readonly writer: StepWriter
  readonly ranges: readonly CopyRange[]
  readonly clock: Clock
  /** Null: the records keep the ids of their schemas. */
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
  /** The ranges that are not begun, by partition, the next one last. */
  readonly #waiting: Map<number, CopyRange[]>
  /** The rest of the range that each assigned partition is in. */
  readonly #reading = new Map<number, CopyRange>()

  constructor(options: RecordCopierOptions) {
    this.#options = options
    this.#waiting = groupBy(options.ranges, ({ partition }) => partition)
    for (const ranges of this.#waiting.values()) ranges.reverse()
  }

  /** Resolves when everything is committed, or after a stop everything that was read. */
  async run(): Promise<void> {
    const { consumer, writer, clock, isStopped, onCopied } = this.#options
    this.#beginRanges()
    let heardAt = clock.monotonic()
    while (this.#reading.size > 0 && !isStopped() && writer.failure === null) {
      const run = await consumer.poll(pollMs)
      if (run === null && clock.monotonic() - heardAt > silenceMsMax) {
        throw silenceError(this.#options.ranges[0]!.topic)
      }
      if (run !== null && (await this.#take(run))) onCopied(0, run.size)
      this.#advance()
      await (writer.isDue ? this.#commit() : writer.room())
      if (run !== null) heardAt = clock.monotonic()
    }
    await this.#commit()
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
    // A partition that has been read is not fetched any further.
    consumer.assign([...this.#reading.values()])
    for (const range of begun) consumer.seek(range, range.start)
  }

  /** Tells the writer how far each partition has been read. */
  #advance(): void {
    const { consumer, writer } = this.#options
    const count = this.#reading.size
    for (const [partition, range] of this.#reading) {
      const position = min(consumer.position(range) ?? range.start, range.end)
      if (position < range.start) {
        throw new UserError(`${range.topic}-${partition} lost records during the copy`)
      }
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
    let source = cursor.bytes
    let count = 0
    let taken = 0
    let isWhole = true
    while (run.next()) {
      const offset = run.offset()
      if (offset >= end) break
      if (offset < start)
        throw new UserError(`${run.topic}-${partition} lost records during the copy`)
      if (taken++ === 0) await writer.prepare(partition)
      if (count === recordsMax || cursor.bytes !== source) {
        this.#handOver(source, count, partition)
        count = 0
        source = cursor.bytes
        const room = writer.room()
        if (room) await room
      }
      const preparing = ids?.prepare(cursor)
      if (preparing) await preparing
      writer.noteRecord(partition, offset)
      this.#note(run, count++)
      isWhole = !isStopped() && (taken % recordsMax !== 0 || !writer.isDue)
      if (!isWhole) break
    }
    this.#handOver(source, count, partition)
    return isWhole
  }

  #note({ cursor }: RecordRun, index: number): void {
    const spans = this.#spans
    const at = index * spanWidth
    spans[at] = cursor.keyStart
    spans[at + 1] = cursor.keyEnd
    spans[at + 2] = cursor.valueStart
    spans[at + 3] = cursor.valueEnd
    spans[at + 4] = cursor.headerCount
    spans[at + 5] = cursor.headersStart
    spans[at + 6] = cursor.headersEnd
    this.#timestamps[index] = Number(cursor.timestamp())
  }

  /**
   * A batch contains headers in the format that the producer writes, so they are copied from the
   * batch.
   */
  #handOver(source: Uint8Array, count: number, partition: number): void {
    if (count === 0) return
    const { writer, onCopied } = this.#options
    const [spans, timestamps] = [this.#spans, this.#timestamps]
    writer.append(partition, { source, spans, count, headers: source, timestamps })
    onCopied(count, 0)
  }
}
