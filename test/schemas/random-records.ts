/** Random schemas with records in their binary form, written without the encoders under test. */
import fc from 'fast-check'

export interface RandomRecord {
  readonly schema: string
  readonly data: Buffer
}

function varint(value: bigint | number): Buffer {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, BigInt(value))
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Buffer.of(...bytes, Number(rest))
}

const zigzag = (value: bigint | number) => varint((BigInt(value) << 1n) ^ (BigInt(value) >> 63n))
const join = (parts: readonly Uint8Array[]) => Buffer.concat(parts)
const none = Buffer.alloc(0)

const ints = fc.oneof(fc.integer({ min: -2, max: 2 }), fc.integer())
const longs = fc.oneof(ints.map(BigInt), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }))
const specials = fc.constantFrom(0, -0, 1, 0.5, 2 ** 60, Number.NaN, Infinity, -Infinity)
const floats = fc
  .oneof(specials, fc.float())
  .map((value) => Buffer.from(Float32Array.of(value).buffer))
const doubles = fc
  .oneof(specials, fc.double())
  .map((value) => Buffer.from(Float64Array.of(value).buffer))
/** Includes texts that other types are printed as, and the names of branches and fields. */
const words = fc.constantFrom('', 'a', 'b', 'A', 'int', 'null', 'map', 'NaN', '1970-01-01', '12.5')
const texts = fc.oneof(words, fc.string({ unit: 'binary', maxLength: 4 }))
const utf8 = texts.map((text) => Buffer.from(text))
const binaries = fc.oneof(utf8, fc.uint8Array({ maxLength: 4 }).map(Buffer.from))

interface AvroCase {
  readonly type: unknown
  /** A union can have only one unnamed type of each kind. */
  readonly kind: string | undefined
  readonly values: fc.Arbitrary<Buffer>
}

const sized = (bytes: Uint8Array) => join([zigzag(bytes.length), bytes])
const blocks = (items: readonly Buffer[]) =>
  join([items.length > 0 ? zigzag(items.length) : none, ...items, zigzag(0)])
const unscaled = fc.integer({ min: -32_768, max: 32_767 }).map((value) => {
  const bytes = Buffer.of(value >> 8, value)
  return value >= -128 && value < 128 ? bytes.subarray(1) : bytes
})
const exactBytes = (length: number) =>
  fc.uint8Array({ minLength: length, maxLength: length }).map(Buffer.from)
const unnamed = (kind: string, values: fc.Arbitrary<Buffer>, more = {}): AvroCase => ({
  type: { type: kind, ...more },
  kind,
  values,
})
const named = (type: object, values: fc.Arbitrary<Buffer>): AvroCase => ({
  type: { ...type, name: '?' },
  kind: undefined,
  values,
})

const avroScalars = fc.constantFrom(
  unnamed('null', fc.constant(none)),
  unnamed('boolean', fc.constantFrom(Buffer.of(0), Buffer.of(1))),
  unnamed('int', ints.map(zigzag)),
  unnamed('long', longs.map(zigzag)),
  unnamed('float', floats),
  unnamed('double', doubles),
  unnamed('string', utf8.map(sized)),
  unnamed('bytes', binaries.map(sized)),
  unnamed('bytes', unscaled.map(sized), { logicalType: 'decimal', precision: 5, scale: 1 }),
  ...['date', 'time-millis'].map((logicalType) =>
    unnamed('int', ints.map(zigzag), { logicalType }),
  ),
  ...['time-micros', 'timestamp-millis', 'timestamp-nanos', 'local-timestamp-micros'].map(
    (logicalType) => unnamed('long', longs.map(zigzag), { logicalType }),
  ),
  named({ type: 'enum', symbols: ['A', 'NaN'] }, fc.nat(1).map(zigzag)),
  named({ type: 'fixed', size: 1 }, exactBytes(1)),
  named({ type: 'fixed', size: 16, logicalType: 'uuid' }, exactBytes(16)),
  named(
    { type: 'fixed', size: 2, logicalType: 'decimal', precision: 4 },
    fc.nat(255).map((low) => Buffer.of(0xff, low)),
  ),
  named(
    {
      type: 'record',
      'connect.name': 'io.debezium.data.VariableScaleDecimal',
      fields: [
        { name: 'scale', type: 'int' },
        { name: 'value', type: 'bytes' },
      ],
    },
    fc.tuple(fc.integer({ min: -3, max: 3 }).map(zigzag), unscaled.map(sized)).map(join),
  ),
)

function avroTypes(depth: number): fc.Arbitrary<AvroCase> {
  if (depth === 0) return avroScalars
  const inner = fc.oneof(avroTypes(depth - 1), avroUnions(depth - 1))
  const fields = fc.uniqueArray(fc.tuple(fc.constantFrom('a', 'b', 'int'), inner), {
    selector: ([name]) => name,
    maxLength: 2,
  })
  return fc.oneof(
    avroScalars,
    inner.map(({ type, values }) =>
      unnamed('array', fc.array(values, { maxLength: 2 }).map(blocks), { items: type }),
    ),
    inner.map(({ type, values }) => {
      const entries = fc.uniqueArray(fc.tuple(texts, values), {
        selector: ([key]) => key,
        maxLength: 2,
      })
      const data = entries.map((all) =>
        blocks(all.map(([key, value]) => join([sized(Buffer.from(key)), value]))),
      )
      return unnamed('map', data, { values: type })
    }),
    fields.map((all) =>
      named(
        { type: 'record', fields: all.map(([name, { type }]) => ({ name, type })) },
        fc.tuple(...all.map(([, { values }]) => values)).map(join),
      ),
    ),
  )
}

function avroUnions(depth: number): fc.Arbitrary<AvroCase> {
  const comparator = (a: AvroCase, b: AvroCase) => a.kind !== undefined && a.kind === b.kind
  return fc
    .uniqueArray(avroTypes(depth), { comparator, minLength: 2, maxLength: 5 })
    .map((branches) => ({
      type: branches.map(({ type }) => type),
      kind: 'union',
      values: fc.oneof(
        ...branches.map(({ values }, at) => values.map((data) => join([zigzag(at), data]))),
      ),
    }))
}

export const avroRecords: fc.Arbitrary<RandomRecord> = avroUnions(2).chain(({ type, values }) => {
  let count = 0
  const text = JSON.stringify({ type: 'record', name: 'Root', fields: [{ name: 'v', type }] })
  const schema = text.replaceAll('"name":"?"', () => `"name":"T${count++}"`)
  return values.map((data) => ({ schema, data }))
})

interface ProtobufCase {
  readonly type: string
  readonly wireType: number
  readonly values: fc.Arbitrary<Buffer>
}

const delimited = (bytes: Uint8Array) => join([varint(bytes.length), bytes])
const tagged = (number: number, wireType: number, bytes: Uint8Array) =>
  join([varint(number * 8 + wireType), bytes])
const optionalVarint = (number: number, value: number) =>
  value === 0 ? none : tagged(number, 0, varint(value))

const protobufTypes = fc.constantFrom<ProtobufCase>(
  { type: 'int32', wireType: 0, values: ints.map(varint) },
  ...['int64', 'uint64', 'sint64'].map((type) => ({
    type,
    wireType: 0,
    values: longs.map(varint),
  })),
  ...['bool', 'E'].map((type) => ({ type, wireType: 0, values: fc.nat(1).map(varint) })),
  ...['fixed32', 'sfixed32'].map((type) => ({ type, wireType: 5, values: exactBytes(4) })),
  ...['fixed64', 'sfixed64'].map((type) => ({ type, wireType: 1, values: exactBytes(8) })),
  { type: 'float', wireType: 5, values: floats },
  { type: 'double', wireType: 1, values: doubles },
  { type: 'string', wireType: 2, values: utf8.map(delimited) },
  { type: 'bytes', wireType: 2, values: binaries.map(delimited) },
  // Empty has no fields, so everything in it is an unknown field.
  {
    type: 'Empty',
    wireType: 2,
    values: fc.nat(3).map((value) => delimited(optionalVarint(7, value))),
  },
  ...['Timestamp', 'Duration'].map((name) => ({
    type: `google.protobuf.${name}`,
    wireType: 2,
    values: fc
      .tuple(fc.nat(), fc.nat(999_999_999))
      .map(([seconds, nanos]) =>
        delimited(join([optionalVarint(1, seconds), optionalVarint(2, nanos)])),
      ),
  })),
)

interface ProtobufField {
  readonly text: string
  readonly values: fc.Arbitrary<Buffer>
}

const labels = [
  'optional',
  'implicit',
  'repeated',
  'packed',
  'map',
  'oneof',
  'group',
  'unknown',
] as const

function makeField(
  { type, wireType, values }: ProtobufCase,
  label: (typeof labels)[number],
  number: number,
  isProto3: boolean,
): ProtobufField {
  const end = `f_${number} = ${number}`
  const single = values.map((value) => tagged(number, wireType, value))
  const optional = fc.option(single, { nil: none })
  if (label === 'unknown') return { text: '', values: optional }
  if (label === 'oneof') return { text: `oneof o${number} { ${type} ${end}; }`, values: optional }
  if (label === 'implicit' && isProto3) {
    const isMessage = /^(Empty|google)/.test(type)
    const data = values.map((value) =>
      isMessage || value.some((byte) => byte > 0) ? tagged(number, wireType, value) : none,
    )
    return { text: `${type} ${end};`, values: data }
  }
  if (label === 'group' && !isProto3) {
    const data = optional.map((inner) => join([tagged(number, 3, inner), tagged(number, 4, none)]))
    return {
      text: `optional group G${number} = ${number} { optional ${type} ${end}; }`,
      values: data,
    }
  }
  if (label === 'map') {
    const entries = fc.uniqueArray(fc.tuple(texts, values), {
      selector: ([key]) => key,
      maxLength: 2,
    })
    const encodeEntry = ([key, value]: [string, Buffer]) =>
      tagged(
        number,
        2,
        delimited(join([tagged(1, 2, delimited(Buffer.from(key))), tagged(2, wireType, value)])),
      )
    return {
      text: `map<string, ${type}> ${end};`,
      values: entries.map((all) => join(all.map(encodeEntry))),
    }
  }
  if (label === 'packed' && wireType !== 2) {
    const data = fc
      .array(values, { minLength: 1, maxLength: 3 })
      .map((all) => tagged(number, 2, delimited(join(all))))
    return { text: `repeated ${type} ${end} [packed = true];`, values: data }
  }
  if (label !== 'repeated') return { text: `optional ${type} ${end};`, values: optional }
  return {
    text: `repeated ${type} ${end} [packed = false];`,
    values: fc.array(single, { maxLength: 3 }).map(join),
  }
}

/** Records of a nested message in a file with several messages. */
export const protobufRecords: fc.Arbitrary<RandomRecord> = fc
  .tuple(
    fc.boolean(),
    fc.array(fc.tuple(protobufTypes, fc.constantFrom(...labels)), { maxLength: 6 }),
  )
  .chain(([isProto3, cases]) => {
    const fields = cases.map(([type, label], at) => makeField(type, label, at + 1, isProto3))
    const schema = `syntax = "proto${isProto3 ? 3 : 2}"; package p;
      import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto";
      enum E { A = 0; B = 1; } message Empty {}
      message Outer { message M { ${fields.map(({ text }) => text).join(' ')} } }`
    const indexes = Buffer.of(4, 2, 0)
    return fc
      .tuple(...fields.map(({ values }) => values))
      .map((parts) => ({ schema, data: join([indexes, ...parts]) }))
  })

const jsonNumbers = fc.constantFrom(
  '-0',
  '-0.0',
  '1.10',
  '1e2',
  '1E-400',
  '9007199254740993',
  '5.0',
)
/** Jackson writes characters above U+FFFF as two escapes. */
const jsonStrings = texts
  .filter((text) => !/[\0-\x1f]/.test(text))
  .map((text) =>
    JSON.stringify(text).replace(
      /[\ud800-\udfff]/g,
      (half) => `\\u${half.charCodeAt(0).toString(16).toUpperCase()}`,
    ),
  )

export const jsonRecords: fc.Arbitrary<RandomRecord> = fc
  .uniqueArray(
    fc.tuple(
      jsonStrings,
      fc.oneof(jsonNumbers, jsonStrings, fc.constantFrom('null', '[]', '{"2":1,"1":2}')),
    ),
    { selector: ([name]) => name },
  )
  .map((members) => ({
    schema: '{"type":"object"}',
    data: Buffer.from(`{${members.map((member) => member.join(':'))}}`),
  }))
