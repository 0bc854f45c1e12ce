/** What a node's own settings and the cluster's feature levels change in its responses. */
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { consumerGroupDescribe } from '../../../src/protocol/apis/consumer-group-describe.ts'
import { consumerGroupHeartbeat } from '../../../src/protocol/apis/consumer-group-heartbeat.ts'
import { describeConfigs } from '../../../src/protocol/apis/describe-configs.ts'
import { describeLogDirs } from '../../../src/protocol/apis/describe-log-dirs.ts'
import { updateFeatures } from '../../../src/protocol/apis/update-features.ts'
import { resourceTypes } from '../../../src/protocol/configs/resource-types.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import { quorumPort } from './broker.ts'
import { changeConfig } from './change-config.ts'
import { threeBrokers } from './three.ts'
import type { ClusterWorld } from './world.ts'

async function readConfigs(world: ClusterWorld, id: number, type: 'broker' | 'brokerLogger') {
  const resource = { resourceType: resourceTypes[type], resourceName: String(id) }
  const resources = [{ ...resource, configurationKeys: null }]
  const request = { resources, includeSynonyms: false, includeDocumentation: false }
  const { results } = await ask(world, id, describeConfigs, request)
  return Object.fromEntries(results[0]!.configs.map(({ name, value }) => [name, value]))
}

test('a controller changes the configs of any broker, and a broker only its own', async () => {
  const world = await threeBrokers({ seed: 1 })
  const change = { id: 2, name: 'leader.replication.throttled.rate', value: '1000' }
  expect((await changeConfig(world, 1, change))[0]).toBe('INVALID_REQUEST')
  expect(await changeConfig(world, 1, change, quorumPort)).toEqual(['NONE', null])
  await world.run(1000)
  expect(await readConfigs(world, 2, 'broker')).toMatchObject({ [change.name]: '1000' })
})

test('a broker changes the levels of its own loggers', async () => {
  const world = await threeBrokers({ seed: 1 })
  const change = { id: 1, type: 'brokerLogger', name: 'kafka', value: 'WARN' } as const
  expect(await changeConfig(world, 1, change)).toEqual(['NONE', null])
  const wrong = [
    [{ id: 2 }, 'INVALID_REQUEST'],
    [{ name: 'no.such.logger' }, 'INVALID_CONFIG'],
    [{ value: 'OFF' }, 'INVALID_CONFIG'],
    [{ name: 'root', operation: 1 }, 'INVALID_REQUEST'],
    [{ operation: 2 }, 'INVALID_REQUEST'],
  ] as const
  for (const [fields, error] of wrong) {
    expect((await changeConfig(world, 1, { ...change, ...fields }))[0]).toBe(error)
  }
  const levels = { root: 'DEBUG', kafka: 'WARN', 'kafka.log.LogCleaner': 'WARN' }
  expect(await readConfigs(world, 1, 'brokerLogger')).toMatchObject(levels)
  expect(await readConfigs(world, 2, 'brokerLogger')).toMatchObject({ kafka: 'DEBUG' })
})

test('a broker reports a relative log directory with its absolute path', async () => {
  const world = await threeBrokers({ seed: 1, properties: { 'log.dirs': 'a,b' } })
  const { results } = await ask(world, 1, describeLogDirs, { topics: null })
  expect(results.map(({ logDir }) => logDir)).toEqual([resolve('a'), resolve('b')])
})

test("a broker doesn't list the status file among its configs", async () => {
  const world = await threeBrokers({ seed: 1, properties: { 'jackdaw.card.file': '/status' } })
  expect(await readConfigs(world, 1, 'broker')).not.toHaveProperty(['jackdaw.card.file'])
})

async function askConsumerApis(world: ClusterWorld): Promise<string[]> {
  const heartbeat = await ask(world, 1, consumerGroupHeartbeat, {
    groupId: 'g',
    memberId: 'm',
    memberEpoch: 0,
  })
  const request = { groupIds: ['g'], includeAuthorizedOperations: false }
  const { groups } = await ask(world, 1, consumerGroupDescribe, request)
  return [heartbeat, groups[0]!].map(({ errorCode }) => errorName(errorCode))
}

const unsupported = ['UNSUPPORTED_VERSION', 'UNSUPPORTED_VERSION']

test('any broker refuses the consumer protocol if its file turns it off', async () => {
  const properties = { 'group.coordinator.rebalance.protocols': 'classic' }
  expect(await askConsumerApis(await threeBrokers({ seed: 1, properties }))).toEqual(unsupported)
})

test('any broker refuses the consumer protocol once group.version is 0', async () => {
  const world = await threeBrokers({ seed: 1 })
  expect(await askConsumerApis(world)).not.toContain('UNSUPPORTED_VERSION')
  const featureUpdates = [{ feature: 'group.version', maxVersionLevel: 0, upgradeType: 2 }]
  await ask(world, 1, updateFeatures, { timeoutMs: 1000, featureUpdates, validateOnly: false })
  await world.run(1000)
  expect(await askConsumerApis(world)).toEqual(unsupported)
})
