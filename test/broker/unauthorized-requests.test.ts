/**
 * Generated requests of every API and version, from users who lack rights. First each rule is
 * judged by what it passes on, and then a simulated cluster by what it changes and answers.
 */

import { inspect } from 'node:util'
import { beforeAll, describe, expect, test } from 'vitest'
import { zeroUuid } from '../../src/base/uuid.ts'
import { authorizeAndHandle } from '../../src/broker/authorization/authorize.ts'
import { errorResponse } from '../../src/broker/faults/error-response.ts'
import { CloseConnection } from '../../src/broker/handlers/handler.ts'
import { handlers } from '../../src/broker/handlers/index.ts'
import { applyRecord } from '../../src/metadata/apply.ts'
import { type Access, Authorizer } from '../../src/metadata/authorizer.ts'
import { emptyImage, type MetadataImage } from '../../src/metadata/image.ts'
import { record } from '../../src/metadata/records.ts'
import { type AclOperation, aclOperations } from '../../src/protocol/acls.ts'
import { createDelegationToken } from '../../src/protocol/apis/create-delegation-token.ts'
import { createTopics } from '../../src/protocol/apis/create-topics.ts'
import { deleteTopics } from '../../src/protocol/apis/delete-topics.ts'
import { describeDelegationToken } from '../../src/protocol/apis/describe-delegation-token.ts'
import { envelope } from '../../src/protocol/apis/envelope.ts'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { offsetFetch } from '../../src/protocol/apis/offset-fetch.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { renewDelegationToken } from '../../src/protocol/apis/renew-delegation-token.ts'
import { rollBackMetadata } from '../../src/protocol/apis/roll-back-metadata.ts'
import { writeTxnMarkers } from '../../src/protocol/apis/write-txn-markers.ts'
import { encode } from '../../src/protocol/codec.ts'
import { code, errorName } from '../../src/protocol/errors.ts'
import type { Principal } from '../../src/protocol/principal.ts'
import { encodePrincipal } from '../../src/protocol/records/member-bytes.ts'
import type { AnyApi } from '../../src/protocol/schema.ts'
import { batch } from '../log/support.ts'
import { SeededRandom } from '../sim/random.ts'
import { ask } from '../sim/world/asking.ts'
import { quorumPort } from '../sim/world/broker.ts'
import { listVersions, names, RequestGenerator, unknownId } from './support/generate-requests.ts'
import {
  admin,
  encodeRequest,
  type Grant,
  GuardedCluster,
  newTopic,
  type Secret,
  type Sent,
  standing,
  toAcls,
  unusedGroupPrefix,
} from './support/guarded-cluster.ts'
import { type Circumstances, openApis, requiredRights } from './support/required-rights.ts'
import { probes } from './support/secret-probes.ts'

const seeds = Array.from(
  { length: Number(process.env.JACKDAW_ACL_SEEDS ?? 1) },
  (_, index) => index + 1,
)
const apis = handlers.map(({ api }) => api)
const show = (value: unknown) => inspect(value, { depth: null, breakLength: 120 })

describe('a rule passes on only what the user may do', () => {
  const requestsPerVersion = 80
  const topics = [
    { name: names.open, topicId: 'openopenopenopenopenAA' },
    { name: names.secret, topicId: 'secretsecretsecretseAA' },
  ]
  const topicIds = topics.map(({ topicId }) => topicId)
  const findName = (id: string) => topics.find(({ topicId }) => topicId === id)?.name

  function createImage(known: typeof topics): MetadataImage {
    const image = emptyImage()
    for (const topic of known) applyRecord(image, record('topic', 0, topic))
    for (const name of ['group.version', 'share.version', 'streams.version']) {
      applyRecord(image, record('featureLevel', 0, { name, featureLevel: 1 }))
    }
    return image
  }
  // The handler finds both topics, even if the rule's metadata lacked one.
  const images = [createImage(topics), createImage(topics.slice(0, 1))]

  function createUser(...grants: Grant[]): { grants: Grant[]; access: Access } {
    const authorizer = new Authorizer({ superUsers: new Set(), allowsWithoutAcl: false })
    for (const [id, acl] of toAcls('ann', grants).entries()) authorizer.acls.add(String(id), acl)
    const principal = { type: 'User', name: 'ann' }
    return { grants, access: authorizer.accessOf({ principal, host: '10.0.0.1' }) }
  }
  const operations = Object.keys(aclOperations).filter(
    (name) => !['UNKNOWN', 'ANY', 'ALL'].includes(name),
  ) as AclOperation[]
  const users = [
    createUser(),
    createUser(['ALLOW', 'DESCRIBE', '*']),
    createUser(['ALLOW', 'ALL', names.open]),
    createUser(['ALLOW', 'ALL', names.open], ['ALLOW', 'DESCRIBE', '*']),
    ...operations.map((denied) => createUser(['ALLOW', 'ALL', '*'], ['DENY', denied, '*'])),
  ]

  test('every API that a broker serves has its required rights in the table', () => {
    expect(Object.keys(requiredRights).sort()).toEqual(apis.map(({ name }) => name).sort())
  })

  const listUnmet = (api: AnyApi, request: unknown, access: Access, at: Circumstances) =>
    requiredRights[api.name]!(request, at).filter(
      (rights) => !rights.some((right) => access.allows(...right)),
    )

  /** Returns how many of the users lacked a right for the request. */
  function judge(api: AnyApi, version: number, request: unknown, random: SeededRandom): number {
    const image = random.pick(images)
    const isFromQuorum = random.pick(api.listeners) === 'controller'
    const hasTopic = (name: string) => image.topicsByName.has(name)
    const at = { version, isFromQuorum, findName, hasTopic }
    const isDeletionEnabled = random.chance(0.9)
    const get = (name: string) => {
      if (name.endsWith('.protocols')) return ['consumer', 'streams'] as never
      return (name !== 'delete.topic.enable' || isDeletionEnabled) as never
    }
    let lacking = 0
    for (const { grants, access } of users) {
      const fail = (what: string) =>
        expect.unreachable(`${api.name} v${version} ${what}\n${show({ grants, request })}`)
      if (listUnmet(api, request, access, at).length > 0) lacking++
      const asked = { request, access, apiVersion: version, image, settings: { get }, isFromQuorum }
      try {
        const response = authorizeAndHandle(api, asked as never, (passed) => {
          const unmet = listUnmet(api, passed, access, at)
          if (unmet.length > 0) fail(`reached its handler without ${show(unmet)}: ${show(passed)}`)
          return errorResponse(api, {}, 0)
        })
        const bytes = Buffer.from(encode(api.response, version, response))
        const isHidden = !access.allows('DESCRIBE', 'TOPIC', names.secret)
        if (isHidden && bytes.includes(names.secret) && !show(request).includes("'secret'")) {
          fail(`revealed a name: ${show(response)}`)
        }
      } catch (error) {
        // A producer that expects no response learns of a refusal in this way.
        if (!(error instanceof CloseConnection)) throw error
      }
    }
    return lacking
  }

  test.each(apis)('$name', (api) => {
    for (const seed of seeds) {
      const random = new SeededRandom(seed * 1000 + api.key)
      const generator = new RequestGenerator(random, topicIds)
      for (const version of listVersions(api)) {
        let lacking = 0
        for (let count = 0; count < requestsPerVersion; count++) {
          lacking += judge(api, version, generator.generate(api, version), random)
        }
        const isOpen =
          openApis.has(api.name) || (api.name === 'CreateDelegationToken' && version < 3)
        expect(lacking === 0, `whether version ${version} needs no rights`).toBe(isOpen)
      }
    }
  })
})

describe('in a cluster with an authorizer', () => {
  const requestsPerVersion = 12
  let cluster: GuardedCluster

  beforeAll(async () => {
    cluster = await GuardedCluster.start({
      nobody: [],
      viewer: [['ALLOW', 'DESCRIBE', '*']],
      tenant: [
        ['ALLOW', 'READ', names.open],
        ['ALLOW', 'WRITE', names.open],
        ['ALLOW', 'READ', standing.consumerGroup],
        ['ALLOW', 'READ', standing.shareGroup],
        ['ALLOW', 'READ', unusedGroupPrefix],
        ['ALLOW', 'DESCRIBE', standing.transactionalId],
      ],
      manager: [['ALLOW', 'ALL', 'managed']],
      issuer: [['ALLOW', 'CREATE_TOKENS', 'User:ann']],
      node: [['ALLOW', 'CLUSTER_ACTION', '*']],
    })
  })

  const user = (name: string): Principal => ({ type: 'User', name })

  const restricted = ['nobody', 'viewer', 'tenant']
  const listForbidden = (name: string): Secret[] =>
    name === 'viewer'
      ? ['content', 'token']
      : ['content', 'token', 'description', 'name', 'topic ID']

  type Call = Sent & { version: number; principal: Principal; knows?: Secret | undefined }

  /** The secrets that a response has, and its request doesn't. */
  function listRevealed(
    { api, version, request, knows }: Call,
    response: Buffer,
    secrets: Secret[],
  ) {
    const sent = Buffer.from(encode(api.request, version, request as never))
    return secrets.filter((secret) => {
      const bytes = cluster.findSecret(secret)
      return response.includes(bytes) && !sent.includes(bytes) && secret !== knows
    })
  }

  async function expectNoSecrets(calls: readonly Call[]): Promise<void> {
    const responses = await cluster.dispatchAll(calls)
    for (const [index, call] of calls.entries()) {
      const { version, request, principal } = call
      const { bytes = Buffer.alloc(0), response } = responses[index] ?? {}
      const revealed = listRevealed(call, bytes, listForbidden(principal.name))
      if (revealed.length === 0) continue
      expect.unreachable(
        `v${version} told ${principal.name} ${show({ revealed, request, response })}`,
      )
    }
  }

  test.each(apis)('$name changes and reveals nothing for a user without the right', async (api) => {
    const before = await cluster.describeProtectedState()
    const topicIds = [names.open, names.secret].map((name) => cluster.findTopicId(name)!)
    for (const seed of seeds) {
      const random = new SeededRandom(seed * 1000 + api.key)
      const generator = new RequestGenerator(random, topicIds)
      const calls = listVersions(api).flatMap((version) =>
        Array.from({ length: requestsPerVersion }, () => generator.generate(api, version)).flatMap(
          (request) =>
            restricted.map((name) => ({
              api,
              version,
              request,
              principal: user(name),
              listener: random.pick(api.listeners),
            })),
        ),
      )
      await expectNoSecrets(calls)
    }
    expect(await cluster.describeProtectedState()).toEqual(before)
  })

  const variations = 6

  test.each(probes)(
    '$api.name $why reveals a secret to a super user, and neither it nor a variation to others',
    async ({ api, version = api.stable, reveals, knows, build }) => {
      const before = await cluster.describeProtectedState()
      const topicIds = [names.open, names.secret].map((name) => cluster.findTopicId(name)!)
      for (const name of restricted) {
        const call = { api, version, knows, principal: user(name) }
        await expectNoSecrets([{ ...call, request: await build(cluster, user(name)) }])
        const generator = new RequestGenerator(new SeededRandom(seeds.length + api.key), topicIds)
        for (let count = 0; count < variations; count++) {
          const request = generator.vary(api, version, await build(cluster, user(name)))
          await expectNoSecrets([{ ...call, request }])
        }
      }
      expect(await cluster.describeProtectedState()).toEqual(before)
      const call = { api, version, principal: admin, request: await build(cluster, admin) }
      const [answered] = await cluster.dispatchAll([call])
      expect(listRevealed(call, answered!.bytes, [reveals]), show(answered!.response)).toEqual([
        reveals,
      ])
    },
  )

  test('who requests a token for another user sees it, but may not renew it', async () => {
    const principal = user('issuer')
    const send = async (api: AnyApi, request: object) =>
      (await cluster.dispatchAll([{ api, request, principal }]))[0]!.response
    const owner = { ownerPrincipalType: 'User', ownerPrincipalName: 'ann' }
    const { tokenId, hmac } = await send(createDelegationToken, {
      ...owner,
      renewers: [],
      maxLifetimeMs: -1n,
    })
    for (const owners of [null, [{ principalType: 'User', principalName: 'issuer' }]]) {
      expect((await send(describeDelegationToken, { owners })).tokens).toMatchObject([{ tokenId }])
    }
    const { errorCode } = await send(renewDelegationToken, { hmac, renewPeriodMs: 1000n })
    expect(errorName(errorCode)).toBe('DELEGATION_TOKEN_OWNER_MISMATCH')
  })

  test("a topic without a name, or a refused follower's unknown topic ID, gets Kafka's error", async () => {
    const groups = [{ groupId: names.open, topics: [{ name: '', partitionIndexes: [0] }] }]
    const partitions = [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1 }]
    const topics = [{ topicId: unknownId, partitions }]
    const principal = user('tenant')
    const [offsets, records] = await cluster.dispatchAll([
      { api: offsetFetch, version: 9, request: { groups, requireStable: false }, principal },
      {
        api: fetch,
        version: 13,
        request: { replicaId: 2, isolationLevel: 0, maxWaitMs: 0, minBytes: 0, topics },
        principal,
      },
    ])
    const refused = [{ partitions: [{ errorCode: code('TOPIC_AUTHORIZATION_FAILED') }] }]
    expect(offsets!.response.groups[0].topics).toMatchObject(refused)
    expect(records!.response.responses).toMatchObject(refused)
  })

  const deletion = (name: string | null, topicId = zeroUuid) => ({
    api: deleteTopics,
    request: { topics: [{ name, topicId }], timeoutMs: 1000 },
  })
  const creation = (name: string) => ({
    api: createTopics,
    request: { topics: [newTopic(name)], timeoutMs: 1000, validateOnly: false },
  })

  test.each([
    ['viewer', 'contested', 'TOPIC_AUTHORIZATION_FAILED'],
    ['manager', 'managed', 'NONE'],
  ])('%s deletes %s before its creation is committed: %s', async (name, topic, error) => {
    const [created, deleted] = await cluster.dispatchAll([
      creation(topic),
      { ...deletion(topic), principal: user(name) },
    ])
    expect(created!.response.topics).toMatchObject([{ errorCode: 0 }])
    expect(errorName(deleted!.response.responses[0].errorCode)).toBe(error)
    expect(cluster.findTopicId(topic) === undefined).toBe(error === 'NONE')
  })

  const writes = [
    { index: 0, records: batch({ records: ['k=v'] }) },
    { index: 0, records: null },
  ]
  const marker = { producerId: -1n, producerEpoch: 0, transactionResult: true, coordinatorEpoch: 0 }
  test.each<Sent & { why: string }>([
    {
      why: 'a Produce request whose second partition has null records',
      ...{ api: produce, version: 12 },
      request: {
        acks: 1,
        timeoutMs: 1000,
        topicData: [{ name: names.secret, partitionData: writes }],
      },
    },
    {
      why: 'a transaction marker without a producer',
      api: writeTxnMarkers,
      request: {
        markers: [{ ...marker, topics: [{ name: names.secret, partitionIndexes: [0] }] }],
      },
    },
  ])('not even a super user writes anything with $why', async (sent) => {
    const before = await cluster.describeProtectedState()
    await cluster.dispatchAll([sent])
    expect(await cluster.describeProtectedState()).toEqual(before)
  })

  /** An Envelope with a request of this principal. */
  const wrap = (api: AnyApi, request: object, principal: Principal) => ({
    requestData: encodeRequest(api, api.stable, request),
    requestPrincipal: encodePrincipal({ tokenAuthenticated: false, ...principal }),
    clientHostAddress: Uint8Array.of(10, 0, 0, 1),
  })
  const owner: Principal = { type: 'Owner', name: 'ANONYMOUS' }
  const emptyRollback = errorResponse({ response: rollBackMetadata.request } as AnyApi, {}, 0)

  test.each([
    ['a user', user('nobody')],
    ['a super user', user('ANONYMOUS')],
    ['a token whose owner has the type Owner', { ...owner, tokenAuthenticated: true }],
  ])('the TCP controller listener refuses an own API in an Envelope for %s', async (_, client) => {
    const before = await cluster.describeProtectedState()
    const request = wrap(rollBackMetadata, emptyRollback, client)
    const { errorCode } = await ask(cluster.world, 1, envelope, request, { port: quorumPort })
    expect(errorName(errorCode)).toBe('CLUSTER_AUTHORIZATION_FAILED')
    expect(await cluster.describeProtectedState()).toEqual(before)
  })

  test.each([
    ['node', 'NONE'],
    ['viewer', 'CLUSTER_AUTHORIZATION_FAILED'],
  ])('an Envelope from %s in the name of the owner gets %s', async (sender, error) => {
    const { api, request } = creation(`from-${sender}`)
    const call = { api: envelope, request: wrap(api, request, owner), principal: user(sender) }
    const [answered] = await cluster.dispatchAll([{ ...call, listener: 'controller' }])
    expect(errorName(answered!.response.errorCode)).toBe(error)
    expect(cluster.findTopicId(`from-${sender}`) !== undefined).toBe(error === 'NONE')
  })
})
