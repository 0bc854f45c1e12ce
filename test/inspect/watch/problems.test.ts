import { expect, test } from 'vitest'
import { oldGroup, problemsOf } from '../../../src/inspect/watch/problems.ts'
import { sampleViews } from '../../support/sample-views.ts'

const { view } = sampleViews({
  topics: [
    { name: 'orders', partitions: 6 },
    { name: '__consumer_offsets', partitions: 50 },
  ],
})
const given = { brokers: view.brokers, judgment: null, failure: null, isReady: true }

test.each([
  [{ orders: 2, __consumer_offsets: 33 }, '2 of 6 partitions and 33 of 50 internal partitions'],
  [{ orders: 2, __consumer_offsets: 0 }, '2 of 6 partitions'],
  [{ orders: 0, __consumer_offsets: 33 }, '33 of 50 internal partitions'],
])('partitions of internal topics are counted for themselves: %j', (behind, counted) => {
  const topics = view.topics.map((topic) => ({
    ...topic,
    underReplicated: behind[topic.name as keyof typeof behind],
  }))
  expect(problemsOf({ ...given, topics })).toEqual([`${counted} are under-replicated`])
})

test('a group whose coordinator is paused is said to be old', () => {
  const brokers = view.brokers.map((each) =>
    each.id === 2 ? { ...each, state: 'paused' as const } : each,
  )
  expect(oldGroup({ brokers, isSilent: false }, { coordinator: 1 })).toBe(null)
  expect(oldGroup({ brokers, isSilent: false }, { coordinator: 2 })).toBe(
    "The group's coordinator, broker 2, is paused. The data shown here is stale.",
  )
})
