/** Heartbeats that a streams group refuses. None of them changes the group. */
import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { isVacant } from '../../../src/groups/group.ts'
import {
  counting,
  type Given,
  joining,
  reporting,
  stableThreads,
  streamsHarness,
  streamsHeartbeat,
  Thread,
} from './streams-client.ts'
import { type Part, tasks, topology } from './topologies.ts'

beforeAll(() => loadGroupType('streams'))

const withParts = (parts: Record<string, Part>): Given => ({ topology: topology(parts) })
const [part] = counting.subtopologies
const many = (count: number) => Array.from({ length: count }, (_, index) => `n${index}`)

test.each<[string, Given]>([
  ['Static membership is not yet supported.', { instanceId: 'i' }],
  ['TaskOffsets are not supported yet.', { taskOffsets: [] }],
  ['TaskEndOffsets are not supported yet.', { taskEndOffsets: [] }],
  ['WarmupTasks are not supported yet.', reporting(tasks({ warmup: '0:0' }))],
  [
    'Regular expressions for source topics are not supported yet.',
    { topology: { epoch: 0, subtopologies: [{ ...part!, sourceTopicRegex: ['t.*'] }] } },
  ],
  ["MemberId can't be empty.", { memberId: ' ' }],
  ["RackId can't be empty.", { rackId: '' }],
  ['RebalanceTimeoutMs must be provided in first request.', { rebalanceTimeoutMs: -1 }],
  ['ActiveTasks must be empty when (re-)joining.', reporting(tasks({ active: '0:0' }))],
  [
    'StandbyTasks must be empty when (re-)joining.',
    { reported: { active: [], standby: null, warmup: [] } },
  ],
  ['Topology must be non-null when (re-)joining.', { topology: null }],
  ["InstanceId can't be null.", { memberEpoch: -2 }],
  ['MemberEpoch is -3, but must be greater than or equal to -2.', { memberEpoch: -3 }],
  [
    'If one task-type is non-null, all must be non-null.',
    { memberEpoch: 2, reported: { active: [], standby: [], warmup: null } },
  ],
  ['Topology can only be provided when (re-)joining.', { memberEpoch: 2 }],
  ['The member needs 12', { tags: many(40).map((key) => ({ key, value: 'x'.repeat(30_000) })) }],
  [
    'The topology needs 1',
    withParts({ 0: { reads: many(5000).map((name) => name.padEnd(240, '-')) } }),
  ],
])('INVALID_REQUEST: %s', (message, given) => {
  const harness = streamsHarness()
  expect(streamsHeartbeat(harness, { ...joining, ...given })).toEqual({
    error: 'INVALID_REQUEST',
    message: expect.stringContaining(message),
    accepted: null,
  })
  expect([harness.records, isVacant(harness.group)]).toEqual([[], true])
})

test.each<[string, Given]>([
  [
    'Use of Kafka internal topics __consumer_offsets in a Kafka Streams topology is prohibited.',
    withParts({ 0: { reads: ['t'], changelogs: ['__consumer_offsets'] } }),
  ],
  [
    'Topic names a b,.. are not valid topic names.',
    withParts({ 0: { reads: ['a b'], writes: ['..'] } }),
  ],
  [
    'Changelog topic log must have an undefined partition count, but it is set to 3.',
    withParts({ 0: { reads: ['t'], changelogs: ['log:3'] } }),
  ],
  [
    'Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be resolved.',
    withParts({ 0: { rereads: ['own'], writes: ['own'] } }),
  ],
  [
    'The topology has two subtopologies 0.',
    { topology: { epoch: 0, subtopologies: [part!, part!] } },
  ],
  [
    'The topology has 100003 tasks. The limit is 100000.',
    withParts({ 0: { reads: ['t'], writes: ['wide'] }, 1: { rereads: ['wide:100000'] } }),
  ],
  [
    'The topology has 2001 subtopologies. The limit is 2000.',
    withParts(Object.fromEntries(many(2001).map((id) => [id, { reads: ['t'] }]))),
  ],
])('STREAMS_INVALID_TOPOLOGY: %s', (message, given) => {
  const harness = streamsHarness()
  const outcome = streamsHeartbeat(harness, { ...joining, ...given })
  expect(outcome).toEqual({ error: 'STREAMS_INVALID_TOPOLOGY', message, accepted: null })
  expect([harness.records, isVacant(harness.group)]).toEqual([[], true])
})

test('a topology may read its own output if a source decides the number of partitions', () => {
  const harness = streamsHarness()
  harness.topic('own', 3)
  const a = new Thread(
    harness,
    'a',
    withParts({ 0: { reads: ['t'], rereads: ['own'], writes: ['own'] } }),
  )
  expect([a.beat().statuses, a.active]).toEqual([[], '0:0 0:1 0:2'])
})

const owning = (active: string, memberEpoch = 2) => ({
  memberEpoch,
  ...reporting(tasks({ active })),
})

test.each<[string, string, Given]>([
  ['UNKNOWN_MEMBER_ID', 'Member x is not a member of group g.', { memberId: 'x', memberEpoch: 2 }],
  ['UNKNOWN_MEMBER_ID', 'Member x is not a member of group g.', { memberId: 'x', memberEpoch: -1 }],
  ['FENCED_MEMBER_EPOCH', 'has a greater member epoch (3)', { memberEpoch: 3 }],
  ['FENCED_MEMBER_EPOCH', 'has a smaller member epoch (1)', owning('0:0', 1)],
  ['INVALID_REQUEST', 'Subtopology 1 does not exist in the topology.', owning('1:0')],
  [
    'INVALID_REQUEST',
    'Task 3 for subtopology 0 is invalid. Number of tasks for this subtopology: 3',
    owning('0:3'),
  ],
  [
    'INVALID_REQUEST',
    'Topology updates are not supported yet.',
    { ...joining, ...withParts({ 0: { reads: ['u'] } }) },
  ],
  [
    'INVALID_REQUEST',
    'Topology updates are not supported yet.',
    { ...joining, topology: { ...counting, epoch: 1 } },
  ],
])('a group with a member answers %s: %s', (error, message, given) => {
  const harness = streamsHarness()
  stableThreads(harness, 'm')
  const written = harness.records.length
  const outcome = streamsHeartbeat(harness, given)
  expect(outcome).toEqual({ error, message: expect.stringContaining(message), accepted: null })
  expect(harness.records.length).toBe(written)
})

test.each([
  [2, 'Streams group g not found.'],
  [-1, 'Group g not found.'],
])('a heartbeat with epoch %i does not create a group', (memberEpoch, message) => {
  const outcome = streamsHeartbeat(streamsHarness(), { memberEpoch })
  expect(outcome).toMatchObject({ error: 'GROUP_ID_NOT_FOUND', message })
})

test.each(['new', 'a'])('a full group refuses member %s when it joins', (memberId) => {
  const harness = streamsHarness()
  harness.config = { ...harness.config, groupStreamsMaxSize: 1 }
  stableThreads(harness, 'a')[0]!.beat()
  expect(streamsHeartbeat(harness, { ...joining, memberId })).toMatchObject({
    error: 'GROUP_MAX_SIZE_REACHED',
    message: 'The streams group has reached its maximum capacity of 1 members.',
  })
})
