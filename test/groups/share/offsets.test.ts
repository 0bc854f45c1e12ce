/** Offsets of share groups for administrators, and the deletion of groups. */
import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { summaryOf } from '../../../src/groups/describe.ts'
import { GroupHarness, topicId } from '../harness.ts'
import { answerInitialization, joinShare, shareHeartbeat } from './share-client.ts'

beforeAll(() => loadGroupType('share'))

const alter = (harness: GroupHarness, topics: Record<string, Record<number, number>>) =>
  harness.request({
    kind: 'share-alter-offsets',
    topics: Object.entries(topics).map(([name, offsets]) => ({
      name,
      partitions: Object.entries(offsets).map(([partition, startOffset]) => ({
        partition: Number(partition),
        startOffset: BigInt(startOffset),
      })),
    })),
  }).outcome

const deleteOffsets = (harness: GroupHarness, ...topicNames: string[]) =>
  harness.request({ kind: 'share-delete-offsets', topicNames }).outcome

const deleted = (harness: GroupHarness, ...topicIds: string[]) =>
  harness.request({ kind: 'share-state-deleted', topicIds })

const offsetsOf = (harness: GroupHarness) =>
  harness.request({ kind: 'share-offsets' }).outcome.topics

/** An empty group with share state of all partitions of t. */
function emptyGroup(): GroupHarness {
  const harness = new GroupHarness()
  answerInitialization(harness, joinShare(harness, 'a').initialize!)
  shareHeartbeat(harness, { memberId: 'a', memberEpoch: -1 })
  return harness
}

const t = { topicId: topicId('t'), partitions: [0, 1, 2] }
const missing = { error: 'UNKNOWN_TOPIC_OR_PARTITION' }

test('altering offsets creates an unknown group, and does what it can', () => {
  const harness = new GroupHarness()
  const outcome = alter(harness, { t: { 1: 7, 3: 7 }, none: { 0: 7 } })
  expect(outcome).toMatchObject({
    error: 'NONE',
    topics: [
      {
        name: 't',
        partitions: [
          { partition: 1, error: 'NONE' },
          { partition: 3, ...missing },
        ],
      },
      { name: 'none', partitions: [{ partition: 0, ...missing }] },
    ],
    initialize: {
      stateEpoch: 1,
      partitions: [{ topicId: t.topicId, partition: 1, startOffset: 7n }],
    },
  })
  answerInitialization(harness, outcome.initialize!)
  expect(offsetsOf(harness)).toEqual([{ topicId: t.topicId, partitions: [1] }])
  expect(summaryOf(harness.replayed())).toMatchObject({ type: 'share', state: 'Empty' })
})

test('a second change of the offsets has a newer state epoch while the first is on its way', () => {
  const harness = new GroupHarness()
  const first = alter(harness, { t: { 0: 5 } }).initialize!
  const second = alter(harness, { t: { 0: 6 } }).initialize!
  expect(second.stateEpoch).toBeGreaterThan(first.stateEpoch)
})

test('offsets of a topic are deleted in two steps, and the next member gets new state', () => {
  const harness = emptyGroup()
  expect(deleteOffsets(harness, 't', 'u', 'none')).toMatchObject({
    topics: [
      { name: 't', topicId: t.topicId, error: 'NONE' },
      { name: 'u', ...missing, message: 'There is no offset information to delete.' },
      { name: 'none', ...missing, message: null },
    ],
    deleting: [t],
  })
  expect(offsetsOf(harness)).toEqual([])
  // The share coordinator has failed, so the administrator repeats the request.
  expect(deleteOffsets(harness, 't').deleting).toEqual([t])
  deleted(harness, t.topicId)
  expect(deleteOffsets(harness, 't')).toMatchObject({ topics: [missing], deleting: [] })
  expect(joinShare(harness, 'b').initialize?.partitions).toHaveLength(3)
})

test('a group goes after its share state', () => {
  const harness = emptyGroup()
  const request = { kind: 'delete-group' } as const
  expect(harness.request(request).outcome).toEqual({ error: 'NONE', deleting: [t] })
  expect(summaryOf(harness.replayed())).not.toBeNull()
  const deletedTopicIds = [t.topicId]
  expect(harness.request({ ...request, deletedTopicIds }).outcome).toEqual({ error: 'NONE' })
  expect(summaryOf(harness.replayed())).toBeNull()
})

test('offsets and group stay while there are members', () => {
  const harness = new GroupHarness()
  joinShare(harness, 'a')
  const refused = { error: 'NON_EMPTY_GROUP' }
  expect(alter(harness, { t: { 0: 1 } })).toMatchObject(refused)
  expect(deleteOffsets(harness, 't')).toMatchObject(refused)
  expect(harness.request({ kind: 'delete-group' }).outcome).toEqual(refused)
})

test('offsets of an unknown group cannot be deleted', () => {
  const message = 'Group g not found.'
  const outcome = deleteOffsets(new GroupHarness(), 't')
  expect(outcome).toMatchObject({ error: 'GROUP_ID_NOT_FOUND', message })
})

test('a member that joins during a reset of some partitions does not undo it', () => {
  const harness = new GroupHarness()
  const reset = alter(harness, { t: { 1: 7 } }).initialize!
  const { initialize, memberEpoch } = joinShare(harness, 'a')
  expect(initialize).toBeNull()
  answerInitialization(harness, reset)
  const rest = shareHeartbeat(harness, { memberId: 'a', memberEpoch }).initialize!
  expect(rest.partitions.map(({ partition }) => partition)).toEqual([0, 2])
})

test('each reset has a new state epoch, which fences the writes from before it', () => {
  const harness = new GroupHarness()
  const first = alter(harness, { t: { 0: 10 } }).initialize!
  answerInitialization(harness, first)
  expect(alter(harness, { t: { 0: 0 } }).initialize!.stateEpoch).toBeGreaterThan(first.stateEpoch)
})
