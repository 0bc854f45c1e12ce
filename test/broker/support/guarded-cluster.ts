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
import { createAcls } from '../../../src/protocol/apis/create-acls.ts'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { describeTransactions } from '../../../src/protocol/apis/describe-transactions.ts'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { initProducerId } from '../../../src/protocol/apis/init-producer-id.ts'
import { listGroups } from '../../../src/protocol/apis/list-groups.ts'
import { offsetCommit } from '../../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import {
  decodeFrom,
  encodeInto,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../../src/protocol/codec.ts'
import { requestHeader, responseHeader } from '../../../src/protocol/headers.ts'
import { anonymous, type Principal } from '../../../src/protocol/principal.ts'
import { Reader } from '../../../src/protocol/reader.ts'
import type { AnyApi, Listener } from '../../../src/protocol/schema.ts'
import { Writer } from '../../../src/protocol/writer.ts'
import { batch } from '../../log/support.ts'
import { soonMs } from '../../sim/world/three.ts'
import { ClusterWorld } from '../../sim/world/world.ts'
import { names } from './generate-requests.ts'

/** An ACL for the resources of every type that have this name. */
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
        patternType: patternTypes.LITERAL,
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
    ...{ seed: 1, voters: 1, others: 0, troubleMs: 0 },
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'auto.create.topics.enable': 'true',
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.num.partitions': '2',
    },
  })

  static async start(users: Readonly<Record<string, readonly Grant[]>>): Promise<GuardedCluster> {
    const cluster = new GuardedCluster()
    const { world } = cluster
    await Promise.all(lazyModules.map((load) => load()))
    world.brokers[0]!.start()
    await world.until(soonMs, 'the broker is ready', () => world.brokers[0]!.isReady)
    const creations = Object.entries(users)
      .flatMap(([user, grants]) => toAcls(user, grants))
      .map(({ patternType, ...acl }) => ({ ...acl, resourcePatternType: patternType }))
    await cluster.#prepare(createAcls, { creations })
    await cluster.#addData()
    return cluster
  }

  get #node(): BrokerNode {
    return this.world.brokers[0]!.node!
  }

  findTopicId(name: string): string | undefined {
    return this.#node.image.topicsByName.get(name)?.id
  }

  async #addData(): Promise<void> {
    const { open, secret } = names
    const configs = [{ name: 'retention.bytes', value: markers.content }]
    const topics = [newTopic(open), newTopic(secret, configs)]
    await this.#prepare(createTopics, { topics, timeoutMs: soonMs, validateOnly: false })
    // These create the coordinators' topics.
    const coordinatorKeys = [`${open}:${this.findTopicId(open)}:0`]
    for (const keyType of [0, 1, 2]) {
      await this.dispatchAll([{ api: findCoordinator, request: { keyType, coordinatorKeys } }])
    }
    await this.world.run(3000)
    const partitionData = [{ index: 0, records: batch({ records: [`k=${markers.content}`] }) }]
    const topicData = [{ name: secret, partitionData }]
    await this.#prepare(
      produce,
      { transactionalId: null, acks: -1, timeoutMs: soonMs, topicData },
      12,
    )
    const partitions = [
      { partitionIndex: 0, committedOffset: 1n, committedMetadata: markers.description },
    ]
    for (const [groupId, name] of [
      [open, secret],
      [secret, open],
    ]) {
      await this.#prepare(
        offsetCommit,
        { groupId, memberId: '', topics: [{ name, partitions }] },
        9,
      )
    }
    await this.#prepare(initProducerId, { transactionalId: secret, transactionTimeoutMs: soonMs })
  }

  /** Sends a request as a super user, and throws if any part of it fails. */
  async #prepare(api: AnyApi, request: object, version = api.stable): Promise<unknown> {
    const [answered] = await this.dispatchAll([{ api, request, version }])
    const text = JSON.stringify(answered!.response, (_, v) => (typeof v === 'bigint' ? `${v}` : v))
    if (/"errorCode":[^0]/.test(text)) throw new Error(`${api.name} failed: ${text}`)
    return answered!.response
  }

  /** Everything but the topic, the group and the transactional ID that are called `open`. */
  async describeProtectedState(): Promise<unknown> {
    const { image, replicas } = this.#node
    const { topicsByName, configs, acls, clientQuotas, kept, features, brokers } = image
    const { log } = replicas.get(names.secret, 0)!
    const groups = [
      { groupId: names.secret, topics: null },
      { groupId: names.open, topics: [{ name: names.secret, partitionIndexes: [0] }] },
    ]
    const listed = (await this.#prepare(listGroups, {})) as { groups: { groupId: string }[] }
    return structuredClone({
      metadata: { topicsByName, configs, acls, clientQuotas, kept, features, brokers },
      records: [log.logStartOffset, log.logEndOffset],
      groups: listed.groups.filter(({ groupId }) => groupId !== names.open),
      offsets: await this.#prepare(offsetFetch, { groups, requireStable: false }, 9),
      transaction: await this.#prepare(describeTransactions, { transactionalIds: [names.secret] }),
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
      disconnection.abort()
    }
  }
}
