/** Opens standard input as UTF-8, and reads as much of it as the choice of a reading takes. */
import { isException } from '../../../compat/exceptions.ts'
import { refused } from '../../../compat/tool-error.ts'
import { type DecodeInput, loadInputDecoder, mapChunks } from '../../../host/decoded-input.ts'
import { type Head, heldBytesMax, LookAhead, replayChunks } from '../../../host/look-ahead.ts'
import type { Input, ReadAt } from '../../../host/stdio.ts'
import { createLineSkipper } from '../../../record-input/csv/skip-lines.ts'
import type { Doubt } from '../../../record-input/doubt.ts'
import { limitJsonBytes, rejectLongInput } from '../../../record-input/limits.ts'
import type { InputOptions } from '../../../record-input/options.ts'
import { RecordPacker } from '../../../record-input/packed-records.ts'
import { chooseReading, isValuePerLine, type Reading } from '../../../record-input/reading.ts'
import { Interrupted } from '../../run/interruptible-input.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import { type Doubts, rejectInput } from './doubts.ts'
import type { GivenValue } from './given-values.ts'
import type { ProducePlan } from './plan.ts'

export interface OpenInput {
  readonly reading: Reading
  /** Text is in UTF-8. Values that are known as a whole are packed records. */
  readonly input: Input
  /** Set if `input` is a large file of records or plain lines, which needs no converting. */
  readonly readAt?: ReadAt | undefined
}

const encodings =
  'utf-8, utf-16le, utf-16be, latin1, windows-1252, cp949 and others by their names, or bytes'
/** The most input that is held at once. No broker accepts a record of this size. */
const sampleBytesMax = 256 * 1024 * 1024
/** The first sample. It grows until the reading is clear. */
const sampleBytesMin = 1024 * 1024
/** A smaller file is held in any case, so that it may change as soon as it has been read. */
const rereadBytesMin = 8 * 1024 * 1024
const noSample = { bytes: Buffer.alloc(0), isComplete: false, isFile: false }

interface Setup {
  readonly plan: ProducePlan
  readonly invocation: Invocation<ConsoleProducerOption>
  readonly doubts: Doubts
}

/** `create` checks the options. `open` may wait for input. */
export class InputReader {
  readonly #setup: Setup
  readonly #decodeInput: DecodeInput
  /** Null unless the options decide alone. */
  readonly #stated: Reading | null

  static async create(setup: Setup): Promise<InputReader> {
    const { encoding } = setup.plan.input
    if (/^utf-?16$/i.test(encoding ?? '')) {
      throw refused('utf-16 does not define the byte order: use utf-16le (Windows) or utf-16be')
    }
    const decodeInput = await loadInputDecoder(encoding)
    if (decodeInput !== null) return new InputReader(setup, decodeInput)
    throw refused(`--input-encoding must be ${encodings}, not "${encoding}"`)
  }

  private constructor(setup: Setup, decodeInput: DecodeInput) {
    this.#setup = setup
    this.#decodeInput = decodeInput
    this.#stated = chooseReading(setup.plan.input, noSample, setup.doubts.raise)
  }

  /** Stops reading if the first record is certain to exceed `recordBytesMax`. */
  async open(given: readonly GivenValue[] | null, recordBytesMax: number): Promise<OpenInput> {
    const { plan, invocation } = this.#setup
    const { stdin, clock } = invocation.machine
    const isFile = (stdin.sizeBytes ?? 0) > 0
    let [reading, raw] = [this.#stated, stdin]
    if (given !== null) return this.#packValues(reading!, given)
    const isLarge = plan.checksInput && (stdin.sizeBytes ?? 0) >= rereadBytesMin
    const readAt = isLarge ? stdin.bookmark?.() : null
    // An input that may become one record has to keep its exact bytes.
    if (reading?.framing === 'whole' || (isFile && plan.input.key.kind === 'fixed')) {
      const ahead = new LookAhead(stdin, clock, isFile)
      reading ??= await this.#sample(ahead, recordBytesMax, (head) => this.#decodeNow(head))
      if (reading.framing === 'whole')
        return this.#packValues(reading, [{ bytes: await this.#readWhole(ahead, recordBytesMax) }])
      raw = ahead
    }
    const text = this.#decodeInput(raw, () => this.#setup.doubts.raise(utf16Doubt))
    if (!plan.checksInput) return { reading: reading!, input: text }
    const input = new LookAhead(this.#skipLines(text), clock, isFile)
    reading ??= await this.#sample(input, recordBytesMax)
    return { reading, input, ...(readAt && canReread(reading, plan.input) && { readAt }) }
  }

  async #sample(
    ahead: LookAhead,
    recordBytesMax: number,
    decode = (head: Head) => head,
  ): Promise<Reading> {
    const { plan, doubts } = this.#setup
    const isHasty = plan.isTyped || plan.isSync
    for (let wanted = sampleBytesMin; ; ) {
      const head = decode(await ahead.hold(isHasty ? 0 : wanted))
      const bytes = Buffer.concat(head.chunks)
      const choose = (isComplete: boolean) =>
        chooseReading(
          plan.input,
          { bytes, isComplete, isFile: ahead.isFile, isTyped: plan.isTyped },
          doubts.raise,
        )
      try {
        const reading =
          choose(head.isComplete || bytes.length > sampleBytesMax) ??
          // After a signal, the lines that have arrived are all there is to decide on.
          (head.cause instanceof Interrupted ? unlessRejected(() => choose(true)) : null)
        if (reading !== null) return reading
        if (head.cause !== undefined) throw rejectInput(head.cause)
        const bytesMax = Math.max(limitJsonBytes(recordBytesMax), isHasty ? 0 : heldBytesMax)
        if (measureOpenItem(bytes) > bytesMax) throw rejectLongInput('A line or object')
      } catch (error) {
        throw isException(error) ? doubts.reject(error) : error
      }
      wanted = Math.min(Math.max(wanted, 4 * bytes.length), sampleBytesMax + 1)
    }
  }

  /** The exact bytes, unless `--input-encoding` converts them. */
  async #readWhole(ahead: LookAhead, recordBytesMax: number): Promise<Buffer> {
    const isConverted = this.#setup.plan.input.encoding !== undefined
    // Another encoding may take several bytes for each byte of the record.
    const bytesMax = Math.min(sampleBytesMax, recordBytesMax * (isConverted ? 4 : 1))
    const hint = 'With --key, a file is one record. To write its items, add --input values.'
    let head: Head
    do {
      head = await ahead.hold(bytesMax + 1)
      if (head.chunks.reduce((sum, { length }) => sum + length, 0) > bytesMax)
        throw rejectLongInput('The input', this.#stated === null ? hint : undefined)
    } while (!head.isComplete && head.cause === undefined)
    const { chunks, cause } = isConverted ? this.#decodeNow(head) : head
    if (cause !== undefined) throw rejectInput(cause)
    return Buffer.concat(chunks)
  }

  #skipLines(input: Input): Input {
    const { skipLines = 0 } = this.#setup.plan.input
    return skipLines === 0 ? input : mapChunks(input, createLineSkipper(skipLines))
  }

  #decodeNow(raw: Head): Head {
    const chunks: Uint8Array[] = []
    // The head of a longer input may end within a character.
    const unfinished = raw.isComplete ? undefined : (raw.cause ?? new Error('unfinished'))
    let { cause } = raw
    this.#skipLines(this.#decodeInput(replayChunks(raw.chunks, unfinished))).start({
      chunk: (bytes) => chunks.push(bytes),
      end(fault) {
        if (fault !== unfinished) cause = fault
      },
    })
    return { chunks, isComplete: raw.isComplete && cause === undefined, cause }
  }

  async #packValues(reading: Reading, values: readonly GivenValue[]): Promise<OpenInput> {
    const { plan, doubts, invocation } = this.#setup
    const isDoubted = plan.input.origin !== 'argument' && plan.input.format !== 'file'
    const files = isDoubted ? await import('../../../record-input/whole-file.ts') : null
    const packer = new RecordPacker()
    for (const [index, { bytes, path }] of values.entries()) {
      const doubt = files?.doubtWholeFile(bytes!, path, plan.input)
      if (doubt) doubts.raise(doubt)
      packer.add({ key: null, value: bytes }, index + 1)
    }
    const input = new LookAhead(replayChunks([packer.take().source]), invocation.machine.clock)
    return { reading, input }
  }
}

function unlessRejected(choose: () => Reading | null): Reading | null {
  try {
    return choose()
  } catch (error) {
    if (isException(error)) return null
    throw error
  }
}

/** Whether the file has whole records, or bare values that are just parts of its lines. */
function canReread(reading: Reading, options: InputOptions): boolean {
  const { encoding = 'utf-8', skipLines = 0, hasSchema, keyFormat, valueFormat } = options
  const isDecoded = !/^(utf-?8|bytes)$/i.test(encoding) || skipLines > 0
  if (reading.meaning !== 'value') return !isDecoded
  const isEncoded = hasSchema || (keyFormat ?? valueFormat) !== undefined
  if (isDecoded || isEncoded || reading.key.kind === 'field') return false
  return reading.framing === 'keyed lines' || isValuePerLine(reading)
}

const utf16Doubt: Doubt = {
  kind: 'UTF-16',
  problem:
    'reading the input as UTF-16, because it starts with a byte-order mark (use --input-encoding bytes to keep the bytes unchanged)',
}

/** An array of scalars is only recognized once it's complete, so just its last element counts. */
function measureOpenItem(bytes: Buffer): number {
  const isList = /^\s*\[(?!\s*\{)/.test(bytes.toString('latin1', 0, 1024))
  return bytes.length - (isList ? bytes.lastIndexOf(',') + 1 : 0)
}
