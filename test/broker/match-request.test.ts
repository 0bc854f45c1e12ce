import { expect, test } from 'vitest'
import { matches } from '../../src/broker/faults/match-request.ts'
import { describeGroups } from '../../src/protocol/apis/describe-groups.ts'
import { findCoordinator } from '../../src/protocol/apis/find-coordinator.ts'
import { heartbeat } from '../../src/protocol/apis/heartbeat.ts'
import { offsetCommit } from '../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../src/protocol/apis/offset-fetch.ts'
import { produce } from '../../src/protocol/apis/produce.ts'

const [orders, other] = [[{ name: 'orders' }], [{ name: 'other' }]]

test.each([
  [true, offsetCommit, { groupId: 'billing', topics: orders }],
  [true, offsetCommit, { groupId: 'billing', topics: [{ name: '', topicId: 'id-of-orders' }] }],
  [true, offsetFetch, { groups: [{ groupId: 'billing', topics: orders }] }],
  [true, produce, { transactionalId: 'orders', topicData: orders }],
  [false, offsetCommit, { groupId: 'orders', groupInstanceId: 'orders', topics: other }],
  [false, offsetFetch, { groups: [{ groupId: 'orders', topics: other }] }],
  [false, produce, { transactionalId: 'orders', topicData: other }],
  [false, heartbeat, { groupId: 'orders', memberId: 'orders' }],
  [false, describeGroups, { groups: ['orders'] }],
  [false, findCoordinator, { key: 'orders', coordinatorKeys: ['orders'] }],
])('a fault for a topic ignores other things with its name (%#)', (expected, api, request) => {
  const filter = { action: 'hold', topic: 'orders', clientId: null, followers: false } as const
  const broker = { image: { topicsByName: new Map([['orders', { id: 'id-of-orders' }]]) } }
  const call = { clientId: 'app', isOwner: false }
  const received = { broker, api, request, call } as never
  expect(matches({ ...filter, apiKey: api.key }, received)).toBe(expected)
})
