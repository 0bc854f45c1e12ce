/** Streams groups (KIP-1071) on a running broker: internal topics, ACLs, rollbacks, restarts. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { describeConfigs, incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { alterGroupOffsets, groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import type { Topology } from '../../../src/groups/streams/topology.ts'
import { LagSampler } from '../../../src/inspect/lag/sampler.ts'
import { diagnose } from '../../../src/inspect/why/diagnose.ts'
import { readFacts } from '../../../src/inspect/why/read-facts.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import { previewReset } from '../../../src/operations/groups/reset.ts'
import { produceMessage } from '../../../src/operations/messages/produce.ts'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { listGroups } from '../../../src/protocol/apis/list-groups.ts'
import { streamsGroupDescribe } from '../../../src/protocol/apis/streams-group-describe.ts'
import { streamsGroupHeartbeat } from '../../../src/protocol/apis/streams-group-heartbeat.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { coordinatorPartition } from '../../../src/protocol/names.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { topology } from '../../groups/streams/topologies.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { connect } from '../../support/one-broker.ts'
import { runChecked } from '../../support/processes.ts'
import { retryUntil, retryUntilSuccess } from '../../support/retry-until.ts'

let kafka: Kafka
let admin: Cluster
let connection: Connection
beforeAll(async () => {
  const config = {
    'group.streams.initial.rebalance.delay.ms': 0,
    'group.streams.assignment.interval.ms': 0,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  }
  kafka = await startKafka({ config })
  admin = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  connection = await connect(kafka.brokers[0]!)
  await kafka.createTopics({ lines: { partitions: 2 } })
  await connection.call(findCoordinator, { coordinatorKeys: ['g'], keyType: 0 })
})
afterAll(async () => {
  connection?.close()
  admin?.close()
  await kafka?.stop()
})

/** Joins again, so the response has all tasks. Epoch -1 leaves. */
const heartbeat = (groupId: string, sent: Topology | null, memberEpoch = 0) =>
  retryUntilSuccess(
    () =>
      connection.call(streamsGroupHeartbeat, {
        groupId,
        memberId: 'm',
        memberEpoch,
        endpointInformationEpoch: 0,
        rebalanceTimeoutMs: 30_000,
        topology: sent,
        activeTasks: [],
        standbyTasks: [],
        warmupTasks: [],
        processId: 'p',
        userEndpoint: { host: 'h', port: 80 },
        shutdownApplication: false,
      }),
    ({ errorCode }) => [errorCode],
  )

const untilReady = (groupId: string, sent: Topology) =>
  retryUntil(
    () => heartbeat(groupId, sent),
    ({ status }) => status!.length === 0,
  )

function counting(changelog: string, more: object = {}): Topology {
  const made = topology({ 0: { reads: ['lines'], changelogs: [changelog] } })
  Object.assign(made.subtopologies[0]!.stateChangelogTopics[0]!, more)
  return made
}

async function tool(name: string, ...args: string[]): Promise<string> {
  const { stdout } = await runChecked(jackdawCommand(name, args, { JACKDAW_HOME: kafka.home })!)
  return stdout.toString()
}

async function described(groupId: string) {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false }
  return (await connection.call(streamsGroupDescribe, request)).groups[0]!
}

test('the broker creates an internal topic with its configurations, and then gives tasks', async () => {
  const sent = counting('g-log', { topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] })
  expect((await heartbeat('g', sent)).status).toEqual([
    { statusCode: 3, statusDetail: 'Internal topics are missing: g-log' },
  ])
  expect(await untilReady('g', sent)).toMatchObject({
    activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }],
    partitionsByUserEndpoint: [{ activePartitions: [{ topic: 'lines', partitions: [0, 1] }] }],
  })
  const resource = { type: 'topic', name: 'g-log' } as const
  const configs = await describeConfigs(admin, [resource], { names: ['cleanup.policy'] })
  expect(orThrow([...configs.values()][0]!)[0]!.value).toBe('compact')
  expect(await described('g')).toMatchObject({
    groupState: 'Stable',
    topology: { subtopologies: [{ stateChangelogTopics: [{ name: 'g-log', partitions: 2 }] }] },
    members: [{ memberId: 'm', processId: 'p', clientId: 'test', clientHost: '/127.0.0.1' }],
  })
})

test('members are told why a topic cannot be created, and the group is listed as not ready', async () => {
  const sent = counting('wide-log', { replicationFactor: 3 })
  const { status } = await retryUntil(
    () => heartbeat('wide', sent),
    ({ status }) => status![0]!.statusDetail.includes(';'),
  )
  expect(status![0]!.statusDetail).toMatch(
    /^Internal topics are missing: wide-log; Creation failed: wide-log \(.*replication factor.*\)\.$/,
  )
  for (const state of ['not_ready', 'NotReady']) {
    const filters = { statesFilter: [state], typesFilter: ['Streams'] }
    expect((await connection.call(listGroups, filters)).groups).toEqual([
      { groupId: 'wide', protocolType: 'streams', groupState: 'NotReady', groupType: 'streams' },
    ])
  }
})

test('a group has its own heartbeat interval', async () => {
  const change = { operation: 'set', name: 'streams.heartbeat.interval.ms', value: '7000' } as const
  await incrementalAlterConfigs(admin, new Map([[{ type: 'group', name: 'slow' }, [change]]]))
  const sent = topology({ 0: { reads: ['lines'] } })
  await retryUntil(
    () => heartbeat('slow', sent),
    ({ heartbeatIntervalMs }) => heartbeatIntervalMs === 7000,
  )
  expect((await heartbeat('usual', sent)).heartbeatIntervalMs).toBe(5000)
})

test('a rollback restores offsets, deletes later groups, and running ones get topics again', async () => {
  const commit = (offset: bigint) =>
    alterGroupOffsets(admin, 'early', [{ topic: 'lines', partition: 0, offset }])
  await untilReady('early', counting('early-log'))
  await heartbeat('early', null, -1)
  await commit(1n)
  await kafka.checkpoint()
  await commit(2n)
  await untilReady('late', counting('late-log'))
  await heartbeat('late', null, -1)
  await untilReady('running', counting('running-log'))
  await kafka.rollback()

  const offsets = await groupOffsets(admin, new Map([['early', null]]))
  expect(orThrow(offsets.get('early')!).map(({ result }) => orThrow(result).offset)).toEqual([1n])
  expect((await described('early')).groupState).toBe('Empty')
  expect(errorName((await described('late')).errorCode)).toBe('GROUP_ID_NOT_FOUND')
  expect((await heartbeat('running', counting('running-log'))).status).toMatchObject([
    { statusDetail: 'Internal topics are missing: running-log' },
  ])
  expect((await untilReady('running', counting('running-log'))).activeTasks).toHaveLength(1)
})

test('the views show a streams group like any other, and say why one is not ready', async () => {
  const sent = topology({ 0: { reads: ['lines'] } })
  const place = { topic: 'lines', partition: 0 }
  await untilReady('viewed', sent)
  await produceMessage(admin, { ...place, key: null, value: Buffer.from('unread') })
  const { groups } = await new LagSampler({ cluster: admin }).sample(['viewed'])
  expect(groups).toMatchObject([{ type: 'streams', state: 'Stable' }])
  expect(groups[0]!.rows.map((row) => [row.partition, row.clientId, row.unread])).toEqual([
    [0, 'test', 1n],
    [1, 'test', 0n],
  ])
  const { refusal } = await previewReset(admin, { group: 'viewed', target: { to: 'latest' } })
  expect(refusal).toBe('Stop its members first: test on 127.0.0.1.')
  await heartbeat('unready', topology({ 0: { reads: ['absent'] } }))
  const { causes } = diagnose(await readFacts(admin, 'unready', { watchMs: 0 }))
  expect(causes[0]!.text).toMatch(/^Group unready has no tasks: a topic in its topology/)
})

test('the history and dump-log show a streams group, and it survives a killed broker', async () => {
  const sent = topology({ 0: { reads: ['lines'] } })
  const { memberEpoch } = await heartbeat('told', sent)
  expect(await tool('consumer-groups', '--history', '--group', 'told')).toMatch(
    /joined[\s\S]*sticky/,
  )
  const folder = `__consumer_offsets-${coordinatorPartition('told', 50)}`
  const file = readdirSync(kafka.home, { recursive: true, encoding: 'utf8' }).find((path) =>
    path.endsWith(join(folder, '00000000000000000000.log')),
  )!
  expect(await tool('dump-log', '--offsets-decoder', '--files', join(kafka.home, file))).toContain(
    '{"type":"23","data":{"groupId":"told"}} payload: {"version":"0","data":{"epoch":0,"subtopologies"',
  )

  await kafka.kill(1)
  await kafka.start(1)
  connection.close()
  connection = await connect(kafka.brokers[0]!)
  expect(await heartbeat('told', null, memberEpoch)).toMatchObject({
    memberEpoch,
    activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }],
  })
})

test('internal topics are created only when the member may create all of them', async () => {
  const allow = (operation: string, ...resource: string[]) =>
    tool('acls', '--add', '--allow-principal', 'User:*', '--operation', operation, ...resource)
  // A resource with an ACL allows nothing else.
  await allow('Describe', '--cluster', '--topic', 'locked')
  const sent = topology({ 0: { reads: ['lines'], changelogs: ['locked', 'open'] } })
  for (const _ of [1, 2]) {
    expect((await heartbeat('acls', sent)).status![0]!.statusDetail).toBe(
      'Internal topics are missing: locked, open; Unauthorized to CREATE on topics locked.',
    )
  }
  await allow('Create', '--topic', 'locked')
  expect((await untilReady('acls', sent)).activeTasks).toHaveLength(1)
})

test('a cluster with streams.version 0 refuses members', async () => {
  await tool('features', 'disable', '--feature', 'streams.version')
  await retryUntil(
    () => described('g'),
    ({ errorCode }) => errorName(errorCode) === 'UNSUPPORTED_VERSION',
  )
  await expect(heartbeat('g', counting('g-log'))).rejects.toThrow('UNSUPPORTED_VERSION')
})
