import fc from 'fast-check'
import { expect, test } from 'vitest'
import { recordFilter } from '../../../src/inspect/messages/filter.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { revealCharacters } from '../../../src/record-json/json-escapes.ts'

const characters = [...'auöÖ<"\\/\n\u001b\u202e日😀']
/** Each character with whether a JSON writer has escaped it. */
const spellings = fc.array(fc.tuple(fc.constantFrom(...characters), fc.boolean()), { minLength: 1 })

function writeJson(spelling: readonly (readonly [string, boolean])[]): string {
  const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
  const parts = spelling.map(([character, isEscaped]) =>
    isEscaped
      ? character.split('').map(escapeUnit).join('')
      : JSON.stringify(character).slice(1, -1),
  )
  return `["${parts.join('')}"]`
}

function isFound(text: string, json: string): boolean {
  const batch = encodeBatch({ baseOffset: 0n, baseTimestamp: 0n }, [
    { key: null, value: Buffer.from(json) },
  ])
  const cursor = new RecordCursor()
  cursor.open(batch, 0)
  cursor.next()
  const filter = recordFilter({ text }, { now: 0 })!
  const record = { topic: 't', partition: 0, leaderEpoch: 0, cursor }
  return filter.mayMatch(batch, 0, batch.length) && filter.matches(record) === true
}

test('a search finds any part of a JSON string, however its characters are escaped', () => {
  const property = fc.property(spellings, fc.nat(), (spelling, from) => {
    const text = spelling
      .slice(from % spelling.length)
      .map(([character]) => character)
      .join('')
    expect(isFound(text, writeJson(spelling))).toBe(true)
    expect(isFound(`${text}z`, writeJson(spelling))).toBe(false)
  })
  fc.assert(property, { seed: 1 })
})

test('revealing characters keeps the meaning of JSON and reveals no control character', () => {
  const property = fc.property(spellings, (spelling) => {
    const json = writeJson(spelling.map(([character]) => [character, true]))
    const revealed = revealCharacters(json)
    expect(JSON.parse(revealed)).toEqual(JSON.parse(json))
    expect(revealed).not.toMatch(/\p{C}|\\u00f6|\\ud83d/u)
  })
  fc.assert(property, { seed: 1 })
})
