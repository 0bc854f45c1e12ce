import { describe, expect, test } from 'vitest'
import { decodeRecord, UnknownRecord } from '../../../src/registry/core/records.ts'
import { emptyState, highestIdsOf } from '../../../src/registry/core/state.ts'
import { LiveRegistry } from './live-registry.ts'

const record = (...fields: string[]) => ({
  schema: JSON.stringify({
    type: 'record',
    name: 'User',
    fields: fields.map((name) => ({ name, type: 'string', default: '' })),
  }),
})

const register = (registry: LiveRegistry, subject: string, body: object) =>
  registry.send('POST', `/subjects/${subject}/versions`, body)

describe('ids', () => {
  test('a registry whose topic went back in time gives no id out twice', () => {
    const before = new LiveRegistry()
    register(before, 'a', record('x'))
    register(before, 'a', record('x', 'y'))
    const after = new LiveRegistry(emptyState(highestIdsOf(before.state)))
    after.write(before.topic[0]!)
    expect(register(after, 'a', record('x', 'z'))).toMatchObject({ id: 3, version: 2 })
  })

  test('the same text as a schema of another type gets its own id', () => {
    const registry = new LiveRegistry()
    const schema = '{"type":"string","size":1}'
    expect(register(registry, 'a', { schema })).toMatchObject({ id: 1 })
    expect(register(registry, 'b', { schema, schemaType: 'JSON' })).toMatchObject({ id: 2 })
    expect(register(registry, 'c', { schema })).toMatchObject({ id: 1 })
  })

  test('a registry whose ids or versions are used up refuses to start again at the first', () => {
    const registry = new LiveRegistry()
    registry.send('PUT', '/mode', { mode: 'IMPORT' })
    const max = 2 ** 31 - 1
    register(registry, 'a', { ...record('x'), id: max, version: max })
    registry.send('PUT', '/mode', { mode: 'READWRITE' })
    expect(register(registry, 'b', record('x', 'y'))).toBe(42205)
    expect(register(registry, 'a', record('x', 'y'))).toBe(42205)
  })
})

describe('the records of other registries', () => {
  const key = { keytype: 'SCHEMA', subject: 's', version: 1, magic: 1 }
  const value = { subject: 's', version: 1, id: 4, schema: '"string"' }

  test.each([
    { name: 'an old release wrote no type', value },
    { name: 'an old release wrote an MD5', value: { ...value, md5: 'AAAA', schemaType: 'AVRO' } },
    {
      name: 'a later release wrote another kind of rule',
      value: { ...value, ruleSet: { domainRules: [{ name: 'r', kind: 'NEW', type: 'CEL' }] } },
    },
  ])('a schema is read: $name', ({ value }) => {
    const registry = new LiveRegistry()
    registry.write({ key: JSON.stringify(key), value: JSON.stringify(value) })
    expect(registry.send('GET', '/schemas/ids/4/schema')).toBe('string')
  })

  test.each([
    { name: 'no JSON', key: 'abc', value: null },
    { name: 'a number', key: '5', value: null },
    { name: 'an association', key: '{"keytype":"ASSOC","tenant":"default"}', value: '{}' },
    { name: 'a schema without an id', key: JSON.stringify(key), value: '{"schema":"\\"int\\""}' },
    {
      name: 'a schema of an unknown type',
      key: JSON.stringify(key),
      value: '{"id":1,"schemaType":"XML"}',
    },
  ])('$name is no record of a registry', (given) => {
    expect(() => decodeRecord(given)).toThrow(UnknownRecord)
  })

  test('a schema with the id of another one is ignored, as by Confluent’s registry', () => {
    const registry = new LiveRegistry()
    registry.write({ key: JSON.stringify(key), value: JSON.stringify(value) })
    const other = {
      key: JSON.stringify({ ...key, subject: 't' }),
      value: '{"id":4,"schema":"\\"int\\""}',
    }
    expect(() => registry.write(other)).toThrow('version 1 of t has the id 4')
    expect(registry.send('GET', '/subjects')).toEqual(['s'])
  })
})

describe('aliases', () => {
  test('requests for a subject with an alias go to the other subject', () => {
    const registry = new LiveRegistry()
    registry.send('PUT', '/config/old', { alias: 'new' })
    register(registry, 'old', record('x'))
    expect(registry.send('GET', '/subjects')).toEqual(['new'])
    expect(registry.send('GET', '/subjects/old/versions')).toEqual([1])
    expect(registry.send('GET', '/schemas/ids/1?subject=old')).toMatchObject({ subject: 'new' })
    expect(registry.send('GET', '/config/old')).toMatchObject({ alias: 'new' })
    const listed = (prefix: string) =>
      registry.send('GET', `/schemas?aliases=true&subjectPrefix=${prefix}`)
    expect(listed('ol')).toMatchObject([{ subject: 'new', aliases: ['old'] }])
    expect(listed('other')).toEqual([])
  })
})

describe('settings', () => {
  test('with a compatibility group, only versions of the same group are compared', () => {
    const registry = new LiveRegistry()
    const body = (type: string, major: string) => ({
      schema: JSON.stringify(type),
      metadata: { properties: { major } },
    })
    registry.send('PUT', '/config', { compatibilityGroup: 'major' })
    register(registry, 's', body('string', '1'))
    expect(register(registry, 's', body('int', '1'))).toBe(40901)
    expect(register(registry, 's', body('int', '2'))).toMatchObject({ version: 2 })
  })

  test.each(['AVRO', 'JSON', 'PROTOBUF'])(
    'validateFields keeps reserved fields out of %s',
    (type) => {
      const registry = new LiveRegistry()
      registry.send('PUT', '/config', { validateFields: true })
      const schemas: { [type: string]: string } = {
        AVRO: record('mail').schema,
        JSON: '{"type":"object","properties":{"mail":{}}}',
        PROTOBUF: 'syntax = "proto3"; message A { string mail = 1; }',
      }
      const body = (reserved: string) => ({
        schemaType: type,
        schema: schemas[type],
        metadata: { properties: { 'confluent:reserved': reserved } },
      })
      expect(register(registry, 's', body('name, mail'))).toBe(40901)
      expect(register(registry, 's', body('name'))).toMatchObject({ version: 1 })
      expect(register(registry, 's', body('other'))).toBe(40901)
    },
  )
})

describe('tags', () => {
  test('a tag can be taken away again', () => {
    const registry = new LiveRegistry()
    register(registry, 's', record('x'))
    const change = (entityPath: string) => [
      { schemaEntity: { entityPath, entityType: 'sr_field' }, tags: ['PII'] },
    ]
    const path = '/subjects/s/versions/latest'
    registry.send('POST', `${path}/tags`, { tagsToAdd: change('User.x') })
    expect(registry.send('GET', `${path}?findTags=*`)).toMatchObject({
      schemaTags: change('User.x'),
    })
    registry.send('POST', `${path}/tags`, { tagsToRemove: change('.User.x') })
    expect(registry.send('GET', `${path}?findTags=*`)).not.toHaveProperty('schemaTags')
    expect(registry.send('POST', `${path}/tags`, { tagsToAdd: change('User.y') })).toBe(42201)
  })
})

describe('bad input', () => {
  const deep = (text: string) => text.repeat(10_000)
  test.each([
    { name: 'a schema of 10 MB', body: { schema: ' '.repeat(10_000_000) + '"int"' }, code: 42209 },
    { name: 'a schema nested 10,000 deep', body: { schema: deep('[') + deep(']') }, code: 42201 },
    { name: 'a version above the highest', body: { ...record('x'), version: 2 ** 31 }, code: 400 },
    { name: 'references that are no list', body: { ...record('x'), references: 'a' }, code: 400 },
  ])('$name is refused', ({ body, code }) => {
    const registry = new LiveRegistry()
    expect(register(registry, 's', body)).toBe(code)
    expect(registry.topic).toEqual([])
  })

  test.each([
    { method: 'GET', path: '/subjects/%zz/versions', code: 400 },
    { method: 'GET', path: '/contexts/a:b/subjects', code: 400 },
    { method: 'constructor', path: '/subjects', code: 405 },
    { method: 'GET', path: '/subjects?offset=-1', code: 400 },
    { method: 'DELETE', path: '/subjects/__proto__', code: 40401 },
  ])('$method $path is refused with $code', ({ method, path, code }) => {
    expect(new LiveRegistry().send(method, path)).toBe(code)
  })

  test('references in a circle end', () => {
    const registry = new LiveRegistry()
    const using = (other: string, id: number) => ({
      schemaType: 'JSON',
      schema: `{"properties":{"f":{"$ref":"${other}"}}}`,
      references: [{ name: other, subject: other, version: 1 }],
      ...{ id, version: 1 },
    })
    registry.send('PUT', '/mode', { mode: 'IMPORT' })
    register(registry, 'a', { schemaType: 'JSON', schema: '{}', id: 1, version: 1 })
    expect(register(registry, 'b', using('a', 2))).toMatchObject({ id: 2 })
    expect(register(registry, 'a', using('b', 3))).toMatchObject({ id: 3 })
    registry.send('PUT', '/mode', { mode: 'READWRITE' })
    const other = { schemaType: 'JSON', schema: '{"type":"string"}' }
    expect(register(registry, 'a', other)).toBe(40901)
  })

  test('a chain of references has an end', () => {
    const registry = new LiveRegistry()
    const references = (index: number) => [{ name: `r${index}`, subject: `r${index}`, version: 1 }]
    for (let index = 0; index <= 1000; index++) {
      const key = { keytype: 'SCHEMA', subject: `r${index}`, version: 1 }
      const value = { id: 1, references: index > 0 ? references(index - 1) : [], schema: '"int"' }
      registry.write({ key: JSON.stringify(key), value: JSON.stringify(value) })
    }
    const given = (index: number) => ({ schema: '"long"', references: references(index) })
    expect(register(registry, 's', given(1000))).toBe(42201)
    expect(register(registry, 's', given(900))).toMatchObject({ id: 2 })
  })
})
