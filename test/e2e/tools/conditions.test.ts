/** `consume` and `find` match the records that an independent evaluator of the condition picks. */

import fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { runProgram } from '../../../src/cli/program/program.ts'
import { tool } from '../../../src/cli/tools/console-consumer/console-consumer.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { systemClock } from '../../../src/host/clock.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { runsAll } from '../../support/level.ts'
import { newSession, type Session } from '../session.ts'

const texts = ['ann', 'bob', 'rock and roll', "it's", 'a or key=bob', ':)', '/pay', 'Köln', 'null']
const numbers = [0, 7, 100, 250, 500, 1200, -3, 2.5]
const maybe = <T>(values: T[]) => fc.constantFrom<T | undefined>(undefined, ...values)

const records = fc.sample(
  fc.record({
    key: maybe(texts),
    trace: maybe([...texts, '250']),
    body: fc.record({
      status: maybe([...numbers, 'n/a', '250', null]),
      user: fc.record({ name: maybe(texts) }),
      tags: fc.array(fc.constantFrom(...texts), { maxLength: 2 }),
    }),
  }),
  { seed: 1, numRuns: 60 },
)
type Sample = (typeof records)[number]

/** The spellings of each field, and its value in a record. Undefined if the record lacks it. */
const fields: [string[], (record: Sample, offset: number) => unknown][] = [
  [['key'], ({ key }) => key ?? null],
  [['header.trace', 'headers.trace'], ({ trace }) => trace],
  [['$.status', '$["status"]', "$['status']"], ({ body }) => body.status],
  [['$.user.name', '$.user["name"]'], ({ body }) => body.user.name],
  [['$.tags[0]', '$.tags.0'], ({ body }) => body.tags[0]],
  [['$.tags.length'], ({ body }) => body.tags.length],
]

const spellings = {
  equals: ['=', '==', '==='],
  differs: ['!=', '<>', '!=='],
  contains: ['~', '=~'],
  lacks: ['!~'],
  '<': ['<'],
  '<=': ['<='],
  '>': ['>'],
  '>=': ['>='],
  and: [' and ', ' AND ', ' && ', '&&'],
  or: [' or ', '  Or ', ' || ', '||'],
}

interface Printed {
  text: string
  holds: (record: Sample, offset: number) => boolean
  isOr?: boolean
}

/** Works on the generated values, and never sees the text of a condition. */
function evaluate(
  operator: string,
  value: unknown,
  wanted: string | number,
  isQuoted: boolean,
  isPath: boolean,
) {
  if (
    value === undefined &&
    isPath &&
    wanted === 'null' &&
    !isQuoted &&
    /equals|differs/.test(operator)
  )
    return operator === 'equals'
  if (operator === 'equals') return value !== undefined && String(value) === String(wanted)
  if (operator === 'differs') return value === undefined || String(value) !== String(wanted)
  const isPresent = value !== undefined && value !== null
  if (operator === 'contains') return isPresent && String(value).includes(String(wanted))
  if (operator === 'lacks') return !isPresent || !String(value).includes(String(wanted))
  if (!isPresent) return false
  const [isNumber, wantsNumber] = [!Number.isNaN(Number(value)), typeof wanted === 'number']
  if (isNumber !== wantsNumber && !(isQuoted && typeof value === 'string')) return false
  const [a, b] = isNumber && wantsNumber ? [Number(value), wanted] : [String(value), String(wanted)]
  return { '<': a < b, '<=': a <= b, '>': a > b, '>=': a >= b }[operator]!
}

const comparison = fc
  .record({
    field: fc.constantFrom(...fields),
    operator: fc.constantFrom('equals', ...Object.keys(spellings).slice(0, 8)),
    wanted: fc.constantFrom<string | number>(...texts, ...numbers),
    quote: fc.constantFrom('', '"', "'"),
    blank: fc.constantFrom('', ' '),
    choice: fc.nat(5),
  })
  .map(({ field: [names, read], operator, wanted, quote, blank, choice }): Printed => {
    const signs = spellings[operator as keyof typeof spellings]
    const isPattern = operator === 'contains' || operator === 'lacks'
    const source = isPattern ? String(wanted).replaceAll(/[.)]/g, '\\$&') : String(wanted)
    const mark = quote === '' && /key=|:\)/.test(source) ? '"' : quote
    const value = mark + (mark === "'" ? source.replaceAll("'", "''") : source) + mark
    return {
      text: [names[choice % names.length], signs[choice % signs.length], value].join(blank),
      holds: (record, offset) =>
        evaluate(operator, read(record, offset), wanted, mark !== '', names[0]!.startsWith('$')),
    }
  })

const existence = fc.constantFrom(...fields.slice(1)).map(
  ([[name], read]): Printed => ({
    text: name!,
    holds: (record, offset) => (read(record, offset) ?? null) !== null,
  }),
)

function generateCondition(depth: number): fc.Arbitrary<Printed> {
  const leaf = fc.oneof({ arbitrary: comparison, weight: 6 }, { arbitrary: existence, weight: 1 })
  if (depth === 0) return leaf
  const part = fc.tuple(generateCondition(depth - 1), fc.constantFrom('', '', '(', '( '))
  const joined = fc
    .tuple(fc.boolean(), fc.nat(3), fc.array(part, { minLength: 2, maxLength: 3 }))
    .map(([isOr, choice, parts]): Printed => {
      const print = ([{ text, isOr: isInnerOr }, opening]: [Printed, string]) =>
        opening !== '' || (isInnerOr && !isOr)
          ? `${opening || '('}${text}${opening.slice(1)})`
          : text
      return {
        isOr,
        text: parts.map(print).join(spellings[isOr ? 'or' : 'and'][choice]),
        holds: (record, offset) =>
          parts[isOr ? 'some' : 'every'](([{ holds }]) => holds(record, offset)),
      }
    })
  return fc.oneof({ arbitrary: leaf, weight: 1 }, { arbitrary: joined, weight: 2 })
}

let session: Session
let address: string

beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start --no-registry && topics --create --topic t --partitions 1')
  address = (await session.status()).brokers[0]!.address!
  const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
  const producer = new Producer(cluster, {})
  const topic = await producer.topic('t')
  for (const { key, trace, body } of records) {
    const headers = trace === undefined ? [] : [{ key: 'trace', value: Buffer.from(trace) }]
    const value = Buffer.from(JSON.stringify(body))
    topic.append(Date.now(), key === undefined ? null : Buffer.from(key), value, headers, 0)
    // With a batch for each record, a wrong prefilter can't hide behind the record's neighbours.
    await producer.flush()
  }
  cluster.close()
})

afterAll(() => session.end())

async function readOffsets(run: typeof runProgram, words: string[]): Promise<number[]> {
  const argv = [...words, '--output', 'jsonl', '--bootstrap-server', address]
  const machine = { ...scriptedMachine({ argv, env: session.env }), clock: systemClock }
  const code = await run(machine)
  const lines = machine.out().split('\n').slice(0, -1)
  if (code !== 0) expect(machine.err(), words.join(' ')).not.toMatch(/takes|needs|lacks|Invalid/)
  return lines.map((line) => JSON.parse(line).offset)
}

test('consume and find match the same records as the evaluator, in every spelling', async () => {
  const numRuns = runsAll ? 1000 : 100
  let selective = 0
  const property = fc.asyncProperty(generateCondition(2), async ({ text, holds }) => {
    const expected = records.flatMap((record, offset) => (holds(record, offset) ? [offset] : []))
    if (expected.length > 0 && expected.length < records.length) selective++
    const [consumed, found] = await Promise.all([
      readOffsets(tool.run, ['--topic', 't', '--to', 'end', '--where', text]),
      readOffsets(runProgram, ['find', 't', '--oldest', '--limit', '100', '--where', text]),
    ])
    expect({ consumed, found }, text).toEqual({ consumed: expected, found: expected })
  })
  await fc.assert(property, { seed: 1, numRuns })
  expect(selective).toBeGreaterThan(numRuns / 3)
})
