import { expect, onTestFinished, vi } from 'vitest'
import { HttpClient } from '../../../src/host/http-client.ts'
import type { LiveRegistry } from '../../registry/core/live-registry.ts'
import { serveRegistry } from '../../registry/core/served-registry.ts'
import { copyTest, type Scene } from './copy-test.ts'

type Registries = { from: LiveRegistry; to: LiveRegistry }

function schemaTest(title: string, play: (scene: Scene & Registries) => Promise<void>): void {
  copyTest(title, async (scene) => {
    const { simulation } = scene
    const [from, to] = await simulation.holdTime(Promise.all([serveRegistry(), serveRegistry()]))
    const { send } = HttpClient.prototype
    const spy = vi.spyOn(HttpClient.prototype, 'send')
    spy.mockImplementation(function (this: HttpClient, request) {
      return simulation.holdTime(send.call(this, request))
    })
    onTestFinished(async () => {
      spy.mockRestore()
      await Promise.all([from.close(), to.close()])
    })
    const registries = { from: [{ url: from.url }], to: [{ url: to.url }] }
    const copy: Scene['copy'] = (given) => scene.copy({ registries, ...given })
    await play({ ...scene, copy, from: from.registry, to: to.registry })
  })
}

const register = (registry: LiveRegistry, subject: string, type: unknown, more = {}) =>
  registry.send('POST', `/subjects/${subject}/versions`, {
    schema: JSON.stringify(type),
    ...more,
  }) as { id: number; guid: string }
const findSchema = (registry: LiveRegistry, id: number) =>
  JSON.parse((registry.send('GET', `/schemas/ids/${id}`) as { schema: string }).schema)
/** By default, the data is the Avro number 1. */
const frame = (id: number, data = '\x02') => `\0\0\0\0${String.fromCharCode(id)}${data}`
const guidHeader = (guid: string, version = '01') => ({
  __value_schema_id: Buffer.from(version + guid.replaceAll('-', ''), 'hex'),
})

schemaTest(
  'schemas keep their IDs if those are free, including deleted and later versions',
  async ({ from, to, source, target, copy }) => {
    register(from, 'unused', 'string')
    register(from, 'deleted', 'boolean')
    from.send('DELETE', '/subjects/deleted')
    from.send('PUT', '/config/unused', { compatibility: 'FULL' })
    register(from, 't-value', 'int')
    await source.write('t', [frame(3), { key: frame(99), value: frame(2, '\0') }])
    expect(await copy()).toBe(true)
    expect(to.send('GET', '/subjects')).toEqual(['deleted-copied', 't-value'])
    register(from, 'unused', 'bytes')
    register(from, 't-value', 'long')
    expect(await copy({ one: null })).toBe(true)
    expect([1, 2, 3, 4, 5].map((id) => findSchema(to, id))).toEqual([
      'string',
      'boolean',
      'int',
      'bytes',
      'long',
    ])
    expect(to.send('GET', '/config/unused')).toEqual({ compatibilityLevel: 'FULL' })
    expect(to.send('GET', '/config/t-value')).toBe(40408)
    for (const subject of ['t-value', 'deleted-copied'])
      expect(to.send('GET', `/mode/${subject}`)).toBeTypeOf('number')
    expect(await target.read('t')).toEqual(await source.read('t'))
  },
)

schemaTest(
  "an ID that the target uses otherwise is rewritten, but bytes that only resemble it aren't",
  async ({ from, to, source, target, copy }) => {
    const { guid } = register(from, 't-value', 'int')
    register(to, 'u-value', 'string')
    const unchanged = [
      ...[null, '', '\0\0\0\x01', frame(0), '\x01\0\0\0\x01\x02'].map((value) => ({
        key: '\0',
        value,
      })),
      { value: frame(1), headers: guidHeader(guid) },
      { value: frame(1), headers: guidHeader('ab'.repeat(16)) },
      { key: frame(1, '\xff\xff\xff'), value: 'the key is a long' },
    ]
    const rewritten = [{}, guidHeader(guid, '02'), { ...guidHeader('ab'), other: 'x'.repeat(20) }]
    await source.write('t', [
      ...unchanged,
      ...rewritten.map((headers) => ({ value: frame(1), headers })),
    ])
    const large = { key: 'k'.repeat(9000), value: frame(1) }
    await source.write('t', [large, large], { compression: 'snappy', batchSize: 100_000 })
    expect(await copy({ one: { topic: 't', name: 'u' } })).toBe(true)
    expect(findSchema(to, 2)).toBe('int')
    expect(await target.read('u')).toEqual(
      (await source.read('t')).map((record, index) =>
        index < unchanged.length ? record : { ...record, value: frame(2) },
      ),
    )
  },
)

schemaTest('keys are only rewritten on request', async ({ from, to, source, target, copy }) => {
  register(from, 't-key', 'int')
  register(to, 'other', 'string')
  await source.create('t', {}, 2)
  await source.write('t', [{ key: frame(1), value: 'a' }])
  await expect(copy()).rejects.toThrow('changes its hash')
  await expect(copy({ keepIds: ['t'] })).rejects.toThrow('--keep-ids takes')
  await expect(copy({ translateIds: ['t'] })).rejects.toThrow('--translate-ids takes')
  await expect(copy({ keepIds: ['t-key'], translateIds: ['t-key'] })).rejects.toThrow('with both')
  expect(await copy({ keepIds: ['t-key'] })).toBe(true)
  expect(await copy({ translateIds: ['t-key'], again: true })).toBe(true)
  expect(await target.read('t')).toMatchObject([{ key: frame(1) }, { key: frame(2) }])
})

schemaTest(
  "an ID that can't be translated stops the copy before any change",
  async ({ from, to, source, target, copy }) => {
    register(from, 'misfit-value', 'int')
    register(from, 'missing-value', 'int')
    register(from, 'json-value', { type: 'object' }, { schemaType: 'JSON' })
    for (const type of ['string', 'bytes', 'float']) register(to, type, type)
    for (const [topic, values, error] of [
      ['misfit', [...Array(1000).fill(frame(1)), frame(1, '\xff')], "isn't valid for its schema"],
      ['json', [frame(2, '{}'), frame(2, '{')], 'offset 1 of json-0'],
      ['missing', [frame(9)], "registry doesn't have"],
      ['undeclared', [frame(1), frame(1, '\xff')], 'offset 0 of undeclared-0'],
      ['foreign', [frame(3)], "the target's registry uses"],
    ] satisfies [string, string[], string][]) {
      await source.write(topic, values)
      await expect(copy({ one: { topic, name: 't' } })).rejects.toThrow(error)
    }
    expect(target.has('t')).toBe(false)
    expect(to.send('GET', '/subjects')).toHaveLength(3)
  },
)

schemaTest(
  "IDs are rewritten if the target's registry turns out to refuse imports",
  async ({ from, to, source, target, copy }) => {
    register(from, 'unused', 'string')
    register(from, 't-value', 'int')
    const respond = to.respond.bind(to)
    to.respond = (request) =>
      respond(request.method === 'PUT' ? { ...request, path: '/absent' } : request)
    await source.write('t', [frame(2), frame(2, '\xff'), frame(2)])
    await expect(copy()).rejects.toThrow("isn't valid for its schema")
    expect(target.has('t')).toBe(false)
    expect(await copy({ slice: { last: 1 } })).toBe(true)
    expect(await target.readValues('t')).toEqual([frame(1)])
  },
)

schemaTest(
  "a dry run doesn't check the records if no ID can conflict",
  async ({ from, to, source, target, copy }) => {
    for (const registry of [from, to]) register(registry, 't-value', 'int')
    await source.write('t', [frame(9)])
    expect(await copy({ dryRun: true })).toBe(true)
    await expect(copy()).rejects.toThrow("registry doesn't have")
    expect(await copy({ registries: { from: null, to: null } })).toBe(true)
    expect(await target.readValues('t')).toEqual([frame(9)])
  },
)
