/** A simulated cluster with ACLs and protected data, which takes requests as any principal. */
import { vi } from 'vitest'
import { CloseConnection } from '../../../src/broker/handlers/handler.ts'
import { servedOn } from '../../../src/broker/handlers/index.ts'
import { dispatch } from '../../../src/broker/network/dispatch.ts'
import type { BrokerNode } from '../../../src/broker/node.ts'
import {
  type Acl,
  type AclOperation,
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../../src/protocol/acls.ts'
import { consumerGroupHeartbeat } from '../../../src/protocol/apis/consumer-group-heartbeat.ts'
import { createAcls } from '../../../src/protocol/apis/create-acls.ts'
import { createDelegationToken } from '../../../src/protocol/apis/create-delegation-token.ts'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { describeTransactions } from '../../../src/protocol/apis/describe-transactions.ts'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { incrementalAlterConfigs } from '../../../src/protocol/apis/incremental-alter-configs.ts'
import { initProducerId } from '../../../src/protocol/apis/init-producer-id.ts'
import { joinGroup } from '../../../src/protocol/apis/join-group.ts'
import { listGroups } from '../../../src/protocol/apis/list-groups.ts'
import { offsetCommit } from '../../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { shareGroupHeartbeat } from '../../../src/protocol/apis/share-group-heartbeat.ts'
import { syncGroup } from '../../../src/protocol/apis/sync-group.ts'
import {
  decodeFrom,
  encodeInto,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../../src/protocol/codec.ts'
import { resourceTypes } from '../../../src/protocol/configs/resource-types.ts'
import { requestHeader, responseHeader } from '../../../src/protocol/headers.ts'
import { anonymous, type Principal } from '../../../src/protocol/principal.ts'
import { Reader } from '../../../src/protocol/reader.ts'
import type { AnyApi, Listener } from '../../../src/protocol/schema.ts'
import { Writer } from '../../../src/protocol/writer.ts'
import { batch } from '../../log/support.ts'
import { soonMs } from '../../sim/world/three.ts'
import { ClusterWorld } from '../../sim/world/world.ts'
import { names } from './generate-requests.ts'

/** An ACL for the resources of every type that have this name. One that ends in `-` is a prefix. */
export type Grant = readonly [
  permission: 'ALLOW' | 'DENY',
  operation: AclOperation | 'ALL',
  name: string,
]

export const toAcls = (user: string, grants: readonly Grant[]): Acl[] =>
  grants.flatMap(([permission, operation, name]) =>
    (['TOPIC', 'GROUP', 'TRANSACTIONAL_ID', 'USER', 'CLUSTER'] as const)
      .filter((type) => type !== 'CLUSTER' || name === '*')
      .map((type) => ({
        resourceType: aclResourceTypes[type],
        resourceName: type === 'CLUSTER' ? 'kafka-cluster' : name,
        patternType: name.endsWith('-') ? patternTypes.PREFIXED : patternTypes.LITERAL,
        principal: `User:${user}`,
        host: '*',
        operation: aclOperations[operation],
        permissionType: aclPermissions[permission],
      })),
  )

export const markers = {
  /** In the secret topic's records and configs, for which DESCRIBE isn't enough. */
  content: '987654321',
  /** In the offsets that are committed for the secret topic or by the secret group. */
  description: 'classified',
} as const

export type Secret = 'content' | 'description' | 'name' | 'topic ID' | 'token'

/** These have members or are in progress. No random request names them, so they stay so. */
export const standing = {
  consumerGroup: 'open-consumers',
  shareGroup: 'open-shares',
  classicGroup: 'secret-classic',
  transactionalId: 'open-transaction',
} as const

/** Consumer groups without members, in which the next one gets every partition. */
export const unusedGroupPrefix = 'open-unused-'

export const admin: Principal = { type: 'User', name: 'admin' }
const forEverMs = 2 ** 30
/** Each fetch of a share consumer locks one. */
const secretBatches = 200

export const newTopic = (name: string, configs: { name: string; value: string }[] = []) => ({
  name,
  assignments: [{ partitionIndex: 0, brokerIds: [1] }],
  ...{ numPartitions: -1, replicationFactor: -1, configs },
})

export function encodeRequest(api: AnyApi, version: number, request: object): Uint8Array {
  const writer = new Writer()
  const header = { requestApiKey: api.key, requestApiVersion: version, correlationId: 1 }
  encodeInto(writer, requestHeader, requestHeaderVersion(api, version), { ...header, clientId: '' })
  encodeInto(writer, api.request, version, request as never)
  return writer.toBuffer()
}

export interface Sent {
  readonly api: AnyApi
  readonly request: object
  readonly version?: number
  /** By default, a super user. */
  readonly principal?: Principal
  readonly listener?: Listener
  /** A share session ends with its connection. */
  readonly staysConnected?: boolean
}

interface Answered {
  readonly bytes: Buffer
  // biome-ignore lint/suspicious/noExplicitAny: a response of any API
  readonly response: any
}

/** Simulated time would pass while a broker waits for one of these to load. */
const lazyModules = [
  () => import('../../../src/broker/handlers/streams-requests.ts'),
  () => import('../../../src/broker/share/groups/members.ts'),
  () => import('../../../src/broker/share/groups/offsets.ts'),
  () => import('../../../src/broker/share/partitions/requests.ts'),
  () => import('../../../src/broker/share/state/network-persister.ts'),
  () => import('../../../src/broker/share/state/share-coordinator.ts'),
  () => import('../../../src/groups/share/handle.ts'),
  () => import('../../../src/groups/streams/handle.ts'),
]

const frameLengthBytes = 4
const served = {
  broker: servedOn('broker', { isSocket: false }),
  controller: servedOn('controller', { isSocket: false }),
}

export class GuardedCluster {
  readonly world = new ClusterWorld({
    seed: 1,
    voters: 1,
    others: 1,
    troubleMs: 0,
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS;User:admin',
      'delegation.token.secret.key': 'key',
      'transaction.max.timeout.ms': String(forEverMs),
      ...Object.fromEntries(
        ['', 'consumer.', 'share.'].map((type) => [
          `group.${type}max.session.timeout.ms`,
          String(forEverMs),
        ]),
      ),
      'group.consumer.session.timeout.ms': String(forEverMs),
      'group.share.session.timeout.ms': String(forEverMs),
      'auto.create.topics.enable': 'true',
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.num.partitions': '2',
    },
  })
  #tokenId = ''
  #unusedGroups = 0

  static async start(users: Readonly<Record<string, readonly Grant[]>>): Promise<GuardedCluster> {
    const cluster = new GuardedCluster()
    const { world } = cluster
    await Promise.all(lazyModules.map((load) => load()))
    world.brokers[0]!.start()
    await world.until(soonMs, 'the broker is ready', () => world.brokers[0]!.isReady)
    const creations = Object.entries(users)
      .flatMap(([user, grants]) => toAcls(user, grants))
      .map(({ patternType, ...acl }) => ({ ...acl, resourcePatternType: patternType }))
    await cluster.prepare(createAcls, { creations })
    await cluster.#addData()
    await cluster.#addMembers()
    await cluster.#addTransactions()
    await cluster.#addToken()
    return cluster
  }

  get #node(): BrokerNode {
    return this.world.brokers[0]!.node!
  }

  findTopicId(name: string): string | undefined {
    return this.#node.image.topicsByName.get(name)?.id
  }

  findSecret(secret: Secret): Buffer {
    if (secret === 'topic ID') return Buffer.from(this.findTopicId(names.secret)!, 'base64url')
    return Buffer.from({ ...markers, name: names.secret, token: this.#tokenId }[secret])
  }

  takeUnusedGroup(): string {
    return `${unusedGroupPrefix}${this.#unusedGroups++}`
  }

  async #addData(): Promise<void> {
    const { open, secret } = names
    const create = (topic: object) =>
      this.prepare(createTopics, { topics: [topic], timeoutMs: soonMs, validateOnly: false })
    await create(newTopic(open))
    // These create the coordinators' topics, before there is another broker that could lead them.
    const coordinatorKeys = [`${open}:${this.findTopicId(open)}:0`]
    for (const keyType of [0, 1, 2]) {
      await this.dispatchAll([{ api: findCoordinator, request: { keyType, coordinatorKeys } }])
    }
    await this.world.run(3000)
    const follower = this.world.brokers[1]!
    follower.start()
    await this.world.until(soonMs, 'the follower is ready', () => follower.isReady)
    await create({
      ...newTopic(secret, [{ name: 'retention.bytes', value: markers.content }]),
      assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
    })
    const partitionData = [{ index: 0, records: batch({ records: [`k=${markers.content}`] }) }]
    const topicData = [{ name: secret, partitionData }]
    const request = { transactionalId: null, acks: -1, timeoutMs: soonMs, topicData }
    await this.dispatchAll(Array(secretBatches).fill({ api: produce, request, version: 12 }))
    const partitions = [
      { partitionIndex: 0, committedOffset: 1n, committedMetadata: markers.description },
    ]
    for (const [groupId, name] of [
      [open, secret],
      [secret, open],
    ]) {
      await this.prepare(offsetCommit, { groupId, memberId: '', topics: [{ name, partitions }] }, 9)
    }
  }

  async #addMembers(): Promise<void> {
    const { consumerGroup, shareGroup, classicGroup } = standing
    const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
    const resources = [{ resourceType: resourceTypes.group, resourceName: shareGroup, configs }]
    await this.prepare(incrementalAlterConfigs, { resources, validateOnly: false })
    const member = { memberId: 'standing', memberEpoch: 0, subscribedTopicNames: [names.secret] }
    await this.prepare(consumerGroupHeartbeat, {
      ...member,
      groupId: consumerGroup,
      rebalanceTimeoutMs: soonMs,
      topicPartitions: [],
    })
    // A share group assigns a partition once its state is initialized.
    for (let joins = 0; joins < 2; joins++) {
      await this.prepare(shareGroupHeartbeat, { ...member, groupId: shareGroup })
      await this.world.run(2000)
    }
    const join = {
      groupId: classicGroup,
      sessionTimeoutMs: forEverMs,
      rebalanceTimeoutMs: soonMs,
      memberId: '',
      protocolType: 'custom',
      protocols: [{ name: 'only', metadata: Buffer.from(markers.description) }],
    }
    const { generationId, memberId } = await this.prepare(joinGroup, join, 3)
    const sync = { groupId: classicGroup, generationId, memberId, assignments: [] }
    await this.prepare(syncGroup, sync, 3)
  }

  /** Both stay open, with a record in the secret topic. */
  async #addTransactions(): Promise<void> {
    for (const transactionalId of [names.secret, standing.transactionalId]) {
      const init = { transactionalId, transactionTimeoutMs: forEverMs }
      const { producerId, producerEpoch } = await this.prepare(initProducerId, init)
      const producer = { producerId, producerEpoch, baseSequence: 0, transactional: true }
      const partitionData = [{ index: 0, records: batch({ records: ['k=v'], ...producer }) }]
      const topicData = [{ name: names.secret, partitionData }]
      await this.prepare(produce, { transactionalId, acks: -1, timeoutMs: soonMs, topicData }, 12)
    }
  }

  async #addToken(): Promise<void> {
    const request = {
      ownerPrincipalType: null,
      ownerPrincipalName: null,
      renewers: [],
      maxLifetimeMs: -1n,
    }
    const [answered] = await this.dispatchAll([
      { api: createDelegationToken, request, principal: admin },
    ])
    this.#tokenId = answered!.response.tokenId
  }

  /** Sends a request as a super user, and throws if any part of it fails. */
  async prepare(api: AnyApi, request: object, version = api.stable): Promise<Answered['response']> {
    const [answered] = await this.dispatchAll([{ api, request, version }])
    const text = JSON.stringify(answered!.response, (_, v) => (typeof v === 'bigint' ? `${v}` : v))
    if (/"errorCode":[^0]/.test(text)) throw new Error(`${api.name} failed: ${text}`)
    return answered!.response
  }

  /** Everything but the topics, groups and transactional IDs whose names start with `open`. */
  async describeProtectedState(): Promise<unknown> {
    const { image, replicas } = this.#node
    const { topicsByName, configs, acls, clientQuotas, kept, features, brokers } = image
    const { log } = replicas.get(names.secret, 0)!
    const groups = [
      { groupId: names.secret, topics: null },
      { groupId: names.open, topics: [{ name: names.secret, partitionIndexes: [0] }] },
    ]
    const listed = (await this.prepare(listGroups, {})) as { groups: { groupId: string }[] }
    // Every user may create tokens of its own.
    const credentials = [...kept.values()].filter(
      ({ kind, value }) =>
        kind !== 'delegationToken' ||
        value.owner !== value.requester ||
        value.tokenId === this.#tokenId,
    )
    return structuredClone({
      metadata: { topicsByName, configs, acls, clientQuotas, credentials, features, brokers },
      records: [log.logStartOffset, log.logEndOffset],
      groups: listed.groups.filter(({ groupId }) => !groupId.startsWith(names.open)),
      offsets: await this.prepare(offsetFetch, { groups, requireStable: false }, 9),
      transaction: await this.prepare(describeTransactions, { transactionalIds: [names.secret] }),
    })
  }

  /**
   * Dispatches the requests in one turn, so none is committed before the last one arrives. A result
   * is null if there is no response, or the connection is closed.
   */
  async dispatchAll(requests: readonly Sent[]): Promise<(Answered | null)[]> {
    const all = Promise.all(requests.map((sent) => this.#dispatch(sent)))
    let isDone = false
    const finish = () => {
      isDone = true
    }
    all.then(finish, finish)
    await vi.dynamicImportSettled()
    await this.world.until(soonMs, `${requests[0]?.api.name} is answered`, () => isDone)
    return all
  }

  async #dispatch(sent: Sent): Promise<Answered | null> {
    const { api, request, version = api.stable, principal = anonymous, listener = 'broker' } = sent
    const disconnection = new AbortController()
    const origin = {
      ...{ principal, clientHost: '10.0.0.1', isOwner: false, served: served[listener] },
      listener: listener === 'broker' ? 'PLAINTEXT' : 'CONTROLLER',
      disconnected: disconnection.signal,
    }
    const connection = { ...origin, clientId: null, mute() {}, setHolding() {}, destroy() {} }
    try {
      const frame = encodeRequest(api, version, request)
      const pieces = await dispatch(this.#node, frame, origin, connection)
      if (pieces === null) return null
      const bytes = Buffer.concat(pieces).subarray(frameLengthBytes)
      const reader = new Reader(bytes)
      decodeFrom(reader, responseHeader, responseHeaderVersion(api, version))
      return { bytes, response: decodeFrom(reader, api.response, version) }
    } catch (error) {
      if (error instanceof CloseConnection) return null
      throw error
    } finally {
      if (!sent.staysConnected) disconnection.abort()
    }
  }
}
