/** The group coordinator's side of share groups, on three brokers. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import {
  alterGroupOffsets,
  deleteGroups,
  groupOffsets,
} from '../../../src/client/admin/group-offsets.ts'
import {
  alterShareGroupOffsets,
  describeShareGroups,
  shareGroupOffsets,
} from '../../../src/client/admin/share-groups.ts'
import { createPartitions, deleteTopics } from '../../../src/client/admin/topics.ts'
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
import { createAcls } from '../../../src/protocol/apis/create-acls.ts'
import { describeShareGroupOffsets } from '../../../src/protocol/apis/describe-share-group-offsets.ts'
import { shareGroupHeartbeat } from '../../../src/protocol/apis/share-group-heartbeat.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ack, RawShareSession } from '../../support/share-session.ts'
import { until } from '../../support/until.ts'

let kafka: Kafka
let cluster: Cluster
beforeAll(async () => {
  kafka = await startKafka({
    brokers: 3,
    config: {
      'offsets.topic.num.partitions': 3,
      'share.coordinator.state.topic.num.partitions': 3,
      'group.share.assignment.interval.ms': 0,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  })
  cluster = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  await until(async () => {
    await cluster.metadata([])
    expect(cluster.cache.brokers.size).toBe(3)
  })
})
afterAll(async () => {
  cluster?.close()
  await kafka?.stop()
})

let names = 0

/** A topic with `count` records in each partition. Tests give their group the same name. */
async function newTopic(partitions: number, count: number): Promise<string> {
  const name = `jobs${++names}`
  await kafka.createTopics({ [name]: { partitions, replicas: 3 } })
  for (let partition = 0; partition < partitions && count > 0; partition++) {
    await kafka.produce(name, Array(count).fill({ value: 'job', partition }))
  }
  return name
}

const coordinator = async (groupId: string) =>
  cluster.broker((await coordinatorOf(cluster, 'group', groupId)).id)

async function heartbeat(groupId: string, memberId: string, topics: string[] | null) {
  const request = { groupId, memberId, memberEpoch: topics === null ? -1 : 0, rackId: null }
  const connection = await coordinator(groupId)
  const { errorCode, assignment } = await connection.call(shareGroupHeartbeat, {
    ...request,
    subscribedTopicNames: topics,
  })
  const partitions = assignment?.topicPartitions.flatMap((each) => each.partitions)
  return { error: errorName(errorCode), partitions }
}

const join = (name: string, partitions: number[]) =>
  until(async () =>
    expect(await heartbeat(name, 'm', [name])).toEqual({ error: 'NONE', partitions }),
  )

async function reset(groupId: string, topic: string, offsets: Record<number, bigint>) {
  const wanted = Object.entries(offsets).map(([at, offset]) => ({ topic, partition: +at, offset }))
  // The coordinator may not know a new topic yet.
  await until(async () => {
    for (const each of orThrow(await alterShareGroupOffsets(cluster, groupId, wanted)).values()) {
      orThrow(each)
    }
  })
}

/** Such as `0: 2+3` for the partition, its start offset and its lag. */
async function offsets(groupId: string): Promise<string[]> {
  const found = orThrow((await shareGroupOffsets(cluster, [groupId])).get(groupId)!)
  return found.map(({ partition, startOffset, lag }) => `${partition}: ${startOffset}+${lag}`)
}

const hasOffsets = (groupId: string, expected: string[]) =>
  until(async () => expect(await offsets(groupId)).toEqual(expected))

/** These come from the share coordinators, whatever the group knows. */
async function namedOffsets(groupId: string, topicName: string, partitions: number[]) {
  const connection = await coordinator(groupId)
  const { groups } = await connection.call(describeShareGroupOffsets, {
    groups: [{ groupId, topics: [{ topicName, partitions }] }],
  })
  return groups[0]!.topics[0]!.partitions.map(({ errorCode, startOffset }) =>
    errorCode === 0 ? startOffset : errorName(errorCode),
  )
}

async function session(name: string): Promise<RawShareSession> {
  const { topicId, partitions } = orThrow((await describeTopics(cluster, [name])).get(name)!)
  const connection = await cluster.broker(partitions[0]!.leader!)
  return new RawShareSession(connection, { groupId: name, memberId: 'm', topicId: topicId! })
}

const acquired = (from: RawShareSession) =>
  until(async () => {
    const fetched = await from.fetch({ maxWaitMs: 200 })
    expect(fetched.acquired).not.toEqual([])
    return fetched.acquired
  })

const stateOf = async (groupId: string) => {
  const result = (await describeShareGroups(cluster, [groupId])).get(groupId)!
  return result.ok ? result.value.state : result.error.error
}

test('the lag counts the records that are not done, at leaders on all brokers', async () => {
  const name = await newTopic(3, 5)
  await reset(name, name, { 0: 0n, 1: 2n, 2: 5n })
  const worker = await session(name)
  await acquired(worker)
  expect(await worker.acknowledge([[1, 3, ack.accept, ack.release, ack.reject]])).toBe('NONE')
  await hasOffsets(name, ['0: 0+3', '1: 2+3', '2: 5+0'])
  expect(await namedOffsets(name, name, [1, 3, -1])).toEqual([2n, -1n, -1n])
  expect(await namedOffsets(name, 'unknown', [0])).toEqual([-1n])
})

test('a group is deleted with its share state, but only without members', async () => {
  const name = await newTopic(3, 1)
  await reset(name, name, { 0: 1n, 2: 1n })
  await join(name, [0, 1, 2])
  const remove = async () => (await deleteGroups(cluster, [name])).get(name)!
  expect(await remove()).toMatchObject({ error: { error: 'NON_EMPTY_GROUP' } })
  expect(await namedOffsets(name, name, [0, 1, 2])).toEqual([1n, -1n, 1n])
  await heartbeat(name, 'm', null)
  orThrow(await remove())
  expect(await stateOf(name)).toBe('GROUP_ID_NOT_FOUND')
  expect(await namedOffsets(name, name, [0, 1, 2])).toEqual([-1n, -1n, -1n])
})

test('a member gets new partitions, and those of a topic that is created again', async () => {
  const name = await newTopic(1, 1)
  await reset(name, name, { 0: 1n })
  await createPartitions(cluster, new Map([[name, { count: 2 }]]))
  await join(name, [0, 1])
  await deleteTopics(cluster, [name])
  await join(name, [])
  await kafka.createTopics({ [name]: { partitions: 1, replicas: 3 } })
  await join(name, [0])
  await hasOffsets(name, ['0: null+null'])
})

test('of 10,000 members, those beyond group.share.max.size are refused', async () => {
  const name = await newTopic(3, 0)
  await join(name, [0, 1, 2])
  const connection = await coordinator(name)
  const counts: Record<string, number> = {}
  for (let first = 1; first <= 10_000; first += 100) {
    const joins = Array.from({ length: 100 }, async (_, index) => {
      const member = { memberId: `m${first + index}`, memberEpoch: 0, rackId: null }
      const request = { groupId: name, ...member, subscribedTopicNames: [name] }
      const error = errorName((await connection.call(shareGroupHeartbeat, request)).errorCode)
      counts[error] = (counts[error] ?? 0) + 1
    })
    await Promise.all(joins)
  }
  expect(counts).toEqual({ NONE: 199, GROUP_MAX_SIZE_REACHED: 9801 })
  expect((await heartbeat(name, 'm', [name])).error).toBe('NONE')
})

test('a rollback restores what is done and how often the rest was delivered', async () => {
  const name = await newTopic(2, 5)
  await reset(name, name, { 0: 0n })
  const worker = await session(name)
  await acquired(worker)
  await worker.acknowledge([[1, 3, ack.accept, ack.release, ack.reject]])
  await kafka.checkpoint()
  for (const _ of [1, 2]) {
    // The log stays as it is, so the leader keeps its epoch.
    expect(await worker.acknowledge([[0, 0, ack.accept]])).toBe('NONE')
    await reset(name, name, { 1: 3n })
    await kafka.rollback()
    await hasOffsets(name, ['0: 0+3'])
    expect(await namedOffsets(name, name, [1])).toEqual([-1n])
    expect(await worker.acknowledge([[4, 4, ack.accept]])).not.toBe('NONE')
    expect(await acquired(worker)).toEqual(['0-0 #1', '2-2 #2', '4-4 #1'])
  }
})

test('a rollback brings back a deleted group and its topic, and deletes new groups', async () => {
  const name = await newTopic(1, 3)
  const [added, taken] = [`${name}-added`, `${name}-taken`]
  await reset(name, name, { 0: 1n })
  await alterGroupOffsets(cluster, taken, [{ topic: name, partition: 0, offset: 2n }])
  await kafka.checkpoint()
  for (const each of (await deleteGroups(cluster, [name, taken])).values()) orThrow(each)
  for (const groupId of [added, taken]) await reset(groupId, name, { 0: 3n })
  await deleteTopics(cluster, [name])
  await kafka.rollback()
  await hasOffsets(name, ['0: 1+2'])
  expect(await stateOf(added)).toBe('GROUP_ID_NOT_FOUND')
  const committed = orThrow((await groupOffsets(cluster, new Map([[taken, null]]))).get(taken)!)
  expect(committed.map(({ result }) => orThrow(result).offset)).toEqual([2n])
})

test('a member that joined after the checkpoint gets what is written after a rollback', async () => {
  const name = await newTopic(1, 2)
  await kafka.checkpoint()
  await join(name, [0])
  const worker = await session(name)
  for (const count of [3, 1, 2]) {
    await kafka.rollback()
    // With `latest`, Kafka would skip these records, because they come before the first fetch.
    await kafka.produce(name, Array(count).fill('job'))
    expect(await acquired(worker)).toEqual([`2-${1 + count} #1`])
    expect(await worker.acknowledge([[2, 1 + count, ack.accept]])).toBe('NONE')
    expect(await stateOf(name)).toBe('Stable')
  }
})

// After the rollbacks, whose client must be able to describe all topics.
test('a client sees no offsets of a topic that it may not describe', async () => {
  const [open, secret] = [await newTopic(1, 1), await newTopic(1, 2)]
  await reset(open, open, { 0: 1n })
  await reset(open, secret, { 0: 2n })
  const denial = {
    resourceType: aclResourceTypes.TOPIC,
    resourceName: secret,
    resourcePatternType: patternTypes.LITERAL,
    principal: 'User:*',
    host: '*',
    operation: aclOperations.DESCRIBE,
    permissionType: aclPermissions.DENY,
  }
  await (await cluster.any()).call(createAcls, { creations: [denial] })
  await until(async () =>
    expect(await namedOffsets(open, secret, [0])).toEqual(['TOPIC_AUTHORIZATION_FAILED']),
  )
  const { groups } = await (await coordinator(open)).call(describeShareGroupOffsets, {
    groups: [{ groupId: open, topics: null }],
  })
  expect(groups[0]!.topics.map(({ topicName }) => topicName)).toEqual([open])
})

test('members, assignments and offsets survive the death of the coordinator', async () => {
  const name = await newTopic(3, 2)
  await reset(name, name, { 0: 0n, 1: 1n, 2: 2n })
  await join(name, [0, 1, 2])
  const members = async () =>
    orThrow((await describeShareGroups(cluster, [name])).get(name)!).members
  const before = await members()
  await kafka.kill((await coordinatorOf(cluster, 'group', name)).id)
  expect(await members()).toEqual(before)
  await hasOffsets(name, ['0: 0+2', '1: 1+1', '2: 2+0'])
})
