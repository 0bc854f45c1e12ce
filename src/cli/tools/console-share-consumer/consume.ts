import type { AcknowledgeType, ShareRun } from '../../../client/share/share-run.ts'
import type { ShareConsumer } from '../../../client/share-consumer.ts'
import { isClosedPipe } from '../../../compat/tool-error.ts'
import { type ConsumeOptions, type Ending, timedOut } from '../console-consumer/consume.ts'
import { RecordWriter } from '../console-consumer/writer.ts'

export type ShareConsumeOptions = Pick<
  ConsumeOptions,
  'formatter' | 'messagesMax' | 'timeoutMs' | 'schemas' | 'progress' | 'machine'
> & {
  consumer: ShareConsumer
  /** What becomes of printed records. */
  acknowledgeType: AcknowledgeType
  /** Called for a record that cannot be formatted. With null, such a record ends the tool. */
  onRejected: ((error: unknown) => void) | null
}

const endless = 2 ** 31

/** Prints the records of a share consumer, and acknowledges them when stdout has taken them. */
export class ShareConsumption {
  /** Includes records that could not be formatted. */
  count = 0
  readonly #options: ShareConsumeOptions
  readonly #writer: RecordWriter
  #ending: Ending | null = null

  constructor(options: ShareConsumeOptions) {
    this.#options = options
    this.#writer = new RecordWriter(options.machine.stdout)
    options.machine.stdout.onReaderGone(() => this.#end({ kind: 'closed' }))
  }

  stop(): void {
    this.#end({ kind: 'stopped' })
  }

  /** Throws the formatter's errors. */
  async run(): Promise<Ending> {
    const { consumer, timeoutMs } = this.#options
    while (this.#wantsMore()) {
      let runs: ShareRun[]
      try {
        runs = await consumer.poll(timeoutMs < 0 ? endless : timeoutMs)
      } catch (error) {
        return { kind: 'failed', error }
      }
      if (runs.length === 0 && timeoutMs >= 0)
        this.#ending ??= { kind: 'failed', error: timedOut(this.count) }
      try {
        for (const run of runs) await this.#print(run)
      } catch (error) {
        if (!isClosedPipe(error)) throw error
        return { kind: 'closed' }
      }
    }
    return this.#ending ?? { kind: 'enough' }
  }

  #end(ending: Ending): void {
    this.#ending ??= ending
    this.#options.consumer.wakeup()
  }

  #wantsMore(): boolean {
    const { messagesMax } = this.#options
    return this.#ending === null && (messagesMax === -1 || this.count < messagesMax)
  }

  async #print(run: ShareRun): Promise<void> {
    const { formatter, schemas, acknowledgeType, onRejected, progress } = this.#options
    const writer = this.#writer
    const before = this.count
    try {
      while (this.#wantsMore() && run.next()) {
        this.count++
        try {
          const record = schemas === null ? run : await schemas.decoder.decode(run)
          const preparing = formatter.prepare?.(run)
          if (preparing !== undefined) await preparing
          formatter.write(record, writer.buffer)
        } catch (error) {
          run.acknowledge(onRejected === null ? 'release' : 'reject')
          if (onRejected === null) throw error
          onRejected(error)
        }
        if (writer.isFull) await writer.pass()
      }
    } finally {
      await writer.pass()
      await writer.waitForWrite()
      run.acknowledgeAll(acknowledgeType)
    }
    progress?.add(this.count - before, run.size)
  }
}
