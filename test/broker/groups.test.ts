/**
 * The group coordinator around its core: responses wait for writes, records share batches, and a
 * failed write makes it load its state again.
 */
import { beforeEach, expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { Settings } from '../../src/broker/configs/settings.ts'
import type { CoordinatorJournal, JournalRecord } from '../../src/broker/coordinators/journal.ts'
import { GroupCoordinator } from '../../src/broker/groups/group-coordinator.ts'
import type { CommitEvent, HeartbeatEvent } from '../../src/groups/events.ts'
import type { Clock } from '../../src/host/clock.ts'
import { emptyDelta } from '../../src/metadata/delta.ts'
import { emptyImage, type MetadataImage } from '../../src/metadata/image.ts'
import { KafkaError } from '../../src/protocol/errors.ts'
import { heartbeatEvent, joinEvent } from '../groups/consumer/consumer-client.ts'
import { topicId } from '../groups/harness.ts'
import { silentLogger } from '../support/silent-logger.ts'

/** A journal in memory. With `isManual`, the test completes each write. */
class Journal implements CoordinatorJournal {
  readonly written: JournalRecord[] = []
  readonly batches: number[] = []
  readonly #waiting: {
    records: readonly JournalRecord[]
    done: ReturnType<typeof deferred<void>>
  }[] = []
  readonly replicationTimeoutMs = 5000
  isManual = false
  replayed = 0

  append(_partition: number, records: readonly JournalRecord[]): Promise<void> {
    const done = deferred<void>()
    this.#waiting.push({ records, done })
    if (!this.isManual) this.finish()
    return done.promise
  }

  finish(): void {
    const { records, done } = this.#waiting.shift()!
    this.written.push(...records)
    this.batches.push(records.length)
    done.resolve()
  }

  fail(error: KafkaError): void {
    this.#waiting.shift()!.done.reject(error)
  }

  get waiting(): number {
    return this.#waiting.length
  }

  async replay(_partition: number, take: Parameters<CoordinatorJournal['replay']>[1]) {
    this.replayed++
    for (const { key, value } of [...this.written]) take(key, value, 0n, null)
    return BigInt(this.written.length)
  }

  isReplicated = () => true
  lacksReplicas = () => false
  onChange = () => () => {}

  isFenced(): boolean {
    return false
  }
}

class TestClock implements Clock {
  #now = 5_000_000
  #timers: { at: number; run: () => void }[] = []
  now = () => this.#now
  monotonic = () => this.#now

  schedule(delayMs: number, run: () => void) {
    const timer = { at: this.#now + delayMs, run }
    this.#timers.push(timer)
    return () => {
      this.#timers = this.#timers.filter((each) => each !== timer)
    }
  }

  get pending(): number {
    return this.#timers.length
  }

  advance(ms: number): void {
    const until = this.#now + ms
    for (;;) {
      const next = this.#timers.reduce<{ at: number; run: () => void } | null>(
        (a, b) => (a === null || b.at < a.at ? b : a),
        null,
      )
      if (next === null || next.at > until) break
      this.#timers = this.#timers.filter((each) => each !== next)
      this.#now = Math.max(this.#now, next.at)
      next.run()
    }
    this.#now = until
  }
}

let journal: Journal
let clock: TestClock
let groups: GroupCoordinator
let image: MetadataImage

const fixed = new Map([
  ['offsets.topic.num.partitions', '1'],
  ['group.initial.rebalance.delay.ms', '0'],
])

function coordinator(): GroupCoordinator {
  image = emptyImage()
  createTopic(topicId('t'))
  const random = { number: () => 0.5, bytes: (size: number) => new Uint8Array(size).fill(7) }
  return new GroupCoordinator({
    journal,
    clock,
    random,
    logger: silentLogger,
    settings: new Settings({ brokerId: 1, fixed, image: () => image }),
    image: () => image,
    endsSessions: true,
  })
}

function createTopic(id: string): void {
  const partition = { leader: 1, replicas: [] } as never
  const topic = { name: 't', id, partitions: Array(20_000).fill(partition) }
  image.topicsByName.set('t', topic)
  image.topicsById.set(id, topic)
}

function deleteTopic(): void {
  image.topicsByName.delete('t')
  image.topicsById.clear()
}

const settle = () => new Promise<void>((resolve) => setImmediate(resolve))

beforeEach(async () => {
  journal = new Journal()
  clock = new TestClock()
  groups = coordinator()
  groups.load(0, 1)
  await settle()
})

const commitOf = (offset: number, partitions = 1): CommitEvent => ({
  kind: 'commit',
  apiVersion: 9,
  memberId: '',
  instanceId: null,
  generation: -1,
  retentionMs: -1n,
  topics: [
    {
      topic: { name: 't' },
      partitions: Array.from({ length: partitions }, (_, partition) => ({
        partition,
        offset: BigInt(offset),
        leaderEpoch: -1,
        metadata: null,
      })),
    },
  ],
})

const commit = async (groupId: string, offset: number) => {
  const { topics } = await groups.request(groupId, commitOf(offset))
  return topics[0]!.partitions[0]!.error
}

async function committed(groupId: string): Promise<bigint | string> {
  const { error, topics } = await groups.request(groupId, {
    kind: 'fetch-offsets',
    memberId: null,
    memberEpoch: -1,
    topics: [{ topic: { name: 't' }, partitions: [0] }],
    byId: false,
    requireStable: false,
  })
  return error === 'NONE' ? topics[0]!.partitions[0]!.offset : error
}

const heartbeatOf: HeartbeatEvent = {
  kind: 'heartbeat',
  memberId: 'm',
  instanceId: null,
  generation: 1,
}

test('a commit, and each request that sees its offset, is answered when the record is replicated', async () => {
  journal.isManual = true
  const heard: string[] = []
  void commit('g', 5).then(() => heard.push('commit'))
  void committed('g').then((offset) => heard.push(`read ${offset}`))
  void groups.list().then(({ groups: all }) => heard.push(`list ${all.length}`))
  await settle()
  expect(heard).toEqual([])
  journal.finish()
  await settle()
  expect(heard).toEqual(['commit', 'read 5', 'list 1'])
})

test('commits that arrive during a write share the next batch', async () => {
  journal.isManual = true
  const answers = ['a', 'b'].map((id) => commit(id, 1))
  await settle()
  answers.push(...['c', 'd', 'e'].map((id) => commit(id, 1)))
  await settle()
  expect(journal.waiting).toBe(1)
  journal.finish()
  await settle()
  journal.finish()
  expect(await Promise.all(answers)).toEqual(Array(5).fill('NONE'))
  expect(journal.batches).toEqual([2, 3])
})

test('a commit of many partitions is one batch, unless it is too large for one', async () => {
  await groups.request('g', commitOf(1, 1000))
  expect(journal.batches).toEqual([1000])
  await groups.request('g', commitOf(2, 20_000))
  expect(journal.batches.length).toBeGreaterThan(2)
  expect(journal.written).toHaveLength(21_000)
})

test('a heartbeat writes nothing', async () => {
  expect((await groups.request('g', heartbeatOf)).error).toBe('UNKNOWN_MEMBER_ID')
  expect(journal.batches).toEqual([])
})

test('a rollback fails if the offsets of the checkpoint cannot be written', async () => {
  journal.isManual = true
  const offset = { topic: 't', partition: 0, offset: 5n, leaderEpoch: -1, metadata: '' }
  const restored = groups.restoreOffsets([{ groupId: 'g', offsets: [offset] }], 1000)
  await settle()
  journal.fail(new KafkaError('NOT_ENOUGH_REPLICAS'))
  await expect(restored).rejects.toThrow('could not be written')
})

test('after a failed write, pending requests fail and the coordinator loads the log again', async () => {
  expect(await commit('g', 1)).toBe('NONE')
  journal.isManual = true
  const lost = commit('g', 2)
  const reader = committed('g')
  const other = commit('h', 3)
  await settle()
  journal.fail(new KafkaError('NOT_ENOUGH_REPLICAS'))
  expect(await lost).toBe('COORDINATOR_NOT_AVAILABLE')
  expect(await other).toBe('COORDINATOR_NOT_AVAILABLE')
  expect(await reader).toBe('COORDINATOR_NOT_AVAILABLE')
  await settle()
  expect(journal.replayed).toBe(2)
  expect(await committed('g')).toBe(1n)
  expect(await committed('h')).toBe(-1n)
})

test.each([
  ['REQUEST_TIMED_OUT', 'COORDINATOR_NOT_AVAILABLE'],
  ['NOT_LEADER_OR_FOLLOWER', 'NOT_COORDINATOR'],
  ['MESSAGE_TOO_LARGE', 'INVALID_COMMIT_OFFSET_SIZE'],
] as const)('a commit whose write fails with %s gets %s', async (error, expected) => {
  journal.isManual = true
  const answer = commit('g', 2)
  await settle()
  journal.fail(new KafkaError(error))
  expect(await answer).toBe(expected)
})

const joinOf = (memberId = '') => ({
  kind: 'join' as const,
  apiVersion: 3,
  client: { clientId: 'c', clientHost: '/127.0.0.1' },
  memberId,
  instanceId: null,
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: new Uint8Array(0) }],
  reason: null,
  uuid: groups.memberUuid(),
})

test('a member that waits for a rebalance gets NOT_COORDINATOR when the broker stops leading', async () => {
  const before = clock.pending
  const waiting = groups.request('g', joinOf())
  await settle()
  expect(clock.pending).toBeGreaterThan(before)
  groups.unload(0)
  expect((await waiting).error).toBe('NOT_COORDINATOR')
  expect(clock.pending).toBe(before)
  expect((await groups.request('g', heartbeatOf)).error).toBe('NOT_COORDINATOR')
})

test('heartbeats extend a session without a new timer, and without them it ends', async () => {
  const joining = groups.request('g', joinOf())
  clock.advance(0)
  const { memberId, generation } = await joining
  await groups.request('g', {
    kind: 'sync',
    memberId,
    instanceId: null,
    generation,
    protocolType: null,
    protocolName: null,
    assignments: [],
  })
  const timers = clock.pending
  for (let i = 0; i < 5; i++) {
    clock.advance(9000)
    const heartbeat = { ...heartbeatOf, memberId, generation }
    expect((await groups.request('g', heartbeat)).error).toBe('NONE')
    expect(clock.pending).toBe(timers)
  }
  clock.advance(10_000)
  const { state } = await groups.request('g', { kind: 'describe-classic' })
  expect(state).toBe('Empty')
  expect(groups.history('g').map(({ kind }) => kind)).toEqual([
    'joined',
    'rebalance-began',
    'assigned',
    'timed-out',
    'rebalance-began',
    'emptied',
  ])
})

test('requests get COORDINATOR_LOAD_IN_PROGRESS during a load, and a failed load is repeated', async () => {
  const failing = new Journal()
  const replay = deferred<bigint>()
  failing.replay = () => replay.promise
  journal = failing
  groups = coordinator()
  groups.load(0, 1)
  expect(await committed('g')).toBe('COORDINATOR_LOAD_IN_PROGRESS')
  expect((await groups.list()).error).toBe('COORDINATOR_LOAD_IN_PROGRESS')
  expect((await groups.request('g', heartbeatOf)).error).toBe('NONE')
  replay.reject(new KafkaError('KAFKA_STORAGE_ERROR'))
  await settle()
  failing.replay = async () => 0n
  expect(await committed('g')).toBe('COORDINATOR_LOAD_IN_PROGRESS')
  clock.advance(1000)
  await settle()
  expect(await committed('g')).toBe(-1n)
})

test('a new coordinator has the committed offsets of the previous one', async () => {
  await commit('g', 7)
  await groups.close()
  groups = coordinator()
  groups.load(0, 2)
  await settle()
  expect(await committed('g')).toBe(7n)
})

test.each([
  ['a key without a type', '00', null],
  ['a key that is cut short', '0001', '0004'],
  ['the version of a newer Kafka', '000100016700017400000000', '0063'],
])('the coordinator loads the groups despite %s', async (_, key, value) => {
  await commit('g', 7)
  const [keyBytes, valueBytes] = [key, value].map((hex) => Buffer.from(hex ?? '', 'hex'))
  journal.written.unshift({ key: keyBytes!, value: value === null ? null : valueBytes! })
  await groups.close()
  groups = coordinator()
  groups.load(0, 2)
  await settle()
  expect(await committed('g')).toBe(7n)
})

test('a regular expression finds a topic from the heartbeat after its ACL on', async () => {
  let isAllowed = false
  const heartbeat = async (given: Parameters<typeof heartbeatEvent>[0]) => {
    const event = { ...heartbeatEvent(given), mayDescribe: () => isAllowed }
    const { assignment, memberEpoch } = await groups.request('g', event)
    return { topics: assignment?.length ?? 0, memberEpoch }
  }
  const { topics, memberEpoch } = await heartbeat(joinEvent({ topicNames: null, regex: '.*' }))
  expect(topics).toBe(0)
  isAllowed = true
  groups.onMetadata({ ...emptyDelta(), acls: new Set(['an id']) })
  clock.advance(1000)
  expect(await heartbeat({ memberEpoch })).toMatchObject({ topics: 1 })
})

const origin = (clientHost: string) => {
  const connection = new AbortController()
  return { connection, call: { clientHost, disconnected: connection.signal } }
}

test.each([
  { why: 'is gone', host: '127.0.0.1', afterMs: 6000, count: 0 },
  { why: 'may still connect again', host: '127.0.0.1', afterMs: 5000, count: 1 },
  { why: 'is on another machine', host: '10.0.0.1', afterMs: 6000, count: 1 },
  { why: 'has connected again', host: '127.0.0.1', again: true, afterMs: 6000, count: 1 },
  { why: 'rarely sends heartbeats', host: '::1', intervalMs: 10_000, afterMs: 19_000, count: 1 },
])('a member without a connection, which $why: $count stay', async (row) => {
  const { host, again = false, intervalMs = 0, afterMs, count } = row
  await groups.request('g', heartbeatEvent(joinEvent({ memberId: 'm' })))
  const { connection, call } = origin(host)
  groups.heard('g', 'm', call)
  clock.advance(intervalMs)
  groups.heard('g', 'm', call)
  connection.abort()
  if (again) groups.heard('g', 'm', origin(host).call)
  clock.advance(afterMs)
  const { members } = await groups.request('g', { kind: 'describe-consumer' })
  expect(members).toHaveLength(count)
})

test.each<[string, (groups: GroupCoordinator) => void, number]>([
  ['has moved away and back', (to) => [to.unload(0), to.load(0, 3)], 1],
  ['has done so while this broker was suspended', (to) => to.load(0, 3), 1],
  ['has only got a new leader epoch', (to) => to.load(0, 2), 0],
])('whether a closed connection removes a member whose group %s', async (_, move, count) => {
  await groups.request('g', heartbeatEvent(joinEvent({ memberId: 'm' })))
  const { connection, call } = origin('127.0.0.1')
  groups.heard('g', 'm', call)
  connection.abort()
  move(groups)
  await settle()
  clock.advance(6000)
  const { members } = await groups.request('g', { kind: 'describe-consumer' })
  expect(members).toHaveLength(count)
})

test('a member that is killed after its group has moved back is removed after 6 seconds', async () => {
  await groups.request('g', heartbeatEvent(joinEvent({ memberId: 'm' })))
  const { connection, call } = origin('127.0.0.1')
  groups.heard('g', 'm', call)
  groups.load(0, 3)
  await settle()
  clock.advance(20_000)
  groups.heard('g', 'm', call)
  connection.abort()
  clock.advance(6000)
  expect((await groups.request('g', { kind: 'describe-consumer' })).members).toEqual([])
})

test('the coordinator deletes expired offsets at the next check', async () => {
  await commit('g', 7)
  clock.advance(7 * 24 * 3600 * 1000 + 600_000)
  await settle()
  expect(await committed('g')).toBe(-1n)
  expect((await groups.list()).groups).toEqual([])
})

test('the coordinator deletes the offsets of a deleted topic', async () => {
  await commit('g', 7)
  deleteTopic()
  groups.onTopicsDeleted(['t'])
  await settle()
  expect(await committed('g')).toBe(-1n)
  expect((await groups.list()).groups).toHaveLength(1)
})

const inTransaction = { producerId: 5n, producerEpoch: 0 }
const commitTransaction = () =>
  groups.endTransaction(0, { producerId: 5n, committed: true }, () => ({
    isAppended: true,
    error: 'NONE',
  }))

test('a committed transaction does not restore offsets of a topic that was deleted meanwhile', async () => {
  await groups.request('g', { ...commitOf(100), producer: inTransaction })
  deleteTopic()
  groups.onTopicsDeleted(['t'])
  createTopic(topicId('new t'))
  await settle()
  expect(await commitTransaction()).toBe('NONE')
  expect(await committed('g')).toBe(-1n)
})

test('a coordinator deletes the offsets of a topic that was deleted before it loaded them', async () => {
  await commit('g', 7)
  groups.unload(0)
  deleteTopic()
  groups.onTopicsDeleted(['t'])
  groups.load(0, 2)
  await settle()
  expect(journal.written.at(-1)!.value).toBeNull()
  createTopic(topicId('new t'))
  expect(await committed('g')).toBe(-1n)
})

test('after a metadata snapshot, the coordinator checks the topics of all offsets', async () => {
  await commit('g', 7)
  deleteTopic()
  createTopic(topicId('new t'))
  groups.onTopicsDeleted(null)
  await settle()
  expect(journal.written.at(-1)!.value).toBeNull()
})

test('the UUID for a member id has the notation of Java', () => {
  expect(groups.memberUuid()).toMatch(
    /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$/,
  )
})
