import type { OutputBuffer } from '../../base/output-buffer.ts'
import { readVarint } from '../../base/varint.ts'
import { isJavaTrue } from '../../compat/java/text.ts'
import type { KnownSettings } from '../../compat/setting-faults.ts'
import { headerKeyText } from '../../protocol/batch/headers.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import type { Formatter } from './formatter.ts'

/**
 * Converts bytes to text. Without it, the bytes are printed unchanged. Null comes as the bytes of
 * `null.literal`.
 */
export type Deserialize = (bytes: Uint8Array, topic: string, isNull?: boolean) => string

export type Deserializers = {
  readonly key?: Deserialize | undefined
  readonly value?: Deserialize | undefined
  readonly headers?: Deserialize | undefined
}

export type Column = (record: RecordView, out: OutputBuffer) => void

const colon = Buffer.from(':')
const createTime = Buffer.from('CreateTime:')
const logAppendTime = Buffer.from('LogAppendTime:')
const offsetName = Buffer.from('Offset:')

/** The properties of Kafka's DefaultMessageFormatter. */
export const formatterSettingNames: KnownSettings = {
  'print.timestamp': 'boolean',
  'print.partition': 'boolean',
  'print.offset': 'boolean',
  'print.delivery': 'boolean',
  'print.epoch': 'boolean',
  'print.headers': 'boolean',
  'print.key': 'boolean',
  'print.value': 'boolean',
  'key.separator': 'text',
  'line.separator': 'text',
  'headers.separator': 'text',
  'null.literal': 'text',
  'key.deserializer': 'text',
  'value.deserializer': 'text',
  'headers.deserializer': 'text',
}

/**
 * Kafka's DefaultMessageFormatter. Properties switch its columns on and off, and their order is
 * fixed.
 */
export class DefaultFormatter implements Formatter {
  readonly #columns: readonly Column[]
  readonly #separator: Uint8Array
  readonly #lineEnd: Uint8Array
  readonly #headersSeparator: Uint8Array
  readonly #nullLiteral: Uint8Array
  readonly #deserializers: Deserializers

  /** `columns` replaces what prints keys and values. */
  constructor(
    properties: ReadonlyMap<string, string>,
    deserializers: Deserializers,
    columns: { readonly key?: Column; readonly value?: Column } = {},
  ) {
    const text = (name: string, preset: string) => Buffer.from(properties.get(name) ?? preset)
    this.#separator = text('key.separator', '\t')
    this.#lineEnd = text('line.separator', '\n')
    this.#headersSeparator = text('headers.separator', ',')
    this.#nullLiteral = text('null.literal', 'null')
    this.#deserializers = deserializers
    this.#columns = this.#columnsFor(properties, columns)
  }

  write(record: RecordView, out: OutputBuffer): void {
    const columns = this.#columns
    for (let i = 0; i < columns.length; i++) {
      if (i > 0) out.all(this.#separator)
      columns[i]!(record, out)
    }
    if (columns.length > 0) out.all(this.#lineEnd)
  }

  #columnsFor(
    properties: ReadonlyMap<string, string>,
    { key = this.#key, value = this.#value }: { readonly key?: Column; readonly value?: Column },
  ): Column[] {
    const wanted = (name: string) => isJavaTrue(properties.get(`print.${name}`))
    const columns: [name: string, column: Column][] = [
      ['timestamp', writeTimestamp],
      ['partition', ({ partition }, out) => out.text(`Partition:${partition}`)],
      ['offset', writeOffset],
      ['delivery', (record, out) => out.text(`Delivery:${record.deliveryCount ?? 'NOT_PRESENT'}`)],
      // Kafka's tools do not copy the epoch into the record that they format.
      ['epoch', (_record, out) => out.text('Epoch:NOT_PRESENT')],
      ['headers', this.#headers],
      ['key', key],
    ]
    const isValueWanted = !properties.has('print.value') || wanted('value')
    return [
      ...columns.filter(([name]) => wanted(name)).map(([, column]) => column),
      ...(isValueWanted ? [value] : []),
    ]
  }

  readonly #key: Column = ({ topic, cursor }, out) =>
    this.#part(out, this.#deserializers.key, topic, cursor.bytes, cursor.keyStart, cursor.keyEnd)

  readonly #value: Column = ({ topic, cursor }, out) =>
    this.#part(
      out,
      this.#deserializers.value,
      topic,
      cursor.bytes,
      cursor.valueStart,
      cursor.valueEnd,
    )

  readonly #headers: Column = ({ topic, cursor }, out) => {
    if (cursor.headerCount === 0) return out.text('NO_HEADERS')
    const { bytes, headersStart: position, headersEnd: end } = cursor
    const place = { bytes, position, end }
    for (let i = 0; i < cursor.headerCount; i++) {
      if (i > 0) out.all(this.#headersSeparator)
      const keyEnd = readVarint(place) + place.position
      writeHeaderKey(out, bytes, place.position, keyEnd)
      place.position = keyEnd
      out.all(colon)
      const size = readVarint(place)
      const start = size < 0 ? -1 : place.position
      this.#part(out, this.#deserializers.headers, topic, bytes, start, start + size)
      if (size > 0) place.position += size
    }
  }

  #part(
    out: OutputBuffer,
    deserialize: Deserialize | undefined,
    topic: string,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (deserialize === undefined) {
      if (start < 0) out.all(this.#nullLiteral)
      else out.slice(bytes, start, end)
      return
    }
    // Kafka's formatter replaces null by the bytes of the null literal before it calls the
    // deserializer.
    const isNull = start < 0
    const source = isNull ? this.#nullLiteral : bytes.subarray(start, end)
    out.text(deserialize(source, topic, isNull))
  }
}

function writeTimestamp({ cursor }: RecordView, out: OutputBuffer): void {
  out.all(cursor.appendTime === null ? createTime : logAppendTime)
  out.integer(cursor.timestamp())
}

function writeOffset({ cursor }: RecordView, out: OutputBuffer): void {
  out.all(offsetName)
  out.integer(cursor.offset())
}

/** Header keys are text. As in Java, invalid UTF-8 is replaced. */
function writeHeaderKey(out: OutputBuffer, bytes: Uint8Array, start: number, end: number): void {
  for (let at = start; at < end; at++) {
    if (bytes[at]! >= 0x80) return out.text(headerKeyText(bytes.subarray(start, end)))
  }
  out.slice(bytes, start, end)
}
