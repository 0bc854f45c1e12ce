/** Rollbacks and reverts while a broker is cut off from the others. */
import { describe, expect, test } from 'vitest'
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { revert } from '../../../src/client/checkpoints/revert.ts'
import { configsOf } from '../../../src/metadata/image.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { Machine } from './machine.ts'
import { findLeader, isolate, isWhole } from './script.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'

const properties = {
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
}

/** A checkpoint with one record in each partition, and one more after it. */
async function startScene() {
  const world = await threeBrokers({ seed: 1, properties })
  await withTopic(world)
  world.history.hasRollbacks = true
  const { brokers, client, net } = world
  const controller = brokers.find(({ node }) => node!.quorum.isActive)!
  const leaders = [0, 1].map((partition) => findLeader(world, topic, partition))
  // Its failover gives a partition a new leader epoch.
  const victim = leaders.find((leader) => leader !== controller)!
  const witness = brokers.find((broker) => broker !== controller && broker !== victim)!
  const machine = new Machine('operator', world.time)
  const { settings } = client.admin
  const host = { ...settings.host, clock: machine, net: net.of(machine) }
  const run = (work: typeof rollBack, order = [victim, controller, witness]) =>
    work(
      order.map(({ id }) => ({ id, socket: `/run/${id}.sock` })),
      { host },
    )
  const write = async () => {
    for (const partition of [0, 1]) client.write(partition)
    const isAcknowledged = () => client.acknowledged.size === client.written.length
    await world.until(soonMs, 'the records are acknowledged', isAcknowledged)
  }
  const listValues = () =>
    [0, 1].map((partition) =>
      world.history.valuesOf(findLeader(world, topic, partition), topic, partition).join(),
    )
  const leave = () => {
    machine.end()
    net.ended(machine)
  }
  await write()
  await world.settle('the checkpoint is taken', run(takeCheckpoint))
  await write()
  await world.run(600)
  return { world, controller, victim, witness, run, write, listValues, leave }
}

describe.each([
  { name: 'rollback', work: rollBack },
  { name: 'revert', work: revert },
])('a $name', ({ name, work }) => {
  test.each([
    { state: 'running', isPaused: false },
    { state: 'paused', isPaused: true },
  ])(
    'whose client leaves before a $state controller reads it changes no metadata',
    async ({ isPaused }) => {
      const { world, controller, victim, run, leave } = await startScene()
      const { net, client } = world
      let isSent = false
      let isHeld = false
      net.onRequest = ({ api, from, to }) => {
        isSent ||= api === 'RollBackMetadata'
        if (!isSent || api !== 'Envelope' || from !== victim.machine) return
        isHeld = true
        net.cut(from, to)
      }
      void run(work)
      await world.until(soonMs, 'the request is on its way', () => isHeld)
      net.onRequest = null
      if (!isPaused) leave()
      await world.run(100)
      const change = { operation: 'set', name: 'retention.ms', value: '123456' } as const
      const changes = new Map([[{ type: 'topic', name: topic } as const, [change]]])
      await world.settle('a config changes', incrementalAlterConfigs(client.admin, changes))
      if (isPaused) controller.machine.pause()
      net.heal(victim.machine, controller.machine)
      await world.run(100)
      if (isPaused) leave()
      await world.run(100)
      controller.machine.resume()
      await world.run(5000)
      expect(configsOf(controller.node!.image, 'topic', topic).get('retention.ms')).toBe('123456')
    },
  )

  test('that is slow succeeds while its client waits, with a producer connected', async () => {
    const { world, victim, run, write, listValues } = await startScene()
    world.time.after(12_000, isolate(world, victim))
    await world.settle(`the ${name} ends`, run(work))
    await world.until(soonMs, 'all are in sync', () => isWhole(world))
    await write()
    expect(listValues()).toEqual(['0,4', '1,5'])
  })

  test('that stops halfway names the broker, and can be repeated', async () => {
    const { world, controller, victim, witness, run, listValues } = await startScene()
    let heal = () => {}
    world.net.onRequest = ({ api }) => {
      if (api === 'RollBackMetadata') heal = isolate(world, victim)
    }
    const change = { operation: 'set', name: 'retention.ms', value: '123456' } as const
    const changes = new Map([[{ type: 'topic', name: topic } as const, [change]]])
    await world.settle('a config changes', incrementalAlterConfigs(world.client.admin, changes))
    await expect(
      world.settle('it fails', run(work, [controller, witness, victim])),
    ).rejects.toThrow(new RegExp(`didn't finish on broker ${victim.id} .*repeat the ${name}`))
    world.net.onRequest = null
    heal()
    await world.until(soonMs, 'all are in sync', () => isWhole(world))
    await world.settle(`the ${name} ends`, run(work))
    expect(listValues()).toEqual(['0', '1'])
  })
})

test('a rollback that is interrupted during a failover removes no record and no topic', async () => {
  const { world, controller, victim, run, write, listValues, leave } = await startScene()
  const heal = isolate(world, victim)
  void run(rollBack)
  const isFenced = () => controller.node!.image.brokers.get(victim.id)!.fenced
  await world.until(soonMs, 'the broker is fenced', isFenced)
  await world.run(500)
  leave()
  const wanted = { name: 'new', assignments: [[controller.id]] }
  await world.settle('a topic is created', createTopics(world.client.admin, [wanted]))
  await write()
  heal()
  await world.run(8000)
  expect(listValues()).toEqual(['0,2,4', '1,3,5'])
  expect(controller.node!.image.topicsByName.has('new')).toBe(true)
})

test("a checkpoint doesn't save a follower's records that the new leader lacks", async () => {
  const { world, controller, victim, witness, run } = await startScene()
  const { client, net } = world
  const wanted = { name: 'forked', assignments: [[victim.id, controller.id, witness.id]] }
  await world.settle('a topic is created', createTopics(client.admin, [wanted]))
  await world.run(1000)
  const append = ({ node, machine }: typeof victim, value: string) => {
    const fields = { baseTimestamp: BigInt(machine.now()) }
    const batch = encodeBatch(fields, [{ key: null, value: Buffer.from(value) }])
    node!.replicas.append({ topic: 'forked', partition: 0 }, batch, { acks: 1, origin: 'client' })
  }
  const logOn = ({ node }: typeof victim) => node!.replicas.get('forked', 0)!.log
  net.cut(victim.machine, controller.machine)
  append(victim, 'lost')
  await world.until(soonMs, 'one follower has it', () => logOn(witness).logEndOffset === 1n)
  isolate(world, witness)
  victim.kill()
  net.heal(victim.machine, controller.machine)
  victim.start()
  await world.until(
    soonMs,
    'the other leads',
    () => controller.node!.replicas.get('forked', 0)!.leading,
  )
  append(controller, 'kept')
  await world.until(soonMs, 'it is replicated', () => logOn(controller).highWatermark === 1n)
  await world.run(2000)
  await expect(
    world.settle('the checkpoint ends', run(takeCheckpoint, [controller, victim, witness])),
  ).rejects.toThrow('forked-0 is still being replicated')
})
