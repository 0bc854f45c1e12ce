/**
 * Writes a coordinator's records in the background and delays its replies until they are
 * replicated. While one batch is written, the next one collects records. So many commits need few
 * appends.
 */
import type { CoordinatorJournal, JournalProducer, JournalRecord } from './journal.ts'

interface Batch {
  /** Set if the batch is part of the producer's transaction. */
  readonly producer: JournalProducer | undefined
  readonly records: JournalRecord[]
  bytes: number
  /** Called when the records are replicated. */
  readonly callbacks: (() => void)[]
}

// Leaves room for headers below the default max.message.bytes of the topic.
const batchBytesMax = 900_000
const recordBytesExtra = 32

export interface WriteBehindOptions {
  readonly journal: CoordinatorJournal
  readonly partition: number
  readonly onWritten: () => void
  /**
   * The state since the last written batch must be dropped, and these writes abandoned. No reply
   * that depends on it was sent.
   */
  readonly onFailure: (error: unknown) => void
}

export class WriteBehind {
  readonly #options: WriteBehindOptions
  /** The first batch is being written or is next. The last one may take more records. */
  #batches: Batch[] = []
  #sent: Batch | null = null
  #isWriting = false
  #isAbandoned = false
  #idle: (() => void)[] = []
  readonly #unconfirmed = new Set<(isReplicated: boolean) => void>()

  constructor(options: WriteBehindOptions) {
    this.#options = options
  }

  get isPending(): boolean {
    return this.#batches.length > 0
  }

  /** Writes the records of one step, in one batch if they fit. */
  write(records: readonly JournalRecord[], producer?: JournalProducer): void {
    const bytes = records.reduce((sum, each) => sum + sizeOf(each), 0)
    let batch = this.#batchFor(bytes, producer)
    for (const record of records) {
      if (batch.bytes > 0 && batch.bytes + sizeOf(record) > batchBytesMax) {
        batch = this.#begin(producer)
      }
      batch.records.push(record)
      batch.bytes += sizeOf(record)
    }
    if (!this.#isWriting) void this.#run()
  }

  /** Calls back when all records so far are replicated. */
  afterWrites(callback: () => void): void {
    const last = this.#batches.at(-1)
    if (last === undefined) callback()
    else last.callbacks.push(callback)
  }

  /** Resolves with true when all records so far are replicated, or with false if that fails. */
  confirm(): Promise<boolean> {
    if (this.#isAbandoned) return Promise.resolve(false)
    return new Promise((resolve) => {
      this.#unconfirmed.add(resolve)
      this.afterWrites(() => {
        this.#unconfirmed.delete(resolve)
        resolve(true)
      })
    })
  }

  /**
   * Appends nothing more and calls nobody back. A later batch would be in the log, but not in the
   * state that replaces this one.
   */
  abandon(): void {
    this.#isAbandoned = true
    this.#batches = []
    for (const resolve of this.#unconfirmed) resolve(false)
    this.#unconfirmed.clear()
  }

  /** Resolves when all records are written, or one write has failed. */
  settled(): Promise<void> {
    if (this.#batches.length === 0) return Promise.resolve()
    return new Promise((resolve) => this.#idle.push(resolve))
  }

  #batchFor(bytes: number, producer: JournalProducer | undefined): Batch {
    const last = this.#batches.at(-1)
    const isOpen = last !== undefined && last !== this.#sent && isSame(last.producer, producer)
    return isOpen && last.bytes + bytes <= batchBytesMax ? last : this.#begin(producer)
  }

  #begin(producer: JournalProducer | undefined): Batch {
    const batch = { producer, records: [], bytes: 0, callbacks: [] }
    this.#batches.push(batch)
    return batch
  }

  async #run(): Promise<void> {
    const { journal, partition, onWritten, onFailure } = this.#options
    this.#isWriting = true
    // Wait one microtask, so that requests that arrive together share a batch.
    await Promise.resolve()
    try {
      for (;;) {
        const [batch] = this.#batches
        if (batch === undefined) break
        this.#sent = batch
        await journal.append(partition, batch.records, batch.producer)
        if (this.#isAbandoned) break
        this.#batches.shift()
        onWritten()
        for (const callback of batch.callbacks) callback()
      }
    } catch (error) {
      if (!this.#isAbandoned) onFailure(error)
    }
    this.#isWriting = false
    for (const resolve of this.#idle.splice(0)) resolve()
  }
}

const isSame = (one?: JournalProducer, other?: JournalProducer): boolean =>
  one?.producerId === other?.producerId && one?.producerEpoch === other?.producerEpoch

const sizeOf = ({ key, value }: JournalRecord): number =>
  key.length + (value?.length ?? 0) + recordBytesExtra
