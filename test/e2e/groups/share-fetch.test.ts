/** ShareFetch and ShareAcknowledge at one real broker. Each test has its own topic and group. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { sessionPartitionsMax } from '../../../src/broker/share/partitions/session.ts'
import { createAcls } from '../../../src/client/admin/acls.ts'
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { orThrow } from '../../../src/client/result.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import {
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../../src/protocol/acls.ts'
import { alterClientQuotas } from '../../../src/protocol/apis/alter-client-quotas.ts'
import { deleteRecords } from '../../../src/protocol/apis/delete-records.ts'
import { deleteTopics } from '../../../src/protocol/apis/delete-topics.ts'
import { initializeShareGroupState } from '../../../src/protocol/apis/initialize-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../src/protocol/apis/read-share-group-state-summary.ts'
import { updateFeatures } from '../../../src/protocol/apis/update-features.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { connect } from '../../support/one-broker.ts'
import { retryUntil, retryUntilSuccess } from '../../support/retry-until.ts'
import { sendBatches } from '../../support/send-batches.ts'
import {
  type Acknowledgement,
  ack,
  type FetchFields,
  RawShareSession,
} from '../../support/share-session.ts'
import { TransactionalProducer } from '../../support/transactional-producer.ts'

const sessionsMax = 8
const now = { maxWaitMs: 0 }
const { accept, release, reject, renew } = ack

let kafka: Kafka
let cluster: Cluster
let admin: Connection
let queues = 0
const connections: Connection[] = []

beforeAll(async () => {
  kafka = await startKafka({
    config: {
      // These tests send one fetch, and rely on its wait.
      'jackdaw.early.fetch': false,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
      'group.share.min.record.lock.duration.ms': 1000,
      'group.share.max.size': sessionsMax,
      'group.share.max.share.sessions': sessionsMax,
      'share.coordinator.state.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
    },
  })
  cluster = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  admin = await connect(kafka.bootstrapServers)
})

afterEach(() => {
  for (const each of connections.splice(0)) each.close()
})

afterAll(async () => {
  admin?.close()
  cluster?.close()
  await kafka?.stop()
})

/** A topic, and a group of the same name that has state for it. */
async function newQueue(configs: Record<string, string> = {}, partitionCount = 1) {
  const name = `queue-${++queues}`
  await kafka.createTopics({ [name]: partitionCount })
  const topicId = orThrow((await describeTopics(cluster, [name])).get(name)!).topicId!
  const changes = Object.entries({ 'share.auto.offset.reset': 'earliest', ...configs }).map(
    ([config, value]) => ({ operation: 'set' as const, name: config, value }),
  )
  const results = await incrementalAlterConfigs(
    cluster,
    new Map([[{ type: 'group', name }, changes]]),
  )
  for (const result of results.values()) orThrow(result)
  const partitions = Array.from({ length: partitionCount }, (_, index) => index)
  await coordinatorOf(cluster, 'sharePartition', `${name}:${topicId}:0`)
  const queue = {
    name,
    topicId,
    initialize(stateEpoch: number, startOffset: bigint) {
      const states = partitions.map((partition) => ({ partition, stateEpoch, startOffset }))
      const request = { groupId: name, topics: [{ topicId, partitions: states }] }
      return retryUntilSuccess(
        () => admin.call(initializeShareGroupState, request),
        ({ results: [topic] }) => topic!.partitions.map(({ errorCode }) => errorCode),
      )
    },
    /** Writes a batch of each size to every partition. */
    async write(sizes: readonly number[], { bytes = 1, at = Date.now() } = {}) {
      for (const length of sizes) {
        const records = Array.from({ length }, () => ({ key: null, value: Buffer.alloc(bytes) }))
        const batch = () => encodeBatch({ baseTimestamp: BigInt(at) }, records)
        const answers = await sendBatches(admin, name, ...partitions.map(batch))
        for (const { errorCode } of answers) expect(errorCode).toBe(0)
      }
    },
    async member(memberId: string, clientId?: string) {
      const connection = await connect(kafka.bootstrapServers, clientId)
      connections.push(connection)
      return new RawShareSession(connection, { groupId: name, memberId, topicId, partitions })
    },
  }
  await queue.initialize(1, -1n)
  return queue
}

const acquired = async (member: RawShareSession, fields?: FetchFields) =>
  (await member.fetch(fields)).acquired

describe('acquiring', () => {
  test('members get different batches, and only the batches with their records', async () => {
    const queue = await newQueue()
    await queue.write([2, 2, 2, 2])
    const [anna, ben] = [await queue.member('anna'), await queue.member('ben')]
    const first = await anna.fetch({ maxRecords: 3, batchSize: 1 })
    expect(first).toMatchObject({ acquired: ['0-1 #1', '2-3 #1'], offsets: [0, 1, 2, 3] })
    expect(first.response.acquisitionLockTimeoutMs).toBe(30_000)
    expect(await anna.acknowledge([[0, 3, accept, release, accept, accept]])).toBe('NONE')
    expect(await ben.fetch()).toMatchObject({
      acquired: ['1-1 #2', '4-7 #1'],
      offsets: [0, 1, 4, 5, 6, 7],
    })
    expect((await anna.fetch(now)).partitions).toEqual([])
  })

  test('a new member notices a reset, although a former member has kept its session', async () => {
    const queue = await newQueue()
    await queue.write([3])
    const anna = await queue.member('anna')
    await anna.fetch()
    expect(await anna.acknowledge([[0, 2, accept]])).toBe('NONE')
    await queue.initialize(2, 1n)
    expect(await acquired(await queue.member('ben'))).toEqual(['1-2 #1'])
  })

  test('with record_limit a member gets a part of a batch', async () => {
    const queue = await newQueue()
    await queue.write([5])
    const anna = await queue.member('anna')
    const exactly = { shareAcquireMode: 1, maxRecords: 3 }
    expect(await acquired(anna, exactly)).toEqual(['0-2 #1'])
    expect(await anna.fetch(exactly)).toMatchObject({
      acquired: ['3-4 #1'],
      offsets: [0, 1, 2, 3, 4],
    })
  })

  test('partitions take turns, and MaxBytes lets at least one batch through', async () => {
    const queue = await newQueue({}, 2)
    const anna = await queue.member('anna')
    await queue.write([1, 1, 1, 1])
    const fetched = async () => {
      const { partitions } = await anna.fetch({ maxBytes: 1 })
      return partitions.filter((p) => p.acquiredRecords.length > 0).map((p) => p.partitionIndex)
    }
    // The first response may come before the second partition has its state.
    await fetched()
    expect([await fetched(), await fetched(), await fetched()]).toEqual([[1], [0], [1]])
  })

  test('partitions take turns although an acknowledgement follows each fetch', async () => {
    const queue = await newQueue({}, 2)
    const anna = await queue.member('anna')
    await queue.write([1, 1, 1, 1, 1, 1])
    const served: number[] = []
    for (let round = 0; round < 6; round++) {
      const { partitions } = await anna.fetch({ maxBytes: 1 })
      const { partitionIndex, acquiredRecords } = partitions.find((p) => p.acquiredRecords[0])!
      const offset = Number(acquiredRecords[0]!.firstOffset)
      await anna.acknowledge([[offset, offset, accept]], { partition: partitionIndex })
      served.push(partitionIndex)
    }
    // The first response may come before the second partition has its state.
    expect(served.slice(2)).toEqual([0, 1, 0, 1])
  })

  test('a fetch waits for MinBytes', async () => {
    const queue = await newQueue()
    const anna = await queue.member('anna')
    await queue.write([1], { bytes: 600 })
    const waiting = acquired(anna, { minBytes: 1000 })
    await queue.write([1], { bytes: 600 })
    expect(await waiting).toEqual(['0-1 #1'])
  })

  test('a fetch waits while too many records are in flight', async () => {
    const queue = await newQueue({ 'share.partition.max.record.locks': '100' })
    await queue.write([50, 50, 50])
    const [anna, ben] = [await queue.member('anna'), await queue.member('ben')]
    expect(await acquired(anna)).toEqual(['0-99 #1'])
    expect(await anna.acknowledge([[1, 99, accept]])).toBe('NONE')
    expect(await acquired(ben, now)).toEqual([])
    const waiting = acquired(ben)
    expect(await anna.acknowledge([[0, 0, reject]])).toBe('NONE')
    expect(await waiting).toEqual(['100-149 #1'])
  })

  test('read_committed waits for open transactions and leaves out aborted records', async () => {
    const queue = await newQueue({ 'share.isolation.level': 'read_committed' })
    const producer = new TransactionalProducer(admin, queue.name)
    await producer.init()
    await producer.send(queue.name, 0, 'aborted')
    await queue.write([1])
    const anna = await queue.member('anna')
    expect(await acquired(anna, { maxWaitMs: 50 })).toEqual([])
    await producer.end(false)
    // Offset 2 is the marker.
    expect(await anna.fetch()).toMatchObject({ acquired: ['1-1 #1'], offsets: [1] })
    await producer.send(queue.name, 0, 'committed')
    await producer.end(true)
    expect(await acquired(anna)).toEqual(['3-3 #1'])
  })

  test('a marker that arrives alone is archived by the broker, and does not count as lag', async () => {
    const queue = await newQueue()
    const producer = new TransactionalProducer(admin, queue.name)
    await producer.init()
    await producer.send(queue.name, 0, 'a')
    const anna = await queue.member('anna')
    expect(await acquired(anna)).toEqual(['0-0 #1'])
    expect(await anna.acknowledge([[0, 0, accept]])).toBe('NONE')
    await producer.end(true)
    const request = {
      groupId: queue.name,
      topics: [{ topicId: queue.topicId, partitions: [{ partition: 0, leaderEpoch: -1 }] }],
    }
    await retryUntil(
      async () => {
        expect(await acquired(anna, { maxWaitMs: 50 })).toEqual([])
        return (await admin.call(readShareGroupStateSummary, request)).results[0]!.partitions[0]!
      },
      ({ startOffset }) => startOffset === 2n,
    )
  })

  test('by_duration starts at the first record that is young enough', async () => {
    const queue = await newQueue({ 'share.auto.offset.reset': 'by_duration:PT1H' })
    await queue.write([2], { at: Date.now() - 2 * 3_600_000 })
    await queue.write([2])
    expect(await acquired(await queue.member('anna'))).toEqual(['2-3 #1'])
  })

  test('the group skips records that the log has deleted', async () => {
    const queue = await newQueue()
    await queue.write([2, 2, 2])
    const anna = await queue.member('anna')
    expect(await acquired(anna, { maxRecords: 1 })).toEqual(['0-1 #1'])
    const topics = [{ name: queue.name, partitions: [{ partitionIndex: 0, offset: 5n }] }]
    await admin.call(deleteRecords, { topics, timeoutMs: 30_000 })
    const partitions = [{ partition: 0, leaderEpoch: 0 }]
    const request = { groupId: queue.name, topics: [{ topicId: queue.topicId, partitions }] }
    await retryUntil(
      () => admin.call(readShareGroupStateSummary, request),
      ({ results }) => results[0]!.partitions[0]!.startOffset === 5n,
    )
    expect(await acquired(anna)).toEqual(['5-5 #1'])
    expect(await anna.acknowledge([[0, 1, release]])).toBe('NONE')
    expect(await acquired(anna, now)).toEqual([])
  })

  test('a fetch that waits learns that its topic is deleted', async () => {
    const queue = await newQueue()
    await queue.write([1])
    const anna = await queue.member('anna')
    await anna.fetch()
    const waiting = anna.fetch()
    await admin.call(deleteTopics, { topics: [{ topicId: queue.topicId }], timeoutMs: 30_000 })
    expect(['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_ID']).toContain((await waiting).error)
    expect((await anna.fetch()).error).toBe('UNKNOWN_TOPIC_ID')
  })
})

describe('records come back', () => {
  test('when their lock ends, and a late acknowledgement is refused', async () => {
    const queue = await newQueue({ 'share.record.lock.duration.ms': '1000' })
    await queue.write([2])
    const [anna, ben] = [await queue.member('anna'), await queue.member('ben')]
    expect(await acquired(anna)).toEqual(['0-1 #1'])
    expect(await acquired(ben)).toEqual(['0-1 #2'])
    expect(await anna.acknowledge([[0, 1, accept]])).toBe('INVALID_RECORD_STATE')
  })

  test.each([
    { how: 'connection', end: (member: RawShareSession) => member.connection.close() },
    {
      how: 'session',
      end: (member: RawShareSession) => member.acknowledge([], { shareSessionEpoch: -1 }),
    },
  ])('when the $how of their member is closed', async ({ end }) => {
    const queue = await newQueue({ 'share.record.lock.duration.ms': '60000' })
    await queue.write([3])
    const [anna, ben] = [await queue.member('anna'), await queue.member('ben')]
    await anna.fetch()
    expect(await anna.acknowledge([[1, 1, accept]])).toBe('NONE')
    const waiting = acquired(ben)
    await end(anna)
    expect(await waiting).toEqual(['0-0 #2', '2-2 #2'])
  })

  test('until they reach the limit of deliveries', async () => {
    const queue = await newQueue({ 'share.delivery.count.limit': '2' })
    await queue.write([1])
    const anna = await queue.member('anna')
    const acknowledgements: Acknowledgement[] = [[0, 0, release]]
    expect(await acquired(anna)).toEqual(['0-0 #1'])
    expect(await acquired(anna, { acknowledgements })).toEqual(['0-0 #2'])
    await queue.write([1])
    expect(await acquired(anna, { acknowledgements })).toEqual(['1-1 #1'])
  })

  test('when the share state was reset behind the leader', async () => {
    const queue = await newQueue()
    await queue.write([2])
    const anna = await queue.member('anna')
    await anna.fetch()
    await queue.initialize(2, 1n)
    expect(await anna.acknowledge([[0, 1, accept]])).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(await acquired(anna)).toEqual(['1-1 #1'])
  })
})

test.each([
  { isEnabled: 'true', expected: 'NONE' },
  { isEnabled: 'false', expected: 'INVALID_RECORD_STATE' },
])('a renewal with share.renew.acknowledge.enable=$isEnabled gets $expected', async (row) => {
  const queue = await newQueue({ 'share.renew.acknowledge.enable': row.isEnabled })
  await queue.write([1, 1])
  const anna = await queue.member('anna')
  await anna.fetch({ maxRecords: 1 })
  const nothing = { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 }
  const answer = await anna.fetch({
    ...nothing,
    isRenewAck: true,
    acknowledgements: [[0, 0, renew]],
  })
  expect(answer).toMatchObject({ acknowledged: row.expected, acquired: [] })
  expect(await anna.acknowledge([[0, 0, accept]])).toBe('NONE')
})

describe('bad input', () => {
  test('a refused acknowledgement changes nothing', async () => {
    const queue = await newQueue()
    await queue.write([4, 2])
    const [anna, ben] = [await queue.member('anna'), await queue.member('ben')]
    await anna.fetch({ maxRecords: 4 })
    await ben.fetch()
    expect(await anna.acknowledge([[2, 2, accept]])).toBe('NONE')
    const rows: [string, Acknowledgement, string][] = [
      ['never acquired', [6, 6, accept], 'INVALID_REQUEST'],
      ['far beyond the log', [3, 2 ** 62, accept], 'INVALID_REQUEST'],
      ['in the wrong order', [0, 0, accept], 'INVALID_REQUEST'],
      ['backwards', [3, 2, accept], 'INVALID_REQUEST'],
      ['without a type', [3, 3], 'INVALID_REQUEST'],
      ['of an unknown type', [3, 3, 9], 'INVALID_REQUEST'],
      ['a renewal without its flag', [3, 3, renew], 'INVALID_REQUEST'],
      ['twice', [2, 2, accept], 'INVALID_RECORD_STATE'],
      ['of another member', [4, 5, accept], 'INVALID_RECORD_STATE'],
    ]
    for (const [why, bad, expected] of rows) {
      expect(await anna.acknowledge([[1, 1, accept], bad]), why).toBe(expected)
    }
    expect(await anna.acknowledge([[0, 0, accept]], { partition: 7 })).toBe(
      'UNKNOWN_TOPIC_OR_PARTITION',
    )
    expect(await anna.acknowledge([[0, 1, accept]])).toBe('NONE')
  })

  test('a refused request leaves the session as it is', async () => {
    const queue = await newQueue()
    const anna = await queue.member('anna')
    await anna.fetch(now)
    const rows: [FetchFields, string][] = [
      [{ groupId: null }, 'INVALID_REQUEST'],
      [{ memberId: null }, 'INVALID_REQUEST'],
      [{ memberId: 'a'.repeat(37) }, 'INVALID_REQUEST'],
      [{ memberId: 'ben' }, 'SHARE_SESSION_NOT_FOUND'],
      [{ memberId: 'ben', shareSessionEpoch: -1 }, 'SHARE_SESSION_NOT_FOUND'],
      [{ shareSessionEpoch: 2 }, 'INVALID_SHARE_SESSION_EPOCH'],
      [{ shareSessionEpoch: -2 }, 'INVALID_SHARE_SESSION_EPOCH'],
      [{ shareSessionEpoch: 0, acknowledgements: [[0, 0, accept]] }, 'INVALID_REQUEST'],
      [{ isRenewAck: true }, 'INVALID_REQUEST'],
      [{ shareAcquireMode: 2 }, 'INVALID_REQUEST'],
    ]
    for (const [fields, expected] of rows) {
      expect((await anna.fetch(fields)).error, JSON.stringify(fields)).toBe(expected)
    }
    expect(await anna.acknowledge([], { shareSessionEpoch: 0 })).toBe('INVALID_SHARE_SESSION_EPOCH')
    await queue.write([1])
    expect(await acquired(anna, { batchSize: -1 })).toEqual(['0-0 #1'])
  })

  test('a forgotten partition is not fetched, and its records can still be acknowledged', async () => {
    const queue = await newQueue()
    await queue.write([1, 1])
    const anna = await queue.member('anna')
    await anna.fetch({ maxRecords: 1 })
    const forgottenTopicsData = [{ topicId: queue.topicId, partitions: [0] }]
    expect(await acquired(anna, { forgottenTopicsData })).toEqual([])
    expect(await anna.acknowledge([[0, 0, accept]])).toBe('NONE')
  })

  test('a session with too many partitions is closed', async () => {
    const queue = await newQueue()
    const anna = await queue.member('anna')
    await anna.fetch(now)
    const partitions = Array.from({ length: sessionPartitionsMax + 1 }, (_, partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: [],
    }))
    const topics = [{ topicId: queue.topicId, partitions }]
    expect((await anna.fetch({ topics })).error).toBe('INVALID_REQUEST')
    expect((await anna.fetch(now)).error).toBe('SHARE_SESSION_NOT_FOUND')
  })

  test('a group without share state gets an error', async () => {
    const anna = await (await newQueue()).member('anna')
    expect((await anna.fetch({ groupId: 'stranger' })).error).toBe('UNKNOWN_SERVER_ERROR')
  })

  test('sessions beyond the limit are refused until a connection closes', async () => {
    const queue = await newQueue()
    const crowd = await queue.member('')
    const open = async (member: RawShareSession, memberId: string) =>
      (await member.fetch({ ...now, memberId, shareSessionEpoch: 0 })).error
    const isOpen = (error: string) => error === 'NONE'
    // The sessions of the previous test may not have ended yet.
    for (let i = 0; i < sessionsMax; i++) await retryUntil(() => open(crowd, `member-${i}`), isOpen)
    const anna = await queue.member('anna')
    expect(await open(anna, 'anna')).toBe('SHARE_SESSION_LIMIT_REACHED')
    expect(await open(crowd, 'member-0')).toBe('NONE')
    crowd.connection.close()
    await retryUntil(() => open(anna, 'anna'), isOpen)
  })
})

test('a member that may not read a topic gets no records of it, and cannot acknowledge any', async () => {
  const queue = await newQueue()
  await queue.write([1, 1])
  const anna = await queue.member('anna')
  await anna.fetch({ maxRecords: 1 })
  const denial = {
    resourceType: aclResourceTypes.TOPIC,
    resourceName: queue.name,
    patternType: patternTypes.LITERAL,
    principal: 'User:ANONYMOUS',
    host: '*',
    operation: aclOperations.READ,
    permissionType: aclPermissions.DENY,
  }
  await createAcls(cluster, [denial])
  const error = 'TOPIC_AUTHORIZATION_FAILED'
  expect(await anna.acknowledge([[0, 0, accept]])).toBe(error)
  expect(await anna.fetch()).toMatchObject({ error, acquired: [] })
})

test('without the feature share.version members are refused, and their sessions end', async () => {
  const setLevel = (maxVersionLevel: number, upgradeType: number) => {
    const featureUpdates = [{ feature: 'share.version', maxVersionLevel, upgradeType }]
    return admin.call(updateFeatures, { featureUpdates, validateOnly: false })
  }
  const anna = await (await newQueue()).member('anna')
  await anna.fetch(now)
  await setLevel(0, 2)
  expect((await anna.fetch(now)).error).toBe('UNSUPPORTED_VERSION')
  await setLevel(1, 1)
  expect((await anna.fetch(now)).error).toBe('SHARE_SESSION_NOT_FOUND')
})

test('a test can make the requests fail', async () => {
  const queue = await newQueue()
  const anna = await queue.member('anna')
  const error = 'NOT_LEADER_OR_FOLLOWER'
  await kafka.fail({ api: 'ShareFetch', error, times: 1, topic: queue.name })
  await kafka.fail({ api: 'ShareAcknowledge', error, times: 1 })
  expect((await anna.fetch()).error).toBe(error)
  expect(await anna.acknowledge([[0, 0, accept]])).toBe(error)
})

// The broker notices only after the throttle time that this member is gone.
test('a member above its quota gets its records, and has to wait', async () => {
  const entity = [{ entityType: 'client-id', entityName: 'limited' }]
  const ops = [{ key: 'consumer_byte_rate', value: 100, remove: false }]
  await admin.call(alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false })
  const queue = await newQueue()
  await queue.write([1, 1], { bytes: 2000 })
  const { acquired: got, response } = await (await queue.member('anna', 'limited')).fetch()
  expect(got).toEqual(['0-0 #1'])
  expect(response.throttleTimeMs).toBeGreaterThan(5000)
})

test('after kill -9 accepted records stay away, and all others come again', async () => {
  const worked = await newQueue()
  await worked.write([5])
  const anna = await worked.member('anna')
  await anna.fetch()
  expect(await anna.acknowledge([[0, 3, accept, release, accept, reject]])).toBe('NONE')
  // This group has acknowledged nothing. It must not start at the new end of the log.
  const fresh = await newQueue({ 'share.auto.offset.reset': 'latest' })
  const ben = await fresh.member('ben')
  await fresh.write([1])
  const got = await retryUntil(
    async () => {
      const waiting = acquired(ben, { maxWaitMs: 200 })
      await fresh.write([1])
      return waiting
    },
    (ranges) => ranges.length > 0,
  )
  const firstOffset = Number.parseInt(got[0]!, 10)
  expect(firstOffset).toBeGreaterThan(0)
  await kafka.kill(1)
  await kafka.start(1)
  const again = await worked.member('anna')
  again.epoch = anna.epoch
  expect(await again.acknowledge([[4, 4, accept]])).toBe('SHARE_SESSION_NOT_FOUND')
  again.epoch = 0
  const refetched = (member: RawShareSession) =>
    retryUntil(
      () => acquired(member),
      (ranges) => ranges.length > 0,
    )
  expect(await refetched(again)).toEqual(['1-1 #2', '4-4 #1'])
  const [first] = await refetched(await fresh.member('ben'))
  expect(Number.parseInt(first!, 10)).toBe(firstOffset)
})
