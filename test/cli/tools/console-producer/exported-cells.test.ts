/** Every type of Avro and Protobuf against the cells that databases and pandas export. */
import { expect, test } from 'vitest'
import { createSchemaSteps } from '../../../../src/cli/tools/console-producer/schema-steps.ts'
import type { Doubt } from '../../../../src/record-input/doubt.ts'
import { createParser } from '../../../../src/record-input/parser.ts'
import type { Taken } from '../../../../src/record-input/parts.ts'
import { chooseReading } from '../../../../src/record-input/reading.ts'
import { readPart } from '../../../../src/record-input/stages.ts'
import type { Schema } from '../../../../src/schemas/format.ts'
import { formats } from '../../../../src/schemas/formats.ts'

/**
 * The `\copy … csv` of Postgres 15, `COPY` and `-csv` of DuckDB 2.0, `-csv` of SQLite 3.40, and
 * `to_csv` of pandas 3.1, in the time zone Europe/Berlin.
 */
const exporters = ['Postgres', 'DuckDB', 'duckdb -csv', 'SQLite', 'pandas']
const all = (cell: string) => exporters.map(() => cell)
const r = String.raw
const uuid = '123e4567-e89b-12d3-a456-426614174000'
const local = '2026-03-04 18:30:00'
const zoned = '2026-03-04 19:30:00+01'
const interval = '1 day 02:00:00'
const duckBytes = r`\x00\xFF\x10\xAB`

/** For each value, what each exporter wrote, and its plain JSON in any type that can hold it. */
const values = {
  NULL: [['', '', 'NULL', '', ''], /^null$/],
  'empty text': [['""', '""', '', '""', ''], /^""$/],
  digits: [all('007'), /^"?(00)?7(\.0+)?"?$/],
  word: [all('RED'), /^"RED"$/],
  true: [['t', 'true', 'true', '1', 'True'], /^true$/],
  integer: [['42', '42', '42', '42', '42.0'], /^"?42(\.0+)?"?$/],
  '2^53 + 1': [all('9007199254740993'), /^"?9007199254740993(\.0+)?"?$/],
  fraction: [all('2.5e-07'), /^(2\.5e-0?7|0\.00000025)$/i],
  infinity: [['Infinity', 'inf', 'inf', 'Inf', 'inf'], /^"Infinity"$/],
  NaN: [['NaN', 'nan', 'nan', '', ''], /^"NaN"$/],
  decimal: [['12.50', '12.50', '12.50', '12.5', '12.50'], /^12\.50*$/],
  date: [all('2026-03-04'), /^"2026-03-04"$/],
  time: [
    ['18:30:00.5', '18:30:00.5', '18:30:00.5', '18:30:00.500', '18:30:00.500000'],
    /^"18:30:00\.50*"$/,
  ],
  'local timestamp': [[local, local, local, `"${local}"`, local], /^"2026-03-04T18:30:00\.0+"$/],
  timestamp: [
    [zoned, zoned, zoned, '1772649000', `${local}+00:00`],
    /^"2026-03-04T18:30:00(\.0+)?Z"$/,
  ],
  interval: [[interval, interval, interval, '93600', '1 days 02:00:00'], /^"93600s"$/],
  bytes: [
    [r`\x00ff10ab`, duckBytes, duckBytes, '""', r`b'\x00\xff\x10\xab'`],
    /^"(\\u0000ÿ\\u0010«|AP8Qqw==)"$/,
  ],
  'printable bytes': [[r`\x61626364`, 'abcd', 'abcd', 'abcd', "b'abcd'"], /^"(abcd|YWJjZA==)"$/],
  'a zero and printable bytes': [
    [r`\x0061626364`, r`\x00abcd`, r`\x00abcd`, '""', r`b'\x00abcd'`],
    /^"(\\u0000abcd|AGFiY2Q=)"$/,
  ],
  'bytes after hex()': [
    ['00ff10ab', '00FF10AB', '00FF10AB', '00FF10AB', '00ff10ab'],
    /^"(\\u0000ÿ\\u0010«|AP8Qqw==)"$/,
  ],
  'no bytes': [[r`\x`, '""', '', '""', "b''"], /^""$/],
  UUID: [all(uuid), new RegExp(`^"${uuid}"$`)],
  list: [['"{1,2}"', '"[1, 2]"', '"[1, 2]"', '"[1,2]"', '"[1, 2]"'], /^\[1(\.0)?,2(\.0)?\]$/],
  object: [
    ['"{""n"": 1}"', "{'n': 1}", `"{'n': 1}"`, '"{""n"":1}"', "{'n': 1}"],
    /^\{"n":1(\.0)?\}$/,
  ],
} satisfies Record<string, [string[], RegExp]>

type Value = keyof typeof values
/** `own` is a value that the type has to take from some exporter. */
type Column = { readonly name: string; readonly schema: Schema; readonly own: Value }

function avro(type: string | object, own: Value, name = String(type)): Column {
  const fields = [
    { name: 'id', type: 'int' },
    { name: 'v', type: type === 'null' ? type : ['null', type] },
  ]
  const text = JSON.stringify({ type: 'record', name: 'Row', fields })
  return { name: `Avro ${name}`, schema: formats.get('AVRO')!.parse(text), own }
}

const logical = (type: string, logicalType: string, own: Value, more = {}) =>
  avro({ type, logicalType, ...more }, own, `${logicalType} (${type})`)
const fixed = (size: number) => ({ name: 'F', size })
const connect = (type: string, name: string, own: Value, more = {}) =>
  avro({ type, 'connect.name': name, ...more }, own, name)

const imports = [
  ...['any', 'duration', 'field_mask', 'struct', 'timestamp', 'wrappers'].map(
    (name) => `google/protobuf/${name}`,
  ),
  ...['google/type/date', 'google/type/timeofday', 'confluent/type/decimal'],
].map((path) => `import "${path}.proto";`)

function proto(type: string, own: Value): Column {
  const label = /^(repeated|map)/.test(type) ? '' : 'optional'
  const text = `syntax = "proto3"; ${imports.join(' ')}
    message Row { int32 id = 1; ${label} ${type} v = 2; }
    message Inner { int32 n = 1; }
    enum Color { BLUE = 0; GREEN = 5; RED = 6; }`
  return { name: `Protobuf ${type}`, schema: formats.get('PROTOBUF')!.parse(text), own }
}

const units = ['millis', 'micros', 'nanos']
const digits = { precision: 18, scale: 2 }
const scaled = [
  { name: 'scale', type: 'int' },
  { name: 'value', type: 'bytes' },
]
const columns = [
  avro('null', 'NULL'),
  avro('boolean', 'true'),
  avro('int', 'integer'),
  avro('long', '2^53 + 1'),
  avro('float', 'fraction'),
  avro('double', 'NaN'),
  avro('bytes', 'bytes'),
  avro('string', 'digits'),
  avro({ type: 'fixed', ...fixed(4) }, 'bytes', 'fixed'),
  avro({ type: 'enum', name: 'Color', symbols: ['RED'] }, 'word', 'enum'),
  avro({ type: 'array', items: 'int' }, 'list', 'array'),
  avro({ type: 'map', values: 'int' }, 'object', 'map'),
  avro({ type: 'record', name: 'Inner', fields: [{ name: 'n', type: 'int' }] }, 'object', 'record'),
  logical('bytes', 'decimal', 'decimal', digits),
  logical('fixed', 'decimal', 'decimal', { ...fixed(8), ...digits }),
  // These two have no readable form, so they only take their encoded bytes.
  logical('bytes', 'big-decimal', 'bytes'),
  logical('fixed', 'duration', 'NULL', fixed(12)),
  logical('string', 'uuid', 'UUID'),
  logical('fixed', 'uuid', 'UUID', fixed(16)),
  logical('int', 'date', 'date'),
  logical('int', 'time-millis', 'time'),
  logical('long', 'time-micros', 'time'),
  ...units.map((unit) => logical('long', `timestamp-${unit}`, 'timestamp')),
  ...units.map((unit) => logical('long', `local-timestamp-${unit}`, 'local timestamp')),
  connect('int', 'org.apache.kafka.connect.data.Date', 'date'),
  connect('int', 'org.apache.kafka.connect.data.Time', 'time'),
  connect('long', 'org.apache.kafka.connect.data.Timestamp', 'timestamp'),
  connect('bytes', 'org.apache.kafka.connect.data.Decimal', 'decimal', {
    'connect.parameters': { scale: '2' },
  }),
  connect('int', 'io.debezium.time.Date', 'date'),
  connect('long', 'io.debezium.time.NanoTime', 'time'),
  connect('long', 'io.debezium.time.MicroTimestamp', 'local timestamp'),
  connect('record', 'io.debezium.data.VariableScaleDecimal', 'decimal', {
    name: 'Scaled',
    fields: scaled,
  }),
  ...['int', 'uint', 'sint', 'fixed', 'sfixed'].flatMap((kind) => [
    proto(`${kind}32`, 'integer'),
    proto(`${kind}64`, '2^53 + 1'),
  ]),
  proto('float', 'fraction'),
  proto('double', 'infinity'),
  proto('bool', 'true'),
  proto('string', 'digits'),
  proto('bytes', 'bytes'),
  proto('Color', 'word'),
  proto('Inner', 'object'),
  proto('repeated int32', 'list'),
  proto('map<string, int32>', 'object'),
  ...['Int32', 'UInt32', 'Int64', 'UInt64', 'Float', 'Double'].map((kind) =>
    proto(`google.protobuf.${kind}Value`, 'integer'),
  ),
  proto('google.protobuf.BoolValue', 'true'),
  proto('google.protobuf.StringValue', 'digits'),
  proto('google.protobuf.BytesValue', 'bytes'),
  proto('google.protobuf.Timestamp', 'timestamp'),
  proto('google.protobuf.Duration', 'NULL'),
  proto('google.protobuf.FieldMask', 'word'),
  proto('google.protobuf.Struct', 'object'),
  proto('google.protobuf.ListValue', 'list'),
  proto('google.protobuf.Value', 'word'),
  proto('google.protobuf.Any', 'NULL'),
  proto('google.type.Date', 'date'),
  proto('google.type.TimeOfDay', 'time'),
  proto('confluent.type.Decimal', 'decimal'),
]

/** The JSON that the cell is stored as. Null if it's refused. */
async function store(cell: string, parsed: Schema): Promise<string | null> {
  const schema = { id: 1, guid: '', title: 'Row', parsed }
  const target = { subject: 't', choice: 'file', versions: [], message: undefined } as const
  const targets = { key: { ...target, schema: undefined }, value: { ...target, schema } }
  let isRefused = false
  const onDoubt = ({ level }: Doubt) => {
    isRefused ||= level === 'refusal'
  }
  const options = {
    origin: 'stream',
    format: 'csv',
    key: { kind: 'none' },
    columns: ['id', 'v'],
    hasSchema: true,
  } as const
  const bytes = Buffer.from(`1,${cell}\n`)
  const reading = chooseReading(options, { bytes, isComplete: true, isFile: true }, onDoubt)!
  const steps = createSchemaSteps(targets, onDoubt)
  const parser = await createParser({ reading, options, topic: 't', onDoubt, schema: steps })
  const [lines] = parser.cutter.push(bytes)
  const { slices, fault } = parser.parts.take(lines!) as Taken
  if (isRefused || fault !== undefined) return null
  const json = parsed.codec.decode(readPart(slices, 0, 'value')!.subarray(5), 'plain')
  return /"v":(.*)\}$/.exec(json)?.[1] ?? 'null'
}

interface Result {
  readonly type: string
  readonly value: Value
  readonly exporter: string
  readonly cell: string
  readonly stored: string
}

/** The results that are neither the exported value nor a refusal. */
const reasons: Record<string, (result: Result) => boolean> = {
  'a cell stays a string wherever the schema allows one': ({ type, cell, stored }) =>
    /string|StringValue|protobuf\.Value$|FieldMask/.test(type) &&
    stored === JSON.stringify(cell.replace(/^"|"$/g, '').replaceAll('""', '"')),
  'an empty cell is null, although the exporter writes NaN or empty text the same way': ({
    value,
    cell,
    stored,
  }) => cell === '' && stored === 'null' && /NaN|empty text|no bytes/.test(value),
  'empty text is null if the type has no empty text': ({ type, cell, stored }) =>
    cell === '""' &&
    stored === 'null' &&
    !/string|Avro bytes|Protobuf bytes|BytesValue/i.test(type),
  'an unset list or map of Protobuf is empty': ({ type, cell, stored }) =>
    /repeated|map</.test(type) && /^("")?$/.test(cell) && /^(\[\]|\{\})$/.test(stored),
  "SQLite's shell ends a blob at its first zero byte, so the cell is empty": (result) =>
    result.exporter === 'SQLite' && result.cell === '""' && result.stored === '""',
  'SQLite has numbers for booleans and times, and a numeric type keeps them': (result) =>
    result.exporter === 'SQLite' && Number(result.stored) === Number.parseInt(result.cell, 10),
  'DuckDB escapes only the first of these bytes, which looks like the notation of Postgres': ({
    cell,
    stored,
  }) => cell === r`\x00abcd` && ['"\\u0000«Í"', '"AKvN"'].includes(stored),
  'a plausible number for a timestamp counts its unit': ({ type, value }) =>
    value === '2^53 + 1' && /timestamp-(micros|nanos)|MicroTimestamp/.test(type),
}

test.for(columns)('$name takes a cell with its meaning, or refuses it', async (column) => {
  const results = new Map<string, string | null>()
  const taken = new Set<string>()
  const unexplained: string[] = []
  for (const [value, [cells, right]] of Object.entries(values)) {
    for (const [index, cell] of cells.entries()) {
      if (!results.has(cell)) results.set(cell, await store(cell, column.schema))
      const stored = results.get(cell)!
      if (stored === null) continue
      const [type, exporter] = [column.name, exporters[index]!]
      const result = { type, value: value as Value, exporter, cell, stored }
      if (right.test(stored)) taken.add(value)
      else if (!Object.values(reasons).some((applies) => applies(result)))
        unexplained.push(`${value} from ${exporter}: ${cell} became ${stored}`)
    }
  }
  expect(unexplained).toEqual([])
  expect(taken).toContain(column.own)
})
