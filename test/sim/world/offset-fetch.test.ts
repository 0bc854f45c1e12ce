import { expect, test } from 'vitest'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import { threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'

test('OffsetFetch lists unknown topic ids after the other topics', async () => {
  const world = await threeBrokers({ seed: 1 })
  await withTopic(world)
  await ask(world, 1, findCoordinator, { keyType: 0, coordinatorKeys: ['g'] })
  await world.run(3000)
  const { id, node } = world.brokers.find(({ node }) => node!.groups.isCoordinatorOf('g'))!
  const topicIds = ['AAAAAAAAAAAAAAAAAAAAZA', node!.image.topicsByName.get(topic)!.id]
  const topics = topicIds.map((topicId) => ({ topicId, partitionIndexes: [0] }))
  const request = { groups: [{ groupId: 'g', topics }], requireStable: false }
  const { groups } = await ask(world, id, offsetFetch, request)
  const errors = groups[0]!.topics.map(({ partitions }) => errorName(partitions[0]!.errorCode))
  expect(errors).toEqual(['NONE', 'UNKNOWN_TOPIC_ID'])
})
