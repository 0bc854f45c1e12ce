import { expect, test } from 'vitest'
import { type Evidence, judgeId, type Verdict } from '../../../src/operations/copy/id-rules.ts'
import { SchemaCatalog, willMove } from '../../../src/operations/copy/schema-catalog.ts'

const declared: Evidence = {
  ...{ part: 'value', choice: null, hasSubject: true, candidates: 1 },
  ...{ conflicts: true, hasMisfit: false, areNumbers: false },
}
const undeclared = { hasSubject: false }

// biome-ignore format: one row per line
test.each<[string, Partial<Evidence>, Verdict]>([
  ['a value with a subject', {}, 'translate'],
  ['an ID that means the same in the target', { conflicts: false, hasMisfit: true }, 'keep'],
  ["a value that isn't valid for its schema", { hasMisfit: true }, 'misfit'],
  ['an ID that the source has deleted for good', { candidates: 0, conflicts: false }, 'missing'],
  ['an ID of several contexts', { candidates: 2 }, 'ambiguous'],
  ['a key with a subject', { part: 'key' }, 'key'],
  ['a key on request', { part: 'key', choice: 'translate' }, 'translate'],
  ['a value of another subject strategy', undeclared, 'undeclared'],
  ['the same value on request', { ...undeclared, choice: 'translate' }, 'translate'],
  ['bytes that the user wants to keep', { choice: 'keep', candidates: 0 }, 'keep'],
  ['longs of which only some decode', { ...undeclared, areNumbers: true, hasMisfit: true }, 'plain'],
  ['eight bytes that all decode', { ...undeclared, areNumbers: true }, 'undeclared'],
  ['an ID that only the target has', { ...undeclared, candidates: 0 }, 'foreign'],
  ['numbers that start like an ID of the target', { ...undeclared, candidates: 0, areNumbers: true }, 'plain'],
  ['an ID that no registry has', { ...undeclared, candidates: 0, conflicts: false }, 'plain'],
])('%s: %j is judged %s', (_, evidence, verdict) => {
  expect(judgeId({ ...declared, ...evidence })).toBe(verdict)
})

/** `orders-value=1=long` is the schema "long" with ID 1. */
const parseCatalog = (text: string) =>
  new SchemaCatalog(
    (text.match(/\S+/g) ?? []).map((word) => {
      const [subject, id, schema] = word.split('=') as [string, string, string]
      return { subject, id: Number(id), schema, version: 1, schemaType: 'AVRO', references: [] }
    }),
  )

test.each([
  ['an empty target', 'a=1=long', '', false],
  ['the same schema under another subject', 'a=1=long', 'b=1=long', false],
  ['another schema with the ID', 'a=1=long', 'b=1=int', true],
  ['a subject that exists', 'a=1=long', 'a=7=int', true],
  ['a sibling version whose ID is taken', 'a=1=long a=2=double', 'b=2=int', true],
  ['the ID in another context', ':.c:a=1=long', 'b=1=int', false],
  ['the ID in the same context', ':.c:a=1=long', ':.c:b=1=int', true],
])('with %s, %s copied into "%s" gets a new ID: %s', (_, from, to, moves) => {
  const [source, target] = [parseCatalog(from), parseCatalog(to)]
  const version = source.versions[0]!
  expect(willMove(version, { source, target }, version.subject)).toBe(moves)
})

test.each([
  ['b=1=int :.c:t-value=1=long', ['long']],
  ['t-value=1=int :.c:t-value=1=long', ['int']],
  ['b=1=int :.c:d=1=long', ['int', 'long']],
  ['b=1=int d=1=int', ['int']],
])('in %s, ID 1 in the values of t can mean %j', (text, schemas) => {
  expect(
    parseCatalog(text)
      .resolve(1, 't-value')
      .map(({ schema }) => schema),
  ).toEqual(schemas)
})
