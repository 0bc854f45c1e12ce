import { describe, expect, test } from 'vitest'
import type { ShareSettings } from '../../src/client/share/settings.ts'
import { type AcknowledgementBatch, ShareRun } from '../../src/client/share/share-run.ts'
import type { Acknowledged } from '../../src/client/share/share-session.ts'
import { ShareConsumer } from '../../src/client/share-consumer.ts'
import { shareAcknowledge } from '../../src/protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../src/protocol/apis/share-fetch.ts'
import { shareGroupHeartbeat } from '../../src/protocol/apis/share-group-heartbeat.ts'
import { controlKey } from '../../src/protocol/batch/control.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { code, type ErrorName } from '../../src/protocol/errors.ts'
import type { RequestOf } from '../../src/protocol/schema.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

const batch = (baseOffset: number, count: number) =>
  encodeBatch(
    { baseOffset: BigInt(baseOffset), baseTimestamp: 1n },
    Array.from({ length: count }, () => ({ key: null, value: Buffer.from('v') })),
  )

const marker = (baseOffset: number) =>
  encodeBatch({ baseOffset: BigInt(baseOffset), baseTimestamp: 1n, control: true }, [
    { key: controlKey('COMMIT'), value: Buffer.alloc(6) },
  ])

const range = (first: number, last: number, deliveryCount = 1) => ({
  firstOffset: BigInt(first),
  lastOffset: BigInt(last),
  deliveryCount,
})

const typeNames = ['gap', 'accept', 'release', 'reject']

const batchesText = (batches: readonly AcknowledgementBatch[]) =>
  batches
    .map((each) => `${each.firstOffset}-${each.lastOffset} ${typeNames[each.acknowledgeTypes[0]!]}`)
    .join(', ')

function offsetsOf(run: ShareRun, countMax = Number.POSITIVE_INFINITY): number[] {
  const offsets: number[] = []
  while (offsets.length < countMax && run.next()) offsets.push(Number(run.offset()))
  return offsets
}

describe('a run of acquired records', () => {
  const runOf = (batches: Uint8Array[], acquired: ReturnType<typeof range>[]) =>
    new ShareRun(
      { topic: 't', topicId: 'id', partition: 0 },
      { bytes: Buffer.concat(batches), acquired, checkCrcs: true },
    )
  const taken = (run: ShareRun) =>
    batchesText(run.takeAcknowledgements().sort((a, b) => Number(a.firstOffset - b.firstOffset)))

  test.each([
    ['a whole batch', [batch(5, 3)], [range(5, 7)], [5, 6, 7], '5-7 accept'],
    ['the middle of a batch', [batch(0, 5)], [range(2, 3)], [2, 3], '2-3 accept'],
    [
      'records of another member in between',
      [batch(0, 2), batch(2, 2), batch(4, 1)],
      [range(0, 0), range(4, 4)],
      [0, 4],
      '0-0 accept, 4-4 accept',
    ],
    [
      'a transaction marker',
      [batch(0, 2), marker(2), batch(3, 1)],
      [range(0, 3)],
      [0, 1, 3],
      '0-1 accept, 2-2 gap, 3-3 accept',
    ],
    [
      'compacted offsets before and after the records',
      [batch(3, 1)],
      [range(0, 1), range(2, 9)],
      [3],
      '0-1 gap, 2-2 gap, 3-3 accept, 4-9 gap',
    ],
    ['only a marker', [marker(7)], [range(7, 7)], [], '7-7 gap'],
  ])('with %s', (_, batches, acquired, offsets, acknowledged) => {
    const run = runOf(batches, acquired)
    expect(offsetsOf(run)).toEqual(offsets)
    run.acknowledgeAll('accept')
    expect(taken(run)).toBe(acknowledged)
    expect(taken(run)).toBe('')
  })

  test('gives each record the delivery count of its range, and keeps single acknowledgements', () => {
    const run = runOf([batch(0, 4)], [range(0, 1, 3), range(2, 3, 1)])
    const counts: number[] = []
    while (run.next()) counts.push(run.deliveryCount)
    expect(counts).toEqual([3, 3, 1, 1])
    run.acknowledge('reject')
    run.acknowledge('release', 1n)
    expect(taken(run)).toBe('1-1 release, 3-3 reject')
    run.acknowledgeAll('accept')
    expect(taken(run)).toBe('0-0 accept, 2-2 accept')
  })

  test('releases the records from a corrupt batch on', () => {
    const corrupt = Buffer.from(batch(2, 2))
    corrupt[corrupt.length - 2]!++
    const run = runOf([batch(0, 2), corrupt], [range(0, 3)])
    expect(() => offsetsOf(run)).toThrow(expect.objectContaining({ error: 'CORRUPT_MESSAGE' }))
    run.acknowledgeAll('accept')
    expect(taken(run)).toBe('0-1 accept, 2-3 release')
  })
})

type Topics = RequestOf<typeof shareAcknowledge>['topics']

/**
 * A member whose group assigns all partitions of `t`. A fetch acquires two records of each of its
 * partitions that `waiting` has. `requests` has a line for each request to a leader.
 */
async function begin(leaders: readonly number[], options: Partial<ShareSettings> = {}) {
  const cluster = await ScriptedCluster.start(2)
  const partitions = cluster.addTopic('t', leaders)
  const topicId = cluster.topics.get('t')!.id
  const waiting = new Set(leaders.keys())
  const requests: string[] = []
  const heartbeats: number[] = []
  const faults = { fetch: [] as ErrorName[], heartbeat: [] as ErrorName[], emptyAssignments: 0 }
  const named = (topics: Topics) => topics.flatMap((topic) => topic.partitions)
  const text = (topics: Topics) =>
    named(topics).map(
      (each) => ` ${each.partitionIndex}[${batchesText(each.acknowledgementBatches)}]`,
    )
  for (const [id, broker] of cluster.brokers) {
    const session = new Set<number>()
    const answer = (partitionIndex: number) => {
      const { leader: leaderId, leaderEpoch } = partitions[partitionIndex]!
      const errorCode = leaderId === id ? 0 : code('NOT_LEADER_OR_FOLLOWER')
      return { partitionIndex, errorCode, currentLeader: { leaderId, leaderEpoch } }
    }
    const response = { errorCode: 0, acquisitionLockTimeoutMs: 30_000, nodeEndpoints: [] }
    broker.on(shareGroupHeartbeat, ({ memberId, memberEpoch }) => {
      heartbeats.push(memberEpoch)
      const assigned = faults.emptyAssignments-- > 0 ? [] : [...leaders.keys()]
      return {
        errorCode: code(faults.heartbeat.shift() ?? 'NONE'),
        memberId,
        memberEpoch: 1,
        heartbeatIntervalMs: 5000,
        assignment: { topicPartitions: [{ topicId, partitions: assigned }] },
      }
    })
    broker.on(shareFetch, async ({ shareSessionEpoch, topics, forgottenTopicsData, maxWaitMs }) => {
      const forgotten = forgottenTopicsData.flatMap((topic) => topic.partitions)
      const forgets = forgotten.map((partition) => ` forget ${partition}`)
      requests.push(`${id}: fetch ${shareSessionEpoch}${[...text(topics), ...forgets].join('')}`)
      const fault = faults.fetch.shift()
      if (fault !== undefined) return { ...response, errorCode: code(fault), responses: [] }
      if (shareSessionEpoch === 0) session.clear()
      for (const { partitionIndex } of named(topics)) session.add(partitionIndex)
      for (const partition of forgotten) session.delete(partition)
      const answers = [...session].map(answer).map((each) => ({
        ...each,
        acknowledgeErrorCode: each.errorCode,
        records: batch(0, 2),
        acquiredRecords:
          each.errorCode === 0 && waiting.delete(each.partitionIndex) ? [range(0, 1)] : [],
      }))
      if (
        session.size > 0 &&
        answers.every((each) => !each.errorCode && !each.acquiredRecords[0])
      ) {
        await new Promise<void>((resolve) => cluster.clock.schedule(maxWaitMs, resolve))
      }
      return { ...response, responses: [{ topicId, partitions: answers }] }
    })
    broker.on(shareAcknowledge, ({ shareSessionEpoch, topics }) => {
      requests.push(`${id}: acknowledge ${shareSessionEpoch}${text(topics).join('')}`)
      const answers = named(topics).map(({ partitionIndex }) => answer(partitionIndex))
      return { ...response, responses: [{ topicId, partitions: answers }] }
    })
  }
  const consumer = new ShareConsumer(cluster.options(), { groupId: 'g', ...options })
  const errors: (string | null)[] = []
  consumer.onAcknowledged = (results: readonly Acknowledged[]) =>
    errors.push(...results.map(({ error }) => error?.error ?? null))
  consumer.subscribe(['t'])
  const run = <T>(work: Promise<T>) => play(cluster.clock, work)
  const poll = (timeoutMs = 400) => run(consumer.poll(timeoutMs))
  return { cluster, consumer, waiting, requests, heartbeats, faults, errors, run, poll }
}

describe('a share consumer', () => {
  test('in the mode implicit accepts the records of a poll with its next fetch', async () => {
    const { requests, poll } = await begin([1])
    offsetsOf((await poll())[0]!)
    expect(requests).toEqual(['1: fetch 0 0[]'])
    await poll()
    expect(requests).toEqual(['1: fetch 0 0[]', '1: fetch 1 0[0-1 accept]'])
  })

  test('returns the rest of a run before it fetches again', async () => {
    const { consumer, requests, poll, run } = await begin([1])
    expect(offsetsOf((await poll())[0]!, 1)).toEqual([0])
    expect(offsetsOf((await poll())[0]!)).toEqual([1])
    await run(consumer.commit())
    expect(requests.slice(1)).toEqual([
      '1: acknowledge 1 0[0-0 accept]',
      '1: acknowledge 2 0[1-1 accept]',
    ])
  })

  test('in the mode explicit refuses to poll while a record has no acknowledgement', async () => {
    const { consumer, poll } = await begin([1], { acknowledgementMode: 'explicit' })
    const [records] = await poll()
    offsetsOf(records!)
    records!.acknowledge('accept')
    await expect(consumer.poll(0)).rejects.toThrow('All records must be acknowledged')
  })

  test('that closes sends its acknowledgements, accepts nothing else, and leaves', async () => {
    const { consumer, requests, heartbeats, poll, run } = await begin([1])
    const [records] = await poll()
    offsetsOf(records!)
    records!.acknowledge('reject', 0n)
    await run(consumer.close())
    expect(requests.slice(1)).toEqual(['1: acknowledge -1 0[0-0 reject]'])
    expect(heartbeats).toEqual([0, -1])
  })

  test('follows a new leader, and reports that the old one refused the acknowledgements', async () => {
    const { cluster, waiting, requests, errors, poll } = await begin([1])
    offsetsOf((await poll())[0]!)
    cluster.move('t', 0, 2)
    waiting.add(0)
    expect(offsetsOf((await poll())[0]!)).toEqual([0, 1])
    expect(errors).toEqual(['NOT_LEADER_OR_FOLLOWER'])
    expect(requests.slice(1).sort()).toEqual([
      '1: fetch 1 0[0-1 accept]',
      '1: fetch 2 forget 0',
      '2: fetch 0 0[]',
    ])
  })

  test.each(['SHARE_SESSION_NOT_FOUND', 'INVALID_SHARE_SESSION_EPOCH'] as const)(
    'opens a new session after %s, without the old acknowledgements',
    async (fault) => {
      const { requests, faults, errors, poll } = await begin([1])
      offsetsOf((await poll())[0]!)
      faults.fetch.push(fault)
      await poll()
      expect(requests.slice(1)).toEqual(['1: fetch 1 0[0-1 accept]', '1: fetch 0 0[]'])
      expect(errors).toEqual([fault])
    },
  )

  test('opens a new session on a new connection', async () => {
    const { cluster, requests, errors, poll } = await begin([1])
    offsetsOf((await poll())[0]!)
    cluster.brokers.get(1)!.dropAll()
    await pass(cluster.clock, 10)
    await poll()
    expect(requests.slice(1)).toEqual(['1: fetch 0 0[]'])
    expect(errors).toEqual(['SHARE_SESSION_NOT_FOUND'])
  })

  test('with record_limit asks its leaders in turn', async () => {
    const { waiting, requests, poll } = await begin([1, 2], { acquireMode: 'record_limit' })
    const partitions: number[][] = []
    for (let i = 0; i < 3; i++) {
      const runs = await poll()
      for (const records of runs) offsetsOf(records)
      partitions.push(runs.map(({ partition }) => partition))
      waiting.add(0)
    }
    expect(partitions).toEqual([[0], [1], [0]])
    expect(requests).toContain('1: acknowledge 1 0[0-1 accept]')
  })

  test('without partitions sends its first heartbeats early, and later ones in time', async () => {
    const { faults, heartbeats, poll } = await begin([1])
    faults.emptyAssignments = 100
    await poll(9000)
    expect(heartbeats).toHaveLength(9)
  })

  test('joins again after it was fenced', async () => {
    const { faults, heartbeats, poll } = await begin([1])
    offsetsOf((await poll())[0]!)
    faults.heartbeat.push('FENCED_MEMBER_EPOCH')
    await poll(6000)
    expect(heartbeats).toEqual([0, 1, 0])
  })

  test('leaves if it is not polled in time, and joins with the next poll', async () => {
    const { cluster, heartbeats, poll } = await begin([1], { maxPollIntervalMs: 1000 })
    offsetsOf((await poll())[0]!)
    await pass(cluster.clock, 5500)
    expect(heartbeats).toEqual([0, -1])
    await poll()
    expect(heartbeats).toEqual([0, -1, 0])
  })

  test.each([
    ['GROUP_AUTHORIZATION_FAILED', 'Not authorized to access group: g'],
    ['UNSUPPORTED_VERSION', 'The cluster does not support the share group protocol.'],
    ['GROUP_ID_NOT_FOUND', 'The group id does not exist.'],
  ] as const)('throws %s of its coordinator', async (fault, message) => {
    const { faults, poll } = await begin([1])
    faults.heartbeat.push(fault)
    await expect(poll()).rejects.toThrow(message)
  })
})
