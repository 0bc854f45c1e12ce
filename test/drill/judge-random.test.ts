import { describe, expect, test } from 'vitest'
import { judge } from '../../src/drill/judge/judge.ts'
import { recordName } from '../../src/drill/judge/recording.ts'
import { SeededRandom } from '../sim/random.ts'
import { type Order, type Script, type Service, Simulation } from './simulated-service.ts'

/** Set JUDGE_SEEDS for a longer search. */
const seedCount = Number(process.env.JUDGE_SEEDS ?? 2)

const json = (key: string | null, value: object) => [{ key, value: JSON.stringify(value) }]
const text = (key: string | null, value: string) => [{ key, value }]
const smallIds = { makeId: (index: number) => `${index + 1}` }
const withoutKeys = { encode: (order: Order) => ({ key: null, value: JSON.stringify(order) }) }
const withoutIds = { encode: ({ customer, amount }: Order) => json(customer, { amount })[0]! }

const printTable = (rows: readonly string[]) => [
  ' serial | id | amount | created',
  `--------+${'-'.repeat(rows.length % 7)}----+--------+--------`,
  ...rows.map((row, i) => ` ${i + 1} | ${row}`),
  `(${rows.length} rows)`,
]

/**
 * What the output can reveal. `order`: everything. `record`: which record is lost, but keys don't
 * tie records together. `count`: only that something is missing or surplus.
 */
type Reveals = 'order' | 'record' | 'count'

const services: [string, Reveals, Service][] = [
  ['copies its input', 'order', { process: (_, { record }) => [record] }],
  [
    'filters',
    'order',
    { process: (order) => (order.amount > 5 ? json(order.customer, order) : []) },
  ],
  [
    'fans out, with a counter and a date',
    'order',
    {
      process: ({ id, customer, amount }, { counter, now }) =>
        Array.from({ length: amount / 5 }, (_, line) =>
          json(customer, { id, n: 9 * counter + line, line, day: now.toISOString().slice(0, 10) }),
        ).flat(),
    },
  ],
  [
    'merges keys',
    'order',
    { process: (order) => json(order.customer < 'c3' ? 'eu' : 'us', order) },
  ],
  ['uses the ID as the key', 'record', { process: ({ id, amount }) => json(id, { amount }) }],
  ['uses a random key', 'record', { process: (order, { uuid }) => json(uuid, order) }],
  [
    'uses a counter as the key',
    'record',
    { process: (order, { counter }) => json(`${counter}`, order) },
  ],
  ['has no keys', 'record', { ...withoutKeys, process: (order) => json(null, order) }],
  ...[4, 10, 16, 19, 24].map((length): [string, Reveals, Service] => [
    `adds a random ID and ${length} characters of the time`,
    'order',
    {
      process: (order, { now, uuid }) =>
        json(order.customer, { uuid, at: now.toISOString().slice(0, length), order }),
    },
  ]),
  [
    'has 64-bit IDs that are equal as doubles',
    'order',
    {
      makeId: (index) => `${2n ** 62n + BigInt(index)}`,
      encode: ({ id, customer }) => ({ key: customer, value: `{"id":${id}}` }),
      process: ({ id, customer }) => text(customer, `{"order":${id}}`),
    },
  ],
  [
    'has small IDs, and a counter in the same range',
    'order',
    {
      ...smallIds,
      process: ({ id, customer }, { counter }) => json(customer, { id: counter, order: id }),
    },
  ],
  [
    'has small IDs, and adds the offset',
    'order',
    {
      ...smallIds,
      process: ({ id, customer }, { record }) => json(customer, { at: record.offset, order: id }),
    },
  ],
  [
    'writes the ID and a running total',
    'order',
    {
      process: ({ id, customer, amount }, { add }) =>
        json(customer, { id, total: add(customer, amount) }),
    },
  ],
  [
    'writes plain text',
    'order',
    {
      encode: ({ id, customer }) => ({ key: customer, value: `order ${id}` }),
      process: ({ id, customer }, { now, counter }) =>
        text(customer, `${now.toUTCString()} invoice #${counter} for order=${id}`),
    },
  ],
  [
    'writes CSV',
    'order',
    {
      ...smallIds,
      encode: ({ id, customer, amount }) => ({ key: customer, value: `${id},${amount}` }),
      process: ({ id, customer, amount }, { uuid }) =>
        text(customer, `${uuid},${id},${amount * 1.2}`),
    },
  ],
  [
    'fills a table that psql prints',
    'record',
    {
      ...smallIds,
      process: ({ id, amount }, { now }) => text(null, `${id} | ${amount} | ${now.toISOString()}`),
      print: printTable,
    },
  ],
  [
    'fills a table that is only counted',
    'count',
    {
      process: ({ id }) => text(null, id),
      print: (rows) => [' count', '-------', `  ${rows.length}`, '(1 row)'],
    },
  ],
  [
    'gets identical inputs',
    'count',
    {
      ...withoutIds,
      process: ({ customer, amount }, { now }) =>
        json(customer, { amount, day: now.toDateString() }),
    },
  ],
  ['writes only random values', 'count', { process: (_, { uuid }) => text(null, uuid) }],
  [
    'writes only a running total',
    'count',
    {
      process: ({ customer, amount }, { add }) => json(customer, { total: add(customer, amount) }),
    },
  ],
  [
    'writes only a balance that rises and falls',
    'count',
    {
      process: ({ customer, amount }, { add }) =>
        json(customer, { balance: add(customer, amount - 12) }),
    },
  ],
  [
    'counts by key, in the range of its small IDs',
    'count',
    { ...smallIds, process: ({ customer }, { add }) => text(customer, `${add(customer, 1)}`) },
  ],
  [
    'numbers its invoices, in the range of its small IDs',
    'count',
    {
      ...smallIds,
      process: ({ customer, amount }, { counter }) =>
        json(customer, { id: `INV-${counter}`, amount }),
    },
  ],
  [
    'writes only a counter, without keys',
    'count',
    { ...smallIds, ...withoutKeys, process: (_, { counter }) => json(null, { n: counter }) },
  ],
  [
    'counts in daily windows',
    'count',
    {
      process: ({ customer }, { add, now }) =>
        text(`${customer}@${now.getUTCDate()}`, `${add(customer, 1)}`),
    },
  ],
]

describe.each(services)('a service that %s', (_name, reveals, service) => {
  const cases = Array.from({ length: seedCount }, (_, i) => {
    // Each service starts at another seed, so that a few seeds cover all combinations.
    const seed = i + services.findIndex((row) => row[2] === service)
    const hasAudit = seed % 3 === 0
    let simulation: Simulation | undefined
    const simulate = () =>
      (simulation ??= new Simulation(service, seed, { hasAudit, isRepeatable: seed % 2 === 0 }))
    const drill = (script: Script) => {
      const recording = simulate().run({ hasAudit, ...script })
      return { recording, ...judge(simulate().baseline, recording) }
    }
    /** An input record that has output, as has a later one of its customer. */
    const pickVictim = () => {
      const orders = simulate().orders.map((order, index) => ({ ...order, index }))
      const billed = orders.filter(({ amount }) => amount > 5)
      const followed = billed.filter(({ customer, index }) =>
        billed.some((later) => later.customer === customer && later.index > index),
      )
      return new SeededRandom(seed).pick(followed).index
    }
    return { seed, drill, pickVictim }
  })

  test('is never accused if it delivers at least once', () => {
    for (const { seed, drill } of cases) {
      const scripts: Script[] = [
        { crashes: 0.02 },
        { crashes: 0.15, hasBadRecord: true },
        { deadLetters: 0.05 },
        { retries: 0.05 },
        { crashes: 0.05, deadLetters: 0.05, retries: 0.05, hasBadRecord: true },
      ]
      for (const [i, script] of scripts.entries()) {
        const letterFormat = (['copy', 'envelope', 'base64'] as const)[(seed + i) % 3]!
        const { findings } = drill({ ...script, letterFormat })
        const accusations = findings.filter(({ problem }) => problem !== 'duplicated')
        const summaries = accusations.map(({ summary }) => summary)
        expect(summaries, JSON.stringify({ seed, letterFormat, ...script })).toEqual([])
      }
    }
  })

  test('has no findings at all if it delivers exactly once', () => {
    for (const { seed, drill } of cases) {
      expect(drill({ hasBadRecord: true }).findings, `seed ${seed}`).toEqual([])
    }
  })

  const bugs = [
    ['drop', 'lost'],
    ['stall', 'stuck'],
    ['duplicate', 'duplicated'],
    ...(reveals === 'order' ? [['swap', 'reordered'] as const] : []),
  ] as const

  test.each(bugs)('is caught at a %s', (bug, problem) => {
    for (const { seed, drill, pickVictim } of cases) {
      const victim = pickVictim()
      // With IDs, the replays after crashes must not hide the bug.
      const crashes = reveals !== 'count' && bug !== 'duplicate' && seed % 4 < 2 ? 0.05 : 0
      const { recording, findings, subject } = drill({ [bug]: victim, crashes })
      const name = recordName(recording.sent.find(({ index }) => index === victim)!)
      const context = `seed ${seed}, ${name}: ${findings.map(({ summary }) => summary).join('; ')}`
      expect(findings[0]?.problem, context).toBe(problem)
      if (reveals !== 'count') expect(subject?.index, context).toBe(victim)
    }
  })
})
