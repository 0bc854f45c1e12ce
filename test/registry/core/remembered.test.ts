import { appendFileSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { systemDisk } from '../../../src/host/disk.ts'
import { visibleTo } from '../../../src/registry/core/rights.ts'
import { emptyState, highestIdsOf } from '../../../src/registry/core/state.ts'
import { IdMemory } from '../../../src/registry/server/id-memory.ts'
import { LiveRegistry } from './live-registry.ts'

interface Found {
  readonly id: number
  readonly guid: string
  readonly schema: string
  readonly references: readonly { readonly subject: string; readonly version: number }[]
}

const avro = (name: string, type: string) =>
  JSON.stringify({ type: 'record', name, fields: [{ name: 'field', type }] })

const register = (registry: LiveRegistry, subject: string, schema: string, more = {}) =>
  registry.send('POST', `/subjects/${subject}/versions`, { schema, ...more }) as Found

const registerOrder = (registry: LiveRegistry) =>
  register(registry, 'orders', avro('Order', 'Item'), {
    references: [{ name: 'Item', subject: 'items', version: 1 }],
  })

const get = (registry: LiveRegistry, path: string) => registry.send('GET', path) as Found

/** The registry after its topic has lost all but its first `kept` records. */
function rollBack({ state, topic }: LiveRegistry, kept = 0): LiveRegistry {
  const after = new LiveRegistry(emptyState(highestIdsOf(state), state.remembered))
  for (const record of topic.slice(0, kept)) after.write(record)
  return after
}

test.each([
  ['orders', '/schemas/ids/1'],
  ['orders', '/schemas/ids/1?subject=orders'],
  ['orders', '/schemas/ids/1?subject=other'],
  [':.team:orders', '/schemas/ids/1?subject=:.team:'],
  [':.team:orders', '/schemas/ids/1?subject=orders'],
  ['orders', '/schemas/guids/GUID'],
  ['orders', '/schemas/guids/GUID/ids'],
])('after a rollback of %s, %s has the same response', (subject, template) => {
  const before = new LiveRegistry()
  const path = template.replace('GUID', register(before, subject, avro('Order', 'int')).guid)
  const after = rollBack(rollBack(before))
  expect(get(before, path)).toBeTypeOf('object')
  expect(get(after, path)).toEqual(get(before, path))
  expect(get(after, '/subjects?deleted=true')).toEqual([])
  expect(get(after, '/schemas/ids/1?subject=:.other:')).toBe(40403)
})

test('a schema that is registered again gets its ID back, and starts at version 1', () => {
  const before = new LiveRegistry()
  register(before, 'orders', avro('Order', 'int'))
  register(before, 'orders', avro('Order', 'long'))
  const after = rollBack(before)
  expect(register(after, 'orders', avro('Order', 'long'))).toMatchObject({ id: 2, version: 1 })
  expect(get(after, '/schemas/ids/1')).toMatchObject({
    schema: avro('Order', 'int'),
    subject: '_rolled-back-1',
  })
})

test.each([
  ['is kept', 1, null, 'items', 2],
  ['is gone', 0, null, '_rolled-back-1', undefined],
  ['is registered again', 0, 'int', 'items', 2],
  ['holds another schema', 0, 'string', '_rolled-back-1', 4],
])('a reference leads to the original schema if its version %s', (_, kept, type, subject, id) => {
  const before = new LiveRegistry()
  register(before, 'items', avro('Item', 'int'))
  registerOrder(before)
  const after = rollBack(before, kept)
  if (type !== null) register(after, 'items', avro('Item', type))
  expect(get(after, '/schemas/ids/2').references).toMatchObject([{ subject, version: 1 }])
  expect(get(after, `/subjects/${subject}/versions/1`).schema).toBe(avro('Item', 'int'))
  expect(get(after, '/schemas/ids/2?format=resolved').schema).toContain('"int"')
  expect(registerOrder(after).id).toBe(id)
})

test('a schema that was deleted permanently is forgotten', () => {
  const registry = new LiveRegistry()
  register(registry, 'orders', avro('Order', 'int'))
  registry.send('DELETE', '/subjects/orders')
  registry.send('DELETE', '/subjects/orders?permanent=true')
  expect(get(rollBack(registry), '/schemas/ids/1')).toBe(40403)
})

test('only a caller who may read the subject sees its rolled-back schema', () => {
  const before = new LiveRegistry()
  register(before, 'orders-value', avro('Order', 'int'))
  const getAs = (readable: string) => {
    const mayRead = (topic: string) => topic === readable
    const rights = { user: 'anna', mayRead, mayWrite: mayRead, mayConfigure: false }
    return get(new LiveRegistry(visibleTo(rights, rollBack(before).state)), '/schemas/ids/1')
  }
  expect(getAs('orders')).toMatchObject({ schema: avro('Order', 'int') })
  expect(getAs('users')).toBe(40403)
})

test('the memory opens a file with only the highest IDs, and survives a torn write', () => {
  const directory = mkdtempSync(join(tmpdir(), 'id-memory-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'registry-ids')
  writeFileSync(path, '[[".",7]]')
  const run = (work: (registry: LiveRegistry) => unknown) => {
    const memory = new IdMemory(systemDisk, path)
    const registry = new LiveRegistry(memory.read())
    const result = work(registry)
    memory.write(registry.state)
    return result
  }
  expect(run((registry) => register(registry, 'a', '"int"').id)).toBe(8)
  appendFileSync(`${path}.schemas`, '["9 torn",{"sche')
  expect(run((registry) => register(registry, 'b', '"long"').id)).toBe(9)
  const { size } = statSync(`${path}.schemas`)
  expect(run((registry) => register(registry, 'a', '"int"').id)).toBe(8)
  expect(statSync(`${path}.schemas`).size).toBe(size)
  run((registry) => {
    register(registry, 'a', '"int"')
    registry.send('DELETE', '/subjects/a')
    registry.send('DELETE', '/subjects/a?permanent=true')
  })
  expect(run((registry) => get(registry, '/schemas/ids/8'))).toBe(40403)
  expect(run((registry) => get(registry, '/schemas/ids/9').schema)).toBe('"long"')
})
