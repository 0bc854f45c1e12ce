/** Canonical data isn't encoded again after decoding, so the encoder judges that claim. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseAvro } from '../../../src/schemas/avro/avro.ts'
import { DataError } from '../../../src/schemas/format.ts'

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more })
const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
})
const types = [
  ...['int', 'long', 'float', 'double', 'boolean', 'string', 'bytes'],
  ...[logical('int', 'date'), logical('int', 'time-millis'), logical('long', 'time-micros')],
  ...[logical('long', 'timestamp-millis'), logical('long', 'local-timestamp-nanos')],
  logical('bytes', 'decimal', { precision: 4, scale: 1 }),
  { type: 'enum', name: 'E', symbols: ['A', 'B'] },
  { type: 'fixed', name: 'F', size: 2 },
  { type: 'array', items: 'int' },
  { type: 'map', values: 'boolean' },
  record('Inner', { Inner: 'int' }),
]
const schemas = [...types, ...types.map((type) => ['null', type]), ['long', 'int', 'double']]

const byte = fc.oneof(fc.constantFrom(0, 0, 1, 2, 2, 4, 0x80, 0xff), fc.nat(255))
const data = fc.oneof(
  fc.array(byte, { maxLength: 10, size: 'max' }),
  fc
    .tuple(fc.array(fc.integer({ min: 0x80, max: 0xff }), { maxLength: 9 }), byte)
    .map((parts) => parts.flat()),
  fc.constantFrom([4, 0, 1, 0, 0, 0], [2, 2, 2, 4, 0], [1, 2, 2, 0]),
)

test('data that the decoder calls canonical is what the encoder gives', () => {
  const samples = fc.sample(data, { seed: 102, numRuns: 600 })
  const counts = { canonical: 0, different: 0 }
  for (const type of schemas) {
    const { codec } = parseAvro(JSON.stringify(record('R', { v: type })))
    const attempt = <T>(work: () => T) => {
      try {
        return work()
      } catch (error) {
        if (error instanceof DataError) return null
        throw error
      }
    }
    for (const sample of samples) {
      const bytes = Buffer.from(Array.isArray(type) ? [2, ...sample] : sample)
      const json = attempt(() => codec.decode(bytes, 'plain'))
      if (json === null) continue
      const isCanonical = codec.isCanonical!(bytes)
      const again = attempt(() => codec.encode(json, 'plain'))
      if (isCanonical) expect(again, `${JSON.stringify(type)}: ${json}`).toEqual(bytes)
      if (isCanonical) counts.canonical++
      else if (again === null || !bytes.equals(again)) counts.different++
    }
  }
  expect(counts.canonical).toBeGreaterThan(1000)
  expect(counts.different).toBeGreaterThan(200)
})
