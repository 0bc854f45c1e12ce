import { expect, test } from 'vitest'
import { oldGroup } from '../../../src/inspect/watch/problems.ts'
import { sampleViews } from '../../support/sample-views.ts'

const { view } = sampleViews({
  topics: [
    { name: 'orders', partitions: 6 },
    { name: '__consumer_offsets', partitions: 50 },
  ],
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
