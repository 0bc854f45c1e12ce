import { expect, test } from 'vitest'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { IdMemory } from '../../../src/registry/server/id-memory.ts'
import { SimDisk } from '../disk.ts'
import { SimRegistry } from './registry.ts'
import { cutAllPower } from './script.ts'
import { threeBrokers } from './three.ts'

test.each([
  { topic: 'a new topic', exists: false },
  { topic: "an earlier release's topic", exists: true },
])(
  'a schema in $topic keeps its ID if the power fails right after it is registered',
  async ({ exists }) => {
    const world = await threeBrokers({ seed: 1 })
    const finish = <T>(work: Promise<T>) => world.settle('a request ends', work)
    const configs = { 'cleanup.policy': 'compact' }
    const topic = { name: '_schemas', partitions: 1, replicationFactor: 3, configs }
    if (exists) await finish(createTopics(world.client.admin, [topic]))
    const registry = new SimRegistry(world)
    expect(await finish(registry.register('pay-value', 'cents'))).toBe(1)

    await cutAllPower(world)
    registry.restart()
    expect(await finish(registry.register('users-value', 'age'))).toBe(2)
    expect(await finish(registry.findField(1))).toBe('cents')
  },
)

test('the registry starts if a power failure has left zeros in its file of IDs', () => {
  const disk = new SimDisk()
  disk.writeFile('/ids', new Uint8Array(9))
  expect(new IdMemory(disk, '/ids').read()).toEqual(new IdMemory(disk, '/none').read())
})
