import fc from 'fast-check'
import { expect, test } from 'vitest'
import { cutLines, findUnbalancedLine } from '../../src/protocol/batch/engine/engine.ts'
import { findJsonEnd, skipBlanks } from '../../src/record-json/json-syntax.ts'
import { isJson } from '../../src/record-json/json-text.ts'
import { nearlyJson } from './nearly-json.ts'

test('findJsonEnd accepts exactly what JSON.parse accepts', () => {
  const property = fc.property(nearlyJson, (text) => {
    const bytes = Buffer.from(text)
    const end = findJsonEnd(bytes, 0, bytes.length)
    expect(end >= 0 && skipBlanks(bytes, end, bytes.length) === bytes.length).toBe(isJson(text))
  })
  fc.assert(property, { seed: 1, numRuns: 3000 })
})

test('the engine passes a line of JSON, but no part of one and not two', () => {
  const isPassed = (line: string) =>
    findUnbalancedLine(cutLines(Buffer.from(`${line}\n`), 0), 0) === 1
  const tricky = fc.string({ unit: fc.constantFrom(...'\\"{}[]a'), maxLength: 40 })
  const property = fc.property(
    fc.array(fc.oneof(tricky, fc.array(tricky))),
    fc.nat(),
    (data, cut) => {
      const line = JSON.stringify({ data })
      expect(isPassed(line)).toBe(true)
      expect(isPassed(line + line)).toBe(false)
      expect(isPassed(line.slice(0, 1 + (cut % (line.length - 1))))).toBe(false)
    },
  )
  fc.assert(property, { seed: 1, numRuns: 1000 })
})
