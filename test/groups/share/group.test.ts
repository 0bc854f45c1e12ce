/** Members of a share group: heartbeats, assignments, sessions, and which partitions have state. */
import { beforeAll, describe, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import type { ShareHeartbeatEvent } from '../../../src/groups/share/events.ts'
import { held } from '../consumer/consumer-client.ts'
import { defaults, GroupHarness, topicId } from '../harness.ts'
import { answerInitialization, joinShare, shareHeartbeat } from './share-client.ts'

beforeAll(() => loadGroupType('share'))

/** A group whose partitions of topic t have share state, and its member `a`. */
function started() {
  const harness = new GroupHarness()
  const { initialize, memberEpoch } = joinShare(harness, 'a')
  answerInitialization(harness, initialize!)
  const { memberEpoch: epoch } = shareHeartbeat(harness, { memberId: 'a', memberEpoch })
  return { harness, epoch }
}

test('the first member gets its partitions when their share state is initialized', () => {
  const harness = new GroupHarness()
  const joined = joinShare(harness, 'a')
  expect(joined).toMatchObject({ error: 'NONE', memberEpoch: 2 })
  expect(held(joined)).toEqual({})
  const partitions = [0, 1, 2].map((partition) => ({ topicId: topicId('t'), partition }))
  expect(joined.initialize).toEqual({
    stateEpoch: 2,
    partitions: partitions.map((each) => ({ ...each, startOffset: -1n })),
  })
  const waiting = shareHeartbeat(harness, { memberId: 'a', memberEpoch: 2 })
  expect(waiting).toMatchObject({ memberEpoch: 2, assignment: null, initialize: null })
  answerInitialization(harness, joined.initialize!)
  const next = shareHeartbeat(harness, { memberId: 'a', memberEpoch: 2 })
  expect(next).toMatchObject({ memberEpoch: 3, initialize: null, heartbeatIntervalMs: 5000 })
  expect(held(next)).toEqual({ t: [0, 1, 2] })
  const later = shareHeartbeat(harness, { memberId: 'a', memberEpoch: 3 })
  expect(later).toMatchObject({ memberEpoch: 3, assignment: null })
  expect(harness.kinds()).toEqual([
    ...['shareMember', 'shareGroupEpoch', 'shareTarget', 'shareTargetEpoch', 'shareCurrent'],
    ...['shareState', 'shareState'],
    ...['shareGroupEpoch', 'shareTarget', 'shareTargetEpoch', 'shareCurrent'],
  ])
})

test('a member without partitions asks again soon, and less often while share state fails', () => {
  const harness = new GroupHarness()
  const intervals: number[] = []
  for (let outcome = joinShare(harness, 'a'); intervals.length < 9; ) {
    intervals.push(outcome.heartbeatIntervalMs)
    answerInitialization(harness, outcome.initialize!, () => true)
    harness.advance(outcome.heartbeatIntervalMs)
    outcome = shareHeartbeat(harness, { memberId: 'a', memberEpoch: outcome.memberEpoch })
  }
  expect(intervals).toEqual([100, 100, 200, 400, 800, 1600, 3200, 5000, 5000])
})

test.for([
  ['by the same coordinator', () => {}],
  ['by a new coordinator', (harness: GroupHarness) => harness.failover()],
] as const)('a failed initialization is repeated in a later epoch %s', ([, meanwhile]) => {
  const harness = new GroupHarness()
  const { initialize: first, memberEpoch } = joinShare(harness, 'a')
  answerInitialization(harness, first!, () => true)
  meanwhile(harness)
  const { initialize: second } = shareHeartbeat(harness, { memberId: 'a', memberEpoch })
  expect(second!.stateEpoch).toBeGreaterThan(first!.stateEpoch)
})

test('a member that waits for the next assignment asks again when it is due', () => {
  const { harness } = started()
  const share = () => ({ ...defaults.share('g'), assignmentIntervalMs: 1000 })
  harness.config = { ...defaults, share }
  harness.advance(300)
  const { heartbeatIntervalMs, memberEpoch } = joinShare(harness, 'b')
  expect(heartbeatIntervalMs).toBe(700)
  harness.advance(700)
  expect(held(shareHeartbeat(harness, { memberId: 'b', memberEpoch }))!.t).toBeDefined()
})

test('a member of a topic that does not exist keeps the usual interval', () => {
  expect(joinShare(new GroupHarness(), 'a', 'none').heartbeatIntervalMs).toBe(5000)
})

test('a later member gets partitions at once, and the first one keeps some', () => {
  const { harness, epoch } = started()
  const b = held(joinShare(harness, 'b'))!.t!
  const a = held(shareHeartbeat(harness, { memberId: 'a', memberEpoch: epoch }))!.t!
  expect([a.length, b.length].sort()).toEqual([1, 2])
  expect([...a, ...b].sort()).toEqual([0, 1, 2])
})

test('members share partitions if there are more members than partitions', () => {
  const { harness } = started()
  for (const memberId of ['b', 'c', 'd']) joinShare(harness, memberId)
  const { members } = harness.request({ kind: 'share-describe' }).outcome
  expect(members.map(({ memberId }) => memberId)).toEqual(['a', 'b', 'c', 'd'])
  expect(held(joinShare(harness, 'd'))!.t!.length).toBeGreaterThan(0)
})

test('new partitions of a topic are assigned after they have share state', () => {
  const { harness, epoch } = started()
  harness.topic('t', 5)
  const grown = shareHeartbeat(harness, { memberId: 'a', memberEpoch: epoch })
  // Records that arrived before this heartbeat must not be skipped.
  expect(grown.initialize?.partitions).toMatchObject(
    [3, 4].map((partition) => ({ partition, startOffset: 0n })),
  )
  answerInitialization(harness, grown.initialize!)
  const { memberEpoch } = grown
  expect(held(shareHeartbeat(harness, { memberId: 'a', memberEpoch }))).toEqual({
    t: [0, 1, 2, 3, 4],
  })
})

test('partitions that a share coordinator refuses are tried again', () => {
  const harness = new GroupHarness()
  const { initialize } = joinShare(harness, 'a')
  answerInitialization(harness, initialize!, (partition) => partition === 1)
  const next = shareHeartbeat(harness, { memberId: 'a', memberEpoch: 2 })
  expect(held(next)).toEqual({ t: [0, 2] })
  expect(next.initialize?.partitions).toMatchObject([{ partition: 1 }])
})

test('an initialization without an answer is repeated in a new epoch, and the old one ignored', () => {
  const harness = new GroupHarness()
  const first = joinShare(harness, 'a').initialize!
  harness.advance(29_000)
  expect(shareHeartbeat(harness, { memberId: 'a', memberEpoch: 2 }).initialize).toBeNull()
  harness.advance(1000)
  const second = shareHeartbeat(harness, { memberId: 'a', memberEpoch: 2 }).initialize!
  expect(second.partitions).toEqual(first.partitions)
  expect(second.stateEpoch).toBeGreaterThan(first.stateEpoch)
  answerInitialization(harness, first)
  expect(harness.group.share!.initialized.size).toBe(0)
  answerInitialization(harness, second)
  expect(harness.group.share!.initialized.size).toBe(1)
})

test('a new coordinator knows members, assignments and share state, and keeps the sessions', () => {
  const { harness, epoch } = started()
  const before = harness.request({ kind: 'share-describe' }).outcome
  harness.failover()
  expect(harness.request({ kind: 'share-describe' }).outcome).toEqual(before)
  harness.advance(44_000)
  const next = shareHeartbeat(harness, { memberId: 'a', memberEpoch: epoch })
  expect(next).toMatchObject({ memberEpoch: epoch, assignment: null, initialize: null })
})

test.each<[string, (harness: GroupHarness, epoch: number) => void]>([
  ['leaves', (harness) => shareHeartbeat(harness, { memberId: 'a', memberEpoch: -1 })],
  ['sends no heartbeat for 45 s', (harness) => harness.advance(35_000)],
  ['has ended', (harness) => harness.play({ kind: 'disconnected', memberId: 'a' })],
])('the others get the partitions of a member that %s', (_, end) => {
  const { harness, epoch } = started()
  const { memberEpoch } = joinShare(harness, 'b')
  harness.advance(10_000)
  shareHeartbeat(harness, { memberId: 'b', memberEpoch })
  end(harness, epoch)
  expect(held(shareHeartbeat(harness, { memberId: 'b', memberEpoch }))).toEqual({ t: [0, 1, 2] })
  expect([...harness.timers.keys()]).toEqual(['session b'])
})

test('an empty group stays, and its next member has its partitions at once', () => {
  const { harness } = started()
  shareHeartbeat(harness, { memberId: 'a', memberEpoch: -1 })
  harness.advance(30 * 24 * 3600 * 1000)
  harness.play({ kind: 'clean-up' })
  expect(harness.request({ kind: 'share-describe' }).outcome).toMatchObject({ state: 'Empty' })
  expect(held(joinShare(harness, 'b'))).toEqual({ t: [0, 1, 2] })
})

test('a deleted topic leaves the assignment and the list of share state', () => {
  const { harness, epoch } = started()
  harness.deleteTopic('t')
  harness.play({ kind: 'topics-deleted', topics: new Set(['t']) })
  expect(harness.group.share!.initialized.size).toBe(0)
  expect(held(shareHeartbeat(harness, { memberId: 'a', memberEpoch: epoch }))).toEqual({})
})

test('a member that drops a topic loses its partitions at once, even without a new target', () => {
  const config = { ...defaults.share('g'), assignmentIntervalMs: 1000 }
  const harness = new GroupHarness({ share: () => config })
  answerInitialization(harness, joinShare(harness, 'a', 't', 'u').initialize!)
  harness.advance(1000)
  const { memberEpoch } = shareHeartbeat(harness, { memberId: 'a', memberEpoch: 2 })
  const changed = shareHeartbeat(harness, { memberId: 'a', memberEpoch, topicNames: ['u'] })
  expect(held(changed)).toEqual({ u: [0, 1] })
  expect(changed.memberEpoch).toBe(memberEpoch)
})

test('a member loses a deleted topic at once, even without a new target', () => {
  const config = { ...defaults.share('g'), assignmentIntervalMs: 1000 }
  const harness = new GroupHarness({ share: () => config })
  answerInitialization(harness, joinShare(harness, 'a', 't', 'u').initialize!)
  harness.advance(1000)
  const { memberEpoch } = shareHeartbeat(harness, { memberId: 'a', memberEpoch: 2 })
  harness.deleteTopic('t')
  const next = shareHeartbeat(harness, { memberId: 'a', memberEpoch })
  expect([held(next), next.memberEpoch]).toEqual([{ u: [0, 1] }, memberEpoch])
})

describe('a heartbeat is refused', () => {
  const full = { groupShareMaxSize: 1 }
  test.each<[string, Partial<ShareHeartbeatEvent>, string, Partial<typeof defaults>?]>([
    ['INVALID_REQUEST', { memberId: null }, 'Invalid member id in the request.'],
    ['INVALID_REQUEST', { memberId: 'x'.repeat(37) }, 'Invalid member id in the request.'],
    ['INVALID_REQUEST', { rackId: '' }, "RackId can't be empty."],
    ['INVALID_REQUEST', {}, 'SubscribedTopicNames must be set in first request.'],
    ['INVALID_REQUEST', { memberEpoch: -2 }, 'MemberEpoch is invalid.'],
    [
      'GROUP_MAX_SIZE_REACHED',
      { memberId: 'b', topicNames: ['t'] },
      'The share group has reached its maximum capacity of 1 members.',
      full,
    ],
    [
      'UNKNOWN_MEMBER_ID',
      { memberId: 'b', memberEpoch: 1 },
      'Member b is not a member of group g.',
    ],
    [
      'UNKNOWN_MEMBER_ID',
      { memberId: 'b', memberEpoch: -1 },
      'Member b is not a member of group g.',
      full,
    ],
    [
      'FENCED_MEMBER_EPOCH',
      { memberId: 'a', memberEpoch: 9 },
      'has a greater member epoch (9) than the one known by the group coordinator (2). The',
    ],
  ])('with %s for %j', (error, given, message, config = {}) => {
    const harness = new GroupHarness(config)
    joinShare(harness, 'a')
    const outcome = shareHeartbeat(harness, given)
    expect(outcome).toMatchObject({ error, message: expect.stringContaining(message) })
  })

  test('with GROUP_ID_NOT_FOUND for a group that does not exist', () => {
    const outcome = shareHeartbeat(new GroupHarness(), { memberEpoch: 1 })
    const message = 'Share group g not found.'
    expect(outcome).toMatchObject({ error: 'GROUP_ID_NOT_FOUND', message })
  })
})

test('a member that joins after the clock was set back gets partitions at once', () => {
  const { harness } = started()
  const share = () => ({ ...defaults.share('g'), assignmentIntervalMs: 1000 })
  harness.config = { ...defaults, share }
  harness.now -= 600_000
  expect(held(joinShare(harness, 'b'))!.t).toBeDefined()
})

test('an unanswered initialization is repeated after the clock was set back', () => {
  const harness = new GroupHarness()
  const { memberEpoch } = joinShare(harness, 'a')
  harness.now -= 600_000
  expect(shareHeartbeat(harness, { memberId: 'a', memberEpoch }).initialize).toBeTruthy()
})

test('a member that joins an emptied group does not wait for the assignment interval', () => {
  const { harness } = started()
  const share = { ...defaults.share('g'), assignmentIntervalMs: 1000 }
  harness.config = { ...harness.config, share: () => share }
  shareHeartbeat(harness, { memberId: 'a', memberEpoch: -1 })
  const { epoch, targetEpoch } = harness.replayed().share!
  expect(held(joinShare(harness, 'b'))).toEqual({ t: [0, 1, 2] })
  expect(targetEpoch).toBe(epoch)
})
