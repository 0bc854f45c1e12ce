/** `--line-reader io.confluent.kafka.formatter.AvroMessageReader` and those of other formats. */
import { OutputBuffer } from '../../../../base/output-buffer.ts'
import {
  configError,
  isException,
  javaError,
  notNumber,
  textOf,
} from '../../../../compat/exceptions.ts'
import { isJavaLong } from '../../../../compat/java/numbers.ts'
import { HeaderBytes } from '../../../../protocol/batch/header-bytes.ts'
import { decodeHeaders, type Header } from '../../../../protocol/batch/headers.ts'
import { type Slices, spanWidth } from '../../../../protocol/batch/spans.ts'
import { LineParts } from '../../../../record-input/line-parts.ts'
import type { CutLines, LateParts, Taken } from '../../../../record-input/parts.ts'
import { readerSettings } from '../../../../record-input/reader.ts'
import type { SchemaSettings } from './given-schema.ts'
import { schemaWriter, type WritePart, type WrittenPart } from './schema-writer.ts'

export async function schemaParts(settings: SchemaSettings): Promise<LateParts> {
  const { properties } = settings
  const reader = readerSettings(properties)
  const serializer = properties.get('key.serializer')
  const plain = serializer === undefined ? null : plainWriter(serializer)
  const value = await schemaWriter('value', settings)
  const key = plain ?? (reader.parseKey ? await schemaWriter('key', settings) : () => null)
  return new SchemaParts(new LineParts(reader), { key, value })
}

class SchemaParts implements LateParts {
  readonly isLate = true
  readonly #lines: LineParts
  readonly #writeKey: WritePart
  readonly #writeValue: WritePart
  #lineNumber = 0

  constructor(lines: LineParts, { key, value }: { key: WritePart; value: WritePart }) {
    this.#lines = lines
    this.#writeKey = key
    this.#writeValue = value
  }

  async take(lines: CutLines): Promise<Taken> {
    const { slices, fault } = this.#lines.take(lines)
    // Copy the text, because the memory of the slices is reused while this waits for the registry.
    const texts = textsOf(slices)
    const records = new Records(texts.length)
    for (const { key, value, headers } of texts) {
      const line = ++this.#lineNumber
      try {
        const parts = {
          key: key === null ? null : await this.#writeKey(key, line),
          value: value === null ? null : await this.#writeValue(value, line),
        }
        records.add(parts, headers)
      } catch (fault) {
        return { ...records.taken, fault }
      }
    }
    if (fault === undefined) return records.taken
    return { ...records.taken, fault: withText(fault, lines, texts.length) }
  }
}

interface Texts {
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly Header[]
}

function textsOf({ source, spans, count, headers }: Slices): Texts[] {
  const bytes = Buffer.from(source.buffer, source.byteOffset, source.length)
  const headerBytes = headers && Uint8Array.from(headers)
  const text = (at: number) =>
    spans[at]! < 0 ? null : bytes.toString('utf8', spans[at], spans[at + 1])
  return Array.from({ length: count }, (_, index) => {
    const at = index * spanWidth
    const [headerCount, position, end] = spans.subarray(at + 4, at + 7) as Iterable<number>
    const place = { bytes: headerBytes!, position: position!, end: end! }
    return {
      key: text(at),
      value: text(at + 2),
      headers: headerCount === 0 ? [] : decodeHeaders(place, headerCount!),
    }
  })
}

/** The written records in the form that the producer takes. */
class Records {
  readonly #source = new OutputBuffer()
  readonly #headers = new HeaderBytes()
  readonly #spans: Int32Array
  #count = 0

  constructor(countMax: number) {
    this.#spans = new Int32Array(countMax * spanWidth)
  }

  get taken(): Taken {
    const { bytes: source } = this.#source
    const slices = { source, spans: this.#spans, count: this.#count, headers: this.#headers.bytes }
    return { slices, partitions: null }
  }

  add(
    { key, value }: { readonly key: WrittenPart | null; readonly value: WrittenPart | null },
    given: readonly Header[],
  ): void {
    const own = [key?.header, value?.header].filter((header) => header !== undefined)
    const headers = [...given, ...own]
    const headersStart = this.#headers.length
    if (headers.length > 0) this.#headers.all(headers)
    this.#spans.set(
      [
        ...this.#place(key),
        ...this.#place(value),
        ...[headers.length, headersStart, this.#headers.length],
      ],
      this.#count++ * spanWidth,
    )
  }

  #place(part: WrittenPart | null): [start: number, end: number] {
    if (part === null) return [-1, -1]
    const start = this.#source.length
    this.#source.all(part.data)
    return [start, this.#source.length]
  }
}

/** Confluent's reader names the text of a wrong line, and not its number. */
function withText(fault: unknown, { source, bounds }: CutLines, index: number): unknown {
  if (!isException(fault)) return fault
  const [start, end] = bounds.subarray(index * 2, index * 2 + 2)
  const line = Buffer.from(source.buffer, source.byteOffset, source.length).toString(
    'utf8',
    start,
    end,
  )
  const text = textOf(fault)!.replace(/ on line number .*$/s, ` in line ${line}`)
  return javaError(fault.exception.name, text, { sentence: fault.message })
}

const serialization = 'org.apache.kafka.common.serialization.'

/** `key.serializer`, for keys without a schema. */
function plainWriter(name: string): WritePart {
  const simple = name.startsWith(serialization) ? name.slice(serialization.length) : ''
  if (simple === 'StringSerializer') return (text) => ({ data: Buffer.from(text) })
  const size = numberSizes.get(simple)
  if (size === undefined) {
    const sentence = `Jackdaw has no serializer ${name} for keys`
    throw configError(`Error initializing key.serializer: ${name}`, sentence)
  }
  return (text, line) => {
    const number = isJavaLong(text) ? BigInt(text.replace('+', '')) : null
    if (number === null || BigInt.asIntN(size * 8, number) !== number) {
      throw notNumber(text, `line ${line}: the key "${text}" is not such a number`)
    }
    const data = Buffer.alloc(8)
    data.writeBigInt64BE(number)
    return { data: data.subarray(-size) }
  }
}

const numberSizes: ReadonlyMap<string, number> = new Map([
  ['ShortSerializer', 2],
  ['IntegerSerializer', 4],
  ['LongSerializer', 8],
])
