/** The rule of each API, with a handler that records what it is asked to do. */
import { describe, expect, test } from 'vitest'
import { authorizeAndHandle } from '../../src/broker/authorization/authorize.ts'
import { rules } from '../../src/broker/authorization/rules.ts'
import type { Broker } from '../../src/broker/broker.ts'
import { errorResponse } from '../../src/broker/faults/error-response.ts'
import { Faults } from '../../src/broker/faults/faults.ts'
import { CloseConnection } from '../../src/broker/handlers/handler.ts'
import { handlers, servedOn } from '../../src/broker/handlers/index.ts'
import { dispatch, type Origin } from '../../src/broker/network/dispatch.ts'
import { ClientTimeline } from '../../src/broker/timeline/timeline.ts'
import { applyRecord } from '../../src/metadata/apply.ts'
import { Authorizer } from '../../src/metadata/authorizer.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { record } from '../../src/metadata/records.ts'
import {
  type AclOperation,
  type AclResourceType,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../src/protocol/acls.ts'
import { apis } from '../../src/protocol/apis/index.ts'
import {
  decode,
  decodeFrom,
  encode,
  encodeInto,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../src/protocol/codec.ts'
import { errorName } from '../../src/protocol/errors.ts'
import { requestHeader, responseHeader } from '../../src/protocol/headers.ts'
import { Reader } from '../../src/protocol/reader.ts'
import type { AnyApi, Shape, Type } from '../../src/protocol/schema.ts'
import { Writer } from '../../src/protocol/writer.ts'
import { topology } from '../groups/streams/topologies.ts'
import { batch } from '../log/support.ts'

const zeroUuid = 'AAAAAAAAAAAAAAAAAAAAAA'
const topicId = 'topictopictopictopicAA'
const notRequested = -(2 ** 31)

/** A cluster with the topic `t`. */
const image = emptyImage()
applyRecord(image, record('topic', 0, { name: 't', topicId }))
for (const name of ['group.version', 'share.version', 'streams.version']) {
  applyRecord(image, record('featureLevel', 0, { name, featureLevel: 1 }))
}
const partition = { topicId, partitionId: 0, replicas: [1], isr: [1], leader: 1 }
applyRecord(
  image,
  record('partition', 0, {
    ...partition,
    removingReplicas: [],
    addingReplicas: [],
    leaderEpoch: 0,
    partitionEpoch: 0,
  }),
)

const frameLengthBytes = 4

/** Such as `READ TOPIC t`. */
type Need = `${AclOperation} ${AclResourceType} ${string}`

function accessWith(needs: readonly Need[]) {
  const authorizer = new Authorizer({ superUsers: new Set(), allowsWithoutAcl: false })
  for (const need of needs) {
    const [operation, type, resourceName] = need.split(' ')
    authorizer.acls.add(need, {
      resourceType: aclResourceTypes[type as AclResourceType],
      resourceName: resourceName!,
      patternType: patternTypes.LITERAL,
      principal: 'User:ann',
      host: '*',
      operation: aclOperations[operation as AclOperation],
      permissionType: aclPermissions.ALLOW,
    })
  }
  return authorizer.accessOf({ principal: { type: 'User', name: 'ann' }, host: '10.0.0.1' })
}

/** The field's default, and for a list one item with the defaults. */
function sample(fields: Shape): Record<string, unknown> {
  const sampleOf = (type: Type<unknown>): unknown => {
    if ('default' in type && type.default !== undefined) return type.default
    if (type.kind === 'array') return []
    return type.kind === 'struct' ? sample(type.fields!) : type.zero
  }
  return Object.fromEntries(Object.entries(fields).map(([name, type]) => [name, sampleOf(type)]))
}

interface Options {
  version?: number
  isFromQuorum?: boolean
  /** The value of `group.coordinator.rebalance.protocols`. */
  protocols?: readonly string[]
  /** Every other boolean setting is true. */
  disabled?: string
  response?: object
}

/** Returns the response, and the request that the handler got. Null: it got none. */
function ask(api: AnyApi, request: object, needs: readonly Need[], options: Options = {}) {
  const { version = api.stable, isFromQuorum = false, response = {} } = options
  const { protocols = ['consumer', 'streams'] } = options
  let handled: Record<string, unknown> | null = null
  const asked = {
    request: { ...sample(api.request.fields), ...request } as never,
    access: accessWith(needs),
    apiVersion: version,
    image,
    settings: {
      get: (name: string) =>
        (name.endsWith('.protocols') ? protocols : name !== options.disabled) as never,
    },
    isFromQuorum,
  }
  const answer = authorizeAndHandle(api, asked, (allowed) => {
    handled = allowed
    return { ...errorResponse(api, {}, 0), ...response }
  })
  // The client must be able to read it.
  if (answer !== null) decode(api.response, version, encode(api.response, version, answer))
  return { answer, handled: handled as Record<string, unknown> | null }
}

const api = (name: string): AnyApi => {
  const found = [...apis, ...handlers.map((each) => each.api)].find((each) => each.name === name)
  if (found === undefined) throw new Error(`there is no API ${name}`)
  return found
}

/** All error codes in a response. */
function errorsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return []
  return Object.entries(value).flatMap(([name, each]) =>
    /^(errorCode|partitionErrorCode)$/.test(name)
      ? each === 0
        ? []
        : [errorName(each as number)]
      : errorsIn(each),
  )
}

// Kafka also counts two forwarded APIs of clients: DescribeQuorum and UpdateFeatures.
const isBetweenNodes = ({ clusterAction, forwardable, listeners, key }: AnyApi) =>
  clusterAction && !(forwardable && listeners.includes('broker')) && rules.has(key)

test.each(apis.filter(isBetweenNodes))('only nodes of the cluster may send $name', (each) => {
  const options = { isFromQuorum: true }
  const { answer, handled } = ask(each, {}, [], options)
  expect(handled).toBe(null)
  expect(new Set(errorsIn(answer)).size).toBeLessThanOrEqual(1)
  expect(ask(each, {}, ['CLUSTER_ACTION CLUSTER kafka-cluster'], options).handled).not.toBe(null)
})

test('a controller gives producer ids only to nodes of the cluster', async () => {
  const allocate = api('AllocateProducerIds')
  const submitted: string[] = []
  const broker = {
    image,
    faults: new Faults(),
    timeline: new ClientTimeline({ now: () => 0 }),
    quotas: { isActive: false },
    authorizer: { accessOf: () => accessWith([]) },
    quorum: {
      hasCaughtUp: true,
      submit: async ({ name }: AnyApi) => void submitted.push(name),
    },
  } as unknown as Broker
  const writer = new Writer()
  const header = {
    requestApiKey: allocate.key,
    requestApiVersion: 0,
    correlationId: 1,
    clientId: '',
  }
  encodeInto(writer, requestHeader, requestHeaderVersion(allocate, 0), header)
  encodeInto(writer, allocate.request, 0, { brokerId: 1 })
  const origin = { served: servedOn('controller', { isSocket: false }) } as Origin
  const connection = { ...origin, clientId: null, mute() {}, setHolding() {}, destroy() {} }
  const pieces = await dispatch(broker, writer.toBuffer(), origin, connection)
  const reader = new Reader(Buffer.concat(pieces!).subarray(frameLengthBytes))
  decodeFrom(reader, responseHeader, responseHeaderVersion(allocate, 0))
  expect(errorsIn(decodeFrom(reader, allocate.response, 0))).toEqual([C])
  expect(submitted).toEqual([])
})

const T = 'TOPIC_AUTHORIZATION_FAILED'
const G = 'GROUP_AUTHORIZATION_FAILED'
const C = 'CLUSTER_AUTHORIZATION_FAILED'
const X = 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
const cluster = 'CLUSTER kafka-cluster'

const named = { topics: [{ name: 't', partitions: [{ partitionIndex: 0 }] }] }
const committed = {
  topics: [
    {
      name: 't',
      topicId: zeroUuid,
      partitions: [
        { partitionIndex: 0, committedOffset: 1n, committedLeaderEpoch: -1, committedMetadata: '' },
      ],
    },
  ],
}

/** The operations that Kafka accepts in place of another. */
const impliedBy: Partial<Record<string, readonly string[]>> = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
}

/** Every operation on the same resource that doesn't imply the needed one. */
function listOtherRights(need: Need): Need[] {
  const [needed, ...resource] = need.split(' ')
  const excluded = ['UNKNOWN', 'ANY', 'ALL', needed, ...(impliedBy[needed!] ?? [])]
  return Object.keys(aclOperations)
    .filter((operation) => !excluded.includes(operation))
    .map((operation) => [operation, ...resource].join(' ') as Need)
}

const transactionalBatch = batch({ records: ['k=v'], producerId: 1n, transactional: true })

interface Row {
  name: string
  request?: object
  options?: Options
  /** Each is needed, and without it the response has the error. */
  needs: [need: Need, error: string][]
  /** A right that is enough by itself. */
  alternative?: Need
}

describe('a client that lacks one right is refused, and one that has all is served', () => {
  const rows: Row[] = [
    {
      name: 'Produce',
      request: {
        transactionalId: 'x',
        acks: -1,
        topicData: [
          { name: 't', topicId, partitionData: [{ index: 0, records: transactionalBatch }] },
        ],
      },
      needs: [
        ['WRITE TRANSACTIONAL_ID x', X],
        ['WRITE TOPIC t', T],
      ],
    },
    { name: 'ListOffsets', request: named, needs: [['DESCRIBE TOPIC t', T]] },
    { name: 'DeleteRecords', request: named, needs: [['DELETE TOPIC t', T]] },
    {
      name: 'DescribeProducers',
      request: { topics: [{ name: 't', partitionIndexes: [0] }] },
      needs: [['READ TOPIC t', T]],
    },
    {
      name: 'OffsetForLeaderEpoch',
      request: {
        topics: [
          { topic: 't', partitions: [{ partition: 0, currentLeaderEpoch: 0, leaderEpoch: 0 }] },
        ],
      },
      needs: [['DESCRIBE TOPIC t', T]],
    },
    {
      name: 'CreateTopics',
      request: { topics: [{ name: 'new' }] },
      needs: [['CREATE TOPIC new', T]],
    },
    {
      name: 'CreatePartitions',
      request: { topics: [{ name: 't', count: 2 }] },
      needs: [['ALTER TOPIC t', T]],
    },
    {
      name: 'FindCoordinator',
      request: { coordinatorKeys: ['g'] },
      needs: [['DESCRIBE GROUP g', G]],
    },
    {
      name: 'FindCoordinator',
      request: { key: 'x', keyType: 1 },
      options: { version: 3 },
      needs: [['DESCRIBE TRANSACTIONAL_ID x', X]],
    },
    {
      name: 'FindCoordinator',
      request: { coordinatorKeys: [`g:${topicId}:0`], keyType: 2 },
      needs: [[`CLUSTER_ACTION ${cluster}`, C]],
    },
    {
      name: 'SyncGroup',
      request: { groupId: 'g', protocolType: null, protocolName: null },
      options: { version: 4 },
      needs: [['READ GROUP g', G]],
    },
    {
      name: 'StreamsGroupHeartbeat',
      request: { groupId: 'g', topology: null },
      needs: [['READ GROUP g', G]],
    },
    { name: 'JoinGroup', request: { groupId: 'g' }, needs: [['READ GROUP g', G]] },
    {
      name: 'SyncGroup',
      request: { groupId: 'g', protocolType: 'consumer', protocolName: 'range' },
      needs: [['READ GROUP g', G]],
    },
    { name: 'Heartbeat', request: { groupId: 'g' }, needs: [['READ GROUP g', G]] },
    { name: 'LeaveGroup', request: { groupId: 'g' }, needs: [['READ GROUP g', G]] },
    {
      name: 'ConsumerGroupHeartbeat',
      request: { groupId: 'g', subscribedTopicNames: ['t'] },
      needs: [
        ['READ GROUP g', G],
        ['DESCRIBE TOPIC t', T],
      ],
    },
    {
      name: 'StreamsGroupHeartbeat',
      request: { groupId: 'g', topology: topology({ 0: { reads: ['t'], changelogs: ['log'] } }) },
      needs: [
        ['READ GROUP g', G],
        ['DESCRIBE TOPIC t', T],
        ['DESCRIBE TOPIC log', T],
      ],
    },
    {
      name: 'StreamsGroupDescribe',
      request: { groupIds: ['g'] },
      needs: [['DESCRIBE GROUP g', G]],
    },
    {
      name: 'ShareGroupHeartbeat',
      request: { groupId: 'g', subscribedTopicNames: ['t'] },
      needs: [
        ['READ GROUP g', G],
        ['DESCRIBE TOPIC t', T],
      ],
    },
    { name: 'ShareFetch', request: { groupId: 'g' }, needs: [['READ GROUP g', G]] },
    { name: 'ShareAcknowledge', request: { groupId: 'g' }, needs: [['READ GROUP g', G]] },
    { name: 'ShareGroupDescribe', request: { groupIds: ['g'] }, needs: [['DESCRIBE GROUP g', G]] },
    {
      name: 'DescribeShareGroupOffsets',
      request: { groups: [{ groupId: 'g', topics: null }] },
      needs: [['DESCRIBE GROUP g', G]],
    },
    {
      name: 'AlterShareGroupOffsets',
      request: {
        groupId: 'g',
        topics: [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 0n }] }],
      },
      needs: [
        ['READ GROUP g', G],
        ['READ TOPIC t', T],
      ],
    },
    {
      name: 'DeleteShareGroupOffsets',
      request: { groupId: 'g', topics: [{ topicName: 't' }] },
      needs: [
        ['DELETE GROUP g', G],
        ['READ TOPIC t', T],
      ],
    },
    {
      name: 'OffsetCommit',
      request: { groupId: 'g', ...committed },
      options: { version: 9 },
      needs: [
        ['READ GROUP g', G],
        ['READ TOPIC t', T],
      ],
    },
    {
      name: 'OffsetDelete',
      request: { groupId: 'g', ...named },
      needs: [
        ['DELETE GROUP g', G],
        ['READ TOPIC t', T],
      ],
    },
    { name: 'DeleteGroups', request: { groupsNames: ['g'] }, needs: [['DELETE GROUP g', G]] },
    { name: 'DescribeGroups', request: { groups: ['g'] }, needs: [['DESCRIBE GROUP g', G]] },
    {
      name: 'ConsumerGroupDescribe',
      request: { groupIds: ['g'] },
      needs: [['DESCRIBE GROUP g', G]],
    },
    {
      name: 'InitProducerId',
      request: { transactionalId: 'x' },
      needs: [['WRITE TRANSACTIONAL_ID x', X]],
    },
    {
      name: 'InitProducerId',
      request: { transactionalId: null },
      needs: [[`IDEMPOTENT_WRITE ${cluster}`, C]],
    },
    { name: 'InitProducerId', request: { transactionalId: null }, needs: [['WRITE TOPIC any', C]] },
    {
      name: 'AddPartitionsToTxn',
      request: {
        v3AndBelowTransactionalId: 'x',
        v3AndBelowTopics: [{ name: 't', partitions: [0] }],
      },
      options: { version: 3 },
      needs: [
        ['WRITE TRANSACTIONAL_ID x', X],
        ['WRITE TOPIC t', T],
      ],
    },
    { name: 'AddPartitionsToTxn', needs: [[`CLUSTER_ACTION ${cluster}`, C]] },
    {
      name: 'AddOffsetsToTxn',
      request: { transactionalId: 'x', groupId: 'g' },
      needs: [
        ['WRITE TRANSACTIONAL_ID x', X],
        ['READ GROUP g', G],
      ],
    },
    {
      name: 'TxnOffsetCommit',
      options: { version: 5 },
      request: { transactionalId: 'x', groupId: 'g', ...committed },
      needs: [
        ['WRITE TRANSACTIONAL_ID x', X],
        ['READ GROUP g', G],
        ['READ TOPIC t', T],
      ],
    },
    { name: 'EndTxn', request: { transactionalId: 'x' }, needs: [['WRITE TRANSACTIONAL_ID x', X]] },
    {
      name: 'DescribeTransactions',
      request: { transactionalIds: ['x'] },
      needs: [['DESCRIBE TRANSACTIONAL_ID x', X]],
    },
    {
      name: 'WriteTxnMarkers',
      alternative: `ALTER ${cluster}`,
      request: { markers: [{ producerId: 1n, topics: [{ name: 't', partitionIndexes: [0] }] }] },
      needs: [[`CLUSTER_ACTION ${cluster}`, C]],
    },
    ...(
      [
        ['DescribeConfigs', 'DESCRIBE_CONFIGS', 'DESCRIBE_CONFIGS'],
        ['IncrementalAlterConfigs', 'ALTER_CONFIGS', 'ALTER_CONFIGS'],
        ['AlterConfigs', 'ALTER_CONFIGS', 'ALTER_CONFIGS'],
      ] as const
    ).flatMap(([name, operation]): Row[] =>
      (
        [
          [2, 't', `${operation} TOPIC t`, T],
          [4, '1', `${operation} ${cluster}`, C],
          [8, '1', `${operation} ${cluster}`, C],
          [16, 'metrics', `${operation} ${cluster}`, C],
          [32, 'g', `${operation} GROUP g`, G],
        ] as const
      ).map(([resourceType, resourceName, need, error]) => ({
        name,
        request: { resources: [{ resourceType, resourceName, configs: [] }] },
        needs: [[need, error]],
      })),
    ),
    { name: 'ListConfigResources', needs: [[`DESCRIBE_CONFIGS ${cluster}`, C]] },
    { name: 'DescribeLogDirs', needs: [[`DESCRIBE ${cluster}`, C]] },
    {
      name: 'AlterReplicaLogDirs',
      request: { dirs: [{ path: '/d', topics: [{ name: 't', partitions: [0] }] }] },
      needs: [[`ALTER ${cluster}`, C]],
    },
    { name: 'DescribeClientQuotas', needs: [[`DESCRIBE_CONFIGS ${cluster}`, C]] },
    {
      name: 'AlterClientQuotas',
      request: { entries: [{ entity: [{ entityType: 'user', entityName: 'ann' }], ops: [] }] },
      needs: [[`ALTER_CONFIGS ${cluster}`, C]],
    },
    {
      name: 'CreateDelegationToken',
      request: { ownerPrincipalType: 'User', ownerPrincipalName: 'bob' },
      needs: [['CREATE_TOKENS USER User:bob', 'DELEGATION_TOKEN_AUTHORIZATION_FAILED']],
    },
    { name: 'DescribeUserScramCredentials', needs: [[`DESCRIBE ${cluster}`, C]] },
    {
      name: 'AlterUserScramCredentials',
      request: { deletions: [{ name: 'ann', mechanism: 1 }] },
      needs: [[`ALTER ${cluster}`, C]],
    },
    { name: 'DescribeAcls', needs: [[`DESCRIBE ${cluster}`, C]] },
    { name: 'CreateAcls', request: { creations: [{}] }, needs: [[`ALTER ${cluster}`, C]] },
    { name: 'DeleteAcls', request: { filters: [{}] }, needs: [[`ALTER ${cluster}`, C]] },
    { name: 'ElectLeaders', needs: [[`ALTER ${cluster}`, C]] },
    { name: 'AlterPartitionReassignments', needs: [[`ALTER ${cluster}`, C]] },
    { name: 'ListPartitionReassignments', needs: [[`DESCRIBE ${cluster}`, C]] },
    { name: 'UnregisterBroker', needs: [[`ALTER ${cluster}`, C]] },
    { name: 'UpdateFeatures', needs: [[`ALTER ${cluster}`, C]] },
    { name: 'DescribeQuorum', needs: [[`DESCRIBE ${cluster}`, C]] },
    { name: 'AddRaftVoter', needs: [[`ALTER ${cluster}`, C]] },
    { name: 'RemoveRaftVoter', needs: [[`ALTER ${cluster}`, C]] },
    { name: 'DescribeCluster', options: { isFromQuorum: true }, needs: [[`ALTER ${cluster}`, C]] },
  ]

  test.each(rows)('$name: $needs', ({ name, request = {}, options, needs, alternative }) => {
    const all = needs.map(([need]) => need)
    const served = ask(api(name), request, all, options)
    expect(errorsIn(served.answer)).toEqual([])
    expect(served.handled).toMatchObject(request)
    for (const [need, error] of needs) {
      const others = all.filter((each) => each !== need)
      const useless = listOtherRights(need).filter((right) => right !== alternative)
      for (const rights of [others, [...others, ...useless]]) {
        const refused = ask(api(name), request, rights, options)
        expect(new Set(errorsIn(refused.answer)), `with only ${rights}`).toEqual(new Set([error]))
      }
    }
    if (alternative)
      expect(errorsIn(ask(api(name), request, [alternative], options).answer)).toEqual([])
  })
})

const unknownId = 'unknownunknownunknownA'
const reading = (name: string) => ({ groupId: 'g', topology: topology({ 0: { reads: [name] } }) })
const twice = (topic: object) => ({ topics: [topic, topic] })

const invalid = 'INVALID_REQUEST'
const topicConfigs = { resourceType: 2, resourceName: 't', configs: [] }
const noProtocol = { groupId: 'g', protocolType: null }

// Kafka validates these before it authorizes them.
test.each<
  [name: string, why: string, error: string, request: object, needs?: Need[], options?: Options]
>([
  ['FindCoordinator', 'an unknown key type', invalid, { coordinatorKeys: ['g'], keyType: 9 }],
  [
    'FindCoordinator',
    'a share key in version 5',
    invalid,
    { coordinatorKeys: ['g'], keyType: 2 },
    [],
    { version: 5 },
  ],
  [
    'DescribeConfigs',
    'an unknown type',
    invalid,
    { resources: [{ resourceType: 99, resourceName: 't' }] },
  ],
  ['AlterConfigs', 'a repeated resource', invalid, { resources: [topicConfigs, topicConfigs] }],
  [
    'DescribeProducers',
    'an invalid name',
    'INVALID_TOPIC_EXCEPTION',
    { topics: [{ name: 'a b', partitionIndexes: [0] }] },
  ],
  ['SyncGroup', 'no protocol', 'INCONSISTENT_GROUP_PROTOCOL', noProtocol],
  ['ShareFetch', 'no group', invalid, { groupId: null }],
  ['ShareAcknowledge', 'no group', invalid, { groupId: null }],
  [
    'AlterConfigs',
    'a null value',
    invalid,
    { resources: [{ ...topicConfigs, configs: [{ name: 'a', value: null }] }] },
  ],
  [
    'StreamsGroupHeartbeat',
    'an internal topic',
    'STREAMS_INVALID_TOPOLOGY',
    reading('__consumer_offsets'),
    ['READ GROUP g'],
  ],
  [
    'StreamsGroupHeartbeat',
    'an invalid name',
    'STREAMS_INVALID_TOPOLOGY',
    reading('a b'),
    ['READ GROUP g'],
  ],
  [
    'OffsetCommit',
    'an unknown topic ID',
    'UNKNOWN_TOPIC_ID',
    { groupId: 'g', topics: [{ ...committed.topics[0], name: '', topicId: unknownId }] },
    ['READ GROUP g'],
    { version: 10 },
  ],
  [
    'Metadata',
    'neither a name nor an ID',
    invalid,
    { topics: [{ name: null, topicId: zeroUuid }] },
  ],
  [
    'Metadata',
    'a hidden ID in version 10',
    invalid,
    { topics: [{ name: null, topicId }] },
    [],
    { version: 10 },
  ],
  [
    'Metadata',
    'a hidden ID in version 11',
    invalid,
    { topics: [{ name: null, topicId }] },
    [],
    { version: 11 },
  ],
  ['CreateTopics', 'the metadata topic', invalid, { topics: [{ name: '__cluster_metadata' }] }],
  ['CreateTopics', 'a repeated name', invalid, twice({ name: 'new' })],
  ['CreatePartitions', 'a repeated name', invalid, twice({ name: 't' })],
  [
    'CreateDelegationToken',
    'an owner without a type',
    'INVALID_PRINCIPAL_TYPE',
    { ownerPrincipalType: null, ownerPrincipalName: 'ann' },
  ],
  ['DeleteTopics', 'both a name and an ID', invalid, { topics: [{ name: 't', topicId }] }],
  ['DeleteTopics', 'a repeated name', invalid, twice({ name: 't', topicId: zeroUuid })],
  ['DeleteTopics', 'a repeated ID', invalid, twice({ name: null, topicId })],
  [
    'DeleteTopics',
    'an unknown ID',
    'UNKNOWN_TOPIC_ID',
    { topics: [{ name: null, topicId: unknownId }] },
  ],
  [
    'DeleteTopics',
    'deletion turned off',
    'TOPIC_DELETION_DISABLED',
    { topics: [{ name: 't', topicId: zeroUuid }] },
    [],
    { disabled: 'delete.topic.enable' },
  ],
])(
  'the rule answers %s with %s itself: %s',
  (name, _why, error, request, needs = [], options = {}) => {
    const { answer } = ask(api(name), request, needs, options)
    expect(new Set(errorsIn(answer))).toEqual(new Set([error]))
  },
)

test('refused configs keep their places among the others', () => {
  const resources = ['x', 't', 'y'].map((resourceName) => ({ ...topicConfigs, resourceName }))
  const response = { responses: [{ ...resources[1], errorCode: 0, errorMessage: null }] }
  const { answer } = ask(api('AlterConfigs'), { resources }, ['ALTER_CONFIGS TOPIC t'], {
    response,
  })
  expect(answer.responses).toMatchObject([
    { resourceName: 'x', errorCode: 29 },
    { resourceName: 't', errorCode: 0 },
    { resourceName: 'y', errorCode: 29 },
  ])
})

test.each([
  ['ShareAcknowledge', 'errorCode'],
  ['ShareFetch', 'acknowledgeErrorCode'],
])('%s reports a refused acknowledgement in the %s of its partition', (name, field) => {
  const acknowledgementBatches = [{ firstOffset: 0n, lastOffset: 0n, acknowledgeTypes: [1] }]
  const partitions = [{ partitionIndex: 0, acknowledgementBatches }]
  const topics = [topicId, unknownId].map((id) => ({ topicId: id, partitions }))
  const { answer } = ask(api(name), { groupId: 'g', topics }, ['READ GROUP g'])
  expect(answer.responses).toMatchObject([
    { topicId, partitions: [{ partitionIndex: 0, [field]: 29 }] },
    { topicId: unknownId, partitions: [{ partitionIndex: 0, [field]: 100 }] },
  ])
})

test.each([
  ['names no owner', { ownerPrincipalType: null, ownerPrincipalName: null }, true],
  ['names itself', { ownerPrincipalType: 'User', ownerPrincipalName: 'ann' }, true],
  [
    'names a group called like it',
    { ownerPrincipalType: 'Group', ownerPrincipalName: 'ann' },
    false,
  ],
])('a client without ACLs only gets a token of its own: it %s', (_why, request, isServed) => {
  expect(ask(api('CreateDelegationToken'), request, []).handled !== null).toBe(isServed)
})

test.each([
  ['asks for', 0xfff, (1 << aclOperations.READ) | (1 << aclOperations.DESCRIBE)],
  ['does not ask for', notRequested, notRequested],
])(
  'DescribeGroups serves the allowed groups to a client that %s its operations',
  (_why, authorizedOperations, expected) => {
    const group = {
      groupId: 'g',
      errorCode: 0,
      groupState: 'Empty',
      protocolType: '',
      protocolData: '',
      members: [],
    }
    const response = { groups: [{ ...group, authorizedOperations }] }
    const request = { groups: ['hidden', 'g'] }
    const { answer, handled } = ask(api('DescribeGroups'), request, ['READ GROUP g'], { response })
    expect(handled?.groups).toEqual(['g'])
    expect(answer.groups).toMatchObject([
      { groupId: 'hidden', errorCode: 30 },
      { groupId: 'g', errorCode: 0, authorizedOperations: expected },
    ])
  },
)

describe('names that a client may not see are left out without an error', () => {
  test('ListGroups shows the groups that it may describe, or all with DESCRIBE on the cluster', () => {
    const group = (groupId: string) => ({
      groupId,
      protocolType: '',
      groupState: '',
      groupType: '',
    })
    const response = { groups: [group('a'), group('b')] }
    const ids = (...needs: Need[]) =>
      ask(api('ListGroups'), {}, needs, { response }).answer.groups.map(
        (each: { groupId: string }) => each.groupId,
      )
    expect(ids()).toEqual([])
    expect(ids('READ GROUP b')).toEqual(['b'])
    expect(ids(`DESCRIBE ${cluster}`)).toEqual(['a', 'b'])
  })

  test('ListTransactions shows the transactional ids that it may describe', () => {
    const state = (transactionalId: string) => ({
      transactionalId,
      producerId: 1n,
      transactionState: 'Ongoing',
    })
    const response = { transactionStates: [state('a'), state('b')] }
    const { answer } = ask(api('ListTransactions'), {}, ['WRITE TRANSACTIONAL_ID a'], { response })
    expect(answer.transactionStates).toEqual([state('a')])
  })
})

describe('Metadata', () => {
  const metadata = api('Metadata')
  const topic = (name: string | null, id = zeroUuid) => ({ name, topicId: id })
  const described = (name: string) => ({
    errorCode: 0,
    name,
    topicId,
    isInternal: false,
    partitions: [],
    topicAuthorizedOperations: 0xfff,
  })

  test('a topic that the client may not describe looks the same whether it exists or not', () => {
    const request = { topics: [topic('t'), topic('none')], allowAutoTopicCreation: true }
    const { answer, handled } = ask(metadata, request, [])
    expect(handled?.topics).toEqual([])
    const refused = { errorCode: 29, topicId: zeroUuid, isInternal: false, partitions: [] }
    expect(answer.topics).toEqual([
      { ...refused, name: 't' },
      { ...refused, name: 'none' },
    ])
  })

  test('by id, the name stays hidden, and an unknown id has its own error', () => {
    const { answer, handled } = ask(
      metadata,
      { topics: [topic(null, topicId), topic(null, unknownId)] },
      [],
    )
    expect(handled?.topics).toEqual([])
    expect(answer.topics).toMatchObject([
      { errorCode: 100, name: null, topicId: unknownId },
      { errorCode: 29, name: null, topicId },
    ])
  })

  test('a missing topic is created only for a client that may create it', () => {
    const request = { topics: [topic('new')], allowAutoTopicCreation: true }
    expect(ask(metadata, request, ['DESCRIBE TOPIC new']).handled?.topics).toEqual([])
    for (const need of [`CREATE ${cluster}`, 'CREATE TOPIC new'] as const) {
      const { handled } = ask(metadata, request, ['DESCRIBE TOPIC new', need])
      expect(handled?.topics).toEqual(request.topics)
    }
  })

  test.each([
    { version: 12, topics: null },
    { version: 0, topics: [] },
  ])('version $version lists only topics that the client may describe', ({ version, topics }) => {
    const response = { topics: [described('t'), described('other')] }
    const { answer } = ask(metadata, { topics }, ['READ TOPIC t'], { version, response })
    expect(answer.topics.map((each: { name: string }) => each.name)).toEqual(['t'])
  })

  test('version 0 does not list all topics when the only requested one is refused', () => {
    const response = { topics: [described('t')] }
    const { answer } = ask(metadata, { topics: [topic('x')] }, ['READ TOPIC t'], {
      version: 0,
      response,
    })
    expect(answer.topics).toMatchObject([{ name: 'x', errorCode: 29 }])
  })

  test('an unknown topic ID is not given the operations of the wildcard', () => {
    const request = { topics: [topic(null, unknownId)], includeTopicAuthorizedOperations: true }
    const [unknown] = ask(metadata, request, ['READ TOPIC *']).answer.topics
    expect([unknown.errorCode, unknown.topicAuthorizedOperations]).toEqual([100, undefined])
  })

  test('the authorized operations are those of the client', () => {
    const response = { topics: [described('t')], clusterAuthorizedOperations: 0xfff }
    const request = { topics: [topic('t')] }
    const options = { version: 10, response }
    const { answer } = ask(metadata, request, ['READ TOPIC t'], options)
    expect(answer.topics[0].topicAuthorizedOperations).toBe((1 << 3) | (1 << 8))
    expect(answer.clusterAuthorizedOperations).toBe(0)
    const admin = ask(metadata, request, [`ALTER ${cluster}`], options).answer
    expect(admin.clusterAuthorizedOperations).toBe((1 << 7) | (1 << 8))
  })
})

describe('Produce', () => {
  const produce = api('Produce')
  const data = (name: string) => ({
    name,
    topicId: zeroUuid,
    partitionData: [{ index: 0, records: new Uint8Array(0) }],
  })
  const request = { transactionalId: null, acks: -1, topicData: [data('t'), data('x')] }
  const options = { version: 12 }

  test('serves the allowed topics and refuses the others', () => {
    const { answer, handled } = ask(produce, request, ['WRITE TOPIC t'], options)
    expect(handled?.topicData).toEqual([data('t')])
    expect(answer.responses).toMatchObject([
      { name: 'x', partitionResponses: [{ index: 0, errorCode: 29, baseOffset: -1n }] },
    ])
  })

  test('with acks=0 closes the connection, after the allowed topics are written', () => {
    expect(() => ask(produce, { ...request, acks: 0 }, ['WRITE TOPIC t'], options)).toThrow(
      CloseConnection,
    )
  })

  test('by id, an unknown topic keeps its own error', () => {
    const topicData = [
      { ...data(''), topicId },
      { ...data(''), topicId: zeroUuid },
    ]
    const { answer, handled } = ask(produce, { ...request, topicData }, [])
    expect([errorsIn(answer), handled?.topicData]).toEqual([[T, 'UNKNOWN_TOPIC_ID'], []])
  })
})

describe('DeleteTopics', () => {
  const deleteTopics = api('DeleteTopics')
  const byName = (name: string) => ({ name, topicId: zeroUuid })
  const both = [byName('t'), byName('none')]
  const ask2 = (topics: object[], ...needs: Need[]) => {
    const { answer, handled } = ask(deleteTopics, { topics, topicNames: [] }, needs)
    const refused = answer.responses.map((each: { name: string | null }) => each.name)
    return { refused, handled: handled?.topics }
  }

  test('without DESCRIBE, a missing topic looks like an existing one', () => {
    expect(ask2(both)).toEqual({ refused: ['t', 'none'], handled: [] })
  })

  test('with DESCRIBE only, the client learns that a topic is missing', () => {
    const needs: Need[] = ['DESCRIBE TOPIC t', 'DESCRIBE TOPIC none']
    const { answer, handled } = ask(deleteTopics, { topics: both }, needs)
    expect([errorsIn(answer), handled?.topics]).toEqual([[T, 'UNKNOWN_TOPIC_OR_PARTITION'], []])
  })

  test('by id, only a client with DESCRIBE learns the name', () => {
    const byId = [{ name: null, topicId }]
    expect(ask2(byId).refused).toEqual([null])
    expect(ask2(byId, 'DESCRIBE TOPIC t').refused).toEqual(['t'])
    expect(ask2(byId, 'DELETE TOPIC t').handled).toEqual(byId)
  })

  test('DELETE on the cluster is enough', () => {
    expect(ask2(both, `DELETE ${cluster}` as Need)).toEqual({ refused: [], handled: both })
  })
})

test('a client that may create a topic but not see its configurations gets none', () => {
  const created = {
    name: 'new',
    topicId,
    errorCode: 0,
    errorMessage: null,
    numPartitions: 3,
    replicationFactor: 1,
    configs: [],
  }
  const request = { topics: [{ name: 'new' }] }
  const response = { topics: [created] }
  const topics = (...needs: Need[]) =>
    ask(api('CreateTopics'), request, needs, { response }).answer.topics
  expect(topics('CREATE TOPIC new')).toEqual([
    { name: 'new', topicId, errorCode: 0, errorMessage: null, topicConfigErrorCode: 29 },
  ])
  expect(topics('CREATE TOPIC new', 'DESCRIBE_CONFIGS TOPIC new')).toEqual([created])
})

test('StreamsGroupDescribe refuses a group with a topic that the client may not describe', () => {
  const group = {
    groupId: 'g',
    errorCode: 0,
    groupState: 'Empty',
    groupEpoch: 1,
    assignmentEpoch: 1,
    topology: topology({ 0: { reads: ['t'] } }),
    members: [],
  }
  const response = { groups: [group] }
  const groups = (...needs: Need[]) =>
    ask(api('StreamsGroupDescribe'), { groupIds: ['g'] }, needs, { response }).answer.groups
  const [refused] = groups('DESCRIBE GROUP g')
  expect([refused.errorCode, refused.topology]).toEqual([29, undefined])
  expect(groups('DESCRIBE GROUP g', 'DESCRIBE TOPIC t')).toEqual([group])
})

test.each(['ConsumerGroupDescribe', 'ShareGroupDescribe'])(
  '%s refuses a group with a topic that the client may not describe',
  (name) => {
    const assignment = { topicPartitions: [{ topicId, topicName: 't', partitions: [0] }] }
    const member = {
      memberId: 'm',
      memberEpoch: 1,
      clientId: '',
      clientHost: '',
      subscribedTopicNames: [],
      assignment,
      ...(name === 'ConsumerGroupDescribe' && { targetAssignment: { topicPartitions: [] } }),
    }
    const group = {
      groupId: 'g',
      errorCode: 0,
      groupState: 'Stable',
      groupEpoch: 1,
      assignmentEpoch: 1,
      assignorName: 'uniform',
      members: [member],
    }
    const groups = (...needs: Need[]) =>
      ask(api(name), { groupIds: ['g'] }, needs, { response: { groups: [group] } }).answer.groups
    expect(groups('DESCRIBE GROUP g')).toMatchObject([{ errorCode: 29, members: [] }])
    expect(groups('DESCRIBE GROUP g', 'DESCRIBE TOPIC t')).toEqual([group])
  },
)

test('a client without rights learns that the consumer protocol is turned off', () => {
  const { answer, handled } = ask(api('ConsumerGroupHeartbeat'), {}, [], { protocols: [] })
  expect([errorsIn(answer), handled]).toEqual([['UNSUPPORTED_VERSION'], null])
})
