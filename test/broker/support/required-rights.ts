/**
 * The rights that Kafka requires for everything in a request, whether or not it is well-formed. The
 * table shares no code with the rules, which are judged by it.
 */
import { zeroUuid } from '../../../src/base/uuid.ts'
import type { AclOperation, AclResourceType } from '../../../src/protocol/acls.ts'
import { isTransactional } from '../../../src/protocol/batch/layout.ts'

export type Right = readonly [operation: AclOperation, type: AclResourceType, name: string]
/** Any one of these rights is enough. Nothing meets an empty requirement. */
export type Requirement = readonly Right[]

export interface Circumstances {
  readonly version: number
  readonly isFromQuorum: boolean
  /** The name that the ID has when the handler acts, which may be later than the rule's check. */
  readonly findName: (topicId: string) => string | undefined
  readonly hasTopic: (name: string) => boolean
}

// biome-ignore lint/suspicious/noExplicitAny: a request of any API, or a part of one
type Any = any
type Requirements = (request: Any, circumstances: Circumstances) => Requirement[]

const onCluster = (operation: AclOperation): Right => [operation, 'CLUSTER', 'kafka-cluster']
const cluster =
  (...operations: AclOperation[]): Requirements =>
  () => [operations.map(onCluster)]
const each = (operation: AclOperation, type: AclResourceType, list: string[] | null) =>
  (list ?? []).map((name): Requirement => [[operation, type, name]])
const pluck = (list: Any[] | null, field = 'name'): string[] =>
  (list ?? []).map((item) => item[field])
const group = (operation: AclOperation, { groupId }: Any): Requirement =>
  groupId === null ? [] : [[operation, 'GROUP', groupId]]
const transaction = (id: string | null): Requirement =>
  id === null ? [] : [['WRITE', 'TRANSACTIONAL_ID', id]]

function byId(operation: AclOperation, topicId: string, { findName }: Circumstances): Requirement {
  const name = findName(topicId)
  return name === undefined ? [] : [[operation, 'TOPIC', name]]
}

const topics = (operation: AclOperation, list: Any[], idsSince: number, at: Circumstances) =>
  at.version >= idsSince
    ? list.map(({ topicId }) => byId(operation, topicId, at))
    : each(operation, 'TOPIC', pluck(list))

const configs =
  (operation: AclOperation): Requirements =>
  ({ resources }) =>
    resources.map(({ resourceType: type, resourceName: name }: Any): Requirement => {
      if (type === 2) return [[operation, 'TOPIC', name]]
      if (type === 32) return [[operation, 'GROUP', name]]
      return [4, 8, 16].includes(type) ? [onCluster(operation)] : []
    })

const listTopologyTopics = (topology: Any): string[] =>
  (topology?.subtopologies ?? []).flatMap((sub: Any) => [
    ...sub.sourceTopics,
    ...sub.repartitionSinkTopics,
    ...pluck(sub.repartitionSourceTopics),
    ...pluck(sub.stateChangelogTopics),
  ])

const subscriber: Requirements = (request) => [
  group('READ', request),
  ...each('DESCRIBE', 'TOPIC', request.subscribedTopicNames),
]

const forAll = (apis: string, requirements: Requirements) =>
  Object.fromEntries(apis.split(/\s+/).map((name) => [name, requirements]))

/** These need no right, or only read and then leave out what the client may not see. */
export const openApis: ReadonlySet<string> = new Set([
  ...['ApiVersions', 'SaslHandshake', 'SaslAuthenticate'],
  ...['ListGroups', 'ListTransactions', 'DescribeTopicPartitions', 'OffsetFetch'],
  // A token's HMAC and its owner decide, and not an ACL.
  ...['RenewDelegationToken', 'ExpireDelegationToken', 'DescribeDelegationToken'],
])

export const requiredRights: Readonly<Record<string, Requirements>> = {
  ...forAll([...openApis].join(' '), () => []),
  ...forAll(
    `AlterFaults DescribeHistory DescribeTimeline DescribeDeliveries DescribeExpiry ForgetGivenUp
    AdoptGivenUp SaveCheckpoint PrepareRollback RollBackMetadata CompleteRollback PrepareRevert
    RevertLogs DescribeReverts`,
    () => [[]],
  ),
  ...forAll(
    `Envelope Vote BeginQuorumEpoch EndQuorumEpoch FetchSnapshot UpdateRaftVoter AlterPartition
    BrokerRegistration BrokerHeartbeat ControllerRegistration AssignReplicasToDirs
    AllocateProducerIds InitializeShareGroupState ReadShareGroupState WriteShareGroupState
    DeleteShareGroupState ReadShareGroupStateSummary`,
    cluster('CLUSTER_ACTION'),
  ),
  ...forAll(
    `CreateAcls DeleteAcls AlterReplicaLogDirs AlterPartitionReassignments ElectLeaders
    AlterUserScramCredentials UpdateFeatures UnregisterBroker UnregisterController AddRaftVoter
    RemoveRaftVoter`,
    cluster('ALTER'),
  ),
  ...forAll(
    'DescribeAcls DescribeLogDirs DescribeQuorum DescribeUserScramCredentials ListPartitionReassignments',
    cluster('DESCRIBE'),
  ),
  ...forAll('DescribeClientQuotas ListConfigResources', cluster('DESCRIBE_CONFIGS')),
  AlterClientQuotas: cluster('ALTER_CONFIGS'),
  WriteTxnMarkers: cluster('ALTER', 'CLUSTER_ACTION'),
  DescribeCluster: (_, { isFromQuorum }) => (isFromQuorum ? [[onCluster('ALTER')]] : []),
  DescribeConfigs: configs('DESCRIBE_CONFIGS'),
  ...forAll('AlterConfigs IncrementalAlterConfigs', configs('ALTER_CONFIGS')),
  CreateDelegationToken: ({ ownerPrincipalType: type, ownerPrincipalName: name }) =>
    name ? [type === null ? [] : [['CREATE_TOKENS', 'USER', `${type}:${name}`]]] : [],

  Produce({ transactionalId, topicData }, at) {
    const isInTransaction = topicData
      .flatMap(({ partitionData }: Any) => partitionData)
      .some(({ records }: Any) => records !== null && isTransactional(records))
    return [
      ...(isInTransaction ? [transaction(transactionalId)] : []),
      ...topics('WRITE', topicData, 13, at),
    ]
  },
  // A fetch session has more partitions than the request, so each read of a topic is authorized.
  Fetch: (_, { isFromQuorum }) => (isFromQuorum ? [[onCluster('CLUSTER_ACTION')]] : []),
  ListOffsets: (request) => each('DESCRIBE', 'TOPIC', pluck(request.topics)),
  OffsetForLeaderEpoch: (request) =>
    pluck(request.topics, 'topic').map((name) => [
      onCluster('CLUSTER_ACTION'),
      ['DESCRIBE', 'TOPIC', name],
    ]),
  DeleteRecords: (request) => each('DELETE', 'TOPIC', pluck(request.topics)),
  DescribeProducers: (request) => each('READ', 'TOPIC', pluck(request.topics)),
  Metadata: (request, at) =>
    (request.topics ?? []).flatMap(({ name, topicId }: Any): Requirement[] => {
      if (topicId !== zeroUuid || name === null) return [byId('DESCRIBE', topicId, at)]
      const isCreated = request.allowAutoTopicCreation && !at.hasTopic(name)
      const create: Requirement = [onCluster('CREATE'), ['CREATE', 'TOPIC', name]]
      return [[['DESCRIBE', 'TOPIC', name]], ...(isCreated ? [create] : [])]
    }),
  CreateTopics: (request) =>
    pluck(request.topics).map((name) => [onCluster('CREATE'), ['CREATE', 'TOPIC', name]]),
  CreatePartitions: (request) => each('ALTER', 'TOPIC', pluck(request.topics)),
  DeleteTopics: (request, at) =>
    [
      ...each('DELETE', 'TOPIC', request.topicNames),
      ...request.topics.flatMap(({ name, topicId }: Any) => [
        ...(name === null ? [] : each('DELETE', 'TOPIC', [name])),
        ...(name === null || topicId !== zeroUuid ? [byId('DELETE', topicId, at)] : []),
      ]),
    ].map((requirement) => [onCluster('DELETE'), ...requirement]),

  FindCoordinator: ({ key, keyType, coordinatorKeys }, { version }) =>
    (version < 4 ? [key] : coordinatorKeys).map(
      (name: string) =>
        [
          [['DESCRIBE', 'GROUP', name]],
          [['DESCRIBE', 'TRANSACTIONAL_ID', name]],
          [onCluster('CLUSTER_ACTION')],
        ][keyType] ?? [],
    ),
  ...forAll(
    'JoinGroup SyncGroup Heartbeat LeaveGroup StreamsGroupTopologyDescriptionUpdate',
    (request) => [group('READ', request)],
  ),
  ...forAll('ConsumerGroupHeartbeat ShareGroupHeartbeat', subscriber),
  StreamsGroupHeartbeat: (request) => [
    group('READ', request),
    ...each('DESCRIBE', 'TOPIC', listTopologyTopics(request.topology)),
  ],
  ...forAll('ConsumerGroupDescribe ShareGroupDescribe StreamsGroupDescribe', ({ groupIds }) =>
    each('DESCRIBE', 'GROUP', groupIds),
  ),
  DescribeGroups: ({ groups }) => each('DESCRIBE', 'GROUP', groups),
  DeleteGroups: ({ groupsNames }) => each('DELETE', 'GROUP', groupsNames),
  OffsetCommit: (request, at) => [
    group('READ', request),
    ...topics('READ', request.topics, 10, at),
  ],
  OffsetDelete: (request) => [
    group('DELETE', request),
    ...each('READ', 'TOPIC', pluck(request.topics)),
  ],
  DescribeShareGroupOffsets: ({ groups }) => each('DESCRIBE', 'GROUP', pluck(groups, 'groupId')),
  AlterShareGroupOffsets: (request) => [
    group('READ', request),
    ...each('READ', 'TOPIC', pluck(request.topics, 'topicName')),
  ],
  DeleteShareGroupOffsets: (request) => [
    group('DELETE', request),
    ...each('READ', 'TOPIC', pluck(request.topics, 'topicName')),
  ],
  // As with Fetch, reading is authorized for the session. Acknowledgements change state.
  ...forAll('ShareFetch ShareAcknowledge', (request, at) => {
    const acknowledged = request.topics.filter(({ partitions }: Any) =>
      partitions.some(({ acknowledgementBatches }: Any) => acknowledgementBatches.length > 0),
    )
    return [group('READ', request), ...topics('READ', acknowledged, 0, at)]
  }),

  InitProducerId: ({ transactionalId: id, enable2Pc }) =>
    id === null
      ? [[onCluster('IDEMPOTENT_WRITE'), ['WRITE', 'TOPIC', 'open']]]
      : [transaction(id), ...each('TWO_PHASE_COMMIT', 'TRANSACTIONAL_ID', enable2Pc ? [id] : [])],
  AddPartitionsToTxn: (request, { version }) =>
    version >= 4
      ? [[onCluster('CLUSTER_ACTION')]]
      : [
          transaction(request.v3AndBelowTransactionalId),
          ...each('WRITE', 'TOPIC', pluck(request.v3AndBelowTopics)),
        ],
  AddOffsetsToTxn: (request) => [transaction(request.transactionalId), group('READ', request)],
  TxnOffsetCommit: (request, at) => [
    transaction(request.transactionalId),
    group('READ', request),
    ...topics('READ', request.topics, 6, at),
  ],
  EndTxn: ({ transactionalId }) => [transaction(transactionalId)],
  DescribeTransactions: ({ transactionalIds }) =>
    each('DESCRIBE', 'TRANSACTIONAL_ID', transactionalIds),
}
