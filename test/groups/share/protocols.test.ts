import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { summaryOf } from '../../../src/groups/describe.ts'
import type { RequestEvent } from '../../../src/groups/events.ts'
import { joinEvent, syncEvent } from '../classic-requests.ts'
import { GroupHarness } from '../harness.ts'

beforeAll(() => loadGroupType('share'))

/** A coordinator that has loaded an empty share group. */
function withShareGroup(): GroupHarness {
  const harness = new GroupHarness()
  const value = { epoch: 3, metadataHash: 0n }
  harness.records.push({ kind: 'shareGroupEpoch', key: { groupId: 'g' }, value })
  harness.failover()
  return harness
}

test.each<[string, string, string | null, RequestEvent]>([
  ['JoinGroup', 'INCONSISTENT_GROUP_PROTOCOL', null, joinEvent(new GroupHarness())],
  ['SyncGroup', 'UNKNOWN_MEMBER_ID', null, syncEvent('m', 1)],
  ['DescribeGroups', 'GROUP_ID_NOT_FOUND', 'classic', { kind: 'describe-classic' }],
  ['ConsumerGroupDescribe', 'GROUP_ID_NOT_FOUND', 'consumer', { kind: 'describe-consumer' }],
  ['OffsetDelete', 'GROUP_ID_NOT_FOUND', null, { kind: 'delete-offsets', topics: [] }],
])('a share group refuses %s with %s', (_, error, protocol, event) => {
  const { outcome } = withShareGroup().request(event)
  const message = protocol === null ? {} : { message: `Group g is not a ${protocol} group.` }
  expect(outcome).toMatchObject({ error, ...message })
})

test('an empty share group is listed, described and deleted', () => {
  const harness = withShareGroup()
  const summary = { groupId: 'g', protocolType: 'share', state: 'Empty', type: 'share' }
  expect(summaryOf(harness.group)).toEqual(summary)
  expect(harness.request({ kind: 'share-describe' }).outcome).toMatchObject({
    error: 'NONE',
    state: 'Empty',
    epoch: 3,
    assignor: 'simple',
    members: [],
  })
  expect(harness.request({ kind: 'delete-group' }).outcome).toEqual({ error: 'NONE' })
  expect(summaryOf(harness.replayed())).toBeNull()
  expect(harness.request({ kind: 'share-describe' }).outcome).toMatchObject({
    error: 'GROUP_ID_NOT_FOUND',
    message: 'Group g not found.',
  })
})

test('a classic group refuses ShareGroupDescribe', () => {
  const harness = new GroupHarness()
  harness.request(joinEvent(harness))
  expect(harness.request({ kind: 'share-describe' }).outcome).toMatchObject({
    error: 'GROUP_ID_NOT_FOUND',
    message: 'Group g is not a share group.',
  })
})
