/** Dynamic changes of `cordoned.log.dirs` (KIP-1066). */
import { expect, test } from 'vitest'
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { alterReplicaLogDirs } from '../../../src/protocol/apis/alter-replica-log-dirs.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import { quorumPort } from './broker.ts'
import { changeConfig } from './change-config.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'

test('a broker creates no new replica in a cordoned directory and reports it to the controller', async () => {
  const world = await threeBrokers({ seed: 1, directories: 2 })
  const { brokers, client } = world
  const resource = { type: 'broker', name: String(brokers[1]!.id) } as const
  const change = { operation: 'set', name: 'cordoned.log.dirs', value: '/data' } as const
  void incrementalAlterConfigs(client.admin, new Map([[resource, [change]]]))
  const cordoned = () => brokers[0]!.node!.image.brokers.get(brokers[1]!.id)!.cordonedLogDirs
  await world.until(soonMs, 'the controller knows', () => cordoned()?.length === 1)
  await withTopic(world)
  const places = brokers.map(({ node }) =>
    [0, 1].map((partition) => node!.replicas.get(topic, partition)!.log.directory),
  )
  expect(places[1]).toEqual([`/more/${topic}-0`, `/more/${topic}-1`])
  expect(places[0]!.some((path) => path.startsWith('/data'))).toBe(true)
  const described = brokers[1]!.node!.logs.directories()
  expect(described.map(({ path, cordoned }) => [path, cordoned])).toEqual([
    ['/data', true],
    ['/more', false],
  ])
}, 60_000)

const cordon = (value: string) => ({ id: 2, name: 'cordoned.log.dirs', value })

test('the controller learns of a cordon before the next regular heartbeat', async () => {
  const properties = {
    'broker.heartbeat.interval.ms': '30000',
    'broker.session.timeout.ms': '90000',
  }
  const world = await threeBrokers({ seed: 1, directories: 2, properties })
  expect(await changeConfig(world, 2, cordon('*'))).toEqual(['NONE', null])
  const cordoned = () => world.brokers[0]!.node!.image.brokers.get(2)!.cordonedLogDirs
  await world.until(1000, 'the controller knows', () => cordoned()?.length === 2)
})

test('a broker only cordons its own directories, and a controller only lifts cordons', async () => {
  const world = await threeBrokers({ seed: 1, directories: 2 })
  const atBroker = (value: string) => changeConfig(world, 2, cordon(value))
  const atController = (value: string) => changeConfig(world, 1, cordon(value), quorumPort)
  expect(await atBroker('/data,/nowhere')).toEqual([
    'INVALID_REQUEST',
    expect.stringMatching(/Missing entries : \/nowhere$/),
  ])
  expect((await atBroker('*,/data'))[0]).toBe('INVALID_REQUEST')
  expect((await atController('/data'))[0]).toBe('INVALID_CONFIG')
  expect((await atBroker('/data,/more'))[0]).toBe('NONE')
  await world.run(1000)
  expect((await atController('/more'))[0]).toBe('NONE')
})

test('a replica is not moved into a cordoned directory', async () => {
  const world = await threeBrokers({ seed: 1, directories: 2 })
  await withTopic(world)
  await changeConfig(world, 2, cordon('/more'))
  await world.run(1000)
  const dirs = [{ path: '/more', topics: [{ name: topic, partitions: [0] }] }]
  const { results } = await ask(world, 2, alterReplicaLogDirs, { dirs })
  expect(errorName(results[0]!.partitions[0]!.errorCode)).toBe('INVALID_REPLICA_ASSIGNMENT')
})
