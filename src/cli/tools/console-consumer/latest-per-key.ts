/**
 * `--latest-per-key` reads its range twice. The first pass notes the offset of each key's last
 * record, and the second prints the records at those offsets, so no value is held in memory.
 */
import { exactText, plural } from '../../../base/format.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { recordKey } from '../../../protocol/batch/reader.ts'
import type { RecordView } from '../../../record-json/record-view.ts'
import { type ConsumeOptions, Consumption, type Ending, type RecordTest } from './consume.ts'
import { keysMax, LatestOffsets } from './latest-offsets.ts'
import { describePartition, type Ledger } from './ledger.ts'

interface Partition extends TopicPartition {
  readonly index: number
  /** The same for all partitions of a topic. */
  readonly seed: number
  /** The offsets to print, once the first pass has ended. */
  offsets: Float64Array
  /** The index in `offsets` of the next record to print, and how many have been found. */
  next: number
  found: number
}

interface SplitKey {
  readonly key: string
  readonly place: string
}

interface Given {
  readonly ledger: Pick<Ledger, 'noteSkipped'>
  readonly warn: (text: string) => void
  /** A random number, so that nobody can choose keys with colliding hashes. */
  readonly seed: number
  /** Whether `--to` rejects a record that the user is looking for. Null without a time. */
  readonly isLate: RecordTest | null
}

const shownKeyLengthMax = 60

export class LatestPerKey {
  /** The second pass. */
  readonly printing: Consumption
  readonly #survey: Consumption
  readonly #options: ConsumeOptions
  readonly #given: Given
  readonly #partitions = new Map<string, Partition>()
  readonly #topics: string[] = []
  /** Null once it's no longer needed, because it can be large. */
  #latest: LatestOffsets | null = new LatestOffsets()
  #current: Partition | null = null
  /** The record of the second pass, before it's decoded. */
  #selected: RecordView | null = null
  #keylessCount = 0
  /** An example of a key that is in several partitions, preferably a printed one. */
  #splitKey: SplitKey | null = null

  constructor(options: ConsumeOptions, given: Given) {
    this.#options = options
    this.#given = given
    this.#survey = new Consumption({
      ...options,
      messagesMax: -1,
      progress: null,
      selects: (record) => this.#note(record),
    })
    const { accepts } = options
    this.printing = new Consumption({
      ...options,
      selects: (record) => this.#isLatest(record),
      accepts: (record) => (accepts === null || accepts(record)) && this.#notePrinted(),
    })
  }

  stop(reason: 'stopped' | 'deadline'): void {
    this.#survey.stop(reason)
    this.printing.stop(reason)
  }

  /** Prints nothing unless the first pass has reached the end: any value might be outdated. */
  async run(): Promise<Ending> {
    const { consumer } = this.#options
    const { ledger, warn } = this.#given
    const surveyed = await this.#survey.run()
    if (surveyed.kind !== 'enough') return surveyed
    if (this.#keylessCount > 0) {
      warn(`--latest-per-key left out ${plural(this.#keylessCount, 'record')} without a key`)
    }
    const { lateCount, splitCount } = this.#latest!
    if (lateCount > 0) {
      warn(
        `--to left out ${plural(lateCount, 'key')} that changed later; --latest-per-key doesn't ` +
          'show the values that keys had at that time',
      )
    }
    const lists = this.#latest!.listOffsets(this.#partitions.size)
    if (splitCount === 0) this.#latest = null
    for (const at of this.#partitions.values()) {
      at.offsets = lists[at.index]!
      if (at.offsets.length === 0) continue
      consumer.seek(at, BigInt(at.offsets[0]!))
      consumer.resume([at])
    }
    const ending = await this.printing.run()
    if (this.#splitKey !== null) warn(describeSplitKeys(splitCount, this.#splitKey))
    if (ending.kind !== 'enough' || this.printing.count === this.#options.messagesMax) return ending
    for (const at of this.#partitions.values()) {
      if (at.found === at.offsets.length) continue
      ledger.noteSkipped(
        `left out ${plural(at.offsets.length - at.found, 'key')} of ${describePartition(at)}, ` +
          'whose records were compacted or deleted during the read; run the command again',
      )
    }
    return ending
  }

  /** Selects no record, so the first pass decodes and prints nothing. */
  #note(record: RecordView): false {
    const { cursor } = record
    if (cursor.keyStart < 0) {
      this.#keylessCount++
      return false
    }
    const latest = this.#latest!
    const { seed, index } = this.#getPartition(record)
    const offset = cursor.valueStart < 0 ? null : Number(cursor.offset())
    latest.put(cursor, seed, index, offset, this.#given.isLate?.(record))
    if (latest.otherPartition >= 0) this.#splitKey ??= this.#toSplitKey(record)
    if (latest.size > keysMax) {
      throw new ToolError(`--latest-per-key can't track more than ${exactText(keysMax)} keys`, {
        hint: 'Read fewer partitions at a time with --partition.',
      })
    }
    return false
  }

  #isLatest(record: RecordView): boolean {
    const at = this.#getPartition(record)
    const offset = Number(record.cursor.offset())
    while (at.next < at.offsets.length && at.offsets[at.next]! < offset) at.next++
    if (at.offsets[at.next] !== offset) return false
    at.next++
    at.found++
    this.#selected = record
    return true
  }

  /** Looks for a printed example. The table is asked with the key's bytes, not a decoded key. */
  #notePrinted(): true {
    const [latest, record] = [this.#latest, this.#selected!]
    if (latest === null) return true
    const { seed, index } = this.#getPartition(record)
    if (latest.findOtherPartition(record.cursor, seed, index) < 0) return true
    this.#splitKey = this.#toSplitKey(record)
    this.#latest = null
    return true
  }

  #getPartition({ topic, partition }: RecordView): Partition {
    if (this.#current?.partition === partition && this.#current.topic === topic)
      return this.#current
    const key = keyOf({ topic, partition })
    if (!this.#partitions.has(key)) {
      if (!this.#topics.includes(topic)) this.#topics.push(topic)
      this.#partitions.set(key, {
        topic,
        partition,
        index: this.#partitions.size,
        seed: (this.#given.seed + this.#topics.indexOf(topic)) | 0,
        offsets: new Float64Array(0),
        next: 0,
        found: 0,
      })
    }
    this.#current = this.#partitions.get(key)!
    return this.#current
  }

  #toSplitKey({ topic, partition, cursor }: RecordView): SplitKey {
    const other = [...this.#partitions.values()][this.#latest!.otherPartition]!.partition
    const key = Buffer.from(recordKey(cursor)!).toString().slice(0, shownKeyLengthMax)
    return {
      key: JSON.stringify(key),
      place: `partitions ${Math.min(other, partition)} and ${Math.max(other, partition)} of ${topic}`,
    }
  }
}

function describeSplitKeys(count: number, { key, place }: SplitKey): string {
  const subject =
    count === 1
      ? `the key ${key} is in ${place}`
      : `${plural(count, 'key')} are in more than one partition, such as ${key} in ${place}`
  return `${subject}; as in compaction, each partition keeps its own last record of such a key`
}
