import { expect, test } from 'vitest'
import { createTypedFormatter } from '../../../src/registry/client/typed-cells.ts'
import { jsonSchema } from '../../../src/schemas/json/json-schema.ts'

const types = { id: 'integer', zip: 'string', quantity: 'number', paid: 'boolean', a: 'number' }
const names = Object.keys(types)
const properties = Object.fromEntries(Object.entries(types).map(([name, type]) => [name, { type }]))
const { codec } = jsonSchema.parse(
  JSON.stringify({ type: 'object', properties, required: names }),
  {
    references: [],
  },
)
const good = ['1', '007', '2.5', 'true', '3']

/** The columns that the encoder's message names. */
function listBlamed(json: string): string[] {
  try {
    codec.encode(json, 'plain')
    return []
  } catch (error) {
    return names.filter((name) => new RegExp(`(^|; )${name}:`).test((error as Error).message))
  }
}

test.each([['id'], ['quantity'], ['paid'], ['a'], ['id', 'a']])(
  'a JSON Schema only blames the bad cells of a row: %s %s',
  (...bad) => {
    const format = createTypedFormatter(names, codec, undefined)
    const cells = names.map((name, index) => (bad.includes(name) ? 'n/a' : good[index]!))
    expect(listBlamed(format(cells))).toEqual(bad)
    expect(format(good)).toBe('{"id":1,"zip":"007","quantity":2.5,"paid":true,"a":3}')
  },
)
