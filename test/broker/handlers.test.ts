/** Single handlers, with a broker that only has the parts that they use. */
import { describe, expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import type { Broker } from '../../src/broker/broker.ts'
import { alterEach, refuseOtherBroker } from '../../src/broker/handlers/alter-configs.ts'
import deleteTopics from '../../src/broker/handlers/delete-topics.ts'
import describeTopicPartitions from '../../src/broker/handlers/describe-topic-partitions.ts'
import type { Call } from '../../src/broker/handlers/handler.ts'
import metadata from '../../src/broker/handlers/metadata.ts'
import { unixListener } from '../../src/broker/network/listener-addresses.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { resourceTypes } from '../../src/protocol/configs/resource-types.ts'
import { code, type ErrorName, errorName } from '../../src/protocol/errors.ts'

const call = (apiVersion: number, listener = 'PLAINTEXT') => ({ apiVersion, listener }) as Call

describe('auto.create.topics.enable', () => {
  function broker(isEnabled: boolean, creation = new Promise<void>(() => {})) {
    const created: string[] = []
    const parts = {
      id: 1,
      clusterId: 'c',
      image: emptyImage(),
      quorum: { leaderId: 1, isGone: () => false, diedWithin: () => [] },
      settings: { get: () => isEnabled },
      aliveBrokers: () => [],
      autoCreateTopics(names: string[]) {
        created.push(...names)
        return creation
      },
      async ensureInternalTopic(name: string) {
        created.push(name)
      },
    }
    return { broker: parts as unknown as Broker, created }
  }
  const request = (names: string[], allowAutoTopicCreation = true) => ({
    topics: names.map((name) => ({ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' })),
    allowAutoTopicCreation,
  })

  test('a client over TCP gets an error for a missing topic while it is created', async () => {
    const { broker: one, created } = broker(true)
    const names = ['fresh', '__consumer_offsets', 'no topic']
    const { topics } = await metadata.handle(one, request(names), call(12))
    expect(topics.map((each: { errorCode: number }) => errorName(each.errorCode))).toEqual([
      'UNKNOWN_TOPIC_OR_PARTITION',
      'UNKNOWN_TOPIC_OR_PARTITION',
      'INVALID_TOPIC_EXCEPTION',
    ])
    expect(created.sort()).toEqual(['__consumer_offsets', 'fresh'])
  })

  test('a client on the unix socket gets its response when the topic is created', async () => {
    const creation = deferred<void>()
    const { broker: one } = broker(true, creation.promise)
    let isAnswered = false
    const answer = metadata.handle(one, request(['fresh']), call(12, unixListener)).then(() => {
      isAnswered = true
    })
    await new Promise((resolve) => setImmediate(resolve))
    expect(isAnswered).toBe(false)
    creation.resolve()
    await answer
  })

  test.each([
    { why: 'the client does not allow it', isEnabled: true, isAllowed: false },
    { why: 'it is disabled on the broker', isEnabled: false, isAllowed: true },
  ])('a broker creates no topic if $why', async ({ isEnabled, isAllowed }) => {
    const { broker: one, created } = broker(isEnabled)
    await metadata.handle(one, request(['fresh'], isAllowed), call(12))
    expect(created).toEqual([])
  })
})

// A client that names its topics needs the dead broker to move their partitions to new leaders. An
// admin client asks every listed broker for its groups, and would wait for the dead one.
test.each([
  { topics: [], listed: [1, 2], why: 'no topic' },
  { topics: null, listed: [1, 2], why: 'all topics' },
  { topics: ['t'], listed: [1, 2, 3], why: 'one topic' },
])('broker 3 has just died: Metadata for $why lists $listed', async ({ topics, listed }) => {
  const broker = {
    id: 1,
    image: emptyImage(),
    quorum: { leaderId: 1, isGone: (id: number) => id === 3, diedWithin: () => [3] },
    aliveBrokers: () => [1, 2, 3].map((id) => ({ id, host: 'h', port: id, rack: null })),
    fencedBrokers: () => [],
  } as unknown as Broker
  const named = topics?.map((name) => ({ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' })) ?? null
  const { brokers } = await metadata.handle(broker, { topics: named }, call(12))
  expect(brokers.map(({ nodeId }: { nodeId: number }) => nodeId)).toEqual(listed)
})

test.each([
  { version: 1, decidedError: 'TOPIC_DELETION_DISABLED', error: 'INVALID_REQUEST' },
  { version: 2, decidedError: 'UNKNOWN_TOPIC_OR_PARTITION', error: 'UNKNOWN_TOPIC_OR_PARTITION' },
  { version: 3, decidedError: 'TOPIC_DELETION_DISABLED', error: 'TOPIC_DELETION_DISABLED' },
] as const)(
  'DeleteTopics version $version returns $error for $decidedError',
  async ({ version, decidedError, error }) => {
    const decided = { throttleTimeMs: 0, responses: [{ name: 't', errorCode: code(decidedError) }] }
    const broker = { quorum: { forwardFrom: async () => decided } } as unknown as Broker
    const { responses } = await deleteTopics.handle(broker, {}, call(version))
    expect(errorName(responses[0].errorCode)).toBe(error)
  },
)

test('a page of DescribeTopicPartitions refuses only topics that earlier pages lack', async () => {
  const broker = { image: emptyImage(), settings: { get: () => 10 }, aliveBrokers: () => [] }
  const access = { allows: (_: string, __: string, name: string) => name === 'm' }
  const request = {
    topics: ['a', 'm', 'z'].map((name) => ({ name })),
    responsePartitionLimit: 10,
    cursor: { topicName: 'm', partitionIndex: 0 },
  }
  const limited = { ...call(0), access: { ...access, authorizedOperations: () => 0 } }
  const handled = describeTopicPartitions.handle(broker as never, request, limited as never)
  const { topics } = await handled
  const errors = topics.map((each: { name: string; errorCode: number }) => [
    each.name,
    errorName(each.errorCode),
  ])
  expect(errors).toEqual([
    ['m', 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['z', 'TOPIC_AUTHORIZATION_FAILED'],
  ])
})

describe('a broker that gets changes of configurations', () => {
  const resource = (kind: keyof typeof resourceTypes, resourceName: string) => ({
    resourceType: resourceTypes[kind],
    resourceName,
  })
  const outcome = (error: ErrorName | 'NONE') => ({ errorCode: code(error), errorMessage: null })

  test('answers in the order of the request, and refuses those of another broker', async () => {
    const resources = [
      resource('topic', 'b'),
      resource('broker', '7'),
      resource('topic', 'a'),
      resource('broker', '1'),
    ]
    const decided: string[] = []
    const answers = await alterEach(
      resources,
      (resource) => refuseOtherBroker(1, resource),
      async (left) => {
        decided.push(...left.map(({ resourceName }) => resourceName))
        return left.map((each) => ({ ...each, ...outcome('NONE') }))
      },
    )
    expect(decided).toEqual(['b', 'a', '1'])
    expect(answers.map((each) => [each.resourceName, errorName(each.errorCode)])).toEqual([
      ['b', 'NONE'],
      ['7', 'INVALID_REQUEST'],
      ['a', 'NONE'],
      ['1', 'NONE'],
    ])
  })

  test('forwards a repeated resource, which the controller refuses', async () => {
    const resources = [resource('broker', '7'), resource('broker', '7')]
    const answers = await alterEach(
      resources,
      (resource) => refuseOtherBroker(1, resource),
      async (left) => left.map((each) => ({ ...each, errorCode: 42, errorMessage: 'twice' })),
    )
    expect(answers.map(({ errorMessage }) => errorMessage)).toEqual(['twice', 'twice'])
  })
})
