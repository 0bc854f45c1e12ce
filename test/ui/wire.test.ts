import { expect, test } from 'vitest'
import type { GroupDetail, TopicDetail } from '../../src/inspect/types.ts'
import type { ResetRequest } from '../../src/operations/groups/reset.ts'
import { fromWire, toWire } from '../../src/ui/wire.ts'

test('a view survives JSON with exact offsets above 2^53', () => {
  const topic: TopicDetail = {
    name: '42',
    partitions: [
      {
        partition: 0,
        leader: null,
        leaderEpoch: 3,
        replicas: [1, 2],
        isr: [1],
        start: 0n,
        end: 9_223_372_036_854_775_807n,
        bytes: null,
        recordsPerSecond: 1.5,
        lagOfReplicas: [{ broker: 2, lag: 9_007_199_254_740_993n }],
      },
    ],
  }
  expect(fromWire(toWire(topic))).toEqual(topic)
})

test('the number in a request to shift offsets survives JSON', () => {
  const request: ResetRequest = { group: 'billing', target: { to: 'shift', by: -100n } }
  expect(fromWire(toWire(request))).toEqual(request)
})

test('a name of digits stays a string', () => {
  const group: GroupDetail = {
    id: '7',
    assignor: '1',
    coordinator: 1,
    churn: null,
    members: [{ id: '8', instanceId: '9', clientId: '10', host: '11', assigned: [] }],
    partitions: [],
  }
  expect(fromWire(toWire(group))).toEqual(group)
})
