/**
 * Spells the numbers and strings of a schema in the ways that protoc allows. Each spelling must
 * give the schema that protoc reads, or a warning that it doesn't.
 */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { protobuf } from '../../../src/schemas/protobuf/protobuf.ts'
import { listProtocDifferences } from '../../../src/schemas/protobuf/syntax/parse-file.ts'

/** `plain` is a spelling of the same value that every parser reads alike. */
type Literal = { readonly spelt: string; readonly plain: string }

const pad = (number: number, radix: number, size: number) =>
  number.toString(radix).padStart(size, '0')

const integers = fc
  .integer({ min: 1, max: 20 })
  .chain((number) =>
    fc
      .constantFrom(
        `${number}`,
        `0x${pad(number, 16, 1)}`,
        `0X${pad(number, 16, 3).toUpperCase()}`,
        `0${pad(number, 8, 1)}`,
        `00${pad(number, 8, 1)}`,
      )
      .map((spelt): Literal => ({ spelt, plain: `${number}` })),
  )

const escapeBytes = (text: string, format: (byte: number) => string) =>
  [...Buffer.from(text)].map(format).join('')
const asOctal = (text: string) => escapeBytes(text, (byte) => `\\${pad(byte, 8, 3)}`)
const namedEscapes: Record<string, string> = { '\t': '\\t', '?': '\\?', '\\': '\\\\' }
const asItself = (text: string) => text.replaceAll('\\', '\\\\')

const characters = fc.constantFrom(...'Au0?\t\\é€😀').chain((character) => {
  const code = character.codePointAt(0)!
  const spellings = fc.oneof(
    { weight: 3, arbitrary: fc.constant(asItself(character)) },
    fc.constantFrom(
      namedEscapes[character] ?? character,
      asOctal(character),
      escapeBytes(character, (byte) => `\\x${pad(byte, 16, 2)}`),
      code > 0xffff ? `\\U${pad(code, 16, 8)}` : `\\u${pad(code, 16, 4)}`,
    ),
  )
  return spellings.map((spelt) => ({ spelt, character }))
})

/** Adjacent strings are one, and either kind of quote will do. */
const strings = (spellPlainly: (text: string) => string) =>
  fc
    .array(
      fc.tuple(fc.constantFrom('"', "'"), fc.array(characters, { minLength: 1, maxLength: 2 })),
      {
        minLength: 1,
        maxLength: 2,
      },
    )
    .map((parts): Literal => {
      const text = parts.flatMap(([, all]) => all.map(({ character }) => character)).join('')
      const quoted = parts.map(
        ([quote, all]) => quote + all.map(({ spelt }) => spelt).join('') + quote,
      )
      return { spelt: quoted.join(' '), plain: `"${spellPlainly(text)}"` }
    })

const places: [string, fc.Arbitrary<Literal>][] = [
  ['optional int32 a = @;', integers],
  ['optional group G = @ {}', integers],
  ['enum E { A = @; }', integers],
  ['reserved @;', integers],
  ['extensions @ to 30;', integers],
  ['optional int32 a = 1 [default = @];', integers],
  ['optional int32 a = 1 [json_name = @];', strings(asItself)],
  ['optional string a = 1 [default = @];', strings(asItself)],
  ['optional bytes a = 1 [default = @];', strings(asOctal)],
]

/** What the schema means. A default keeps its spelling in the text, so a record has to show it. */
function read(text: string): string {
  const { canonical, codec } = protobuf.parse(text)
  return text.includes('int32 a = 1 [default') ? codec.decode(Buffer.of(0), 'standard') : canonical
}

test.each(places)(
  'each spelling in "%s" is read as protoc does, or warned about',
  (place, literals) => {
    const outcomes = new Set<boolean>()
    const property = fc.property(literals, ({ spelt, plain }) => {
      const [text, plainText] = [spelt, plain].map(
        (literal) => `syntax = "proto2";\nmessage M { ${place.replace('@', () => literal)} }`,
      ) as [string, string]
      const isSame = read(text) === read(plainText)
      outcomes.add(isSame)
      expect(listProtocDifferences(plainText)).toEqual([])
      if (isSame) expect(listProtocDifferences(text), text).toEqual([])
      else expect(listProtocDifferences(text)[0], text).toMatch(/^2: Jackdaw .*, but protoc /)
    })
    fc.assert(property, { seed: 1, numRuns: 100 })
    expect(outcomes.size).toBe(2)
  },
)

test.each([
  ['010', 10, 'read 010 as 10, but protoc reads it as octal 8.'],
  ['09', 9, 'read 09 as 9, but protoc rejects it.'],
])("the field number %s is %i, as in Confluent's registry", (literal, number, warning) => {
  const text = `syntax = "proto3"; message M { int32 a = ${literal}; }`
  const data = protobuf.parse(text).codec.encode('{"a":1}', 'plain')
  expect([...data!]).toEqual([0, number * 8, 1])
  expect(listProtocDifferences(text)).toEqual([expect.stringContaining(warning)])
})

test('the warning after the fifth says that there are more', () => {
  const fields = [10, 11, 12, 13, 14, 15, 16].map((number) => `int32 f${number} = 0${number};`)
  const warnings = listProtocDifferences(`syntax = "proto3"; message M {\n${fields.join('\n')} }`)
  expect(warnings.slice(5)).toEqual([expect.stringMatching(/^7: More literals differ/)])
})
