// @module-tag slow-file
/** Saves and compares simulated output, in which the affected inputs are known by construction. */
import { describe, expect, test } from 'vitest'
import { readSnapshotPath } from '../../src/drill/field-path.ts'
import { parseRecord } from '../../src/drill/input.ts'
import { parseParts, sortMembers } from '../../src/drill/record-tree.ts'
import { Evaluator, NotRepeatable } from '../../src/drill/snapshot/evaluate.ts'
import { formatSnapshot, parseSnapshot } from '../../src/drill/snapshot/file.ts'
import { listClockNotes, listNoiseNotes } from '../../src/drill/snapshot/notes.ts'
import { compareOtherTopics, listOtherTopics } from '../../src/drill/snapshot/other-topics.ts'
import { placeInput } from '../../src/drill/snapshot/run-snapshot.ts'
import { describeStructure } from '../../src/drill/snapshot/structure.ts'
import { formatOf } from '../../src/schemas/formats.ts'
import { SeededRandom } from '../sim/random.ts'

/** Set SNAPSHOT_SEEDS for a longer search. */
const seeds = Array.from({ length: Number(process.env.SNAPSHOT_SEEDS ?? 2) }, (_, i) => i + 1)

const nowMs = 1_800_000_000_000

const orders = Array.from({ length: 60 }, (_, i) => ({
  id: `ord-${100 + i}`,
  customer: `c${i % 7}`,
  cents: 1000 + ((i * 37) % 11),
}))
type Order = (typeof orders)[number]
type Output = {
  key?: string
  value: string | Buffer | null
  headers?: [string, string][]
  partition?: number
  schema?: string
}
type Service = (order: Order, noise: () => number, at?: Moment) => Output[]
type Moment = { run: number; position: number }

const records = orders.map((order, i) =>
  parseRecord('orders', JSON.stringify({ key: order.customer, value: order }), `${i}`),
)
const inputs = placeInput(records, records, new Map([['orders', 3]]))

function evaluate(service: Service, random: SeededRandom, ignored: string[] = []) {
  const runOnce = (run: number, partitions: number[]) => {
    const outputs = partitions
      .flatMap((partition) => orders.filter((_, i) => inputs[i]!.partition === partition))
      .flatMap((order, position) => service(order, () => random.below(1e9), { run, position }))
    const trees = outputs.map(({ key, value, headers = [] }) =>
      parseParts({
        key: key === undefined ? null : Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
        headers: headers.map(([name, text]) => [name, Buffer.from(text)]),
      }),
    )
    const written = outputs.map(({ partition = 0, schema }, i) => ({
      ...sortMembers(trees[i]!),
      partition,
      structures: { ...(schema && { schema }) },
    }))
    return new Map([['invoices', written.sort((a, b) => a.partition - b.partition)]])
  }
  const patterns = ignored.map((path) => readSnapshotPath(path)!)
  return new Evaluator(inputs, [runOnce(0, [0, 1, 2]), runOnce(1, [2, 1, 0])], patterns, nowMs)
}

const save = (service: Service, random: SeededRandom) =>
  formatSnapshot({
    reads: new Map(),
    writes: new Map([['invoices', evaluate(service, random).save('invoices').saved]]),
    ignored: [],
  })

function compare(before: Service, after: Service, random: SeededRandom, ignored: string[] = []) {
  const saved = parseSnapshot(save(before, random), 'a.snap').writes.get('invoices')!
  return evaluate(after, random, ignored).compare('invoices', saved).changes
}

const json = (value: object, key?: string): Output[] => [
  { value: JSON.stringify(value), ...(key && { key }) },
]

const services: Record<string, Service> = {
  'JSON with noise': (order, noise) => json({ ...order, at: noise() }, order.customer),
  'a random key': (order, noise) => json(order, `k${noise()}`),
  'no ID': ({ customer, cents }) => json({ cents }, customer),
  'noise in an array': ({ id, cents }, noise) =>
    json({ id, lines: [1, 2].map((n) => ({ n, cents, line: `l${noise()}` })) }),
  'JSON in a string': ({ id, cents }, noise) =>
    json({ payload: JSON.stringify({ id, cents, at: noise() }) }),
  CSV: ({ id, cents }, noise) => [{ value: `${id},${noise()},${cents}` }],
  'a query string': ({ id, cents }, noise) => [{ value: `ts=${noise()}&id=${id}&n=${cents} ok` }],
  'a sentence': ({ id, cents }, noise) => [{ value: `${noise()} billed ${cents} for ${id}` }],
  'fan-out': ({ id, cents }, noise) =>
    ['net', 'tax'].flatMap((kind) => json({ id, kind, cents, at: noise() })),
  'binary values': ({ id, cents }) => [{ key: id, value: Buffer.from([255, cents % 256]) }],
  'tombstones with repeated headers': ({ id, cents }, noise) => [
    { key: id, value: null, headers: [`${cents}`, `${noise()}`].map((text) => ['h', text]) },
  ],
}

describe.each(Object.entries(services))('%s', (name, service) => {
  test.each(seeds)('the same output gives the same file and no change, seed %i', (seed) => {
    const random = new SeededRandom(seed)
    expect(save(service, random)).toBe(save(service, random))
    expect(compare(service, service, random)).toEqual([])
  })

  test.each(seeds)('exactly the affected inputs are reported, seed %i', (seed) => {
    const random = new SeededRandom(seed)
    const affected = [...new Set([1, 2, 3, 4].map(() => random.below(orders.length)))]
    const list = (changed: Service) =>
      compare(
        service,
        (order, noise) =>
          (affected.includes(orders.indexOf(order)) ? changed : service)(order, noise),
        random,
      ).flatMap(({ kind, records }) => records.map(({ origin }) => `${kind} ${origin}`))
    const expectKind = (found: string[], kind: string) =>
      expect(new Set(found)).toEqual(new Set(affected.map((index) => `${kind} ${index}`)))

    expectKind(
      list((order, noise) => service({ ...order, cents: order.cents + 20 }, noise)),
      'changed',
    )
    const dropped = list(() => [])
    // Without an ID, equal records of one key can't be told apart.
    if (name === 'no ID') return expect(dropped).toHaveLength(affected.length)
    expectKind(dropped, 'missing')
    expectKind(
      list((order, noise) => [...service(order, noise), ...service(order, noise)]),
      'extra',
    )
  })
})

test.each<[string, Service, Service, string]>([
  [
    'a varying field that disappears',
    ({ id }, noise) => json({ id, at: noise() }),
    ({ id }) => json({ id }),
    'changed $.at',
  ],
  [
    'a varying field that changes its type',
    ({ id }, noise) => json({ id, at: noise() }),
    ({ id }, noise) => json({ id, at: `${noise()}` }),
    'changed $.at',
  ],
  [
    'a stable field that now varies',
    ({ id }) => json({ id, at: 1 }),
    ({ id }, noise) => json({ id, at: noise() }),
    'varies $.at',
  ],
  [
    'another spelling of a number',
    ({ id }) => [{ value: `{"id":"${id}","n":1.0}` }],
    ({ id }) => [{ value: `{"n": 1, "id": "${id}"}` }],
    'changed $.n',
  ],
])('%s is a change', (_, before, after, expected) => {
  const changes = compare(before, after, new SeededRandom(1))
  expect(changes.map(({ kind, path, count }) => [`${kind} ${path}`, count])).toEqual([
    [expected, orders.length],
  ])
})

test.each<[string, Service]>([
  ['a random sample', (order, noise) => (noise() % 2 ? json(order) : [])],
  ['random bytes', ({ id }, noise) => [{ key: id, value: Buffer.from(`\0${noise()}`) }]],
])("%s isn't repeatable", (_, service) => {
  expect(() => save(service, new SeededRandom(1))).toThrow(NotRepeatable)
})

test("a missing record that equals the output of other inputs isn't given an input", () => {
  const service: Service = ({ customer }) => json({ status: 'billed' }, customer)
  const without: Service = (order, noise) => (order === orders[9] ? [] : service(order, noise))
  expect(compare(service, without, new SeededRandom(1))).toMatchObject([
    { kind: 'missing', records: [{ input: null, id: orders[9]!.customer }] },
  ])
})

describe('a field that varies in some records only', () => {
  const isOdd = (order: Order) => order === orders[7]
  const withField =
    (make: (order: Order, noise: () => number, at: Moment) => unknown): Service =>
    (order, noise, at) =>
      json({ id: order.id, cents: order.cents, field: make(order, noise, at!) })

  test.each<[string, Service]>([
    ['one random value among constants', withField((o, noise) => (isOdd(o) ? noise() : 30))],
    ['one random value among copies', withField((o, noise) => (isOdd(o) ? noise() : o.cents))],
    ['one copy among random values', withField((o, noise) => (isOdd(o) ? o.cents : noise()))],
    ['a constant in half of them', withField((o, noise) => (o.cents % 2 ? noise() : 30))],
    [
      'a random default from the same few values',
      withField((o, _, { run }) => (o.customer === 'c0' ? run : o.cents % 3)),
    ],
    ['a member that appears once', withField((o, _, { run }) => (isOdd(o) && run) || undefined)],
    ['a type that differs once', withField((o, _, { run }) => (isOdd(o) && run ? null : o.cents))],
    [
      'an array of another length, with noise in every element',
      withField((o, noise, { run }) =>
        (isOdd(o) && run ? [1] : [1, 2]).map((n) => ({ n, line: noise() })),
      ),
    ],
    [
      'a fixed member in a map with random keys',
      withField((o, noise) => ({ [`k${noise()}`]: 1, total: orders.indexOf(o) })),
    ],
    [
      'records without an ID',
      (o, noise) => json({ status: 'billed', field: isOdd(o) ? noise() : o.cents % 2 }),
    ],
  ])("isn't saved until the user ignores it: %s", (_, service) => {
    const saveIgnoring = (paths: string[]) =>
      evaluate(service, new SeededRandom(1), paths).save('invoices').report
    expect(() => saveIgnoring([])).toThrow(NotRepeatable)
    expect(() => saveIgnoring([])).toThrow(/^\$\.field in invoices .* --ignore '\$\.field'$/)
    expect(saveIgnoring(['$.field'])).toMatchObject({ ignored: ['$.field'], varying: [] })
  })

  test('the refusal names every such field, quoted for the shell', () => {
    const service: Service = (o, noise) =>
      json({ id: o.id, at: noise(), a: isOdd(o) ? noise() : 1, "b's": isOdd(o) ? noise() : 1 })
    expect(() => save(service, new SeededRandom(1))).toThrow(
      `$.a in invoices varies, but 59 of its 60 values are the same in both runs, and a change to those would go unnoticed. Make it repeatable, or leave it out of all records with --ignore '$.a' --ignore '$["b'\\''s"]'`,
    )
  })

  test.each<[string, Service]>([
    ['a coin toss', withField((_, noise) => noise() % 2 === 0)],
    ['a die', withField((_, noise) => noise() % 6)],
    ['one of a hundred values', withField((_, noise) => noise() % 100)],
    ['a member that appears at random', withField((_, noise) => noise() % 2 || undefined)],
    [
      'a clock that ticks during the second run',
      withField((_, __, { run, position }) => (run === 1 && position > 20 ? 1001 : 1000)),
    ],
    [
      'a counter that gives a third of the records the same number',
      withField((o, _, { run }) => {
        const index = orders.indexOf(o)
        return `INV-${run === 1 && index % 3 > 0 ? index + (index % 3 === 1 ? 1 : -1) : index}`
      }),
    ],
    ...[
      (n: number) => `INV-${n}/2026`,
      (n: number) => n * 10,
      (n: number) => n.toString(16),
      (n: number) => Math.floor(n / 10),
    ].map((format): [string, Service] => [
      `a counter such as ${format(26)}`,
      withField((o, _, { run }) => {
        // Three equal partitions in opposite orders: the middle one keeps its positions.
        const index = orders.indexOf(o)
        return format(run === 0 ? index : index + 40 - 40 * Math.floor(index / 20))
      }),
    ]),
    ['a map with random keys', withField((_, noise) => ({ [`k${noise()}`]: 1 }))],
  ])('is noise if chance explains the rest, in 20 of 20 runs: %s', (_, service) => {
    const random = new SeededRandom(1)
    for (let run = 0; run < 20; run++) expect(compare(service, service, random)).toEqual([])
  })

  test.each<[string, Service, string[]]>([
    ['still varies', withField((_, noise) => noise()), []],
    ['is now constant', withField(() => 1), ['now 60 of its 60 values are the same']],
    ['now varies once', withField((o, noise) => (isOdd(o) ? noise() : 1)), ['now 59 of its 60']],
  ])('the notes of a comparison in which a hidden field %s', (_, service, expected) => {
    const noise = [{ pattern: ['value', 'field'], type: 'number' as const }]
    const fields = evaluate(service, new SeededRandom(1)).findPartlyStable('invoices', noise)
    expect(listNoiseNotes('invoices', fields)).toEqual(
      expected.map((text) => expect.stringContaining(text)),
    )
  })
})

describe('what both runs agree on', () => {
  const isHit = (order: Order) => orders.indexOf(order) % 10 === 0
  const shuffle = <T>(items: T[], noise: () => number) =>
    items
      .map((item) => ({ item, rank: noise() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item)
  /** `make` gives the old version of a service, or the changed one. */
  type Make = (isChanged: boolean) => Service
  const withField =
    (make: (isChanged: boolean, order: Order, noise: () => number) => unknown): Make =>
    (isChanged) =>
    (order, noise) =>
      json({ id: order.id, field: make(isChanged, order, noise) }, order.customer)
  const millis = (noise: () => number) => nowMs + noise()

  const planted: [name: string, path: string, count: number, make: Make][] = [
    [
      'a member of a shuffled array',
      '$.field',
      6,
      withField((isChanged, o, noise) =>
        shuffle(['a', 'b', 'c', 'd', isChanged && isHit(o) ? 'x' : 'e'], noise),
      ),
    ],
    [
      'the only member of an array that is shuffled in other records',
      '$.field',
      6,
      withField((isChanged, o, noise) =>
        isHit(o) ? [isChanged ? 'X' : 'x'] : shuffle([o.id, o.customer, `${o.cents}`], noise),
      ),
    ],
    [
      'a shuffled array of objects with random IDs',
      '$.field',
      6,
      withField((isChanged, o, noise) =>
        shuffle([1, 2, isChanged && isHit(o) ? 4 : 3], noise).map((n) => ({ id: noise(), n })),
      ),
    ],
    [
      'the unit of a timestamp',
      '$.field',
      60,
      withField((isChanged, _, noise) => Math.floor(millis(noise) / (isChanged ? 1000 : 1))),
    ],
    [
      'a timestamp that becomes empty',
      '$.field',
      6,
      withField((isChanged, o, noise) =>
        isChanged && isHit(o) ? '' : new Date(millis(noise)).toISOString(),
      ),
    ],
    [
      'an amount next to a random ID',
      '$.field',
      6,
      withField(
        (isChanged, o, noise) => `You owe ${o.cents + +(isChanged && isHit(o))} at /pay/${noise()}`,
      ),
    ],
    [
      'a word next to an ISO time',
      '$.field',
      60,
      withField(
        (isChanged, _, noise) =>
          `Payment ${isChanged ? 'declined' : 'approved'} at ${new Date(millis(noise)).toISOString()}`,
      ),
    ],
    [
      'the prefix of a UUID',
      '$.field',
      60,
      withField(
        (isChanged, _, noise) =>
          `${isChanged ? 'txn' : 'pay'}_0a1b2c3d-0000-4000-8000-${`${noise()}`.padStart(12, 'f')}`,
      ),
    ],
    [
      "a key's partition",
      'partition',
      9,
      (isChanged) => (o) =>
        json(o, o.customer).map((record) => ({
          ...record,
          partition: +(isChanged && o.customer === 'c0'),
        })),
    ],
    [
      "the order of a key's records",
      'order',
      12,
      (isChanged) => (o) =>
        (isChanged && isHit(o) ? ['PAID', 'PENDING'] : ['PENDING', 'PAID']).flatMap((status) =>
          json({ id: o.id, status }, o.id),
        ),
    ],
    [
      "a schema's structure",
      'schema',
      60,
      (isChanged) => (o) => [{ ...json(o)[0]!, schema: isChanged ? '"long"' : '"int"' }],
    ],
  ]

  test.each(planted)('%s is a change at %s, unless it is ignored', (_, path, count, make) => {
    const random = new SeededRandom(1)
    expect(compare(make(false), make(true), random)).toMatchObject([
      { kind: 'changed', path, count },
    ])
    expect(compare(make(false), make(true), random, [path])).toEqual([])
    expect(save(make(false), random)).toBe(save(make(false), random))
  })

  test.each<[string, Service]>([
    ...planted.map(([name, , , make]): [string, Service] => [name, make(false)]),
    ['random partitions', (o, noise) => [{ ...json(o, o.id)[0]!, partition: noise() % 3 }]],
    [
      'a random order',
      (o, noise) => shuffle([1, 2], noise).flatMap((n) => json({ id: o.id, n }, o.id)),
    ],
    ['one key for all input partitions', (o) => json({ cents: o.cents }, 'all')],
    ['a random word', withField((_, __, noise) => `${'ab'[noise() % 2]} ${noise()} ok`)(false)],
  ])('an unchanged service shows no difference: %s', (_, service) => {
    for (const seed of seeds) expect(compare(service, service, new SeededRandom(seed))).toEqual([])
  })

  test.each<[string, (time: Date, id: number) => string]>([
    ['an HTTP date', (time) => time.toUTCString()],
    [
      'a weekday next to an ISO time',
      (time) => `${time.toUTCString().slice(0, 4)} ${time.toISOString()}`,
    ],
    ['a date next to a random ID', (time, id) => `${id} sent ${time.toISOString().slice(0, 10)}`],
  ])('%s is unchanged in another month', (_, format) => {
    const at = (start: number) =>
      withField((_, __, noise) => format(new Date(start + (noise() % 1e7)), noise()))(false)
    expect(
      compare(at(Date.UTC(2026, 0, 1)), at(Date.UTC(2027, 4, 9)), new SeededRandom(1)),
    ).toEqual([])
  })

  test.each([
    ['absent from the same records', ['$.field'], undefined, (order: Order) => isHit(order)],
    ['absent at random', [], undefined, (_: Order, chance: number) => chance % 2 === 0],
    ['null at random', [], null, (_: Order, chance: number) => chance % 2 === 0],
  ])('a new unit of a time that is %s is reported at %j', (_, paths, absent, isPresent) => {
    const inUnit = (unitMs: number) =>
      withField((_, order, noise) =>
        isPresent(order, noise()) ? Math.floor(millis(noise) / unitMs) : absent,
      )(false)
    const changes = compare(inUnit(1), inUnit(1000), new SeededRandom(1))
    expect(changes.map(({ path }) => path)).toEqual(paths)
  })

  test("a monotonic clock isn't taken for an epoch", () => {
    const at = (uptimeSeconds: number) =>
      withField((_, __, noise) => uptimeSeconds * 1e9 + noise())(false)
    expect(compare(at(3000), at(5000), new SeededRandom(1))).toEqual([])
  })

  test("records whose keys differ in an ignored member aren't taken for one key's", () => {
    const service: Service = (o) => [
      { ...json({ ok: true }, JSON.stringify({ id: o.id }))[0]!, partition: o.cents % 3 },
    ]
    const moved: Service = (o, noise) => [{ ...service(o, noise)[0]!, partition: 0 }]
    expect(compare(service, moved, new SeededRandom(1), ['key.id'])).toEqual([])
  })

  test("the report names what the runs don't agree on", () => {
    const service: Service = (o, noise) => [
      { ...json({ id: o.id, tags: shuffle([1, 2, 3], noise) }, o.id)[0]!, partition: noise() % 3 },
    ]
    expect(evaluate(service, new SeededRandom(1)).save('invoices').report.uncompared).toEqual([
      'the order in $.tags',
      "the records' partition",
    ])
  })

  test.each([
    ['a new topic', ['', ''], ['a.b', 'a.b'], [], ['a.b']],
    ['a topic that is gone', ['a.b', 'a.b'], ['', ''], [], ['a.b']],
    ['a topic that only one run wrote', ['a.b', ''], ['', ''], [], []],
    ['an ignored topic', ['old', 'old'], ['a.b', 'a.b'], ['topic.a.b'], ['old']],
    ['all topics ignored', ['old', 'old'], ['a.b', 'a.b'], ['topic'], []],
  ])('the set of topics: %s', (_, before, after, ignored, expected) => {
    const list = ([one, other]: string[]) =>
      listOtherTopics([new Map([[one!, []]]), new Map([[other!, []]])], [''])
    const patterns = ignored.map((path) => readSnapshotPath(path)!)
    const reports = compareOtherTopics(list(before), list(after), patterns)
    expect(reports.map(({ topic }) => topic)).toEqual(expected)
  })

  const avro = (field: string) => `{"type":"record","name":"A","fields":[{"name":"n",${field}}]}`
  const proto = (fields: string) => `syntax = "proto3"; message A { ${fields} }`
  test.each([
    ['AVRO', avro('"type":"int"'), avro('"type":"long"'), false],
    ['AVRO', avro('"type":"int"'), avro('"doc":"a","default":1,"type":"int"'), true],
    ['PROTOBUF', proto('int32 a = 1; int32 b = 2;'), proto('int32 a = 2; int32 b = 1;'), false],
    ['PROTOBUF', proto('int32 a = 1; int32 b = 2;'), proto('int32 b=2; /* a */ int32 a=1;'), true],
    ['JSON', '{"properties":{"title":{}}}', '{"properties":{}}', false],
    ['JSON', '{"properties":{"a":{"title":"A"}}}', '{"properties":{"a":{}}}', true],
  ] as const)('the structures of %s %s and %s are equal: %s', (type, one, other, isEqual) => {
    const [a, b] = [one, other].map((text) => describeStructure(formatOf(type).parse(text)))
    expect(a === b).toBe(isEqual)
  })
})

test("a date that isn't in the input gets a note", () => {
  const service: Service = ({ id }) => json({ id, due: '2027-01-27' })
  const { saved } = evaluate(service, new SeededRandom(1)).save('invoices')
  const list = (given: typeof inputs) =>
    listClockNotes('invoices', saved, '2026-12-28T12:00:00.000Z', given)
  expect(list(inputs)).toEqual([expect.stringMatching(/isn't in the input.*--ignore '\$\.due'/)])
  expect(list([{ ...inputs[0]!, tree: saved.records[0]!.tree }])).toEqual([])
})

describe('the file', () => {
  const text = save(services.CSV!, new SeededRandom(1))

  test('may have CRLF line endings and blank lines', () => {
    expect(formatSnapshot(parseSnapshot(text.replaceAll('\n', '\r\n\r\n'), 'a.snap'))).toBe(text)
  })

  test.each([
    [text.slice(0, -10), 'line 61 is damaged'],
    [text.replace(/.*\n$/, ''), 'should have 60 records of invoices, but has 59'],
    [text.replace('"version":1', '"version":2'), 'has format version 2'],
    [`<<<<<<< HEAD\n${text}`, 'has a merge conflict'],
  ])("is refused if it can't be trusted: %#", (damaged, message) => {
    expect(() => parseSnapshot(damaged, 'a.snap')).toThrow(message)
  })
})
