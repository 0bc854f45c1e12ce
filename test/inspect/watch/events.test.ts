import { expect, test } from 'vitest'
import type { TopicMetadata } from '../../../src/client/metadata-cache.ts'
import { Events } from '../../../src/inspect/watch/events.ts'

/** A topic with one partition for each of these leaders. */
function orders(leaders: readonly number[], isr: readonly number[]): Map<string, TopicMetadata> {
  const partitions = leaders.map((leaderId, partition) => ({
    partition,
    error: 'NONE' as const,
    leaderId,
    leaderEpoch: 0,
    replicas: [1, 2, 3],
    isr,
    offlineReplicas: [],
  }))
  const topic = { name: 'orders', topicId: 'x', error: 'NONE' as const, isInternal: false }
  return new Map([['orders', { ...topic, partitions }]])
}

const all = [1, 2, 3]

test('the events of a failover are listed with the newest first', () => {
  const events = new Events()
  events.brokers(0, [{ id: 2, state: 'running' }])
  events.controller(0, 2)
  expect(events.latest).toEqual([])
  events.brokers(1, [{ id: 2, state: 'stopped' }])
  events.topics(2, orders([2, 2, 2, 1], all), orders([1, 3, 3, 1], [1, 3]))
  events.controller(3, null)
  events.controller(4, 1)
  events.brokers(5, [{ id: 2, state: 'running' }])
  events.topics(6, orders([1], [1, 3]), orders([1], all))
  expect(events.latest.map(({ at, text }) => `${at} ${text}`)).toEqual([
    '6 broker 2 is back in sync on 1 partition',
    '5 broker 2 is running again',
    '4 broker 1 took over as controller from broker 2',
    '2 broker 1 leads 1 partition, broker 3 leads 2 partitions, taking over from broker 2',
    '2 broker 2 fell out of sync on 4 partitions',
    '1 broker 2 is stopped',
  ])
})

test('the events name a partition without a leader, and a topic that is created or deleted', () => {
  const events = new Events()
  events.topics(1, orders([1], all), orders([-1], all))
  events.topics(2, new Map(), orders([1], all))
  events.topics(3, orders([1], all), new Map())
  expect(events.latest.map(({ text }) => text)).toEqual([
    'topic orders was deleted',
    'topic orders was created',
    '1 partition of broker 1 went offline',
  ])
})
