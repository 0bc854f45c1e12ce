/** A broker that misses a topic's deletion, and then catches up from a snapshot (KAFKA-14616). */
import { expect, test, vi } from 'vitest'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { deleteTopics } from '../../../src/protocol/apis/delete-topics.ts'
import { describeLogDirs } from '../../../src/protocol/apis/describe-log-dirs.ts'
import { ask } from './asking.ts'
import { soonMs, threeBrokers } from './three.ts'

test.each([
  { change: 'fewer partitions', count: 1, isHosted: true, expected: [0] },
  { change: 'more partitions', count: 4, isHosted: true, expected: [0, 1, 2, 3] },
  { change: 'fewer partitions on other brokers', count: 1, isHosted: false, expected: [] },
])(
  'a broker has only the new replicas of a topic that was created again with $change',
  async ({ count, isHosted, expected }) => {
    const world = await threeBrokers({ seed: 1 })
    const controller = world.brokers.find(({ node }) => node!.quorum.isActive)!
    const lagging = world.brokers.find((broker) => broker !== controller)!
    const create = async (name: string, length: number, brokerIds: number[]) => {
      const assignments = Array.from({ length }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds,
      }))
      const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
      const request = { topics, timeoutMs: 5000, validateOnly: false }
      expect((await ask(world, controller.id, createTopics, request)).topics[0]!.errorCode).toBe(0)
      await world.run(1000)
    }
    const listHosted = async (topic: string) =>
      (await ask(world, lagging.id, describeLogDirs, { topics: null })).results
        .flatMap(({ topics }) => topics.filter(({ name }) => name === topic))
        .flatMap(({ partitions }) => partitions.map(({ partitionIndex }) => partitionIndex))
        .sort()
    for (const name of ['again', 'kept']) await create(name, 3, [controller.id, lagging.id])
    expect(await listHosted('again')).toEqual([0, 1, 2])

    const node = lagging.node!
    const keptLog = node.replicas.get('kept', 0)!.log
    const onMetadata = vi.spyOn(node.groups, 'onMetadata')
    for (const { machine } of world.brokers.filter((broker) => broker !== lagging))
      world.net.cuts.add(`${machine.name} ${lagging.machine.name}`)
    await ask(
      world,
      controller.id,
      deleteTopics,
      { topicNames: ['again'], timeoutMs: 5000 } as never,
      { version: 5 },
    )
    await create('again', count, isHosted ? [controller.id, lagging.id] : [controller.id])
    for (let index = 0; index < 12; index++) await create(`filler-${index}`, 10, [controller.id])
    await world.run(5000)
    world.net.cuts.clear()
    await world.until(soonMs, 'it catches up', () => node.image.topicsByName.has('filler-11'))
    await world.run(1000)

    expect(onMetadata, 'a snapshot has replaced the metadata').toHaveBeenCalledWith(null)
    expect(await listHosted('again')).toEqual(expected)
    expect(node.replicas.get('kept', 0)!.log).toBe(keptLog)
  },
)
