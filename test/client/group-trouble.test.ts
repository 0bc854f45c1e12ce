/** Members whose coordinator is unreachable or slow. */
import { describe, expect, test } from 'vitest'
import type { ConsumerOptions } from '../../src/client/consumer/settings.ts'
import { Consumer } from '../../src/client/consumer.ts'
import { heartbeat } from '../../src/protocol/apis/heartbeat.ts'
import type { offsetCommit } from '../../src/protocol/apis/offset-commit.ts'
import { code } from '../../src/protocol/errors.ts'
import { decodeAssignment } from '../../src/protocol/records/member-bytes.ts'
import type { RequestOf } from '../../src/protocol/schema.ts'
import { joinEvent, syncEvent } from '../groups/classic-requests.ts'
import { GroupHarness } from '../groups/harness.ts'
import { begin, never, partitionCount } from './support/group-of-readers.ts'
import { pass, play } from './support/time.ts'

const protocols: { name: string; options: ConsumerOptions }[] = [
  { name: 'eager', options: { assignors: ['range'] } },
  { name: 'cooperative', options: { assignors: ['cooperative-sticky'] } },
  { name: 'consumer protocol', options: { groupProtocol: 'consumer' } },
]

const pollIntervalMs = 2000

describe.each(protocols)('a member ($name)', ({ options }) => {
  test('keeps its partitions and positions if the coordinator is unreachable for longer than a session', async () => {
    const place = await begin()
    const a = place.enter(options)
    await place.settled(a)
    place.append(5)
    await place.until(() => place.read.length === 5 * partitionCount)
    a.events.length = 0
    await place.groups.away(15_000)
    place.append(1)
    await place.until(() => new Set(place.read).size === place.written.length)
    await pass(place.cluster.clock, 2000)
    expect(place.read.toSorted()).toEqual(place.written.toSorted())
    expect(a.events).toEqual([])
    await place.close(a)
  })
})

test.each(protocols)(
  'a member ($name) that cannot join returns from poll after wakeup, and closes in time',
  async ({ options }) => {
    const { cluster } = await begin()
    cluster.net.unreachable.add(`b${cluster.coordinator}:9092`)
    const consumer = new Consumer(cluster.options(1), { groupId: 'g', ...options })
    consumer.subscribe({ topics: ['t'] })
    const polling = consumer.poll(never)
    await pass(cluster.clock, 100)
    consumer.wakeup()
    expect(await play(cluster.clock, polling)).toBeNull()
    const before = cluster.clock.monotonic()
    await play(cluster.clock, consumer.close({ timeoutMs: 5000 }))
    expect(cluster.clock.monotonic() - before).toBeLessThan(5100)
  },
)

test('a leader gives no partitions to a member whose subscription it cannot read', async () => {
  const place = await begin()
  const a = place.enter({ assignors: ['range'] })
  await place.settled(a)
  const metadata = Buffer.from('{"topics":["t"]}')
  const stranger = joinEvent(new GroupHarness(), { protocols: [{ name: 'range', metadata }] })
  const { memberId } = await place.groups.ask('g', stranger)
  const joined = place.groups.ask('g', { ...stranger, memberId })
  const { generation } = await play(place.cluster.clock, joined)
  const synced = place.groups.ask('g', syncEvent(memberId, generation))
  const { assignment } = await play(place.cluster.clock, synced)
  expect(decodeAssignment(assignment).assignedPartitions).toEqual([])
  await place.settled(a)
  await place.close(a)
})

test('a static member that is not polled in time keeps its partitions until its session ends', async () => {
  const place = await begin()
  const options = {
    assignors: ['range'],
    groupInstanceId: 'one',
    maxPollIntervalMs: pollIntervalMs,
  }
  const a = place.enter(options)
  await place.settled(a)
  const requests = place.cluster.brokers.get(1)!.requests
  const resume = a.stall()
  await pass(place.cluster.clock, pollIntervalMs + 1000)
  expect(requests).not.toContain('LeaveGroup')
  const { members } = place.groups.groups.get('g')!.classic!
  expect([...members.values()].map(({ instanceId }) => instanceId)).toEqual(['one'])
  resume()
  await place.until(() => a.events.some(({ what }) => what === 'lost'))
  await place.settled(a)
  await place.close(a)
})

test.each([
  { name: 'classic', options: { assignors: ['range'] }, isNamed: false },
  { name: 'consumer', options: { groupProtocol: 'consumer' }, isNamed: true },
] as const)(
  'a member of the $name protocol names itself in OffsetFetch only if Kafka’s consumer does',
  async ({ options, isNamed }) => {
    const place = await begin()
    const names: (string | null)[] = []
    place.groups.isLost = (api, request) => {
      if (api !== 'OffsetFetch') return false
      names.push(
        ...(request as { groups: { memberId: string | null }[] }).groups.map(
          (each) => each.memberId,
        ),
      )
      return false
    }
    const a = place.enter(options)
    await place.settled(a)
    await place.until(() => names.length > 0)
    for (const name of names) expect(name !== null).toBe(isNamed)
    await place.close(a)
  },
)

describe('a retried commit', () => {
  /** The coordinator refuses every OffsetCommit until `mend` is called. */
  async function failing(options: ConsumerOptions) {
    const place = await begin()
    const sent: { partition: number; offset: bigint; generation: number }[] = []
    let isFailing = true
    place.groups.refuses = (api, request) => {
      if (api !== 'OffsetCommit') return false
      const { topics, generationIdOrMemberEpoch: generation } = request as RequestOf<
        typeof offsetCommit
      >
      for (const { partitions } of topics) {
        for (const { partitionIndex: partition, committedOffset: offset } of partitions) {
          sent.push({ partition, offset, generation })
        }
      }
      return isFailing
    }
    const a = place.enter({ assignors: ['range'], ...options })
    await place.settled(a)
    const mend = () => {
      isFailing = false
      sent.length = 0
    }
    return { place, a, sent, mend }
  }

  test('has the current positions if it is an automatic commit', async () => {
    const { place, a, sent, mend } = await failing({ autoCommitIntervalMs: 2000 })
    place.append(1)
    await place.until(() => sent.some(({ offset }) => offset === 1n))
    place.append(1)
    await place.until(() => place.read.length === 2 * partitionCount)
    mend()
    await place.until(() => sent.length > 0)
    expect(sent.map(({ offset }) => offset)).toEqual(Array(partitionCount).fill(2n))
    await place.close(a)
  })

  test('leaves out partitions that a later commit names', async () => {
    const { place, a, sent, mend } = await failing({ enableAutoCommit: false })
    place.append(3)
    await place.until(() => place.read.length === 3 * partitionCount)
    const at = (offset: bigint) => [{ topic: 't', partition: 0, offset, leaderEpoch: null }]
    const earlier = a.consumer.commit(at(1n))
    await place.until(() => sent.length > 0)
    const later = a.consumer.commit(at(3n))
    mend()
    await play(place.cluster.clock, Promise.all([earlier, later]))
    expect(sent.map(({ offset }) => offset)).toEqual([3n])
    expect(place.groups.committed('g', 't').get(0)).toBe(3n)
    await place.close(a)
  })

  test.each([
    { which: 'the later commit fails', earlierMs: 20_000, laterMs: 5000 },
    { which: 'its own time runs out first', earlierMs: 5000, laterMs: 20_000 },
  ])('that a later commit replaces fails if $which', async ({ earlierMs, laterMs }) => {
    const { place, a, sent, mend } = await failing({ enableAutoCommit: false })
    place.append(3)
    await place.until(() => place.read.length === 3 * partitionCount)
    const commit = (offset: bigint, timeoutMs: number) =>
      a.consumer
        .commit([{ topic: 't', partition: 0, offset, leaderEpoch: null }], { timeoutMs })
        .then(
          () => 'committed',
          (error) => error.error,
        )
    const earlier = commit(1n, earlierMs)
    await place.until(() => sent.length > 0)
    const later = commit(3n, laterMs)
    expect(await play(place.cluster.clock, earlier)).toBe('REQUEST_TIMED_OUT')
    expect(place.groups.committed('g', 't')).toEqual(new Map())
    mend()
    await play(place.cluster.clock, later)
    await place.close(a)
  })

  test('fails if the partition has moved to another member', async () => {
    const { place, a, sent, mend } = await failing({ enableAutoCommit: false })
    place.append(3)
    await place.until(() => place.read.length === 3 * partitionCount)
    const offsets = a.consumer
      .assignment()
      .map((each) => ({ ...each, offset: 1n, leaderEpoch: null }))
    const committing = a.consumer.commit(offsets).catch((error) => error)
    await place.until(() => sent.length > 0)
    const b = place.enter({ assignors: ['range'], enableAutoCommit: false })
    await place.settled(a, b)
    mend()
    expect(await play(place.cluster.clock, committing)).toMatchObject({
      error: 'ILLEGAL_GENERATION',
    })
    expect(place.groups.committed('g', 't')).toEqual(new Map())
    await place.close(a, b)
  })
})

test.each([
  { error: 'UNKNOWN_MEMBER_ID', outcome: 'loses its partitions and ID', loses: true, isNew: true },
  { error: 'ILLEGAL_GENERATION', outcome: 'loses its partitions', loses: true },
  { error: 'REBALANCE_IN_PROGRESS', outcome: 'rejoins with its partitions' },
  { error: 'NOT_COORDINATOR', outcome: 'carries on', rejoins: false },
  { error: 'REQUEST_TIMED_OUT', outcome: 'carries on', rejoins: false },
] as const)('a member whose heartbeat fails with $error $outcome', async (row) => {
  const { error, loses = false, isNew = false, rejoins = true } = row
  const place = await begin()
  const a = place.enter({ assignors: ['cooperative-sticky'], heartbeatIntervalMs: 50 })
  await place.settled(a)
  const [memberId] = place.groups.groups.get('g')!.classic!.members.keys()
  const joinedAs: string[] = []
  place.groups.refuses = (api, request) => {
    if (api === 'JoinGroup') joinedAs.push((request as { memberId: string }).memberId)
    return false
  }
  const errors = [code(error)]
  place.cluster.brokers.get(1)!.on(heartbeat, () => ({ errorCode: errors.pop() ?? 0 }))
  await place.until(() => errors.length === 0)
  await pass(place.cluster.clock, 100)
  expect(a.events.some(({ what }) => what === 'lost')).toBe(loses)
  expect(joinedAs.slice(0, 1)).toEqual(rejoins ? [isNew ? '' : memberId] : [])
  await place.close(a)
})

test.each([true, false])(
  'a member commits at intervals only with enable.auto.commit (%s)',
  async (enableAutoCommit) => {
    const place = await begin()
    const a = place.enter({ assignors: ['range'], enableAutoCommit, autoCommitIntervalMs: 300 })
    place.append(1)
    await place.until(() => place.read.length === partitionCount)
    const { requests } = place.cluster.brokers.get(1)!
    requests.length = 0
    await pass(place.cluster.clock, 550)
    expect(requests.filter((api) => api === 'OffsetCommit').length).toBeLessThanOrEqual(2)
    expect(place.groups.committed('g', 't').get(0)).toBe(enableAutoCommit ? 1n : undefined)
    await place.close(a)
    expect(place.groups.committed('g', 't').size).toBe(enableAutoCommit ? partitionCount : 0)
  },
)
