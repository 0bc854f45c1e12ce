/** Compares conditions with jq. Each difference must be one that the reference lists. */
import { execFileSync } from 'node:child_process'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { recordFilter } from '../../src/inspect/messages/filter.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { which } from '../support/project.ts'

const numbers = [0, 7, 2.5, -3, 1200, 2026]
const texts = [
  '0.0',
  '7',
  '007',
  '1200.00',
  '1.10',
  '1e2',
  'debug',
  '서울',
  '2026-11-25',
  'true',
  '',
]
const scalars = [...numbers, ...texts, null, true, false]
const names = ['level', 'größe', '도시', '@type']

const scalar = fc.constantFrom<unknown>(...scalars)
const members = Object.fromEntries(names.map((name) => [name, scalar]))
const records = fc.sample(
  fc.record(
    { ...members, user: fc.option(fc.record(members, { requiredKeys: [] })) },
    { requiredKeys: [] },
  ),
  { seed: 1, numRuns: 150 },
) as Record<string, unknown>[]

/** Every other record escapes its non-ASCII characters, as many JSON writers do. */
const values = records.map((record, index) =>
  JSON.stringify(record).replaceAll(/[^ -~]/g, (character) =>
    index % 2 === 0 ? character : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  ),
)

const comparisons = fc.sample(
  fc.record({
    path: fc.constantFrom(...names.flatMap((name) => [[name], ['user', name]])),
    operator: fc.constantFrom('==', '==', '!=', '!=', '<', '<=', '>', '>='),
    wanted: fc.constantFrom<unknown>(null, null, ...scalars),
  }),
  { seed: 1, numRuns: 400 },
)

const isNumeric = (value: unknown) => value !== '' && /^-?\d[\d.e]*$/.test(String(value))

/** The table "Differences from jq" in docs/reference/conditions.md. */
const differences: Record<string, (value: unknown, wanted: unknown, orders: boolean) => boolean> = {
  'equal by text': (value, wanted, orders) =>
    !orders && typeof value !== typeof wanted && String(value) === String(wanted),
  'numeric string': (value, wanted, orders) =>
    !orders &&
    isNumeric(value) &&
    isNumeric(wanted) &&
    typeof value !== typeof wanted &&
    Number(value) === Number(wanted),
  'numeric strings are ordered as numbers': (value, wanted, orders) =>
    orders &&
    isNumeric(value) &&
    isNumeric(wanted) &&
    [value, wanted].some((side) => typeof side === 'string'),
  'a time has no order with words': (value, wanted, orders) =>
    orders && wanted === '2026-11-25' && typeof value === 'string' && !/\d/.test(value),
  'types have no order': (value, wanted, orders) =>
    orders && (value === null || wanted === null || typeof value !== typeof wanted),
}

function filterRecords(condition: string, usesPrefilter: boolean): boolean[] {
  const filter = recordFilter({ where: [condition] }, { now: 0 })!
  return values.map((value) => {
    const batch = encodeBatch({}, [{ key: null, value: Buffer.from(value) }])
    const cursor = new RecordCursor().open(batch)
    cursor.next()
    if (usesPrefilter && !filter.mayMatch(batch, 0, batch.length)) return false
    return filter.matches({ topic: 't', partition: 0, leaderEpoch: 0, cursor }) === true
  })
}

const toCondition = ({ path, operator, wanted }: (typeof comparisons)[number]) =>
  `$.${path.join('.')} ${operator} ${JSON.stringify(wanted)}`

test.skipIf(which('jq') === null)('a condition only differs from jq as documented', () => {
  const filters = comparisons.map(
    ({ path, operator, wanted }) =>
      `map(${path.map((name) => `."${name}"`).join('')} ${operator} ${JSON.stringify(wanted)})`,
  )
  const output = execFileSync('jq', ['-cs', filters.join(',')], { input: values.join('\n') })
  const answers = output.toString().trim().split('\n')
  const unexplained = new Set<string>()
  const seen = new Set<string>()
  for (const [index, comparison] of comparisons.entries()) {
    const { path, operator, wanted } = comparison
    const expected: boolean[] = JSON.parse(answers[index]!)
    for (const [at, isMatch] of filterRecords(toCondition(comparison), false).entries()) {
      if (isMatch === expected[at]) continue
      const value =
        path.reduce<unknown>((parent, name) => Object(parent)[name], records[at]) ?? null
      const orders = /[<>]/.test(operator)
      const [name] = Object.entries(differences).find(([, is]) => is(value, wanted, orders)) ?? []
      if (name === undefined) unexplained.add(`${toCondition(comparison)} on ${value}`)
      else seen.add(name)
    }
  }
  expect([...unexplained]).toEqual([])
  expect([...seen].sort()).toEqual(Object.keys(differences).sort())
})

test("a search's prefilter drops no record that meets the condition", () => {
  for (const condition of comparisons.map(toCondition)) {
    expect(filterRecords(condition, true), condition).toEqual(filterRecords(condition, false))
  }
})
