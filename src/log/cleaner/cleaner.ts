/**
 * The log cleaner. Compacts the log with the highest dirty ratio, then the next one. Waits
 * `log.cleaner.backoff.ms` when there is nothing to compact.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { Random } from '../../host/random.ts'
import type { BrokerConfigs } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Logger } from '../context.ts'
import type { LogDirectory } from '../directories/log-directory.ts'
import type { PartitionLog } from '../partition-log.ts'
import { type Cleaned, clean, type Work } from './clean.ts'
import { type Cleanable, cleanable, dirtyRatio, mayCompact, worthCleaning } from './select.ts'

export interface CleanerOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly settings: () => BrokerConfigs
  readonly directories: readonly LogDirectory[]
  /** Applies retention to logs with the policy `compact,delete`. */
  readonly applyRetention: () => Promise<void>
}

interface Candidate {
  readonly directory: LogDirectory
  readonly log: PartitionLog
  readonly cleaning: Cleanable
}

/** How long the cleaner may occupy the event loop at a time. */
const sliceMs = 4

export class Cleaner {
  readonly #options: CleanerOptions
  /**
   * Logs that could not be compacted, with the result of `#attemptOf` at that time. They are
   * skipped until that changes.
   */
  readonly #uncleanable = new WeakMap<PartitionLog, string>()
  #timer: Cancel = () => {}
  /** Ends a pause, so that `close` does not wait for the throttle. */
  #wake: () => void = () => {}
  #running: Promise<void> | null = null
  #closed = false

  constructor(options: CleanerOptions) {
    this.#options = options
  }

  start(): void {
    this.#scheduleRun()
  }

  /** Compacts until no log is dirty enough. */
  async run(): Promise<void> {
    while (!this.#closed) {
      // Apply retention first: what it deletes need not be compacted.
      await this.#options.applyRetention()
      const next = this.#filthiest()
      if (next === null || !(await this.#clean(next))) return
    }
  }

  async close(): Promise<void> {
    this.#closed = true
    this.#timer()
    this.#wake()
    await this.#running
  }

  #pause(ms: number): Promise<void> {
    if (this.#closed) return Promise.resolve()
    return new Promise((resolve) => {
      const cancel = this.#options.clock.schedule(ms, resolve)
      this.#wake = () => {
        cancel()
        resolve()
      }
    })
  }

  #scheduleRun(): void {
    if (this.#closed) return
    const { clock, settings } = this.#options
    this.#timer = clock.schedule(Number(settings().get('log.cleaner.backoff.ms')), () => {
      this.#running = this.run().finally(() => {
        this.#running = null
        this.#scheduleRun()
      })
    })
  }

  #filthiest(): Candidate | null {
    const now = this.#options.clock.now()
    let chosen: Candidate | null = null
    for (const directory of this.#options.directories) {
      if (!directory.online) continue
      for (const log of directory.logs.values()) {
        if (!mayCompact(log) || this.#uncleanable.get(log) === this.#attemptOf(log)) continue
        const cleaning = cleanable(log, directory.checkpoints.cleaner.get(log.name), now)
        if (!worthCleaning(cleaning, log.config.dirtyRatioMin)) continue
        if (chosen === null || dirtyRatio(cleaning) > dirtyRatio(chosen.cleaning)) {
          chosen = { directory, log, cleaning }
        }
      }
    }
    return chosen
  }

  get #memoryBytes(): number {
    return Number(this.#options.settings().get('log.cleaner.dedupe.buffer.size'))
  }

  /**
   * What a compaction depends on. A truncation may have removed the damage, and a larger map may
   * have room for all keys of a batch.
   */
  #attemptOf({ truncations }: PartitionLog): string {
    return `${truncations} ${this.#memoryBytes}`
  }

  /** Returns false if the disk is full: the next compaction would fail too. */
  async #clean({ directory, log, cleaning }: Candidate): Promise<boolean> {
    const { clock, random, logger } = this.#options
    const startedAt = clock.monotonic()
    const attempt = this.#attemptOf(log)
    try {
      const work = clean(log, cleaning, {
        now: clock.now(),
        memoryBytes: this.#memoryBytes,
        seed: Math.floor(random.number() * 2 ** 32),
      })
      const cleaned = await this.#runSteps(work, ({ cleanedUpTo }) => {
        if (cleanedUpTo > cleaning.firstDirtyOffset) directory.setCleanedUpTo(log.name, cleanedUpTo)
      })
      if (cleaned === null) return true
      if (cleaned.cleanedUpTo <= cleaning.firstDirtyOffset) {
        throw new KafkaError(
          'INVALID_RECORD',
          'a single batch has too many keys for log.cleaner.dedupe.buffer.size',
        )
      }
      const { bytesBefore, bytesAfter, cleanedUpTo } = cleaned
      logger.info(
        { log: log.name, bytesBefore, bytesAfter, ms: clock.monotonic() - startedAt },
        `compacted ${log.name} up to offset ${cleanedUpTo}`,
      )
      return true
    } catch (error) {
      const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
      // The topic was deleted meanwhile, and its folder renamed.
      if (log.closed && (isMissing || error instanceof KafkaError)) return true
      const cause = directory.handleDiskError(error)
      const isFull = directory.online && cause.error === 'KAFKA_STORAGE_ERROR'
      if (!isFull) this.#uncleanable.set(log, attempt)
      logger.error({ log: log.name, error: cause }, `cannot compact ${log.name}: ${cause.message}`)
      return !isFull
    }
  }

  /**
   * Runs the steps of a compaction. Between them it lets the event loop continue, and it keeps to
   * the throttle.
   *
   * `onCleaned` is called synchronously after the last step. A moment later the log might be
   * truncated.
   */
  async #runSteps(
    work: Generator<Work, Cleaned | null>,
    onCleaned: (cleaned: Cleaned) => void,
  ): Promise<Cleaned | null> {
    const { clock, settings } = this.#options
    const bytesPerSecond = settings().get('log.cleaner.io.max.bytes.per.second')
    const startedAt = clock.monotonic()
    let sliceEnds = startedAt + sliceMs
    let bytes = 0
    try {
      for (;;) {
        const { done, value } = this.#closed ? work.return(null) : work.next()
        if (done) {
          if (value !== null) onCleaned(value)
          return value
        }
        if ('wait' in value) await value.wait
        else bytes += value.bytes
        const now = clock.monotonic()
        const aheadMs = (bytes / bytesPerSecond) * 1000 - (now - startedAt)
        if (aheadMs < 1 && now < sliceEnds) continue
        await this.#pause(Math.max(0, aheadMs))
        sliceEnds = clock.monotonic() + sliceMs
      }
    } finally {
      // If a flush failed, the generator has not finished. This runs its cleanup.
      work.return(null)
    }
  }
}
