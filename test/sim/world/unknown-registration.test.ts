/** The registry after a write whose outcome it doesn't know. */
import { expect, test } from 'vitest'
import { schemaTopicName } from '../../../src/protocol/names.ts'
import { SimRegistry } from './registry.ts'
import { findLeader, isolate, isWhole } from './script.ts'
import { soonMs, threeBrokers } from './three.ts'

test.each([
  { who: 'the same registry', restarts: false },
  { who: 'a restarted registry', restarts: true },
])("$who doesn't reuse the ID of a registration that waits for replicas", async ({ restarts }) => {
  // With one replica, the registry's group stays available during the outage.
  const properties = {
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '1',
  }
  const world = await threeBrokers({ seed: 1, properties })
  const registry = new SimRegistry(world)
  const register = (field: string) =>
    world.settle(`${field} is answered`, registry.register('orders-value', field))
  expect(await register('first')).toBe(1)
  await world.until(soonMs, 'all are in sync', () => isWhole(world))
  const leader = findLeader(world, schemaTopicName)
  const followers = world.brokers.filter((broker) => broker !== leader)
  const heals = followers.map((follower) => isolate(world, follower))
  expect(await register('price')).toBeNull()
  if (restarts) registry.restart()
  expect(await register('discount')).toBeNull()
  for (const heal of heals) heal()
  await world.until(soonMs, 'all are in sync again', () => isWhole(world))
  await world.run(1000)

  // The fault was reached: the failed registration has survived.
  expect(await world.settle('ID 2 is read', registry.findField(2))).toBe('price')
  expect(registry.warnings).toEqual([])
  expect([await register('discount'), await register('price')]).toEqual([3, 2])
})
