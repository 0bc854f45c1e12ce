/** Opens the input, and reads as much of it as the choice of a reading takes. */
import { isException } from '../../../compat/exceptions.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { type DecodeInput, loadInputDecoder } from '../../../host/decoded-input.ts'
import { type Head, LookAhead, replayChunks } from '../../../host/look-ahead.ts'
import type { Input } from '../../../host/stdio.ts'
import { AdvisedInputError } from '../../../record-input/input-error.ts'
import { limitJsonBytes, rejectLongInput } from '../../../record-input/limits.ts'
import { RecordPacker } from '../../../record-input/packed-records.ts'
import { chooseReading, type Reading, type Request } from '../../../record-input/reading.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { GivenValue } from './given-values.ts'
import type { ProducePlan } from './plan.ts'

export interface OpenInput {
  readonly reading: Reading
  /** Text is in UTF-8. Values that are known as a whole are packed records. */
  readonly input: Input
  /** The beginning of `input`, if it has been read already. */
  readonly head?: Head | undefined
  /** The values, if each is a whole file or an argument. */
  readonly values?: readonly GivenValue[]
  /** How to write the input anyway, if it doesn't have the format that it starts with. */
  readonly fallback?: string | undefined
}

const encodings =
  'utf-8, utf-16le, utf-16be, latin1, windows-1252, cp949 and others by their names, or bytes'
/** More than any broker accepts. */
const documentBytesMax = 256 * 1024 * 1024
/** The first sample. It grows until the reading is clear. */
const sampleBytesMin = 1024 * 1024
const noSample = { bytes: Buffer.alloc(0), isComplete: false, isFile: false }

/** `create` checks the options. `open` may wait for input. */
export class InputReader {
  /** Called if the input is UTF-16. Its size then differs from that of the text. */
  onUtf16 = () => {}
  readonly #plan: ProducePlan
  readonly #invocation: Invocation
  readonly #decodeInput: DecodeInput
  /** Null unless the options decide alone. */
  readonly #stated: Reading | null

  static async create(plan: ProducePlan, invocation: Invocation): Promise<InputReader> {
    const { encoding } = plan.input
    if (/^utf-?16$/i.test(encoding ?? '')) {
      throw refused('utf-16 does not define the byte order: use utf-16le (Windows) or utf-16be')
    }
    const decodeInput = await loadInputDecoder(encoding)
    if (decodeInput !== null) return new InputReader(plan, invocation, decodeInput)
    throw refused(`--input-encoding must be ${encodings}, not "${encoding}"`)
  }

  private constructor(plan: ProducePlan, invocation: Invocation, decodeInput: DecodeInput) {
    this.#plan = plan
    this.#invocation = invocation
    this.#decodeInput = decodeInput
    this.#stated = chooseReading(plan.input, noSample)
  }

  /** Stops reading if the first record is certain to exceed `recordBytesMax`. */
  async open(given: readonly GivenValue[] | null, recordBytesMax: number): Promise<OpenInput> {
    const { stdin, clock } = this.#invocation.machine
    const stated = this.#stated
    if (given !== null) return packValues(stated!, given)
    if (stated !== null && stated.format !== 'whole')
      return { reading: stated, input: this.#decode(stdin) }
    const ahead = new LookAhead(stdin, clock)
    const sampled =
      stated === null ? await this.#sample(ahead, recordBytesMax) : { reading: stated }
    if (sampled.reading.format !== 'whole') return { ...sampled, input: this.#decode(ahead) }
    const bytes = await this.#readWhole(ahead, recordBytesMax, sampled.reading)
    return packValues(sampled.reading, [{ bytes }])
  }

  async #sample(ahead: LookAhead, recordBytesMax: number): Promise<Omit<OpenInput, 'input'>> {
    const { input: request, isTyped, isSync } = this.#plan
    let head = this.#decodeNow(await ahead.hold({ isHasty: isTyped || isSync }))
    for (let wanted = sampleBytesMin; ; ) {
      const size = sumSizes(head)
      const bytes = Buffer.concat(head.chunks, Math.min(size, wanted))
      const isAll = size <= wanted
      const isComplete = isAll && (head.isComplete || size > documentBytesMax)
      const fallback = request.format === 'auto' ? adviseFallback(bytes, request) : undefined
      try {
        const reading = chooseReading(request, { bytes, isComplete, isFile: ahead.sizeBytes > 0 })
        if (reading !== null) return { reading, head, fallback }
        if (isAll && head.cause !== undefined) throw rejectInput(head.cause)
        if (isAll && measureOpenItem(bytes) > limitJsonBytes(recordBytesMax))
          throw rejectLongInput('A line or object')
      } catch (error) {
        throw isException(error) ? rejectInput(error, fallback) : error
      }
      if (isAll) head = this.#decodeNow(await ahead.hold({ isHasty: isTyped || isSync }))
      else wanted *= 8
    }
  }

  /** The exact bytes, unless `--input-encoding` converts them. */
  async #readWhole(ahead: LookAhead, recordBytesMax: number, { reason }: Reading): Promise<Buffer> {
    const isConverted = this.#plan.input.encoding !== undefined
    // Another encoding may take several bytes for each byte of the record.
    const bytesMax = Math.min(documentBytesMax, recordBytesMax * (isConverted ? 4 : 1))
    const hint = 'With --key, a file is one record. To write its items, add --input values.'
    let head: Head
    do {
      head = await ahead.hold()
      if (sumSizes(head) > bytesMax)
        throw rejectLongInput('The input', reason === 'content' ? hint : undefined)
    } while (!head.isComplete && head.cause === undefined)
    const { chunks, cause } = isConverted ? this.#decodeNow(head) : head
    if (cause !== undefined) throw rejectInput(cause)
    return Buffer.concat(chunks)
  }

  #decode(input: Input): Input {
    const onUtf16 = () => {
      this.onUtf16()
      this.#invocation.presentation.warn(
        'reading the input as UTF-16, because it starts with a byte-order mark (use ' +
          '--input-encoding bytes to keep the bytes unchanged)',
      )
    }
    return this.#decodeInput(input, onUtf16)
  }

  #decodeNow(raw: Head): Head {
    const chunks: Uint8Array[] = []
    // The head of a longer input may end within a character.
    const unfinished = raw.isComplete ? undefined : (raw.cause ?? new Error('unfinished'))
    let { cause } = raw
    this.#decodeInput(replayChunks(raw.chunks, unfinished)).start({
      chunk: (bytes) => chunks.push(bytes),
      end(fault) {
        if (fault !== unfinished) cause = fault
      },
    })
    return { chunks, isComplete: raw.isComplete && cause === undefined, cause }
  }
}

function packValues(reading: Reading, values: readonly GivenValue[]): OpenInput {
  const packer = new RecordPacker()
  for (const [index, { bytes }] of values.entries())
    packer.add({ key: null, value: bytes }, index + 1)
  return { reading, values, input: replayChunks([packer.take().source]) }
}

const sumSizes = ({ chunks }: Head): number => chunks.reduce((sum, { length }) => sum + length, 0)

/** An array of scalars is only recognized once it's complete, so just its last element counts. */
function measureOpenItem(bytes: Buffer): number {
  const isList = /^\s*\[(?!\s*\{)/.test(bytes.toString('latin1', 0, 1024))
  return bytes.length - (isList ? bytes.lastIndexOf(',') + 1 : 0)
}

/** `--input plain` would cut JSON that spans lines into pieces. */
function adviseFallback(sample: Buffer, { key }: Request): string {
  if (key.kind === 'field')
    return 'Correct the JSON. --key-field needs a JSON object in each record.'
  const start = sample.toString('latin1', 0, 4096)
  const isRow = /^\s*\{.*\},[ \t]*[\r\n]+\{/.test(start)
  const spansLines = !isRow && /^\s*([[{].*[[{,]|[[{])[ \t]*[\r\n]/.test(start)
  return spansLines
    ? 'Correct the JSON, or use --input file to write the input as one record.'
    : 'To write the input as it is, use --input plain (a record per line) or --input file (one record).'
}

/** The error for input that was rejected before anything was sent. */
export function rejectInput(error: Error, fallback?: string): ToolError {
  const hint = error instanceof AdvisedInputError ? error.hint : (fallback ?? null)
  return new ToolError(`${error.message.replace(/\.$/, '')}. Nothing was sent.`, { hint })
}
