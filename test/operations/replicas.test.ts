import { expect, test } from 'vitest'
import { planBrokerRemoval, planCoordinatorReplicas } from '../../src/operations/replicas.ts'
import { topic } from '../support/topic-description.ts'

test('the replicas of a removed broker move to the brokers with the fewest, at the same position', () => {
  const topics = [
    topic('t', '4: 4,1 / 4,1', '1: 1,4 / 1,4', '2: 2,1 / 2,1'),
    topic('u', '4: 4 / 4'),
  ]
  expect(planBrokerRemoval(topics, { id: 4, others: [1, 2, 3] })).toEqual([
    { topic: 't', partition: 0, replicas: [3, 1] },
    { topic: 't', partition: 1, replicas: [1, 2] },
    { topic: 'u', partition: 0, replicas: [3] },
  ])
})

test('a broker cannot be removed while it is down and its records are on no other broker', () => {
  const call = () => planBrokerRemoval([topic('t', '-: 3 / 3')], { id: 3, others: [1, 2] })
  expect(call).toThrow('t-0 has no leader')
})

test('internal topics get up to three replicas, first on the brokers with the fewest', () => {
  const offsets = topic('__consumer_offsets', '1: 1 / 1', '1: 1 / 1', '2: 2,1 / 2,1')
  const topics = [offsets, topic('t', '4: 4 / 4')]
  expect(planCoordinatorReplicas(topics, [1, 2, 3, 4])).toEqual([
    { topic: '__consumer_offsets', partition: 0, replicas: [1, 3, 2] },
    { topic: '__consumer_offsets', partition: 1, replicas: [1, 3, 4] },
    { topic: '__consumer_offsets', partition: 2, replicas: [2, 1, 3] },
  ])
  expect(planCoordinatorReplicas(topics, [1, 2]).map(({ replicas }) => replicas)).toEqual([
    [1, 2],
    [1, 2],
  ])
})

test('internal topics lose a replica if there is no other broker', () => {
  const offsets = topic('__consumer_offsets', '3: 3,1,2 / 3,1,2')
  expect(planBrokerRemoval([offsets], { id: 3, others: [1, 2] })).toEqual([
    { topic: '__consumer_offsets', partition: 0, replicas: [1, 2] },
  ])
  const alone = topic('__consumer_offsets', '3: 3 / 3')
  expect(() => planBrokerRemoval([alone], { id: 3, others: [] })).toThrow(
    'there are too few brokers for 1 replicas',
  )
})

test('a broker cannot be removed if a topic needs a replica on every broker', () => {
  const call = () => planBrokerRemoval([topic('t', '1: 1,2 / 1,2')], { id: 2, others: [1] })
  expect(call).toThrow(
    't-0 has a replica on every broker: without broker 2, there are too few brokers for 2 replicas',
  )
})
