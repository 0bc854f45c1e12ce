/** Brings schemas between two registries, without a cluster. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import {
  type IdContext,
  type PartFacts,
  RecordIds,
} from '../../../src/operations/copy/record-ids.ts'
import { SchemaCatalog } from '../../../src/operations/copy/schema-catalog.ts'
import { loadValidator, Schemas } from '../../../src/operations/copy/schemas.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import type { Header } from '../../../src/protocol/batch/headers.ts'
import { recordHeaders } from '../../../src/protocol/batch/reader.ts'
import { SchemaRegistry, type SchemaVersion } from '../../../src/registry/client/schema-registry.ts'
import { LiveRegistry } from '../../registry/core/live-registry.ts'
import { type ServedRegistry, serveRegistry } from '../../registry/core/served-registry.ts'

let servers: ServedRegistry[]
let from: LiveRegistry
let to: LiveRegistry
let source: SchemaRegistry
let target: SchemaRegistry
beforeAll(async () => {
  servers = await Promise.all([serveRegistry(), serveRegistry()])
  source = new SchemaRegistry([{ url: servers[0]!.url }])
  target = new SchemaRegistry([{ url: servers[1]!.url }])
})
afterAll(() => Promise.all(servers.map((server) => server.close())))
beforeEach(() => {
  from = servers[0]!.registry = new LiveRegistry()
  to = servers[1]!.registry = new LiveRegistry()
})

const openSchemas = (sharesHistory = true) =>
  new Schemas({ source, target, renamed: null, sharesHistory: () => sharesHistory, report() {} })

const register = (registry: LiveRegistry, subject: string, type: unknown) =>
  registry.send('POST', `/subjects/${subject}/versions`, { schema: JSON.stringify(type) }) as {
    id: number
    guid: string
  }

const setMode = (subject: string, mode: string) =>
  to.send('PUT', `/mode/${subject}?force=true`, { mode })
const hasOwnMode = (subject: string) => typeof to.send('GET', `/mode/${subject}`) !== 'number'

/** Answers the matching requests, given as `METHOD PATH`, with an error. */
function refuse(registry: LiveRegistry, pattern: RegExp, errorCode = 40301): void {
  const respond = registry.respond.bind(registry)
  registry.respond = (request) => {
    if (!pattern.test(`${request.method} ${request.path}`)) return respond(request)
    const body = JSON.stringify({ error_code: errorCode, message: 'refused' })
    return {
      ...respond({ method: 'GET', path: '/absent' }),
      status: Math.floor(errorCode / 100),
      body,
    }
  }
}

test.each([
  ['shares its history', 'READWRITE', true, true],
  ['has a history of its own', 'READWRITE', false, false],
  ['was left in import mode by a killed copy', 'IMPORT', false, true],
])('a new version of a subject that %s', async (_, mode, sharesHistory, keepsId) => {
  for (const registry of [from, to]) register(registry, 's', 'int')
  register(from, 'other', 'string')
  register(from, 's', 'long')
  if (mode === 'IMPORT') setMode('s', mode)
  const schemas = openSchemas(sharesHistory)
  const version = await source.getVersion('s', 2)
  expect(schemas.hasKeptId(version)).toBe(false)
  expect(await schemas.bring(version)).toMatchObject({ id: keepsId ? 3 : 2, version: 2 })
  expect([schemas.hasKeptId(version), hasOwnMode('s')]).toEqual([keepsId, false])
})

test("a copy doesn't lift a subject's read-only mode", async () => {
  for (const registry of [from, to]) register(registry, 's', 'int')
  register(from, 's', 'long')
  setMode('s', 'READONLY')
  await expect(openSchemas().bringSubjects(['s'], { withLevels: false })).rejects.toThrow(
    /read-only/,
  )
  expect(to.send('GET', '/mode/s')).toEqual({ mode: 'READONLY' })
  expect(to.send('GET', '/subjects/s/versions')).toEqual([1])
})

test.each([
  ['is free', 2, () => {}],
  ['is taken', 3, () => ['bytes', 'float'].map((type) => register(to, type, type))],
  [
    'was imported by a copy that was then killed',
    2,
    () => {
      to.send('PUT', '/config/s-copied', { compatibility: 'NONE' })
      setMode('s-copied', 'IMPORT')
      to.send('POST', '/subjects/s-copied/versions', { schema: '"int"', id: 2, version: 1 })
    },
  ],
])('a deleted version whose ID %s gets the ID %i, and leaves no mode', async (_, id, prepare) => {
  register(from, 'other', 'string')
  register(from, 's', 'int')
  const version = await source.getVersion('s', 1)
  from.send('DELETE', '/subjects/s')
  prepare()
  expect(await openSchemas().bring(version)).toMatchObject({ id })
  expect(to.send('GET', `/schemas/ids/${id}`)).toMatchObject({ schema: '"int"' })
  expect(to.send('GET', '/subjects/s-copied/versions')).toEqual([1])
  expect(hasOwnMode('s-copied')).toBe(false)
})

test("a lookup that fails doesn't make an ID free, or a GUID unknown", async () => {
  const { guid } = register(from, 's', 'int')
  refuse(to, /^GET \/schemas\/ids/)
  await expect(openSchemas().bringSubjects(['s'], { withLevels: false })).rejects.toThrow('refused')
  expect(to.send('GET', '/subjects')).toEqual([])
  refuse(from, /guids/)
  await expect(openSchemas().bringGuid(guid)).rejects.toThrow('refused')
  refuse(from, /guids/, 40403)
  expect(await openSchemas().bringGuid(guid)).toBeNull()
})

test('a GUID of several contexts is brought from the default one', async () => {
  register(from, ':.a:s', 'int')
  const { guid } = register(from, 's', 'int')
  const { listIds } = source
  const reversed = Object.assign(new SchemaRegistry([{ url: servers[0]!.url }]), {
    listIds: async () =>
      (await listIds.call(source, guid)).sort((a, b) => b.context.length - a.context.length),
  })
  const options = {
    source: reversed,
    target,
    renamed: null,
    sharesHistory: () => true,
    report() {},
  }
  await new Schemas(options).bringGuid(guid)
  expect((await target.listAllVersions()).map(({ subject }) => subject)).toEqual(['s'])
})

const avro = (type: unknown, more = {}): SchemaVersion => ({
  ...{ subject: 's', id: 1, version: 1, schemaType: 'AVRO', references: [] },
  ...{ schema: JSON.stringify(type), ...more },
})
const reference = { references: [{ name: 'R', subject: 'r', version: 1 }] }

test.each([
  ['a string', true, avro('string'), '\x02a'],
  ["a string that isn't UTF-8", true, avro('string'), '\x02\xff'],
  ['a string that is cut off', false, avro('string'), '\x04a'],
  ["data whose schema doesn't parse", false, avro('nonsense'), '\x02a'],
  ['data whose schema has a missing reference', false, avro('R', reference), '\x02a'],
])('%s is valid for its schema: %s', async (_, isValid, version, data) => {
  expect((await loadValidator(source, version))(Buffer.from(data, 'latin1'))).toBe(isValid)
})

test("a reference that the user may not read doesn't make data invalid", async () => {
  refuse(from, /^GET/)
  await expect(loadValidator(source, avro('R', reference))).rejects.toThrow('refused')
})

/** The IDs of the topic `t`, after a scan that found none. */
async function openIds(schemas: Schemas | null, facts: Partial<PartFacts> = {}) {
  const context: IdContext = {
    source: new SchemaCatalog(await source.listAllVersions()),
    target: new SchemaCatalog(await target.listAllVersions()),
    willConflict: () => false,
    loadValidator: (version) => loadValidator(source, version),
  }
  const describe = (part: 'key' | 'value'): PartFacts => ({
    ...{ part, choice: null, hasSubject: false, name: `t-${part}`, nameInTarget: `t-${part}` },
    ...facts,
  })
  const ids = new RecordIds(context, 't', { key: describe('key'), value: describe('value') })
  await ids.bringScanned(schemas)
  const prepare = async (headers: Header[] = []) => {
    const cursor = new RecordCursor()
    const record = { key: null, value: Buffer.from([0, 0, 0, 0, 1, 2]), headers }
    cursor.open(encodeBatch({ baseOffset: 0n, baseTimestamp: 0n }, [record]), 0)
    cursor.next()
    await ids.prepare(cursor, 0)
    return recordHeaders(cursor)
  }
  return { ids, prepare }
}

test('an ID that no registry has is only an error if the user says that it is one', async () => {
  const { ids, prepare } = await openIds(openSchemas())
  await prepare()
  expect(ids).toMatchObject({ unknown: 1, changed: 0 })
  const declared = await openIds(openSchemas(), { choice: 'translate' })
  await expect(declared.prepare()).rejects.toThrow("the source's registry doesn't have")
})

test('a copy stops if consumers would find the schema of another context under an ID', async () => {
  register(from, ':.a:t-value', 'int')
  register(to, 't-value', 'string')
  const { prepare } = await openIds(openSchemas(), { hasSubject: true })
  await expect(prepare()).rejects.toThrow('a schema of another context under ID 1')
})

test('an ID that consumers already misread in the source is copied as it is', async () => {
  register(from, ':.a:t-value', 'int')
  register(to, ':.a:t-value', 'int')
  for (const registry of [from, to]) register(registry, 't-value', 'string')
  const names = { name: 't-value', nameInTarget: 't-value' }
  const version = await source.getVersion(':.a:t-value', 1)
  expect(await openSchemas().resolvesAlike(version, 1, names)).toBe(true)
  refuse(to, /^GET/, 40403)
  expect(await openSchemas().resolvesAlike(version, 1, names)).toBe(true)
  refuse(to, /^GET/)
  await expect(openSchemas().resolvesAlike(version, 1, names)).rejects.toThrow('refused')
})

const [ours, theirs] = ['a', 'b'].map((digit) =>
  [8, 4, 4, 4, 12].map((length) => digit.repeat(length)).join('-'),
) as [string, string]
const guidHeader = (guid: string) => ({
  key: '__value_schema_id',
  value: Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex'),
})

test.each([
  ['gives it another GUID', { guid: theirs }, theirs, { changed: 1, unknown: 0 }],
  ['gives it the same GUID', { guid: ours }, ours, { changed: 0, unknown: 0 }],
  ['has no GUIDs', {}, ours, { changed: 0, unknown: 0 }],
  ['is unknown', null, ours, { changed: 0, unknown: 1 }],
])(
  "a header still names its schema if the target's registry %s",
  async (_, brought, guid, counts) => {
    const schemas = brought && ({ bringGuid: async () => brought } as unknown as Schemas)
    const { ids, prepare } = await openIds(schemas)
    const [header] = await prepare([guidHeader(ours)])
    expect(Buffer.from(header!.value!)).toEqual(guidHeader(guid).value)
    expect(ids).toMatchObject(counts)
  },
)
