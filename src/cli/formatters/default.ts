import type { OutputBuffer } from '../../base/output-buffer.ts'
import { isJavaTrue } from '../../compat/java/text.ts'
import type { KnownSettings } from '../../compat/setting-faults.ts'
import {
  Layout,
  type Print,
  printRecord,
  queueRecord,
  type Step,
} from '../../protocol/batch/engine/printer.ts'
import { decodeHeaders } from '../../protocol/batch/headers.ts'
import { recordKey, recordValue } from '../../protocol/batch/reader.ts'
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

/** The engine prints steps, which may depend on the record's partition and kind of timestamp. */
type Part = Column | { steps(record: RecordView): Step[] }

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
  readonly #parts: readonly Part[]
  readonly #headersSeparator: Uint8Array
  readonly #nullLiteral: Uint8Array
  /** The parts, with adjacent steps joined, for records like the last one. */
  #segments: readonly (Column | Layout)[] = []
  readonly #known = new Map<string, readonly (Column | Layout)[]>()
  #partition: number | null = null
  #isAppendTime = false
  #deliveryCount: number | undefined

  /** `columns` replaces what prints keys and values. */
  constructor(
    properties: ReadonlyMap<string, string>,
    deserializers: Deserializers,
    columns: { readonly key?: Column; readonly value?: Column } = {},
  ) {
    const text = (name: string, preset: string) => Buffer.from(properties.get(name) ?? preset)
    this.#headersSeparator = text('headers.separator', ',')
    this.#nullLiteral = text('null.literal', 'null')
    const wanted = (name: string) => isJavaTrue(properties.get(`print.${name}`))
    const isValueWanted = !properties.has('print.value') || wanted('value')
    const all: [isWanted: boolean, part: Part][] = [
      [
        wanted('timestamp'),
        { steps: (record) => [['text', nameTimestamp(record)], ['timestamp']] },
      ],
      [wanted('partition'), textOf(({ partition }) => `Partition:${partition}`)],
      [wanted('offset'), { steps: () => [['text', 'Offset:'], ['offset']] }],
      [wanted('delivery'), textOf((record) => `Delivery:${record.deliveryCount ?? 'NOT_PRESENT'}`)],
      // Kafka's tools do not copy the epoch into the record that they format.
      [wanted('epoch'), textOf(() => 'Epoch:NOT_PRESENT')],
      [wanted('headers'), this.#describeHeaders(deserializers.headers)],
      [wanted('key'), columns.key ?? this.#describePart('key', deserializers.key)],
      [isValueWanted, columns.value ?? this.#describePart('value', deserializers.value)],
    ]
    const chosen = all.filter(([isWanted]) => isWanted)
    const [separator, lineEnd] = [text('key.separator', '\t'), text('line.separator', '\n')]
    this.#parts = chosen.flatMap(([, part], i) => [
      part,
      textOf(() => (i < chosen.length - 1 ? separator : lineEnd)),
    ])
  }

  write(record: RecordView, out: OutputBuffer): void {
    this.#print(record, out, printRecord)
  }

  queue(record: RecordView, out: OutputBuffer): void {
    this.#print(record, out, queueRecord)
  }

  #print(record: RecordView, out: OutputBuffer, print: Print): void {
    const { partition, deliveryCount, cursor } = record
    const isAppendTime = cursor.appendTime !== null
    const isAlike =
      partition === this.#partition &&
      isAppendTime === this.#isAppendTime &&
      deliveryCount === this.#deliveryCount
    if (!isAlike) {
      const key = `${partition} ${isAppendTime} ${deliveryCount}`
      this.#segments = this.#known.get(key) ?? joinSteps(this.#parts, record)
      this.#known.set(key, this.#segments)
      this.#partition = partition
      this.#isAppendTime = isAppendTime
      this.#deliveryCount = deliveryCount
    }
    const segments = this.#segments
    for (let i = 0; i < segments.length; i++) {
      const segment = segments[i]!
      if (typeof segment === 'function') segment(record, out)
      // A column writes at once, so the text around it can't wait.
      else if (segments.length > 1) printRecord(segment, cursor, out)
      else print(segment, cursor, out)
    }
  }

  #describePart(side: 'key' | 'value', deserialize: Deserialize | undefined): Part {
    if (deserialize === undefined) return { steps: () => [[side, this.#nullLiteral]] }
    const read = side === 'key' ? recordKey : recordValue
    return ({ topic, cursor }, out) => out.text(this.#deserialize(deserialize, read(cursor), topic))
  }

  #describeHeaders(deserialize: Deserialize | undefined): Part {
    const separator = this.#headersSeparator
    if (deserialize === undefined) {
      return {
        steps: () => [
          ['headerSeparator', separator],
          ['headers', this.#nullLiteral],
        ],
      }
    }
    return ({ topic, cursor }, out) => {
      const { bytes, headerCount, headersStart: position, headersEnd: end } = cursor
      if (headerCount === 0) out.text('NO_HEADERS')
      decodeHeaders({ bytes, position, end }, headerCount).forEach(({ key, value }, i) => {
        if (i > 0) out.all(separator)
        out.text(`${key}:`)
        out.text(this.#deserialize(deserialize, value, topic))
      })
    }
  }

  /** Kafka's formatter replaces null by the bytes of the null literal before it deserializes. */
  #deserialize(deserialize: Deserialize, bytes: Uint8Array | null, topic: string): string {
    return deserialize(bytes ?? this.#nullLiteral, topic, bytes === null)
  }
}

const textOf = (describe: (record: RecordView) => string | Uint8Array): Part => ({
  steps: (record) => [['text', describe(record)]],
})

const nameTimestamp = ({ cursor }: RecordView): string =>
  cursor.appendTime === null ? 'CreateTime:' : 'LogAppendTime:'

function joinSteps(parts: readonly Part[], record: RecordView): (Column | Layout)[] {
  const groups: (Column | Step[])[] = []
  for (const part of parts) {
    const last = groups.at(-1)
    if (typeof part === 'function') groups.push(part)
    else if (Array.isArray(last)) last.push(...part.steps(record))
    else groups.push(part.steps(record))
  }
  return groups.map((group) => {
    if (!Array.isArray(group)) return group
    if (groups.length === 1 || group.some(([kind]) => kind !== 'text')) return new Layout(group)
    // Between two columns, mere text isn't worth a call of the engine.
    const text = Buffer.concat(group.map(([, piece]) => Buffer.from(piece!)))
    return (_, out) => out.all(text)
  })
}
