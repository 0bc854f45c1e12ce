/** Random requests: no answer fails, and the topic alone says what the registry knows. */
import { expect, test } from 'vitest'
import { SeededRandom } from '../../sim/random.ts'
import { contentOf, LiveRegistry, readAgain } from './live-registry.ts'

const subjects = ['a', 'b', ':.c1:a', ':.c1:b']
const text = (...fields: string[]) =>
  `{"type":"record","name":"R","fields":[${fields.map((field) => `{"name":"${field}","type":"int","default":0}`).join()}]}`

const schemas = [
  { schema: text('x') },
  { schema: text('x', 'y') },
  { schema: text('x'), metadata: { properties: { owner: 'me' } } },
  { schema: text('x'), version: -1 },
  { schema: '"string"' },
  { schema: '{"type":"object"}', schemaType: 'JSON' },
  { schema: 'syntax = "proto3"; message M { int32 x = 1; }', schemaType: 'PROTOBUF' },
  ...subjects.map((subject) => ({
    schema: '{"type":"record","name":"U","fields":[{"name":"r","type":"R"}]}',
    references: [{ name: 'R', subject, version: 1 }],
  })),
  { metadata: { properties: { owner: 'you' } } },
]
const modes = ['READWRITE', 'READWRITE', 'READONLY', 'IMPORT']
const settings = [
  { compatibility: 'NONE' },
  { compatibility: 'FULL_TRANSITIVE', normalize: true },
  { compatibility: null, alias: null },
  { alias: 'b' },
  { defaultMetadata: { properties: { source: 'default' } } },
  { validateFields: true },
]

test.each(Array.from({ length: 40 }, (_, seed) => seed))('seed %i', (seed) => {
  const random = new SeededRandom(seed)
  const registry = new LiveRegistry()
  const owners = new Map<string, string>()
  const history: string[] = []
  const send = (method: string, path: string, body?: object) => {
    history.push(`${method} ${path} ${JSON.stringify(body) ?? ''}`)
    const response = registry.respond({ method, path, body: body && JSON.stringify(body) })
    expect(response.status, history.slice(-10).join('\n')).toBeLessThan(500)
  }
  for (let step = 0; step < 80; step++) {
    const subject = random.pick(subjects)
    const schema = random.pick(schemas)
    const version = random.pick(['1', '2', '3', 'latest'])
    const flags = random.pick(['', '?permanent=true', '?permanent=true', '?deleted=true'])
    const isImport = random.chance(0.1)
    random.pick([
      () => send('POST', `/subjects/${subject}/versions`, schema),
      () => send('POST', `/subjects/${subject}/versions`, schema),
      () => send('POST', `/subjects/${subject}/versions?normalize=true`, schema),
      () => send('POST', `/subjects/${subject}${flags}`, schema),
      () => send('POST', `/compatibility/subjects/${subject}/versions/${version}`, schema),
      () => send('DELETE', `/subjects/${subject}/versions/${version}${flags}`),
      () => send('DELETE', `/subjects/${subject}${flags}`),
      () => send('PUT', `/config/${subject}`, random.pick(settings)),
      () => send('DELETE', `/config/${subject}`),
      () => isImport && send('PUT', `/mode/${subject}`, { mode: random.pick(modes) }),
      () => send('PUT', `/mode/${subject}?force=true`, { mode: 'READWRITE' }),
      () => send('GET', `/subjects/${subject}/versions/${version}?format=resolved`),
      () => send('GET', `/schemas/ids/${version}?subject=${subject}&findTags=*`),
      () => send('GET', `/schemas${flags}`),
    ])()
    for (const [context, { schemas }] of registry.state.ids) {
      for (const [id, owned] of schemas) {
        const [first] = owned.values()
        const owner = owners.get(`${context} ${id}`) ?? first!.guid
        owners.set(`${context} ${id}`, owner)
        expect(first!.guid, `id ${id} after\n${history.slice(-10).join('\n')}`).toBe(owner)
      }
    }
  }
  const { whole, compacted } = readAgain(registry)
  expect(whole).toEqual(registry.state)
  expect(contentOf(compacted)).toEqual(contentOf(registry.state))
})
