import { describe, expect, test } from 'vitest'
import { DataError, SchemaError } from '../../../src/schemas/format.ts'
import { protobuf } from '../../../src/schemas/protobuf/protobuf.ts'

const proto3 = 'syntax = "proto3"; '

/** Gives each M another number. */
function numbered(): () => string {
  let count = 0
  return () => `M${count++}`
}

describe('a new schema is refused', () => {
  const inM = (fields: string) => `${proto3}message M { ${fields} }`

  test.each([
    ['with 10 MB of text', `${proto3}message M {}`.padEnd(10_000_000), 'larger than'],
    ['with messages 10,000 deep', `${proto3}${'message M {'.repeat(10_000)}`, 'levels of nesting'],
    ['with lists 10,000 deep', `${proto3}option a = ${'['.repeat(10_000)}`, 'levels of nesting'],
    [
      'with 100,000 messages',
      `${proto3}${'message M {}'.repeat(100_000)}`.replace(/M/g, numbered()),
      'more than 30000 declarations',
    ],
    ['with a word of 1 MB', 'a'.repeat(1_000_000), 'unexpected label: aaa'],
    ['that ends in a string', 'syntax = "proto3', 'unterminated string'],
    ['that ends in a comment', `${proto3}/* `, 'unterminated comment'],
    ['that ends in a message', `${proto3}message M {`, ':1:31: unexpected end of file'],
    ['with a number above 32 bits', inM('int32 a = 4294967297;'), 'expected an integer'],
    ['with the number 0', inM('int32 a = 0;'), 'positive integers'],
    ['with a name twice', inM('int32 a = 1; int32 a = 2;'), '"a" is already defined in "M"'],
    ['with an empty enum', inM('enum E {}'), 'at least one value'],
    ['with a type that it does not import', inM('google.type.Date d = 1;'), 'import is missing'],
    ['with a map of maps', inM('map<string, map<string, int32>> a = 1;'), "expected '>'"],
    ['with a message as the key of a map', inM('map<M, int32> a = 1;'), 'map key must be'],
    ['with an option that has no such value', `${proto3}option optimize_for = X;`, 'OptimizeMode'],
  ])('%s', (_, text, reason) => {
    const parse = () => protobuf.parse(text, { isNew: true })
    expect(parse).toThrow(SchemaError)
    expect(parse).toThrow(reason)
    expect(parse).toThrow(expect.objectContaining({ message: expect.stringMatching(/^.{1,400}$/) }))
  })

  test('whose references import each other', () => {
    const references = [
      { name: 'a.proto', text: `${proto3}import "b.proto"; message A { B b = 1; }` },
      { name: 'b.proto', text: `${proto3}import "a.proto"; message B { A a = 1; }` },
    ]
    const text = `${proto3}import "a.proto"; message M { A a = 1; }`
    expect(() => protobuf.parse(text, { references, isNew: true })).toThrow(
      'The import of a.proto leads back to it: a.proto → b.proto → a.proto',
    )
    expect(protobuf.parse(text, { references }).codec.decode(Buffer.of(0), 'plain')).toBe('{}')
  })

  test('and compared in a moment, however often its files import each other', () => {
    const references = (last: string) =>
      Array.from({ length: 30 }, (_, index) => {
        const next = `M${index + 1}`
        const fields = index === 29 ? `${last} x = 1;` : `${next} a = 1; ${next} b = 2;`
        const text = `${proto3}import "${index + 1}.proto"; message M${index} { ${fields} }`
        return { name: `${index}.proto`, text }
      })
    const text = `${proto3}import "0.proto"; message M { M0 a = 1; }`
    const old = protobuf.parse(text, { references: references('int32') })
    const schema = protobuf.parse(text, { references: references('string') })
    const differences = schema.differencesFrom(old, { reader: 'new' })
    expect(differences[0]).toMatchObject({ kind: 'FIELD_SCALAR_KIND_CHANGED', path: '#/M29/1' })
    expect(differences.at(-1)).toMatchObject({
      path: '#/M/1',
      advice: 'Field a (1) of M holds the message M0, whose own changes do not fit.',
    })
  })
})

describe('a record is refused', () => {
  const fields = Array.from({ length: 10_000 }, (_, index) => `int32 f${index} = ${index + 1};`)
  const { codec } = protobuf.parse(
    `${proto3}message M { M m = 1; string s = 2; int64 i = 3; repeated Wide w = 4; }
    message Wide { ${fields.join('')} }`,
  )

  test.each([
    ['without indexes, in unknown fields', '7801', 'a message that the schema does not have'],
    ['of a message that is not there', '0204', 'a message that the schema does not have'],
    ['with 2 billion message indexes', 'feffffff0f00', 'a message that the schema does not have'],
    ['with a length of 2 GB', '0012ffffffff07', 's: a value of 2147483647 bytes, but only 0'],
    ['with a number that does not end', `0018${'ff'.repeat(20)}`, 'i: a number has more than 10'],
    ['with the field 0', '000000', 'no field has the number 0'],
    ['with an unknown wire type', '0017', 'wire type 7'],
    ['with a string that is not UTF-8', '001202c328', 's: a string is not UTF-8'],
    ['with groups 100,000 deep', `00${'7b'.repeat(100_000)}`, 'more than 100 levels'],
    ['with more fields than bytes', `00${'2200'.repeat(100_000)}`, 'w: more than 5000000 fields'],
  ])('%s', (_, hex, reason) => {
    const decode = () => codec.decode(Buffer.from(hex, 'hex'), 'plain')
    expect(decode).toThrow(DataError)
    expect(decode).toThrow(reason)
  })

  test('cut at any byte', () => {
    const whole = codec.encode('{"m":{"s":"text","i":"9007199254740993","m":{"i":1}}}', 'plain')!
    for (let length = 2; length < whole.length; length++) {
      expect(() => codec.decode(whole.subarray(0, length), 'plain'), `${length}`).toThrow(DataError)
    }
  })
})

describe('JSON is refused', () => {
  const { codec } = protobuf.parse(`${proto3}message M {
    int32 i = 1; uint64 u = 2; bytes b = 3; E e = 4; repeated M m = 5; map<int32, bool> k = 6;
    oneof o { string x = 7; string y = 8; } float f = 9; enum E { A = 0; B = 1; } }`)

  test.each([
    ['{"i":', 'line 1, column 6: expected a JSON value, found the end'],
    ['[]', 'expected an object, got an array'],
    ['{"z":1}', 'z: M has no such field'],
    ['{"i":2147483648}', 'i: expected an int32, which ends at 2147483647, got 2147483648'],
    ['{"i":1.5}', 'i: expected an int32, got 1.5'],
    ['{"u":-1}', 'u: expected a uint64, which ends at 18446744073709551615, got -1'],
    ['{"b":"ä"}', 'b: expected base64, got "ä"'],
    ['{"e":"C"}', 'e: expected a value of the enum M.E: A, B, got "C"'],
    ['{"m":[{},{"i":"x"}]}', 'm[1].i: expected an int32, got "x"'],
    ['{"k":{"a":true}}', 'k.a: expected an int32, got "a"'],
    ['{"x":"","y":""}', 'y: only one field of o can be set, and x is'],
    ['{"f":1e39}', 'f: expected a float, got 1e39'],
  ])('%s', (json, reason) => {
    const encode = () => codec.encode(json, 'plain')
    expect(encode).toThrow(DataError)
    expect(encode).toThrow(expect.objectContaining({ message: reason }))
  })

  test.each([
    ['{"z":1}', 'Cannot find field: z in message M'],
    ['{"i":2147483648}', 'Not an int32 value: 2147483648'],
    ['{"u":"-1"}', 'Out of range uint64 value: "-1"'],
    ['{"e":"C"}', 'Invalid enum value: C for enum type: M.E'],
    ['{"m":{}}', 'Expect an array but found: {}'],
  ])('%s, with the reason of Java for scripts', (json, reason) => {
    expect(() => codec.encode(json, 'standard')).toThrow(expect.objectContaining({ reason }))
  })

  test('with messages 900 deep', () => {
    const json = `${'{"m":['.repeat(450)}${']}'.repeat(450)}`
    expect(() => codec.encode(json, 'plain')).toThrow('more than 100 levels of messages')
  })
})
