/** The engine's scanner finds the same JSON fields as a parser does. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { FieldPath, findField } from '../../src/protocol/batch/engine/engine.ts'
import { takeKeyField } from '../../src/record-input/key-field.ts'
import { packedParts, RecordPacker } from '../../src/record-input/packed-records.ts'
import { joinPieces } from '../../src/record-input/pieces.ts'
import { readPart } from '../../src/record-input/stages.ts'
import { valueParts } from '../../src/record-input/value-parts.ts'
import type { RecordView } from '../../src/record-json/record-view.ts'
import { compileComparison } from '../../src/record-json/where.ts'
import { compileParsedField } from '../../src/record-json/where-fields.ts'
import type { Comparison } from '../../src/record-json/where-syntax.ts'

const name = fc.constantFrom(
  '"a"',
  '"a"',
  '"a"',
  '"b"',
  '"0"',
  '"a.a"',
  '"é"',
  '"length"',
  '"\\u0061"',
)
const scalar = fc.constantFrom(
  ...[
    '1',
    '-0.50',
    '1e400',
    '9007199254740993',
    'null',
    'true',
    '""',
    '"x"',
    '"é\\n"',
    '"\\ud800"',
  ],
)
const blank = fc.constantFrom('', '', '', ' ', '\n')
const { json } = fc.letrec<{ json: string; value: string }>((tie) => ({
  value: fc
    .tuple(blank, fc.oneof({ maxDepth: 3 }, scalar, tie('json')), blank)
    .map((parts) => parts.join('')),
  json: fc.oneof(
    fc.array(tie('value'), { maxLength: 2 }).map((values) => `[${values}]`),
    ...[1, 3].map((maxLength) =>
      fc
        .array(fc.tuple(blank, name, tie('value')), { minLength: maxLength > 1 ? 1 : 0, maxLength })
        .map(
          (members) =>
            `{${members.map(([space, key, value]) => `${space}${key}${space}:${value}`)}}`,
        ),
    ),
  ),
}))
const damaged = fc
  .tuple(json, fc.nat(), fc.constantFrom(...',:"}]x\xff', ''))
  .map(([text, at, sign]) => {
    const bytes = Buffer.from(text)
    const cut = at % bytes.length
    return Buffer.concat([
      bytes.subarray(0, cut),
      Buffer.from(sign, 'latin1'),
      bytes.subarray(cut + 1),
    ])
  })
const intact = fc.oneof(json, json, json, scalar).map((text) => Buffer.from(text))
const values = fc.sample(fc.oneof(intact, intact, damaged), { seed: 102, numRuns: 1500 })
const paths = [['a'], ['b'], ['a', 'a'], ['a', '0'], ['1'], ['00'], ['é'], ['a', 'length'], []]

test.each(paths.map((steps) => [steps]))('--where reads the path %j', (steps) => {
  const field = `$${steps.map((step) => `["${step}"]`).join('')}`
  const { read } = compileComparison({ field } as Comparison, field, { now: 0, name: '--where' })
  const parse = compileParsedField(steps)
  const show = (found: ReturnType<typeof read>) =>
    found.map((value) => (typeof value === 'object' && value !== null ? [value.text()] : value))
  const isMissing = compileComparison(
    { field, operator: '=', wanted: 'null' } as Comparison,
    field,
    { now: 0, name: '' },
  ).isMetBy
  let scannedCount = 0
  // The values share a batch, so the engine has loaded most of them with an earlier one.
  const [bytes, batch] = [Buffer.concat(values), {}]
  let valueEnd = 0
  for (const value of values) {
    const valueStart = valueEnd
    valueEnd += value.length
    const record = { cursor: { bytes, batch, valueStart, valueEnd } } as unknown as RecordView
    const [scanned, parsed] = [read(record), parse(record)]
    expect([show(scanned), isMissing(scanned)], `${value}`).toEqual([
      show(parsed),
      isMissing(parsed),
    ])
    const search = findField(record.cursor, new FieldPath(steps), { start: 0, end: 0 })
    if (search !== 'unusual') scannedCount++
  }
  expect(scannedCount).toBeGreaterThan(values.length / 2)
})

test.each(['a', 'a.a', '$.a[0]', '1'])('--key-field %s gives the same keys and faults', (field) => {
  const stage = takeKeyField(field)
  const packer = new RecordPacker()
  const take = (taken: Parameters<typeof stage>[0]) => {
    const { slices, fault } = stage(taken, Int32Array.of(1))
    return fault ? String(fault) : (readPart(slices, 0, 'key')?.toString('latin1') ?? null)
  }
  for (const bytes of values) {
    // Packed records are outside the engine's memory, so JavaScript reads them.
    packer.add({ key: null, value: bytes }, 1)
    const parsed = take(packedParts.take(packer.take()))
    expect(take(valueParts.take(joinPieces([{ bytes, line: 1 }]))), `${bytes}`).toEqual(parsed)
  }
})
