/** What `produce` says about its input, and what happens if you follow its advice. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { projectRoot, which } from '../../../support/project.ts'
import { type Stored, useProducer } from './harness.ts'

const { produce, read, writeFile, sh } = useProducer()

const show = (records: Stored[]) =>
  records.map(({ key, value }) => (key === null ? value : `${key} → ${value}`))
const split = (line: string) => line.split(' ').filter(Boolean)
/** `FILE` stands for a file with the input. */
const run = (line: string, input: string | Buffer, options = {}) =>
  produce(split(line.replace('FILE', writeFile('input.txt', input))), input, options)

const objects = '{"id":1}\n{"id":2}\n'
const array = '[\n  {"id":1},\n  {"id":2}\n]\n'
const ids = ['{"id":1}', '{"id":2}']
const csv = 'id,comment\nr1,"Late.\nOpen."\nr2,Fine\n'
const rows = ['{"id":"r1","comment":"Late.\\nOpen."}', '{"id":"r2","comment":"Fine"}']
const keyedRows = rows.map((row, i) => `r${i + 1} → ${row}`)
const csvLines = csv.trim().split('\n')
const broken = '{"id":1}\n{\n  "id": 2,,\n}\n'

/** Each piece of advice: its words in the message, the command that follows it, and the result. */
type Advice = [words: string, line: string, records: string[]]

/** The message must name no format that the row doesn't try. */
async function follow(said: string, input: string | Buffer, advice: Advice[]) {
  for (const named of said.match(/--input \w+/g) ?? [])
    expect(advice.map(([words]) => words).join()).toContain(named)
  for (const [words, line, expected] of advice) {
    expect(said).toContain(words)
    const { code, records, said: again } = await run(line, input, { isWatched: true })
    expect([code, show(records)], again).toEqual([0, expected])
  }
}

describe.each<[string, string, string, string[], Advice[]]>([
  [
    'a line break in a quoted field',
    '',
    csv,
    csvLines,
    [
      ['--input csv', '--input csv', rows],
      ['--input plain', '--input plain', csvLines],
    ],
  ],
  [
    'CSV that is split at its delimiter',
    '-K ,',
    csv,
    ['id → comment', 'r1 → "Late.', 'Open."', 'r2 → Fine'],
    [
      ['--input csv --key-field id instead', '--input csv --key-field id', keyedRows],
      [
        '--input plain',
        '-K , --input plain',
        ['id → comment', 'r1 → "Late.', 'Open."', 'r2 → Fine'],
      ],
    ],
  ],
  [
    'a separator that is only inside JSON',
    '-K :',
    objects,
    ids,
    [
      ['--key-field FIELD instead', '--key-field id', ['1 → {"id":1}', '2 → {"id":2}']],
      ['add --input plain', '-K : --input plain', ids],
    ],
  ],
  [
    'a file of JSON lines',
    '--file FILE',
    objects,
    [objects],
    [
      ['input.txt instead of --file', '', ids],
      ['--input file', '--file FILE --input file', [objects]],
    ],
  ],
  [
    'a file of keyed lines',
    '-K : --file FILE',
    'a:1\nb:2\n',
    ['a → 1\nb:2\n'],
    [
      ['input.txt instead of --file', '-K :', ['a → 1', 'b → 2']],
      ['--input file', '-K : --file FILE --input file', ['a → 1\nb:2\n']],
    ],
  ],
  [
    'a file of CSV',
    '--file FILE',
    csv,
    [csv],
    [
      ['--input csv <', '--input csv', rows],
      ['--input file', '--file FILE --input file', [csv]],
    ],
  ],
  [
    'a redirected array with a key',
    '-k a',
    array,
    [`a → ${array}`],
    [
      ['--input values', '-k a --input values', ids.map((id) => `a → ${id}`)],
      ['--input file', '-k a --input file', [`a → ${array}`]],
    ],
  ],
  [
    'redirected lines with a key',
    '-k a',
    'x\ny\n',
    ['a → x\ny\n'],
    [
      ['--input plain', '-k a --input plain', ['a → x', 'a → y']],
      ['--input file', '-k a --input file', ['a → x\ny\n']],
    ],
  ],
  [
    'an indented object with a mistake',
    '',
    broken,
    broken.trim().split('\n'),
    [['--input plain', '--input plain', broken.trim().split('\n')]],
  ],
])('%s', (_, line, input, misread, advice) => {
  // Scripts write a file as one record on purpose.
  const isRefused = !/--file|-k /.test(line)
  test.each([
    ['in a script', false],
    ['at a terminal', true],
  ])(
    `${isRefused ? 'is refused' : 'gets a warning'} %s, with an option for each reading`,
    async (_, isWatched) => {
      const { code, records, said } = await run(line, input, { isWatched })
      expect([code, show(records)]).toEqual(isRefused ? [1, []] : [0, misread])
      await follow(said, input, advice)
    },
  )
})

const asValue = (json: string): Advice => ['--input values', '--input values', [json]]
const reading = '{"timestamp":"2026-12-01T10:00:00Z","value":21.5}'
const cloud = '{"key":"o1","value":7,"headers":[{"key":"trace","stringValue":"t-1"}]}'
const kaf =
  '{"topic":"t","partition":0,"offset":0,"timestamp":"2026-12-01T10:00:00Z","payload":"x"}'
const kcatHeaders =
  '{"topic":"t","partition":0,"offset":0,"payload":"x","headers":[{"a":1},{"b":2}]}'
const keyless = '{"topic":"t","partition":0,"offset":0,"leader_epoch":0,"value":"x"}'
const truncated = '[\n  {"id":1},\n  {"id":'

test.each<[string, string, string | Buffer, string, Advice[]]>([
  ['an array of own JSON', '', `[\n  ${reading}\n]`, '"timestamp"', [asValue(reading)]],
  ['a header with another field', '', cloud, '"stringValue"', [asValue(cloud)]],
  ["kaf's output", '', kaf, '"timestamp"', [asValue(kaf)]],
  ["headers that aren't kcat's", '', kcatHeaders, '"headers"', [asValue(kcatHeaders)]],
  ['a dump without keys', '', keyless, '"leader_epoch"', [asValue(keyless)]],
  [
    'a record among values',
    '',
    '{"id":1}\n{"value":2}',
    'Line 2',
    [['--input values', '--input values', ['{"id":1}', '{"value":2}']]],
  ],
  [
    'a key for whole records',
    '--key-field value',
    '{"value":2}',
    '--key-field',
    [['--input values', '--key-field value --input values', ['2 → {"value":2}']]],
  ],
  ['a truncated array', '', truncated, 'line 3', [['--input file', '--input file', [truncated]]]],
  [
    'a Python dict',
    '',
    "{'key': 1}\n",
    'not valid JSON',
    [
      ['--input plain', '--input plain', ["{'key': 1}"]],
      ['--input file', '--input file', ["{'key': 1}\n"]],
    ],
  ],
  [
    'JSON after a comment',
    '',
    '// ids\n[\n1\n]',
    'Line 2',
    [['--input plain', '--input plain', ['// ids', '[', '1', ']']]],
  ],
  [
    'a key field of CSV',
    '--key-field id',
    csv,
    'looks like CSV',
    [['--input csv', '--key-field id --input csv', keyedRows]],
  ],
  [
    'a misspelt column',
    '--input csv --key-field ID',
    csv,
    'no column "ID"',
    [['--key-field id', '--input csv --key-field id', keyedRows]],
  ],
  [
    'a misspelt field',
    '--key-field user.nmae',
    '{"user":{"name":"a\\u00e9"}}',
    'Line 1 has no field',
    [['--key-field user.name', '--key-field user.name', ['aé → {"user":{"name":"a\\u00e9"}}']]],
  ],
  [
    'CSV from Excel',
    '--input csv',
    Buffer.from('city;n\r\nKiel;1\r\nK\xf6ln;2\r\n', 'latin1'),
    'Line 3 is not UTF-8',
    [
      [
        '--input-encoding NAME',
        '--input csv --input-encoding windows-1252',
        ['{"city":"Kiel","n":"1"}', '{"city":"Köln","n":"2"}'],
      ],
    ],
  ],
  [
    'objects that end with a comma',
    '',
    '{"id":1},\n{"id":2},\n',
    'Line 1',
    [
      ['--input plain', '--input plain', ['{"id":1},', '{"id":2},']],
      ['--input file', '--input file', ['{"id":1},\n{"id":2},\n']],
    ],
  ],
  ['a key field of invalid JSON', '--key-field a', '{"a":NaN}\n{"a":2}\n', 'Correct the JSON', []],
  [
    'CSV in Korean',
    '--input csv',
    Buffer.from('c0ccb8a72cb5b5bdc30ab0a1b0d42cbcadbfef0a', 'hex'),
    'Line 1 is not UTF-8',
    [
      [
        '--input-encoding NAME',
        '--input csv --input-encoding cp949',
        ['{"이름":"가게","도시":"서울"}'],
      ],
    ],
  ],
  [
    'a title with fields',
    '--input csv',
    'Account,7\nid,n,m\na,1,2\n',
    'Line 2 has 3 fields',
    [['--skip-lines 1', '--input csv --skip-lines 1', ['{"id":"a","n":"1","m":"2"}']]],
  ],
  [
    'a first row with equal cells',
    '--input csv',
    'x,x\ny,z\n',
    'named "x"',
    [['--columns a,b', '--input csv --columns a,b', ['{"a":"x","b":"x"}', '{"a":"y","b":"z"}']]],
  ],
  [
    'columns with an unusual delimiter',
    '--input csv --columns a,b',
    '1~x\n',
    'Line 1 has 1 field, but --columns has 2',
    [["--delimiter '~'", '--input csv --columns a,b --delimiter ~', ['{"a":"1","b":"x"}']]],
  ],
  [
    'a delimiter for lines',
    '--delimiter ,',
    'a,1\n',
    'use -K ,',
    [['--input csv', '-K ,', ['a → 1']]],
  ],
  [
    'columns for lines',
    '--columns a',
    'x\n',
    'requires --input csv or tsv',
    [['--input csv', '--input csv --columns a', ['{"a":"x"}']]],
  ],
  [
    'a table without a header',
    '--input tsv',
    'AED\t2008-04-30\nAFA\t2008-05-01\n',
    'the columns are "AED", "2008-04-30"',
    [
      [
        '--columns a,b',
        '--input tsv --columns a,b',
        ['{"a":"AED","b":"2008-04-30"}', '{"a":"AFA","b":"2008-05-01"}'],
      ],
      ['--skip-lines 0', '--input tsv --skip-lines 0', ['{"AED":"AFA","2008-04-30":"2008-05-01"}']],
    ],
  ],
  [
    'an object without a value',
    '',
    '{"key":"a"}',
    'has no "value"',
    [asValue('{"key":"a"}'), ['--input jsonl', '--input jsonl', ['a → null']]],
  ],
  ['compressed CSV', '--input csv', gzipSync(csv), 'gunzip', []],
  ['a spreadsheet', '--input csv', 'PK\x03\x04\x14\0', 'spreadsheet', []],
  ['a row with too many fields', '--input csv', `${csv}\nr3,a,b\n`, 'Line 6 has 3 fields', []],
  ['a row with too few fields', '--input csv', `${csv}r3\n`, 'Line 5 has 1 field,', []],
  ['a quote that is never closed', '--input csv', `${csv}r3,"a\nr4,b\n`, 'Line 5 opens', []],
  ['text after a closing quote', '--input csv', 'a,b\n1,"x"y\n2,"z"\n', 'Line 2 has text', []],
  ['two columns with one name', '--input csv', 'a,a\n1,2\n', 'named "a"', []],
  ['a number that is too large', '-K : --key-format short', '1:a\n32768:b', 'Line 2', []],
  ['a fraction as an integer', '--value-format long', '1.5', '"1.5"', []],
  ['a float that overflows', '--value-format float', '1e39', '"1e39"', []],
  ['half a byte', '--value-format hex', 'abc', '"abc"', []],
])('produce rejects %s, and its advice works', async (_, line, input, cause, advice) => {
  const { code, records, said } = await run(line, input)
  expect([code, records, said]).toEqual([1, [], expect.stringContaining(cause)])
  await follow(said, input, advice)
})

const setting = '{"key":"theme","value":"dark"}'

test.each<[string, string, string, string[], Advice]>([
  [
    'an array on one line',
    '',
    '[1,2]\n',
    ['1', '2'],
    ['--input plain', '--input plain', ['[1,2]']],
  ],
  [
    'two objects on a later line',
    '',
    '{"id":0}\n{"id":1}{"id":2}\n',
    ['{"id":0}', ...ids],
    ['--input plain', '--input plain', ['{"id":0}', ids.join('')]],
  ],
  [
    'CSV that is read as TSV',
    '--input tsv',
    'a,b\nx,y\n',
    ['{"a,b":"x,y"}'],
    ['--input csv', '--input csv', ['{"a":"x","b":"y"}']],
  ],
  [
    'one column with a regular separator',
    '--input csv',
    'id~n\n1~a\n',
    ['{"id~n":"1~a"}'],
    ["--delimiter '~'", '--input csv --delimiter ~', ['{"id":"1","n":"a"}']],
  ],
  [
    'a title that is longer than its table',
    '--input csv',
    'a\nb\nc\nd\nid,n\nx,1\n',
    ['{"id":"x","n":"1"}'],
    ['"id", "n"\nAdd --skip-lines 4', '--input csv --skip-lines 4', ['{"id":"x","n":"1"}']],
  ],
  [
    'a header that could be a title',
    '--input csv',
    'from, to\nJFK,LAX\nATL,SFO\n',
    ['{"from":"JFK","to":"LAX"}', '{"from":"ATL","to":"SFO"}'],
    ['--skip-lines 1', '--input csv --skip-lines 1', ['{"JFK":"ATL","LAX":"SFO"}']],
  ],
  [
    'a table that gives no records',
    '--input csv',
    'x,y\n',
    [],
    ['--columns', '--input csv --columns a,b', ['{"a":"x","b":"y"}']],
  ],
  [
    'a log line that resembles a dump',
    '',
    `{"id":1}\n${keyless}`,
    [ids[0]!, keyless],
    ['--input values', '--input values', [ids[0]!, keyless]],
  ],
  ['a dash with a key', '-k a -', 'x', ['a → x'], ['"-- -"', '-k a -- -', ['a → -']]],
  ['a dash without input', '-', '', [], ['"-- -"', '-- -', ['-']]],
  ['a setting that looks like a record', '', setting, ['theme → dark'], asValue(setting)],
  [
    'a path as the key',
    '-k $.id',
    objects,
    ids.map((id) => `$.id → ${id}`),
    ["--key-field '$.id'", '--key-field $.id', ['1 → {"id":1}', '2 → {"id":2}']],
  ],
  [
    'a serializer',
    '-K : --command-property key.serializer=org.apache.kafka.common.serialization.ShortSerializer',
    '1:a',
    ['1 → a'],
    ['--key-format short', '-K : --key-format short', ['\0\x01 → a']],
  ],
])('a script is told about %s', async (_, line, input, expected, advice) => {
  const { code, records, said } = await run(line, input)
  expect([code, show(records)]).toEqual([0, expected])
  await follow(said, input, [advice])
})

const log = [
  '12:00 INFO said "hello',
  '[main] {unclosed',
  'WARN 5" disk, 3" left',
  '"GET /index.html',
  'size 5", ok',
  '  [',
  'done }',
]
const jsonLog = ['{"level":"info"}', '{"level":"err', '\t[main] up', '{', '{"a":1} [200]', '{"a":']

test.each<[string, string, string, string[]]>([
  ['a log with stray quotes and brackets', '', log.join('\n'), log],
  ['a JSON log with text and truncated lines', '', jsonLog.join('\n'), jsonLog],
  [
    'an indented object after one on a line',
    '',
    '{"id":1}\n{\n "id": 2\n}',
    [ids[0]!, '{\n "id": 2\n}'],
  ],
  ['an array after an object', '', `{"id":0}\n${array}`, ['{"id":0}', ...ids]],
  ['CSV as lines', '', 'id,n\n"a,b",1\n', ['id,n', '"a,b",1']],
  [
    'JSON keys',
    '-K :',
    '{"id":1}:{"n":7}\n"a:b":2\n[1]:3',
    ['{"id":1} → {"n":7}', '"a:b" → 2', '[1] → 3'],
  ],
  ['an empty key beside a default one', '-K : -Z -k d', ':1\n2', ['1', 'd → 2']],
  ['keys with brackets', '-K :', '[12:00] up\n{x:1', ['[12 → 00] up', '{x → 1']],
  [
    'indented JSON after a key',
    '-K :',
    'a:{\n "n": 1\n}\nb:{\nc:2',
    ['a → {\n "n": 1\n}', 'b → {', 'c → 2'],
  ],
  ['a JSON document as a file', '--file FILE', '{\n "a": [1]\n}\n', ['{\n "a": [1]\n}\n']],
  ['a text document as a file', '--file FILE', '<a>\n <b/>\n</a>\n', ['<a>\n <b/>\n</a>\n']],
  ['a dash as standard input', '-', 'a\nb\n', ['a', 'b']],
  ['a dash as the file', '--file -', 'a\nb\n', ['a\nb\n']],
  ['a dash as the value', '--value -', 'a\n', ['-']],
  ['leading zeros and blank rows', '--input csv', 'a;b\n007;1,5\n;\n\n', ['{"a":"007","b":"1,5"}']],
  ['delimiters at the ends of rows', '--input csv', 'a,b,\n1,,\n', ['{"a":"1","b":""}']],
  [
    'a single column',
    '--input csv',
    'name\n"Doe, J"\nAnn\n',
    ['{"name":"Doe, J"}', '{"name":"Ann"}'],
  ],
  ["Excel's sep= line", '--input csv', 'sep=;\na,x;b\n1,2;3', ['{"a,x":"1,2","b":"3"}']],
  [
    'a tab after a quoted amount',
    '--input csv',
    'id,n,m\na,"1,2"\t,b\n',
    ['{"id":"a","n":"1,2","m":"b"}'],
  ],
  ['a last CRLF after carriage returns', '--input csv', 'a,b\r1,2\r\n', ['{"a":"1","b":"2"}']],
  [
    'a stated table',
    '--input csv --skip-lines 1 --delimiter \\t',
    '"x\na\t b\n\t\n',
    ['{"a":""," b":""}'],
  ],
  ['a column with a comma', '--input csv --columns "a,b",c', '1,2\n', ['{"a,b":"1","c":"2"}']],
  ['a file that resembles UTF-16 with a key', '-k a', 'a\0b\0', ['a → a\0b\0']],
  ['a line that resembles UTF-16 as bytes', '--input-encoding bytes', 'a\0b\0', ['a\0b\0']],
  ['a line that resembles an archive', '--input plain', 'PK\x03\x04', ['PK\x03\x04']],
  ['spaces after commas', '--input csv', 'a, b\n1, 2\n', ['{"a":"1","b":"2"}']],
  ['spaces before quotes', '--input csv', 'a, b\n1, "2, 3"\n', ['{"a":"1","b":"2, 3"}']],
  ['carriage returns as line ends', '--input csv', 'a,b\r1,2\r', ['{"a":"1","b":"2"}']],
  [
    'TSV whose quotes are text',
    '--input tsv',
    'a\tb\n"Al" Y\t1\n"x\t2\n',
    ['{"a":"\\"Al\\" Y","b":"1"}', '{"a":"\\"x","b":"2"}'],
  ],
])('a script gets no message about %s', async (_, line, input, expected) => {
  const { code, records, said } = await run(line, input)
  expect({ code, said, records: show(records) }).toEqual({ code: 0, said: '', records: expected })
})

test.each([
  ['a title', 'Orders, May 2026\n\nid,n\na,1\n', 'the header is on line 3'],
  ['a title with empty cells', 'Orders,\nid,n\na,1\n', 'the header is on line 2'],
  ['a repeated header', 'id,n\na,1\n\ufeffid,n\n', 'line 3 repeats the header'],
])('a script is told that %s was skipped', async (_, input, message) => {
  const { records, said } = await run('--input csv', input)
  expect([show(records), said]).toEqual([['{"id":"a","n":"1"}'], expect.stringContaining(message)])
})

test.each([
  ['a row has units', 'id,n\n,kg\na,1\nb,2\n', 'looks like units'],
  ['a row has totals', 'id,n\na,1\nTotal,1\n', 'line 3 becomes a record'],
  ['a quoted field swallows rows', 'id,n\na,"x\nb,y\nc,27"\n', 'joins lines 2 to 4'],
  ['all rows have the same shapes', 'Ann,Paris\nBob,Rome\nCy,New York\n', '"Ann", "Paris"'],
])('even a terminal only warns if %s', async (_, input, warning) => {
  const { code, said } = await run('--input csv', input, { isWatched: true })
  expect([code, said]).toEqual([0, expect.stringContaining(warning)])
})

test.each([
  ['--input csv --key-field id', csv, 'Wrote 2 records to T (CSV rows as JSON, keys from id).\n'],
  ['-K :', 'a:1\n', 'Wrote 1 record to T-0 at offset 0 (one per line, keys before ":").\n'],
  ['hello', '', 'Wrote 1 record to T-0 at offset 0.\n'],
  ['', '', 'Wrote 0 records to T (the input has none).\n'],
  [
    '',
    'id,n\na,1\n',
    'Wrote 2 records to T (one per line).\nThe input looks like CSV. To write each row as a JSON object, use --input csv.\n',
  ],
])('produce %s says at a terminal what it stored', async (line, input, summary) => {
  expect((await run(line, input, { isWatched: true })).said).toBe(summary)
})

test('an archive that is split into keys and values is blamed on gzip', async () => {
  const { code, said } = await run('-K :', gzipSync('a:1\n'), { isWatched: true })
  expect([code, said]).toEqual([1, expect.stringContaining('gunzip')])
})

test('the advice for a fault after sending has begun is printed once', async () => {
  const { code, said } = await run('--sync --input csv', 'a,b\nx,1\ny,2,3\n', { chunkSizes: [8] })
  expect([code, said.match(/Enclose a field/g)?.length]).toEqual([1, 1])
})

test.each([[[11, 100]], [[11, 1]]])(
  'once sending has begun, a quoted line break only causes a warning, in chunks of %j bytes',
  async (sizes) => {
    const chunkSizes = [sizes[0]!, ...Array<number>(csv.length).fill(sizes[1]!)]
    const { code, records, said } = await run('--sync', csv, { chunkSizes })
    expect([code, show(records)]).toEqual([0, csv.trimEnd().split('\n')])
    expect(said).toContain('line 2 ends inside a quoted CSV field')
  },
)

// The bytes are those of Java's DataOutputStream, which Kafka's serializers follow.
test.each([
  ['long', '-9007199254740993', 'ffdfffffffffffff'],
  ['int', ' +007 ', '00000007'],
  ['short', '-32768', '8000'],
  ['double', '21.5', '4035800000000000'],
  ['float', '-0.1', 'bdcccccd'],
  ['boolean', 'TRUE', '01'],
  ['hex', '00ff', '00ff'],
  [
    'uuid',
    '123E4567-e89b-12d3-a456-426614174000',
    Buffer.from('123e4567-e89b-12d3-a456-426614174000').toString('hex'),
  ],
])('--key-format and --value-format write a %s', async (format, text, hex) => {
  const line = `-K : -Z --key-format ${format} --value-format ${format}`
  const { topic } = await run(line, `${text}:${text}\n${text}:`)
  expect(show(await read(topic, 'hex'))).toEqual([`${hex} → ${hex}`, `${hex} → null`])
})

const typed = 'zip,count,paid,note\n007,007,TRUE,\n12,,0,5\n'
const fields = { zip: 'string', count: ['null', 'int'], paid: 'boolean', note: 'string' }
const jsonTypes = { ...fields, count: ['null', 'integer'] }
const listFields = (types: object) => Object.entries(types).map(([name, type]) => ({ name, type }))

test.each([
  ['s.avsc', { type: 'record', name: 'R', fields: listFields(fields) }],
  [
    's.json',
    {
      type: 'object',
      properties: Object.fromEntries(
        listFields(jsonTypes).map(({ name, type }) => [name, { type }]),
      ),
    },
  ],
])('the schema %s gives the cells of CSV their types', async (name, schema) => {
  const path = writeFile(name, JSON.stringify(schema))
  const { topic, code, said } = await run(`--input csv --key-field zip --schema ${path}`, typed)
  expect(code, said).toBe(0)
  const { stdout } = await sh(`jackdaw consume ${topic} -e --output objects --schema ${path}`)
  expect(
    stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { key: '007', value: { zip: '007', count: 7, paid: true, note: '' } },
    { key: '12', value: { zip: '12', count: null, paid: false, note: '5' } },
  ])
  const faulty = await run(`--input csv --schema ${path}`, `${typed}1,many,0,\n`)
  expect([faulty.records, faulty.said]).toEqual([[], expect.stringMatching(/Line 4 .*count/)])
  expect((await run(`--schema ${path}`, typed)).said).toContain('Add --input csv')
})

test.each([
  ['\t', "-K '\\t'", '\\t'],
  [':', '-K :', ':'],
  ['^', "-K '^'", '^'],
])('JSON keys and values around %j get the advice %s', async (separator, words, option) => {
  const input = `{"id":1}${separator}{"total":7}\n{"id":2}${separator}{"total":9}\n`
  expect((await run('', input)).said).toContain(words)
  const { records } = await run(`-K ${option}`, input)
  expect(show(records)).toEqual(['{"id":1} → {"total":7}', '{"id":2} → {"total":9}'])
})

const [key, value, timestamp] = [{ id: 1 }, { total: 7 }, Date.now()]
const wrap = (payload: unknown) => ({ payload, encoding: 'json', schemaId: 0 })

// biome-ignore format: one row per line
test.skipIf(which('jq') === null).each([
  ['Confluent', { topic: 't', partition: 0, offset: 0, timestamp, headers: [{ key: 'trace', stringValue: 'a1' }], key, value, __confluent_index: 0 }],
  ['Redpanda Console', { partitionID: 0, offset: 0, timestamp, headers: [{ key: 'trace', value: wrap('"a1"') }], key: wrap(key), value: wrap(value) }],
])("the refusal of a download from %s points to a filter that converts it", async (name, message) => {
  const input = JSON.stringify([message])
  const page = readFileSync(join(projectRoot, 'docs/reference/producing.md'), 'utf8')
  for (const options of ['', '--input jsonl']) {
    const { code, said } = await run(options, input)
    expect([code, page]).toEqual([1, expect.stringContaining(`### ${/under "(.*?)"/.exec(said)?.[1]}\n`)])
  }
  const filter = new RegExp(`# ${name}\\njq -c '(.*)'`).exec(page)![1]!
  const converted = execFileSync('jq', ['-c', filter], { input })
  expect(JSON.parse(String(converted)).headers).toEqual([{ key: 'trace', value: 'a1' }])
  expect(show((await run('', converted)).records)).toEqual(['{"id":1} → {"total":7}'])
})

test("the manual's command resumes a CSV import at the next record, under the header's names", async () => {
  const page = readFileSync(join(projectRoot, 'docs/reference/producing.md'), 'utf8')
  const stored = Number(/Everything up to record (\d+) was stored/.exec(page)![1])
  const command = /^\(head -1 orders\.csv.*/m.exec(page)![0]
  const lines = Array.from({ length: stored + 2 }, (_, index) => `r${index + 1},open\n`)
  writeFile('orders.csv', `id,state\n${lines.join('')}`)
  expect(await sh(command)).toMatchObject({ code: 0 })
  expect(show(await read('t'))).toEqual(
    [1, 2].map((next) => `{"id":"r${stored + next}","state":"open"}`),
  )
})

test('-K with --no-value and no --key is refused, and -Z writes the tombstones', async () => {
  const input = 'u1:\nu2:\n'
  expect(await run('-K : --no-value', input)).toMatchObject({
    code: 1,
    said: expect.stringContaining('use -Z'),
  })
  expect(show((await run('-K : -Z', input)).records)).toEqual(['u1 → null', 'u2 → null'])
  expect(show((await run('-K : --no-value --key u3', '')).records)).toEqual(['u3 → null'])
})

test('--input values warns that an argument is one record', async () => {
  const { code, said, records } = await run('[{"a":1},{"a":2}] --input values', '')
  expect([code, show(records)]).toEqual([0, ['[{"a":1},{"a":2}]']])
  expect(said).toContain('the argument is one record')
})
