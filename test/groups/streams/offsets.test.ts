/** The offsets of a streams group, its deletion, and groups of other kinds with the same id. */
import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { summaryOf } from '../../../src/groups/describe.ts'
import type { RequestEvent } from '../../../src/groups/events.ts'
import {
  commit,
  commitIn,
  committed,
  joinEvent,
  leave,
  stableGroup,
  syncEvent,
} from '../classic-requests.ts'
import type { GroupHarness } from '../harness.ts'
import { joinShare } from '../share/share-client.ts'
import {
  joining,
  settle,
  stableThreads,
  streamsHarness,
  streamsHeartbeat,
  Thread,
} from './streams-client.ts'
import { topology } from './topologies.ts'

beforeAll(() => Promise.all([loadGroupType('streams'), loadGroupType('share')]))

/** Member a is at epoch 4. It has had task 0 since epoch 2, and task 2 since epoch 4. */
function afterRebalances(): GroupHarness {
  const harness = streamsHarness()
  const [a, b] = stableThreads(harness, 'a', 'b') as [Thread, Thread]
  b.leave()
  settle(harness, [a])
  harness.failover()
  return harness
}

const a = { memberId: 'a' }

test.each<[string, string, Parameters<typeof commit>[2]]>([
  ['with its epoch', 'NONE', { ...a, generation: 4, partition: 2 }],
  ['with an older epoch for a task that it had then', 'NONE', { ...a, generation: 2 }],
  ['for a task that it got later', 'STALE_MEMBER_EPOCH', { ...a, generation: 3, partition: 2 }],
  ['for a topic without tasks', 'STALE_MEMBER_EPOCH', { ...a, generation: 3, topic: 'u' }],
  ['with a newer epoch', 'STALE_MEMBER_EPOCH', { ...a, generation: 5 }],
  ['in a version without epochs', 'UNSUPPORTED_VERSION', { ...a, generation: 4, apiVersion: 8 }],
  ['after it has left', 'UNKNOWN_MEMBER_ID', { memberId: 'b', generation: 3 }],
  ['without naming itself', 'UNKNOWN_MEMBER_ID', {}],
])('a member that commits %s gets %s', (_, error, given) => {
  const harness = afterRebalances()
  expect(commit(harness, 7, given)).toBe(error)
  expect(committed(harness, given?.topic, given?.partition)).toBe(error === 'NONE' ? 7 : -1)
})

test('a transactional commit is fenced by the epoch, and counts when its transaction commits', () => {
  const harness = afterRebalances()
  expect(commitIn(harness, 1n, 7, { ...a, generation: 5 })).toBe('ILLEGAL_GENERATION')
  expect(commitIn(harness, 1n, 7, { ...a, generation: 4 })).toBe('NONE')
  expect(commitIn(harness, 2n, 8), 'a producer that names no member').toBe('NONE')
  expect(committed(harness)).toBe(-1)
  harness.play({ kind: 'transaction-ended', producerId: 1n, committed: true })
  expect(committed(harness)).toBe(7)
})

test.each([
  ['a', 4, 'NONE'],
  ['a', 3, 'STALE_MEMBER_EPOCH'],
  ['b', 3, 'UNKNOWN_MEMBER_ID'],
])('member %s that fetches offsets with epoch %i gets %s', (memberId, memberEpoch, error) => {
  const all = { topics: null, byId: false, requireStable: false }
  const { outcome } = afterRebalances().request({
    kind: 'fetch-offsets',
    memberId,
    memberEpoch,
    ...all,
  })
  expect(outcome.error).toBe(error)
})

/** Has offsets for t, which the topology reads, and for u. */
function withOffsets(): { harness: GroupHarness; thread: Thread } {
  const harness = streamsHarness()
  const thread = stableThreads(harness, 'a')[0]!
  for (const topic of ['t', 'u']) commit(harness, 7, { ...a, generation: 2, topic })
  return { harness, thread }
}

test('offsets of a topic that the topology reads can only be deleted without members', () => {
  const { harness, thread } = withOffsets()
  const errors = () =>
    harness
      .request({
        kind: 'delete-offsets',
        topics: ['t', 'u'].map((name) => ({ name, partitions: [0] })),
      })
      .outcome.topics.map(({ partitions }) => partitions[0]!.error)
  expect(errors()).toEqual(['GROUP_SUBSCRIBED_TO_TOPIC', 'NONE'])
  thread.leave()
  expect([errors(), committed(harness)]).toEqual([['NONE', 'NONE'], -1])
})

test('offsets that the topology reads expire only without members, and then the group goes', () => {
  const { harness, thread } = withOffsets()
  harness.now += harness.config.offsetsRetentionMs
  harness.play({ kind: 'clean-up' })
  expect([committed(harness), committed(harness, 'u')]).toEqual([7, -1])
  thread.leave()
  harness.play({ kind: 'clean-up' })
  expect([summaryOf(harness.group), summaryOf(harness.replayed())]).toEqual([null, null])
})

test('a deleted group loses its offsets and can take another topology', () => {
  const { harness, thread } = withOffsets()
  const deletion = () => harness.request({ kind: 'delete-group' }).outcome.error
  expect(deletion()).toBe('NON_EMPTY_GROUP')
  thread.leave()
  expect(deletion()).toBe('NONE')
  harness.failover()
  const other = new Thread(harness, 'b', { topology: topology({ 0: { reads: ['u'] } }) })
  expect([other.beat().memberEpoch, other.active, committed(harness)]).toEqual([2, '0:0 0:1', -1])
})

test('a rollback keeps the members, and deletes an empty group that the checkpoint lacks', () => {
  const { harness, thread } = withOffsets()
  harness.play({ kind: 'rolled-back', offsets: null })
  expect([committed(harness), summaryOf(harness.group)?.state]).toEqual([-1, 'Stable'])
  thread.leave()
  harness.play({ kind: 'rolled-back', offsets: null })
  expect(summaryOf(harness.replayed())).toBeNull()
})

test('an application moves from the classic protocol and back, and keeps its offsets', () => {
  const harness = streamsHarness()
  const { memberIds, generation } = stableGroup(harness, 1)
  commit(harness, 7, { memberId: memberIds[0]!, generation })
  const notStreams = { error: 'GROUP_ID_NOT_FOUND', message: 'Group g is not a streams group.' }
  expect(streamsHeartbeat(harness, joining)).toMatchObject(notStreams)
  leave(harness, { memberId: memberIds[0]! })
  expect(harness.request({ kind: 'streams-describe' }).outcome).toMatchObject(notStreams)

  const [thread] = stableThreads(harness, 'a')
  harness.failover()
  expect([summaryOf(harness.group), committed(harness)]).toEqual([
    { groupId: 'g', protocolType: 'streams', state: 'Stable', type: 'streams' },
    7,
  ])
  expect(harness.request(joinEvent(harness)).outcome.error).toBe('INCONSISTENT_GROUP_PROTOCOL')

  thread!.leave()
  stableGroup(harness, 1)
  harness.failover()
  expect([summaryOf(harness.group)?.type, committed(harness)]).toEqual(['classic', 7])
})

test.each<[string, string | null, RequestEvent]>([
  ['UNKNOWN_MEMBER_ID', null, syncEvent('m', 1)],
  ['GROUP_ID_NOT_FOUND', 'classic', { kind: 'describe-classic' }],
  ['GROUP_ID_NOT_FOUND', 'consumer', { kind: 'describe-consumer' }],
  ['GROUP_ID_NOT_FOUND', 'share', { kind: 'share-describe' }],
])('a streams group answers %s to a request for a %s group', (error, protocol, event) => {
  const { outcome } = afterRebalances().request(event)
  const message = protocol === null ? {} : { message: `Group g is not a ${protocol} group.` }
  expect(outcome).toMatchObject({ error, ...message })
})

test('a share group refuses members of a streams group', () => {
  const harness = streamsHarness()
  joinShare(harness, 'm')
  expect(streamsHeartbeat(harness, joining).message).toBe('Group g is not a streams group.')
})
