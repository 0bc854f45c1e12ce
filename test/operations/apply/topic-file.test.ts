import { expect, test } from 'vitest'
import { ClusterError } from '../../../src/cluster/brokers.ts'
import { parseTopicFile, type WantedTopic } from '../../../src/operations/apply/topic-file.ts'

const parse = (text: string) => parseTopicFile(text, 'topics.yaml').topics

/** The topics of a file, without their line numbers. */
const said = ({ name, partitions, replicas, configs }: WantedTopic) => ({
  name,
  partitions: partitions?.value ?? null,
  replicas: replicas?.value ?? null,
  configs: Object.fromEntries([...configs].map(([key, { value }]) => [key, value])),
})

const orders = { name: 'orders', partitions: 3, replicas: 2, configs: { 'retention.ms': '1000' } }
const usual = { partitions: null, replicas: null, configs: {} }

test.each([
  {
    form: 'the long form',
    text: 'topics:\n  orders: {partitions: 3, replicas: 2, config: {retention.ms: 1000}}\n',
    topics: [orders],
  },
  {
    form: 'the words of other tools',
    text: 'topics:\n  orders: {partitions: 3, replication: 2, configs: {retention.ms: "1000"}}\n',
    topics: [orders],
  },
  {
    form: 'JSON, indented with tabs',
    text: '{\n\t"topics": {\n\t\t"orders": {"partitions": 3, "replicationFactor": 2, "config": {"retention.ms": 1000}}\n\t}\n}',
    topics: [orders],
  },
  {
    form: 'values that several topics share',
    text: 'topics:\n  a: &a\n    partitions: 2\n  b:\n    <<: *a\n    replicas: 1\n',
    topics: [
      { ...usual, name: 'a', partitions: 2 },
      { ...usual, name: 'b', partitions: 2, replicas: 1 },
    ],
  },
  {
    form: 'a number of partitions, and nothing at all',
    text: 'topics:\n  a: 4\n  1.0:\n',
    topics: [
      { ...usual, name: 'a', partitions: 4 },
      { ...usual, name: '1.0' },
    ],
  },
  { form: 'a list of names', text: 'topics: [a]', topics: [{ ...usual, name: 'a' }] },
  { form: 'no topic', text: 'topics:', topics: [] },
  {
    form: 'a list as a value, 64 bits, and the default',
    text: 'topics:\n  a:\n    config: {cleanup.policy: [compact, delete], flush.ms: 9223372036854775807, retention.ms: }\n',
    topics: [
      {
        ...usual,
        name: 'a',
        configs: {
          'cleanup.policy': 'compact,delete',
          'flush.ms': '9223372036854775807',
          'retention.ms': null,
        },
      },
    ],
  },
])('a topic file may have $form', ({ text, topics }) => {
  expect(parse(text).map(said)).toEqual(topics)
})

test('records are texts, JSON or bytes, as "jackdaw consume" prints them', () => {
  const [topic] = parse(`topics:
  a:
    records:
      - plain
      - {key: k, value: {id: 9007199254740993, list: [1, true]}, headers: {trace: x}, partition: 1, timestamp: 5}
      - {key: 7, value: {base64: /w==}, headers: [{key: h, value: null}]}
      - {"topic":"b","offset":3,"leaderEpoch":0,"timestampType":"CreateTime","key":"gone","value":null}
`)
  const records = topic!.records.map(({ value: { key, value, headers, ...others } }) => ({
    key: key === null ? null : Buffer.from(key).toString(),
    value: value === null ? null : Buffer.from(value).toString('latin1'),
    headers: headers.map((each) => [each.key, each.value && Buffer.from(each.value).toString()]),
    ...others,
  }))
  const bare = { headers: [], partition: null, timestamp: null }
  expect(records).toEqual([
    { ...bare, key: null, value: 'plain' },
    {
      key: 'k',
      value: '{"id":9007199254740993,"list":[1,true]}',
      headers: [['trace', 'x']],
      partition: 1,
      timestamp: 5,
    },
    { ...bare, key: '7', value: '\u00ff', headers: [['h', null]] },
    { ...bare, key: 'gone', value: null },
  ])
})

test.each([
  {
    text: 'topics:\nbrokers: 3\n',
    told: ['2: "brokers" must be a mapping with one key per config'],
  },
  { text: 'topics:\nacls: {a: 1}\n', told: ['2: "acls" must be a list of mappings'] },
  {
    text: 'topics:\nquotas:\n- {user: a, ip: b}\n- {user: a, producer_byte_rate: much}\n',
    told: [
      '3: a quota must specify a user, a client-id, both, or an ip; use null for the default',
      '4: producer_byte_rate must be a number',
    ],
  },
  {
    text: 'topics:\nacls:\n- {allow: ann}\n- {allow: "User:a", deny: "User:a"}\n- {prefx: true}\n',
    told: [
      '3: an ACL must have either allow or deny, with a principal such as User:ann',
      '4: an ACL must have either allow or deny, with a principal such as User:ann',
      '5: unknown key "prefx"; did you mean "prefix"?',
    ],
  },
  {
    text: 'topics:\nusers: {ann: secret}\n',
    told: [
      '2: a user must be a list of mechanisms (SCRAM-SHA-256 and SCRAM-SHA-512), without a password',
    ],
  },
  { text: '', told: ['1: the file has no "topics" key'] },
  { text: 'topic:\n  a: 1\n', told: ['1: the file has no "topics" key'] },
  {
    text: 'topics: [a]\nother: 1\ntopisc: 1\n',
    told: [
      '2: unknown key "other"; valid keys are topics, brokers, groups, quotas, acls, users',
      '3: unknown key "topisc"; did you mean "topics"?',
    ],
  },
  {
    text: 'topics:\n  a:\n    partition: 1\n  b:\n    replicas: 0\n',
    told: [
      '3: unknown key "partition"; did you mean "partitions"?',
      '5: "replicas" must be a positive integer',
    ],
  },
  { text: 'topics:\n  a: 1\n  a: 2\n', told: ['3: Map keys must be unique'] },
  { text: 'topics:\n- a\n- b\n- a\n', told: ['4: topic a is listed twice'] },
  {
    text: 'topics:\n  a b:\n',
    told: [
      "2: Topic name is invalid: 'a b' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'",
    ],
  },
  {
    text: 'topics:\n  a: {replicas: 1,\n   replication: 2}\n',
    told: ['3: "replication" sets "replicas" a second time'],
  },
  {
    text: 'topics:\n  a:\n    config:\n      x: {y: 1}\n    records:\n    - valeu: 1\n    - partition: -1\n',
    told: [
      '4: x must be a string, a number or a list of them',
      '6: unknown key "valeu"; did you mean "value"?',
      '7: "partition" must be a whole number that is not negative',
    ],
  },
  {
    text: 'topics:\n  a: {schema: [x]}\n  b: {schema: {fil: x}}\n  c: {schema: {file: x, references: x}}\n',
    told: [
      '2: a schema must be a file name, or a mapping with one of the keys file, avro, protobuf, json',
      '3: unknown key "fil"; did you mean "file"?',
      '3: a schema must be a file name, or a mapping with one of the keys file, avro, protobuf, json',
      '4: "references" must be a mapping with one key per schema',
    ],
  },
  {
    text: 'topics: 3',
    told: ['1: "topics" must be a list of names, or a mapping with one key per topic'],
  },
])('$text is refused with its lines', ({ text, told }) => {
  const lines = told.map((line) => `topics.yaml:${line}`)
  expect(() => parse(text)).toThrow(new ClusterError(lines.join('\n')))
})

test.each(
  [
    '01234',
    '1.10',
    '1e3',
    '0x1F',
    '0o17',
    '+5',
    '-0',
    '.5',
    '1.',
    '.inf',
    '.NaN',
    '12345678901234567890.123456789',
    'True',
    'FALSE',
    'Null',
    'no',
    '1_000',
    '2026-01-02',
    '12:30',
  ].flatMap((text) => [
    [text, ''],
    [text, '%YAML 1.1\n---\n'],
  ]),
)('%s stays as typed in a key, a value and a header, after %j', (text, head) => {
  const [topic] = parse(
    `${head}topics:\n  records:\n    records:\n      - {key: ${text}, value: ${text}, headers: {h: ${text}}}\n      - ${text}\n`,
  )
  const [first, second] = topic!.records.map(({ value }) => value)
  const parts = [first!.key, first!.value, first!.headers[0]!.value, second!.value]
  expect(parts.map((bytes) => Buffer.from(bytes!).toString())).toEqual([text, text, text, text])
})

test('scalars inside a JSON value keep their digits, and null stays a tombstone', () => {
  const [topic] = parse(
    'topics: {a: {records: [{value: {zip: 01234, price: 1.10, ok: True, n: [1e3, ~]}}, {key: k, value: null}]}}',
  )
  const [json, tombstone] = topic!.records.map(({ value }) => value.value)
  expect(Buffer.from(json!).toString()).toBe(
    '{"zip":"01234","price":1.10,"ok":true,"n":[1e3,null]}',
  )
  expect(tombstone).toBeNull()
})

test('names stay as typed, in a list and in quotas', () => {
  expect(parse('topics: [007, 2024, 1.10, {name: 0x1}]').map(({ name }) => name)).toEqual([
    '007',
    '2024',
    '1.10',
    '0x1',
  ])
  const { settings } = parseTopicFile(
    'topics: []\nquotas:\n  - {user: 007, producer_byte_rate: 1e3}\n',
    'f',
  )
  expect([...settings.quotas[0]!.entity.values()]).toEqual(['007'])
})

test('a list may have mappings, counts may be quoted, and configs may be durations', () => {
  const topics = parse(
    'topics:\n  - name: orders\n    partitions: "3"\n    replicas: 2\n    config: {retention.ms: 1s}\n',
  )
  expect(topics.map(said)).toEqual([orders])
})

test('a misspelt key and a misspelt config are reported together', () => {
  expect(() => parse('topics:\n  a: {partitons: 1}\n  b: {config: {retension.ms: 5}}\n')).toThrow(
    /:2: .*partitons.*\n.*:3: .*retension\.ms/,
  )
})

const resource = (name: string, spec: string) =>
  `apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: ${name}}\nspec: ${spec}\n`

test("reads Strimzi's KafkaTopic resources, in several documents and in lists", () => {
  const text = [
    resource('orders', '{partitions: 3, replicas: 2, config: {retention.ms: 1000}}'),
    resource('audit-log', '{topicName: Audit_Log}'),
    'kind: List\nitems: [{kind: KafkaTopic, metadata: {name: listed}}]\n',
    '',
  ].join('---\n')
  expect(parse(text).map(said)).toEqual([
    orders,
    { ...usual, name: 'Audit_Log' },
    { ...usual, name: 'listed' },
  ])
})

test.each([
  [resource('b', '{partitons: 3}'), ':9: unknown key "partitons"'],
  [resource('b', '{topicName: a}'), ':9: topic a is listed twice'],
  [
    'kind: KafkaUser\n',
    ':6: only KafkaTopic resources can be applied, but this one is a KafkaUser',
  ],
  ['topics: [b]\n', ':6: only KafkaTopic resources can be applied, but this one has no kind'],
  ['kind: KafkaTopic\n', ':6: a KafkaTopic needs metadata.name'],
])('a fault in a second document has its line number (%#)', (second, message) => {
  expect(() => parse(`${resource('a', '{}')}---\n${second}`)).toThrow(message)
})

const head = 'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata:\n  name: a\n'

test.each([
  [
    `${head}spec:\n  partitions: 3\nconfig:\n  retention.ms: 1`,
    ':7: "config" belongs under "spec"',
  ],
  [`${head}spec:\npartitions: 3`, ':6: "partitions" belongs under "spec"'],
  [`${head}  spec:\n    partitions: 3`, ':5: "spec" belongs beside "metadata"'],
  [`${head}  labels:\n    spec:\n      partitions: 3`, ':6: "spec" belongs beside "metadata"'],
  [`${head}  topicName: b`, ':5: "topicName" belongs under "spec"'],
  [`${head}sepc: {partitions: 3}`, ':5: unknown key "sepc"; did you mean "spec"?'],
  [`${head}acls: []`, ':5: unknown key "acls"'],
  [`${head}items: []`, ':5: unknown key "items"'],
  [
    'kind: List\nitems:\n- kind: KafkaTopic\n  metadata: {name: a}\nspec: {partitions: 3}',
    ':5: unknown key "spec"',
  ],
  [
    'kind: List\nitems:\n- kind: KafkaTopic\n  metadata: {name: a}\n  replicas: 3',
    ':5: "replicas" belongs under',
  ],
  [
    'topics:\n  a:\n    schema:\n      subject: b\n      references: {c: c.avsc}',
    ':5: "references" belongs where b has',
  ],
  [
    'topics:\n  a:\n    schema:\n      file: a.proto\n      references: {c: {file: c.proto, message: C}}',
    ':5: "message" belongs to',
  ],
  ['topics:\n  a:\n    records:\n      - topic: news', ':4: unknown key "topic"'],
])('a key that would have no effect is refused with its line (%#)', (text, message) => {
  expect(() => parse(text)).toThrow(message)
})

test('reads what kubectl prints, with any label or annotation', () => {
  const text = `apiVersion: v1
kind: List
metadata: {resourceVersion: ""}
items:
- apiVersion: kafka.strimzi.io/v1beta2
  kind: KafkaTopic
  metadata:
    annotations: {config: a, spec: b}
    labels: {strimzi.io/cluster: c, partitions: "9"}
    creationTimestamp: "2027-01-08T09:00:00Z"
    finalizers: [strimzi.io/topic-operator]
    generation: 1
    managedFields: [{manager: kubectl}]
    name: orders
  spec: {partitions: 3, replicas: 2, config: {retention.ms: 1000}}
  status: {topicName: orders, conditions: [{type: Ready}]}
- {kind: KafkaTopic, metadata: {name: bare}}`
  expect(parse(text).map(said)).toEqual([orders, { ...usual, name: 'bare' }])
})

test('reads a seed record that was pasted from consume', () => {
  const line =
    '{"topic":"b","partition":0,"offset":7,"leaderEpoch":0,"timestamp":5,"timestampType":"CreateTime","key":null,"value":"x","headers":[]}'
  expect(parse(`topics:\n  a:\n    records:\n      - ${line}`)[0]!.records).toHaveLength(1)
})

test.each([
  'topics:\nusers: {a: X}',
  'topics:\nusers: {a: [X]}',
  'topics:\nbrokers: {a: X}',
  'topics:\ngroups: {a: {b: [X]}}',
  'topics:\nquotas: [{user: a, producer_byte_rate: X}]',
  'topics:\nquotas: [{user: X}]',
  'topics:\nacls: [{allow: "User:a", topic: b, operation: X}]',
  'topics:\nacls: [{allow: X, topic: X, operation: READ}]',
  'topics:\n  a: {config: {b: X}}',
  'topics:\n  a: {partitions: X, schema: {avro: X}}',
  'topics:\n  a: {records: [{partition: X, headers: X}]}',
  'topics:\n  - name: X',
  '---\nkind: X',
])('a mapping with the key toString in %j is a fault with its line', (text) => {
  expect(() => parse(text.replaceAll('X', '{toString: 1, valueOf: 1}'))).toThrow(
    /^topics\.yaml:2: (?!Cannot convert)/,
  )
})

const repeatLines = (count: number, format: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${format(index)}\n`).join('')

test.each(['*usual', '{ <<: *usual }'])('2,000 topics reuse one anchor as %s', (use) => {
  const topics = parse(
    `topics:\n  first: &usual { partitions: 3 }\n${repeatLines(2000, (n) => `  t${n}: ${use}`)}`,
  )
  expect(topics.filter(({ partitions }) => partitions?.value === 3)).toHaveLength(2001)
})

test.each([
  [
    'nested lists',
    `a0: &a0 [x]\n${repeatLines(40, (n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`)}`,
    /:21: the alias \*a19 exceeds the 5 million values/,
  ],
  [
    'nested merges',
    `a0: &a0 {}\n${repeatLines(40, (n) => `a${n + 1}: &a${n + 1} { <<: [*a${n}, *a${n}] }`)}`,
    /exceeds the 5 million values/,
  ],
  [
    'a long text',
    `a: &a ${'x'.repeat(100_000)}\nb: [${'*a,'.repeat(2501)}]`,
    /:2: .* 250 million characters/,
  ],
  [
    'a cycle',
    'topics:\n  a: &a { records: [{ value: *a }] }',
    /:2: the alias \*a is inside its own anchor/,
  ],
  ['a missing anchor', 'topics:\n  a: *b', /:2: the alias \*b has no anchor before it/],
])("a file whose aliases can't be expanded is refused: %s", (_, text, message) => {
  expect(() => parse(text)).toThrow(message)
})

const inValue = (members: string) => `{"topics": {"t": {"records": [{"value": {\n${members}}}]}}}`

test.each([
  ['in a value', inValue('"size": 1, // in litres\n"price": 2'), 2, '//'],
  ['without a blank', inValue('"size": 1,\n//"old": "}",\n"price": 2,'), 3, '//'],
  ['in a block', inValue('"url": "http://a/b", /* old */ "price": 2'), 2, '/*'],
  ['beside single quotes', inValue(`"size": 1, // in litres\n"unit": 'l'`), 2, '//'],
  ['among unquoted keys', inValue('size: 1, //litres\nprice: 2'), 2, '//'],
  ['before the document', '// topics\n{"topics": {"t": 1}}', 1, '//'],
  ['after the document', '{"topics": {"t": 1}}\r\n// end', 2, '//'],
  ['among the topics', '{"topics": {\n  // ours\n  "t": 1\n}}', 2, '//'],
  [
    'in JSON inside YAML',
    'topics:\n t:\n  records:\n  - value: {"a": 1, // x\n     "b": 2}',
    4,
    '//',
  ],
])('a JavaScript comment %s is refused with its line', (_, text, line, start) => {
  expect(() => parseTopicFile(text, 'f')).toThrow(`f:${line}: JSON has no ${start} comments`)
})

test.each([
  ['a JSON string', inValue('"a": "x // y /* z */"'), { a: 'x // y /* z */' }],
  ['a YAML comment', inValue('"a": 1, # see http://x\n"b": 2'), { a: 1, b: 2 }],
  ['a URL in flow style', inValue('a: http://x/y, b: 2'), { a: 'http://x/y', b: 2 }],
  ['a path in flow style', inValue('"a": //host/share,\n"b": 2'), { a: '//host/share', b: 2 }],
  ['a list of paths', inValue('a: [\n//x/a,\n//x/b\n]'), { a: ['//x/a', '//x/b'] }],
  ['block style', 'topics:\n t:\n  records:\n  - value:\n     a: //x // y', { a: '//x // y' }],
])('two slashes in %s are kept', (_, text, value) => {
  const [record] = parseTopicFile(text, 'f').topics[0]!.records
  expect(JSON.parse(record!.json).value).toEqual(value)
})

const bare = 'is a key without a value; write "name: value"'
const manifest = (metadata: string, spec: string) =>
  `kind: KafkaTopic\nmetadata: {name: t, ${metadata}}\nspec: ${spec}`

// biome-ignore format: one row per line
test.each([
  ['topics:\n  t: {config: {cleanup.policy=compact}}', `f:2: "cleanup.policy=compact" ${bare}`],
  ['topics:\n  t: {config: {retention.ms: 604,800,000}}', `f:2: "800" ${bare}`],
  ['topics:\n  t:\n    records:\n    - value: {id:1}', `f:4: "id:1" ${bare}`],
  ['topics: [{name: t, partitions}]', `f:1: "partitions" ${bare}`],
  ['topics: {topics: {partitions}}', `f:1: "partitions" ${bare}`],
  ['topics:\nquotas: [{user, producer_byte_rate: 1}]', `f:2: "user" ${bare}`],
  [manifest('', '{config: {cleanup.policy=compact}}'), `f:3: "cleanup.policy=compact" ${bare}`],
  ['topics:\n  t:\n  partitions: 3', 'f:3: "partitions" is a setting of a topic; indent it under its topic, or write "partitions: {}"'],
  ['topics:\n  t:\n  replicationFactor:', 'f:3: "replicationFactor" is a setting of a topic'],
  ['topics:\n  t:\n  min.insync.replicas: 2', 'f:3: "min.insync.replicas" is a setting of a topic'],
  ['topics:\nquotas:\n- user:\n  producer_byte_rate: 1', 'f:3: "user" is empty; give it a value, or write null for the default'],
  ['topics:\nquotas: [{user: ann, client-id: , producer_byte_rate: 1}]', 'f:2: "client-id" is empty'],
  ['topics: [a]\n---\ntopics: [b]', 'f:2: a second document begins here, but the file takes one document, with one "topics" key'],
])('%j would be misread, and is refused', (text, message) => {
  expect(() => parseTopicFile(text, 'f')).toThrow(message)
})

test.each([
  ['topics: {a, b}', 'a b'],
  ['topics:\n  users: 3\n  groups:\n  config: 2\n  records: 2', 'users groups config records'],
  ['topics: [partitions, {name: retention.ms}]', 'partitions retention.ms'],
  ['topics:\n  partitions: {}\n  retention.ms: {partitions: 1}', 'partitions retention.ms'],
  ['topics:\n  t: {config: {cleanup.policy: "compact,delete", retention.ms: }}\nquotas:', 't'],
  [`${manifest('labels: {a=b}, annotations: {c}', '')}\nstatus: {d}`, 't'],
  ['kind: KafkaTopic\nmetadata: {name: partitions}', 'partitions'],
])('%j has the topics %s', (text, names) => {
  expect(parse(text).map(({ name }) => name)).toEqual(names.split(' '))
})

test('an empty value in braces is a tombstone, and a written null is the default of a quota', () => {
  const quotas = '[{user: null, request_percentage: 1}, {client-id: ~, request_percentage: 1}]'
  const file = parseTopicFile(`topics: {t: {records: [{key: a, value: }]}}\nquotas: ${quotas}`, 'f')
  expect(file.topics[0]!.records[0]!.json).toBe('{"key":"a","value":null}')
  expect(file.settings.quotas.flatMap(({ entity }) => [...entity.values()])).toEqual([null, null])
})

test('an incomplete export is refused with a way to go on', () => {
  expect(() => parse('topics: [orders]\nmissing:\n  - {topic: orders, part: schemas}\n')).toThrow(
    'topics.yaml:2: this export is incomplete; export again, or add the parts that "missing" lists and remove that key',
  )
})
