/** Each case that Confluent's registry and Apache Avro have answered. */
import { describe, expect, test } from 'vitest'
import { parseAvro } from '../../../src/schemas/avro/avro.ts'
import { compileReader, sourceOf } from '../../../src/schemas/avro/decode.ts'
import { encodeValue } from '../../../src/schemas/avro/encode.ts'
import {
  type CompatibilityLevel,
  compatibilityLevels,
  findIncompatibility,
} from '../../../src/schemas/compatibility.ts'
import { DataError, type Difference, SchemaError } from '../../../src/schemas/format.ts'
import { schemaGuid } from '../../../src/schemas/guid.ts'
import { parseJson } from '../../../src/schemas/json-value.ts'
import { referenceJson } from '../../support/vectors.ts'

const cases = <T>(file: string): T[] => referenceJson(`schema-registry/${file}.json`)
const avroCases = <T>(file: string): T[] =>
  cases<T & { type: string }>(file).filter(({ type }) => type === 'AVRO')

interface TextCase {
  name: string
  schema: string
  references?: { name: string; subject: string; schema: string }[]
  canonical: string
  guid: string
  normalized: string
  normalizedGuid: string
  'format=resolved'?: string
  error?: string
}

describe('the texts of a schema', () => {
  test.each(avroCases<TextCase>('canonical'))('$name', (given) => {
    const references = (given.references ?? []).map(({ name, schema }) => ({ name, text: schema }))
    const parse = () => parseAvro(given.schema, { references, isNew: true })
    if (given.error !== undefined) {
      expect(parse).toThrow(SchemaError)
      return
    }
    const schema = parse()
    expect(schema.canonical).toBe(given.canonical)
    expect(schema.normalized).toBe(given.normalized)
    expect(schema.formatted('resolved')).toBe(given['format=resolved'] ?? schema.canonical)
    const versions = (given.references ?? []).map((each) => ({ ...each, version: 1 }))
    expect(schemaGuid({ canonical: schema.canonical, references: versions })).toBe(given.guid)
    expect(schemaGuid({ canonical: schema.normalized, references: versions })).toBe(
      given.normalizedGuid,
    )
  })
})

interface Reason {
  type: string
  location: string
  message: string
}

interface PairCase {
  name: string
  old: string
  new: string
  BACKWARD: boolean
  FORWARD: boolean
  backwardMessages?: string[]
  forwardMessages?: string[]
  backwardReasons?: Reason[]
  forwardReasons?: Reason[]
}

const reasonOf = ({ kind, path, message }: Difference): Reason => ({
  type: kind,
  location: path,
  message: /additionalInfo:'(.*)'}$/.exec(message)![1]!,
})

describe('the compatibility of two schemas', () => {
  test.each(cases<PairCase>('compatibility-avro'))('$name', (given) => {
    const old = parseAvro(given.old)
    const schema = parseAvro(given.new)
    const backward = schema.differencesFrom(old, { reader: 'new' })
    const forward = old.differencesFrom(schema, { reader: 'old' })
    expect(backward.map(reasonOf)).toEqual(given.backwardReasons ?? [])
    expect(forward.map(reasonOf)).toEqual(given.forwardReasons ?? [])
    expect([backward.length === 0, forward.length === 0]).toEqual([given.BACKWARD, given.FORWARD])
    if (given.backwardMessages !== undefined) {
      expect(backward.map(({ message }) => message)).toEqual(given.backwardMessages)
    }
    if (given.forwardMessages !== undefined) {
      expect(forward.map(({ message }) => message)).toEqual(given.forwardMessages)
    }
  })
})

interface RandomCase {
  name: string
  schema: string
  isNew: boolean
  error?: string
  canonical?: string
  normalized?: string
  old?: string
  reasons?: string[]
}

describe('random schemas', () => {
  test.each(cases<RandomCase>('avro-schemas'))('$name', (given) => {
    const { isNew } = given
    if (given.error !== undefined) {
      expect(() => parseAvro(given.schema, { isNew })).toThrow(SchemaError)
      return
    }
    const schema = parseAvro(given.schema, { isNew })
    expect(schema.canonical).toBe(given.canonical)
    if (given.normalized !== undefined) expect(schema.normalized).toBe(given.normalized)
    if (given.old === undefined) return
    const differences = schema.differencesFrom(parseAvro(given.old, { isNew }), { reader: 'new' })
    const reasons = differences.map(reasonOf)
    expect(reasons.map(({ type, location, message }) => `${type} ${location} ${message}`)).toEqual(
      given.reasons,
    )
  })
})

interface HistoryCase {
  name: string
  old: string[]
  new: string
  verdicts: { [level in CompatibilityLevel]: boolean }
  messages?: { [level in CompatibilityLevel]?: string[] }
}

describe('the compatibility with earlier versions', () => {
  test.each(avroCases<HistoryCase>('compatibility-histories'))('$name', (given) => {
    const earlier = given.old.map((text) => ({ schema: parseAvro(text) }))
    for (const level of compatibilityLevels) {
      const found = findIncompatibility(level, parseAvro(given.new), earlier)
      expect(found === undefined, level).toBe(given.verdicts[level])
      expect(found?.messages, level).toEqual(given.messages?.[level])
    }
  })
})

interface DataCase {
  name: string
  schema: string
  json: string
  hex?: string
  error?: string
}

/** Java 17 writes some doubles with a digit more than they need. */
const shortest = (json: string): string =>
  json.replace(/-?\d+\.\d+(E-?\d+)?/g, (number) => String(Number(number)))

describe('the binary form of a value', () => {
  // One case has no data: Java cannot make any for an empty union.
  const data = cases<DataCase>('avro-data').filter(({ json }) => json !== undefined)

  test.each(data.filter(({ hex }) => hex === undefined))('$name refuses $json', (given) => {
    const encode = () => parseAvro(given.schema).codec.encode(given.json, 'standard')
    expect(encode).toThrow(DataError)
  })

  test.each(data.filter(({ hex }) => hex !== undefined))('$name: $json', (given) => {
    const { root } = parseAvro(given.schema)
    const bytes = Buffer.from(given.hex!, 'hex')
    const json = compileReader(root, 'standard')(sourceOf(bytes))
    expect(shortest(json)).toBe(shortest(given.json))
    expect(encodeValue(root, parseJson(given.json), 'standard').toString('hex')).toBe(given.hex)

    const plain = compileReader(root, 'plain')
    const again = encodeValue(root, parseJson(plain(sourceOf(bytes))), 'plain')
    expect(again.toString('hex'), 'after a round trip through plain JSON').toBe(given.hex)
  })
})
