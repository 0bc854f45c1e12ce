import { expect, test } from 'vitest'
import { ClusterTopics } from '../../src/broker/groups/cluster-topics.ts'
import { emptyDelta } from '../../src/metadata/delta.ts'
import { emptyImage } from '../../src/metadata/image.ts'

test('a new topic has regular expressions resolved again, and a new leader does not', () => {
  const topics = new ClusterTopics(emptyImage)
  topics.changed({ ...emptyDelta(), partitions: new Map([['t', new Set([0])]]) })
  expect([topics.version, topics.namesVersion]).toEqual([1, 0])
  topics.changed({ ...emptyDelta(), topicsCreated: new Set(['u']) })
  expect([topics.version, topics.namesVersion]).toEqual([2, 1])
})
