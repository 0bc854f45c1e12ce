/** Saves and compares simulated output, in which the affected inputs are known by construction. */
import { describe, expect, test } from 'vitest'
import { parsePathOption } from '../../src/drill/field-path.ts'
import { parseRecord } from '../../src/drill/input.ts'
import { parseParts, sortMembers } from '../../src/drill/record-tree.ts'
import { Evaluator, NotRepeatable } from '../../src/drill/snapshot/evaluate.ts'
import { formatSnapshot, parseSnapshot } from '../../src/drill/snapshot/file.ts'
import { listNoiseNotes } from '../../src/drill/snapshot/notes.ts'
import { placeInput } from '../../src/drill/snapshot/run-snapshot.ts'
import { SeededRandom } from '../sim/random.ts'

/** Set SNAPSHOT_SEEDS for a longer search. */
const seeds = Array.from({ length: Number(process.env.SNAPSHOT_SEEDS ?? 2) }, (_, i) => i + 1)

const orders = Array.from({ length: 60 }, (_, i) => ({
  id: `ord-${100 + i}`,
  customer: `c${i % 7}`,
  cents: 1000 + ((i * 37) % 11),
}))
type Order = (typeof orders)[number]
type Output = { key?: string; value: string | Buffer | null; headers?: [string, string][] }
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
    return new Map([['invoices', trees.map(sortMembers)]])
  }
  const patterns = ignored.map((path) => parsePathOption('--ignore', path))
  return new Evaluator(inputs, [runOnce(0, [0, 1, 2]), runOnce(1, [2, 1, 0])], patterns)
}

const save = (service: Service, random: SeededRandom) =>
  formatSnapshot({
    reads: new Map(),
    writes: new Map([['invoices', evaluate(service, random).save('invoices').saved]]),
    ignored: [],
  })

function compare(before: Service, after: Service, random: SeededRandom) {
  const saved = parseSnapshot(save(before, random), 'a.snap').writes.get('invoices')!
  return evaluate(after, random).compare('invoices', saved).changes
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
