/** What the share coordinator answers, and what it writes. */
import { describe, expect, test } from 'vitest'
import {
  decodeRecord,
  encodeRecord,
  type ShareStateKey,
  type ShareStateRecord,
} from '../../../src/shares/state/records.ts'
import { apply, type ShareState } from '../../../src/shares/state/state.ts'
import {
  coldSnapshots,
  type ShareStateEvent,
  step,
  type World,
} from '../../../src/shares/state/step.ts'
import { vectorLines } from '../../support/vectors.ts'

const world: World = { now: 1000, partition: 0, partitionCount: 1, updatesPerSnapshot: 2 }

const initialize = (stateEpoch: number, startOffset = -1n): ShareStateEvent => ({
  kind: 'initialize',
  stateEpoch,
  startOffset,
})
const read = (leaderEpoch: number): ShareStateEvent => ({ kind: 'read', leaderEpoch })
const accept = (
  first: number,
  last: number,
  { startOffset = 0n, leaderEpoch = 0, stateEpoch = 1 } = {},
): ShareStateEvent => ({
  kind: 'write',
  stateEpoch,
  leaderEpoch,
  startOffset,
  deliveryCompleteCount: last - first + 1,
  stateBatches: [batch(first, last)],
})
const batch = (first: number, last: number) => ({
  firstOffset: BigInt(first),
  lastOffset: BigInt(last),
  deliveryState: 2,
  deliveryCount: 1,
})

function play(...events: readonly ShareStateEvent[]) {
  let state: ShareState | null = null
  const records: ShareStateRecord[] = []
  for (const event of events) {
    const { error, record } = step(state, event, world)
    expect(error, JSON.stringify(event.kind)).toBe('NONE')
    if (record === null) continue
    records.push(record)
    state = apply(state, record)
  }
  return { state, records }
}

describe('a request is refused', () => {
  const uninitialized = 'operation on uninitialized share partition not allowed.'
  test.each([
    {
      why: 'the partition is negative',
      before: [],
      event: initialize(1),
      changes: { partition: -1 },
      error: 'INVALID_REQUEST',
      message: 'The partition id cannot be a negative number.',
    },
    {
      why: 'the topic has fewer partitions',
      before: [],
      event: initialize(1),
      changes: { partition: 1 },
      error: 'UNKNOWN_TOPIC_OR_PARTITION',
    },
    {
      why: 'nothing was initialized before a read',
      before: [],
      event: read(0),
      error: 'INVALID_REQUEST',
      message: `Read ${uninitialized}`,
    },
    {
      why: 'nothing was initialized before a write, and the topic is gone, too',
      before: [],
      event: accept(0, 0),
      changes: { partitionCount: 0 },
      error: 'INVALID_REQUEST',
      message: `Write ${uninitialized}`,
    },
    {
      why: 'a newer leader has read the state',
      before: [initialize(1), read(3)],
      event: accept(0, 0, { leaderEpoch: 2 }),
      error: 'FENCED_LEADER_EPOCH',
    },
    {
      why: 'the old leader reads again',
      before: [initialize(1), read(3)],
      event: read(2),
      error: 'FENCED_LEADER_EPOCH',
    },
    {
      why: 'an old leader stays refused after a reset in the same group epoch',
      before: [initialize(1), read(3), initialize(1, 5n)],
      event: accept(0, 0, { leaderEpoch: 2 }),
      error: 'FENCED_LEADER_EPOCH',
    },
    {
      why: 'the offsets were reset since',
      before: [initialize(1), initialize(2, 5n)],
      event: accept(0, 0, { stateEpoch: 1 }),
      error: 'FENCED_STATE_EPOCH',
    },
    {
      why: 'an old initialization arrives late',
      before: [initialize(2)],
      event: initialize(1),
      error: 'FENCED_STATE_EPOCH',
    },
    {
      why: 'the topic of a summary is gone',
      before: [initialize(1)],
      event: { kind: 'summary' } as const,
      changes: { partitionCount: 0 },
      error: 'UNKNOWN_TOPIC_OR_PARTITION',
    },
  ])('$why', ({ before, event, changes = {}, error, message }) => {
    const refused = step(play(...before).state, event, { ...world, ...changes })
    expect(refused).toMatchObject({ error, record: null, ...(message && { message }) })
  })
})

test('a new state has no start offset and no lag, unless the request has an offset', () => {
  const { state } = play(initialize(4))
  expect(state).toMatchObject({ stateEpoch: 4, startOffset: -1n, deliveryCompleteCount: -1 })
  const reset = play(
    initialize(4),
    read(1),
    accept(0, 2, { leaderEpoch: 1, stateEpoch: 4 }),
    initialize(5, 7n),
  )
  expect(reset.state).toMatchObject({
    snapshotEpoch: 1,
    stateEpoch: 5,
    leaderEpoch: 0,
    startOffset: 7n,
    deliveryCompleteCount: 0,
    stateBatches: [],
  })
})

test('a read is written only if the leader epoch is new', () => {
  const { records } = play(initialize(1), read(0), read(2), read(2), read(-1))
  expect(records.map(({ kind }) => kind)).toEqual(['snapshot', 'update'])
  expect(records[1]!.value).toMatchObject({ leaderEpoch: 2, startOffset: -1n, stateBatches: [] })
})

test('after some updates a snapshot has the complete state', () => {
  const { state, records } = play(
    initialize(1, 0n),
    accept(0, 0),
    accept(2, 2, { startOffset: 1n }),
    accept(4, 4, { startOffset: -1n }),
    accept(5, 5, { startOffset: 1n }),
  )
  expect(records.map(({ kind }) => kind)).toEqual([
    'snapshot',
    'update',
    'update',
    'snapshot',
    'update',
  ])
  expect(records[3]!.value).toMatchObject({
    snapshotEpoch: 1,
    startOffset: 1n,
    stateBatches: [batch(2, 2), batch(4, 4)],
  })
  expect(records[4]!.value).toMatchObject({ snapshotEpoch: 1 })
  expect(state).toMatchObject({ stateBatches: [batch(2, 2), batch(4, 5)], updates: 1 })
})

test('a deleted state is gone, and deleting it again writes nothing', () => {
  const { state, records } = play(initialize(1), { kind: 'delete' }, { kind: 'delete' })
  expect(state).toBeNull()
  expect(records.map(({ value }) => value === null)).toEqual([false, true])
})

describe('snapshots of unused share partitions', () => {
  const stateAt = (writtenAt: number, createdAt = writtenAt): ShareState => ({
    ...play(initialize(1, 0n), accept(0, 0)).state!,
    createTimestamp: BigInt(createdAt),
    writeTimestamp: BigInt(writtenAt),
  })
  test.each([
    { why: 'those with an old snapshot', states: { a: stateAt(0), b: stateAt(900) }, found: ['a'] },
    { why: 'none if all had one', states: { a: stateAt(100, 0), b: stateAt(100, 0) }, found: [] },
    { why: 'none without a state', states: {}, found: [] },
  ])('$why', ({ states, found }) => {
    const known = new Map(Object.entries<ShareState>(states))
    const made = coldSnapshots(known, { now: 1000, olderThanMs: 500 })
    expect(made.map(([key]) => key)).toEqual(found)
    for (const [key, record] of made) {
      const before = known.get(key)!
      const after = apply(before, record)!
      const changed = { snapshotEpoch: 1, writeTimestamp: 1000n, updates: 0 }
      expect(after).toEqual({ ...before, ...changed })
    }
  })
})

interface Vector {
  readonly record: string
  readonly part: 'key' | 'value'
  readonly shape: string
  readonly framed: string
}

test("Apache Kafka's records are decoded, and encoded to the same bytes", () => {
  const vectors = vectorLines<Vector>('records/share-coordinator.jsonl').filter(
    ({ shape }) => shape !== 'unknownTags',
  )
  const of = (record: string, part: string) =>
    vectors
      .filter((each) => each.record === record && each.part === part)
      .map(({ framed }) => Buffer.from(framed, 'hex'))
  for (const name of ['ShareSnapshot', 'ShareUpdate']) {
    const [keys, values] = [of(name, 'key'), of(name, 'value')]
    expect(keys.length).toBeGreaterThan(3)
    expect(values.length).toBeGreaterThan(3)
    for (const [i, value] of values.entries()) {
      const key = keys[i % keys.length]!
      const decoded = decodeRecord(key, value)!
      const again = encodeRecord(decoded.key, decoded.record)
      expect(again.key.toString('hex')).toBe(key.toString('hex'))
      expect(again.value!.toString('hex')).toBe(value.toString('hex'))
    }
  }
  const key: ShareStateKey = { groupId: 'g', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 3 }
  const tombstone = encodeRecord(key, { kind: 'snapshot', value: null })
  expect(decodeRecord(tombstone.key, tombstone.value)).toEqual({
    key,
    record: { kind: 'snapshot', value: null },
  })
})

describe('a request that arrives after later ones', () => {
  const progress = [initialize(1), accept(12, 14, { startOffset: 10n })]

  test("doesn't move the start offset or the count of finished records back", () => {
    expect(play(...progress, accept(3, 3, { startOffset: 2n })).state).toMatchObject({
      startOffset: 10n,
      deliveryCompleteCount: 3,
      stateBatches: [batch(12, 14)],
    })
  })

  test("doesn't initialize the partition again in the same state epoch", () => {
    expect(play(...progress, initialize(1)).state).toEqual(play(...progress).state)
    expect(play(...progress, initialize(2)).state).toMatchObject({ startOffset: -1n })
  })
})
