/** Upgrades of metadata.version while the brokers run, and unregistered brokers. */
import { expect, test } from 'vitest'
import { describeCluster } from '../../../src/protocol/apis/describe-cluster.ts'
import { unregisterBroker } from '../../../src/protocol/apis/unregister-broker.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import { quorumPort } from './broker.ts'
import { changeConfig } from './change-config.ts'
import { formatAt, knowsAll, levels, upgradeTo } from './old-metadata.ts'
import { soonMs, threeBrokers, withTopic, withTraceOnFailure } from './three.ts'
import { ClusterWorld } from './world.ts'

async function oldCluster(level: number): Promise<ClusterWorld> {
  const world = withTraceOnFailure(
    new ClusterWorld({ seed: 1, directories: 2, voters: 3, others: 0, troubleMs: 0 }),
  )
  for (const broker of world.brokers) {
    formatAt(broker, world.directories, level)
    broker.start()
  }
  await world.until(soonMs, 'all come up', () => world.brokers.every(({ isReady }) => isReady))
  await withTopic(world)
  return world
}

test.each(Object.entries(levels))(
  'a cluster works through an upgrade of metadata.version from the level of %s to the latest',
  async (_, level) => {
    const world = await oldCluster(level)
    const { client, brokers } = world
    for (const next of Object.values(levels).filter((each) => each >= level)) {
      let isRaised = false
      void upgradeTo(client, next).then((done) => {
        isRaised = done
      })
      await world.until(soonMs, `the level is ${next}`, () => isRaised)
      await world.run(3000)
      expect(world.inSync()).toBe(true)
      client.write(0)
      client.write(1)
      const isSafe = () => client.acknowledged.size === client.written.length
      await world.until(1000, 'records are acknowledged', isSafe)
    }
    await world.until(soonMs, 'the controller knows all of them', () => brokers.every(knowsAll))
  },
  60_000,
)

test('an upgrade of several features changes none of them if the quorum refuses one', async () => {
  const world = withTraceOnFailure(
    new ClusterWorld({ seed: 1, voters: 3, others: 0, troubleMs: 0 }),
  )
  const { brokers } = world
  const there = brokers.slice(0, 2)
  for (const broker of brokers) formatAt(broker, world.directories, levels.beforeEligibleLeaders)
  for (const broker of there) broker.start()
  await world.until(soonMs, 'two of three come up', () => there.every(({ isReady }) => isReady))
  const level = () => there[0]!.node!.image.features.get('metadata.version')
  const upgrade = async () => {
    let isDone: boolean | null = null
    void upgradeTo(world.client, levels.latest, { 'kraft.version': 1 }).then((done) => {
      isDone = done
    })
    await world.until(soonMs, 'the controller answers', () => isDone !== null)
    return isDone
  }
  expect(await upgrade(), 'the third voter has never registered').toBe(false)
  expect(level()).toBe(levels.beforeEligibleLeaders)
  brokers[2]!.start()
  await world.until(soonMs, 'the third one comes up', () => brokers[2]!.isReady)
  expect(await upgrade()).toBe(true)
  await world.until(soonMs, 'all features have changed', () => level() === levels.latest)
}, 60_000)

test('one upgrade raises kraft.version too, from a level at which controllers do not register', async () => {
  const world = await oldCluster(levels.beforeControllers)
  await world.run(5000)
  let isRaised: boolean | null = null
  void upgradeTo(world.client, levels.latest, { 'kraft.version': 1 }).then((done) => {
    isRaised = done
  })
  await world.until(soonMs, 'the controller answers', () => isRaised !== null)
  expect(isRaised).toBe(true)
  const isDynamic = () => world.brokers.every(({ node }) => node!.quorum.kraftVersion === 1)
  await world.until(soonMs, 'all have the voters of the log', isDynamic)
}, 60_000)

test('a running broker that is unregistered does not register again until it restarts', async () => {
  const world = await threeBrokers({ seed: 1 })
  await withTopic(world)
  const { brokers } = world
  const controller = brokers.find(({ node }) => node!.quorum.isActive)!
  const removed = brokers.find((each) => each !== controller)!
  void controller.node!.quorum.submit(unregisterBroker, { brokerId: removed.id })
  const isThere = () => controller.node!.image.brokers.has(removed.id)
  await world.until(soonMs, 'it is gone', () => !isThere())
  await world.run(20_000)
  expect(isThere()).toBe(false)
  removed.stop(() => removed.start())
  await world.until(soonMs, 'it is back', () => isThere() && removed.isReady && world.inSync())
}, 60_000)

test('a cluster refuses what its metadata.version is too old for', async () => {
  const world = await oldCluster(levels.beforeControllers)
  const request = { includeClusterAuthorizedOperations: false, endpointType: 2 }
  const { errorCode } = await ask(world, 1, describeCluster, request, { port: quorumPort })
  expect(errorName(errorCode)).toBe('UNSUPPORTED_VERSION')
  expect(
    await changeConfig(world, 1, { id: 1, name: 'cordoned.log.dirs', value: '/data' }),
  ).toEqual(['INVALID_CONFIG', expect.stringContaining('requires metadata.version >= 4.3-IV0')])
})
