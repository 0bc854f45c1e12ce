/**
 * Upgrades of classic groups to consumer groups, and downgrades, while members stay in the group
 * (KIP-848, "Online Migration").
 */
import { expect, describe as suite, test } from 'vitest'
import { apply } from '../../../src/groups/apply.ts'
import type { RecordKind, RecordOf } from '../../../src/groups/records.ts'
import type { CoordinatorConfig } from '../../../src/groups/world.ts'
import { encodeAssignment, encodeSubscription } from '../../../src/protocol/records/member-bytes.ts'
import * as classic from '../classic-requests.ts'
import { defaults, GroupHarness, topicId } from '../harness.ts'
import { ClassicClient } from './classic-client.ts'
import {
  ConsumerClient,
  describe,
  heartbeat,
  heartbeatUntilStable,
  held,
  join,
  joinEvent,
} from './consumer-client.ts'

type Policy = CoordinatorConfig['groupConsumerMigrationPolicy']

const bytes = (version: number) =>
  Buffer.from(encodeSubscription({ topics: ['t'], userData: null, ownedPartitions: [] }, version))

/**
 * A classic group with two members. The first one owns partition 0 of `t`, the second partition 1.
 */
function classicGroup(config: Partial<CoordinatorConfig> = {}) {
  const harness = new GroupHarness(config)
  const { memberIds, generation } = classic.stableGroup(harness, 2, [
    { client: { clientId: 'c1', clientHost: '/127.0.0.2' }, sessionTimeoutMs: 7000 },
    { client: { clientId: 'c2', clientHost: '/127.0.0.3' }, rebalanceTimeoutMs: 9000 },
  ])
  const [a, b] = memberIds.map((memberId) => new ClassicClient(harness, { memberId }))
  for (const [i, member] of [a!, b!].entries()) {
    member.generation = generation
    member.held = { t: [i] }
  }
  harness.records.length = 0
  return { harness, a: a!, b: b!, generation }
}

/** A consumer group with one member of the consumer protocol and `others` classic members. */
function mixedGroup(config: Partial<CoordinatorConfig> = {}, { others = 1 } = {}) {
  const harness = new GroupHarness({ ...config, groupConsumerMigrationPolicy: 'bidirectional' })
  const client = new ConsumerClient(harness, 'm').join()
  const members = Array.from({ length: others }, () => new ClassicClient(harness).join())
  for (let round = 0; round < 4; round++) {
    client.heartbeat()
    for (const each of members) {
      each.sync()
      each.round()
    }
  }
  expect(describe(harness).state).toBe('Stable')
  harness.config = { ...harness.config, ...config }
  harness.records.length = 0
  return { harness, client, members, member: members[0]! }
}

/** The first record of this kind, and of this member if it is given. */
function recordOf<K extends RecordKind>(
  { records }: GroupHarness,
  kind: K,
  memberId?: string,
): RecordOf<K> {
  const found = records.find(
    ({ kind: each, key }) =>
      each === kind && (memberId === undefined || ('memberId' in key && key.memberId === memberId)),
  )
  if (found === undefined) throw new Error(`there is no record ${kind} ${memberId ?? ''}`)
  return found as RecordOf<K>
}

const isConsumer = (harness: GroupHarness) => harness.group.consumer !== null
const inOrder = (held: Record<string, number[]>[]) => held.flatMap(({ t = [] }) => t).sort()

suite('the upgrade to a consumer group', () => {
  test('deletes the classic group, writes its members to the consumer group and adds the new one', () => {
    const { harness, a, b, generation } = classicGroup()
    join(harness, 'm')
    expect(harness.kinds()).toEqual([
      'classicGroup deleted',
      // The two classic members.
      ...['member', 'member', 'groupEpoch'],
      ...['target', 'target', 'targetEpoch'],
      ...['current', 'current'],
      // The new member.
      ...['member', 'groupEpoch', 'target', 'targetEpoch', 'current'],
    ])
    expect(recordOf(harness, 'member', a.memberId)).toMatchObject({
      key: { groupId: 'g', memberId: a.memberId },
      value: {
        instanceId: null,
        rackId: null,
        clientId: 'c1',
        clientHost: '/127.0.0.2',
        subscribedTopicNames: ['t'],
        subscribedTopicRegex: '',
        rebalanceTimeoutMs: 60_000,
        serverAssignor: null,
        classicMemberMetadata: {
          sessionTimeoutMs: 7000,
          supportedProtocols: [{ name: 'range', metadata: Buffer.from(classic.subscription('t')) }],
        },
      },
    })
    expect(recordOf(harness, 'member', b.memberId)).toMatchObject({
      key: { memberId: b.memberId },
      value: { clientId: 'c2', clientHost: '/127.0.0.3', rebalanceTimeoutMs: 9000 },
    })
    expect(recordOf(harness, 'groupEpoch').value).toEqual({ epoch: generation, metadataHash: 0n })
    const share = { topicId: topicId('t'), partitions: [0] }
    expect(recordOf(harness, 'target', a.memberId)).toMatchObject({
      key: { memberId: a.memberId },
      value: { topicPartitions: [share] },
    })
    expect(recordOf(harness, 'targetEpoch').value).toEqual({
      assignmentEpoch: generation,
      assignmentTimestamp: 0n,
    })
    expect(recordOf(harness, 'current', a.memberId)).toMatchObject({
      key: { memberId: a.memberId },
      value: {
        memberEpoch: generation,
        previousMemberEpoch: generation,
        state: 0,
        assignedPartitions: [{ ...share, assignmentEpochs: [generation] }],
        partitionsPendingRevocation: [],
      },
    })
  })

  test('classic members keep their partitions, rejoin, and every partition ends up with one owner', () => {
    const { harness, a, b } = classicGroup()
    // Partition 2 has no owner, so the classic members need not revoke any for the new member.
    const client = new ConsumerClient(harness, 'm').join()
    expect(client.held).toEqual({ t: [2] })
    expect(describe(harness).members.map(({ isClassic }) => isClassic)).toEqual([true, true, false])
    expect([a.heartbeat(), b.heartbeat()]).toEqual([
      'REBALANCE_IN_PROGRESS',
      'REBALANCE_IN_PROGRESS',
    ])
    a.join().sync()
    b.join().sync()
    expect([a.held, b.held]).toEqual([{ t: [0] }, { t: [1] }])
    expect([a.heartbeat(), b.heartbeat()]).toEqual(['NONE', 'NONE'])
    expect(a.generation).toBe(describe(harness).epoch)
    expect(describe(harness).state).toBe('Stable')
  })

  test.each<{ policy: Policy; allowed: boolean }>([
    { policy: 'disabled', allowed: false },
    { policy: 'upgrade', allowed: true },
    { policy: 'downgrade', allowed: false },
    { policy: 'bidirectional', allowed: true },
  ])('group.consumer.migration.policy=$policy allows it: $allowed', ({ policy, allowed }) => {
    const { harness, a } = classicGroup({ groupConsumerMigrationPolicy: policy })
    const { error, message } = join(harness, 'm')
    expect(isConsumer(harness)).toBe(allowed)
    if (allowed) return expect(error).toBe('NONE')
    expect({ error, message }).toEqual({
      error: 'GROUP_ID_NOT_FOUND',
      message:
        'Cannot upgrade classic group g to consumer group because online upgrade is disabled.',
    })
    expect(harness.records).toEqual([])
    expect(a.heartbeat()).toBe('NONE')
  })

  const assigned = (harness: GroupHarness, assignment: Uint8Array): void => {
    const joined = classic.join(harness, { apiVersion: 3 })
    harness.advance(0)
    const { memberId, generation } = joined.outcome
    classic.sync(harness, memberId, generation, { assignments: [{ memberId, assignment }] })
  }

  const userData = Buffer.from('mine')
  const shared = { assignedPartitions: [{ topic: 't', partitions: [0] }] }
  const refusals: {
    why: string
    make: (harness: GroupHarness) => void
    config?: Partial<CoordinatorConfig>
  }[] = [
    {
      why: 'the group does not use the consumer embedded protocol',
      make: (harness: GroupHarness) =>
        void classic.stableGroup(harness, 1, [{ protocolType: 'connect' }]),
    },
    {
      why: 'the group size exceeds the consumer group maximum size',
      make: (harness: GroupHarness) => void classic.stableGroup(harness, 2),
      config: { groupConsumerMaxSize: 1 },
    },
    {
      why: 'the embedded consumer protocol is malformed',
      make: (harness: GroupHarness) =>
        void classic.stableGroup(harness, 1, [
          { protocols: [{ name: 'range', metadata: Buffer.of(0) }] },
        ]),
    },
    {
      why: 'the embedded consumer protocol is malformed',
      make: (harness: GroupHarness): void => assigned(harness, Buffer.of(0)),
    },
    {
      why:
        'an unsupported custom assignor is in use. Please refer to the documentation or switch to a ' +
        'default assignor before re-attempting the upgrade',
      make: (harness: GroupHarness): void =>
        assigned(harness, encodeAssignment({ ...shared, userData })),
    },
  ]
  test.each(refusals)('fails because $why', ({ why, make, config }) => {
    const harness = new GroupHarness(config)
    make(harness)
    harness.records.length = 0
    expect(join(harness, 'm')).toMatchObject({
      error: 'GROUP_ID_NOT_FOUND',
      message: `Cannot upgrade classic group g to consumer group because ${why}.`,
    })
    expect([isConsumer(harness), harness.records]).toEqual([false, []])
  })

  test('an empty assignment counts as no partitions', () => {
    const harness = new GroupHarness()
    assigned(harness, Buffer.alloc(0))
    expect(held(join(harness, 'm'))).toEqual({ t: [1, 2] })
  })

  test('only a joining member upgrades the group', () => {
    const { harness } = classicGroup()
    expect(heartbeat(harness, { memberEpoch: 3 })).toMatchObject({
      error: 'GROUP_ID_NOT_FOUND',
      message: 'Group g is not a consumer group.',
    })
    expect(heartbeat(harness, { memberEpoch: -1 }).error).toBe('GROUP_ID_NOT_FOUND')
    expect(isConsumer(harness)).toBe(false)
  })

  test('a waiting JoinGroup fails, and the member rejoins', () => {
    const { harness, a, b } = classicGroup()
    const waiting = a.sendJoin()
    expect(waiting.isAnswered).toBe(false)
    expect(harness.timers.has('join')).toBe(true)
    join(harness, 'm')
    expect(harness.timers.has('join')).toBe(false)
    expect(waiting.outcome).toMatchObject({ error: 'REBALANCE_IN_PROGRESS', memberId: a.memberId })
    expect([a.join().sync().error, b.heartbeat()]).toEqual(['NONE', 'REBALANCE_IN_PROGRESS'])
  })

  test('a waiting SyncGroup fails, and the member rejoins', () => {
    const { harness, a, b } = classicGroup()
    const [first, second] = [a.sendJoin(), b.sendJoin()]
    const { generation } = first.outcome
    expect(second.outcome.generation).toBe(generation)
    const waiting = classic.sync(harness, b.memberId, generation)
    expect(waiting.isAnswered).toBe(false)
    expect(harness.timers.has('sync')).toBe(true)
    join(harness, 'm')
    expect(harness.timers.has('sync')).toBe(false)
    expect(waiting.outcome.error).toBe('REBALANCE_IN_PROGRESS')
    expect(b.join().sync().error).toBe('NONE')
  })

  test('a pending member is not converted and can join the consumer group', () => {
    const { harness } = classicGroup()
    const newcomer = new ClassicClient(harness)
    newcomer.memberId = newcomer.sendJoin().outcome.memberId
    join(harness, 'm')
    expect(describe(harness).members).toHaveLength(3)
    expect([...harness.timers.keys()]).not.toContain(`session ${newcomer.memberId}`)
    newcomer.join().sync()
    expect(describe(harness).members).toHaveLength(4)
  })

  test('the sessions of classic members restart with their own timeouts', () => {
    const { harness, a, b } = classicGroup()
    harness.advance(3000)
    const client = new ConsumerClient(harness, 'm').join()
    harness.advance(6999)
    client.heartbeat()
    expect(describe(harness).members).toHaveLength(3)
    harness.advance(1)
    expect(describe(harness).members.map(({ memberId }) => memberId)).toEqual([b.memberId, 'm'])
    expect(a.heartbeat()).toBe('UNKNOWN_MEMBER_ID')
  })

  test('an empty classic group is replaced under any policy', () => {
    const { harness, a, b } = classicGroup({ groupConsumerMigrationPolicy: 'disabled' })
    classic.leave(harness, { memberId: a.memberId }, { memberId: b.memberId })
    harness.records.length = 0
    expect(join(harness, 'm').memberEpoch).toBe(2)
    expect(harness.kinds()).toEqual([
      'classicGroup deleted',
      ...['member', 'groupEpoch', 'target', 'targetEpoch', 'current'],
    ])
  })

  test('a partition that a cooperative member must revoke is reassigned only after the revocation', () => {
    const { harness, a, b } = classicGroup()
    const joins = [a.sendJoin(), b.sendJoin()]
    const { generation } = joins[0]!.outcome
    for (const each of [a, b]) each.generation = generation
    // The leader assigns partition 0 to nobody, but the response with its own assignment is lost.
    classic.sync(harness, a.memberId, generation, {
      assignments: [{ memberId: b.memberId, assignment: classic.assignment('t', 1) }],
    })
    const client = new ConsumerClient(harness, 'm').join()
    expect(client.held).toEqual({ t: [2] })
    // As in Kafka, the member is described with the partition until it has revoked it.
    expect(describe(harness).members[0]!.assigned).toMatchObject([
      { topicName: 't', partitions: [0] },
    ])
    expect(a.sync().error).toBe('NONE')
    expect(a.held).toEqual({})
    expect(a.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
    a.join().sync()
    for (let i = 0; i < 4; i++) {
      client.heartbeat()
      a.round()
      b.round()
    }
    expect(describe(harness).state).toBe('Stable')
    expect(inOrder([a.held, b.held, client.held])).toEqual([0, 1, 2])
  })

  test('partitions without an owner are assigned, even if the new member replaces a static one', () => {
    const harness = new GroupHarness()
    classic.stableGroup(harness, 2, [{ instanceId: 'i' }, { instanceId: 'k' }])
    join(harness, 'm', { instanceId: 'i' })
    const targets = describe(harness).members.flatMap(({ target }) => target)
    expect(targets.flatMap(({ partitions }) => partitions).sort()).toEqual([0, 1, 2])
  })

  test('a static member that rejoins with the consumer protocol keeps its partitions', () => {
    const harness = new GroupHarness()
    classic.stableGroup(harness, 2, [{ instanceId: 'i' }, { instanceId: 'k' }])
    const [former] = [...harness.group.classic!.members.keys()]
    const outcome = join(harness, 'm', { instanceId: 'i' })
    expect(held(outcome)!.t).toContain(0)
    expect(
      describe(harness).members.map(({ memberId, instanceId, isClassic }) => [
        memberId,
        instanceId,
        isClassic,
      ]),
    ).toEqual([
      [expect.stringMatching(/^k-/), 'k', true],
      ['m', 'i', false],
    ])
    expect(classic.heartbeat(harness, former!, 1, 'i')).toBe('FENCED_INSTANCE_ID')
  })
})

test('a static classic member can be replaced before it leaves, a static consumer member cannot', () => {
  const harness = new GroupHarness()
  join(harness, 'm')
  new ClassicClient(harness, { instanceId: 'i' }).join()
  expect(join(harness, 'n', { instanceId: 'i' }).error).toBe('NONE')
  // A member of the consumer protocol must leave first.
  expect(join(harness, 'o', { instanceId: 'i' }).error).toBe('UNRELEASED_INSTANCE_ID')
})

suite('the downgrade to a classic group', () => {
  const ways: { how: string; go: (harness: GroupHarness, client: ConsumerClient) => void }[] = [
    { how: 'leaves', go: (_, client) => void client.leave() },
    {
      how: 'is removed by an administrator',
      go: (harness) => void classic.leave(harness, { memberId: 'm' }),
    },
    { how: 'times out', go: (harness) => harness.advance(45_000) },
  ]
  test.each(ways)('starts when the last member of the consumer protocol $how', ({ go }) => {
    const { harness, client, members } = mixedGroup({}, { others: 2 })
    const { epoch, members: before } = describe(harness)
    // The classic members do not time out.
    for (const each of members) harness.timers.delete(`session ${each.memberId}`)
    go(harness, client)
    expect(harness.kinds()).toEqual([
      ...Array(3).fill('current deleted'),
      ...Array(3).fill('target deleted'),
      'targetEpoch deleted',
      ...Array(3).fill('member deleted'),
      ...['partitionMetadata deleted', 'groupEpoch deleted', 'classicGroup'],
    ])
    expect(recordOf(harness, 'classicGroup').value).toEqual({
      protocolType: 'consumer',
      generation: epoch,
      protocol: 'range',
      leader: null,
      currentStateTimestamp: BigInt(harness.now),
      members: members.map(({ memberId }) => ({
        memberId,
        groupInstanceId: null,
        clientId: 'c',
        clientHost: '/127.0.0.1',
        rebalanceTimeout: 60_000,
        sessionTimeout: 10_000,
        subscription: expect.anything(),
        assignment: encodeAssignment({
          assignedPartitions: [{ topic: 't', partitions: targetOf(before, memberId) }],
          userData: null,
        }),
      })),
    })
    expect([harness.group.consumer, harness.group.classic!.state]).toEqual([
      null,
      'PreparingRebalance',
    ])
    expect(members.map((each) => each.heartbeat())).toEqual(Array(2).fill('REBALANCE_IN_PROGRESS'))
    const [first, second] = members.map((each) => each.sendJoin())
    expect(first!.outcome).toMatchObject({ error: 'NONE', generation: epoch + 1 })
    expect(second!.outcome).toMatchObject({ error: 'NONE', leader: members[0]!.memberId })
  })

  const targetOf = (members: ReturnType<typeof describe>['members'], id: string) => [
    ...members.find(({ memberId }) => memberId === id)!.target[0]!.partitions,
  ]

  test('starts when the last member of the consumer protocol does not revoke in time', () => {
    const { harness, client } = mixedGroup()
    new ClassicClient(harness).join().sync()
    heartbeat(harness, { memberId: 'm', memberEpoch: client.epoch })
    for (const timer of harness.timers.keys())
      if (timer !== 'revoke m') harness.timers.delete(timer)
    harness.advance(59_999)
    expect(isConsumer(harness)).toBe(true)
    harness.advance(1)
    expect(harness.group.classic?.members.size).toBe(2)
    expect(harness.history).toContainEqual({
      kind: 'timed-out',
      member: expect.objectContaining({ memberId: 'm' }),
      reason: 'it did not revoke its partitions within its rebalance timeout',
    })
  })

  test('stops all timers except the sessions, which restart', () => {
    const harness = new GroupHarness()
    const client = new ConsumerClient(harness, 'm').join()
    const { memberId } = new ClassicClient(harness).join()
    expect(harness.timers.has(`sync ${memberId}`)).toBe(true)
    harness.advance(5000)
    client.leave()
    expect(harness.timers).toEqual(
      new Map([
        [`session ${memberId}`, harness.now + 10_000],
        ['join', harness.now + 60_000],
      ]),
    )
  })

  test('does not start while another member uses the consumer protocol', () => {
    const { harness, client } = mixedGroup()
    const second = new ConsumerClient(harness, 'n').join()
    client.leave()
    expect(isConsumer(harness)).toBe(true)
    second.leave()
    expect(isConsumer(harness)).toBe(false)
  })

  test('does not start when no members are left', () => {
    const { harness, client, member } = mixedGroup()
    classic.leave(harness, { memberId: member.memberId }, { memberId: client.memberId })
    expect(describe(harness).state).toBe('Empty')
  })

  test.each<{ policy: Policy; allowed: boolean }>([
    { policy: 'disabled', allowed: false },
    { policy: 'upgrade', allowed: false },
    { policy: 'downgrade', allowed: true },
    { policy: 'bidirectional', allowed: true },
  ])('group.consumer.migration.policy=$policy allows it: $allowed', ({ policy, allowed }) => {
    const { harness, client, member } = mixedGroup({ groupConsumerMigrationPolicy: policy })
    client.leave()
    expect(isConsumer(harness)).toBe(!allowed)
    expect(member.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
    if (policy !== 'upgrade') return
    // The group stays a consumer group, and the remaining member gets the free partitions.
    member.join().sync()
    expect(member.held).toEqual({ t: [0, 1, 2] })
  })

  test('does not start if the classic group would exceed group.max.size', () => {
    const { harness, client } = mixedGroup({ groupMaxSize: 1 }, { others: 2 })
    client.leave()
    expect(isConsumer(harness)).toBe(true)
  })

  test.each([
    { version: 0, hex: '0000 00000001 0001 74 00000001 00000000 ffffffff' },
    { version: 1, hex: '0001 00000001 0001 74 00000001 00000000 ffffffff' },
    { version: 3, hex: '0003 00000001 0001 74 00000001 00000000 ffffffff' },
    // A newer client. It also understands the newest version that we know.
    { version: 9, hex: '0003 00000001 0001 74 00000001 00000000 ffffffff' },
  ])('an assignment has the version of the subscription: $version', ({ version, hex }) => {
    const metadata = bytes(Math.min(version, 3))
    metadata.writeInt16BE(version)
    const protocols = [{ name: 'range', metadata }]
    const alone = (groupConsumerMigrationPolicy: Policy) => {
      const harness = new GroupHarness({ groupConsumerMigrationPolicy })
      harness.topic('t', 1)
      const client = new ConsumerClient(harness, 'm').join()
      const member = new ClassicClient(harness).join({ protocols })
      client.leave()
      return { harness, member }
    }
    const { harness, member } = alone('upgrade')
    const { assignment } = member.join({ protocols }).sync()
    expect(Buffer.from(assignment).toString('hex')).toBe(hex.replaceAll(' ', ''))
    expect(isConsumer(harness)).toBe(true)
    // The record of a downgraded group has the same version. Here the assignment is empty.
    const { members } = recordOf(alone('bidirectional').harness, 'classicGroup').value!
    const [head] = hex.split(' ')
    expect(Buffer.from(members[0]!.assignment).toString('hex')).toBe(`${head}00000000ffffffff`)
  })

  test('a member that still waits for a partition must rejoin', () => {
    const harness = new GroupHarness({ groupConsumerMigrationPolicy: 'bidirectional' })
    new ConsumerClient(harness, 'm').join({ instanceId: 'i' })
    const a = new ClassicClient(harness).join()
    a.sync()
    expect(a.held).toEqual({})
    new ClassicClient(harness, { instanceId: 'i' }).sendJoin()
    expect(isConsumer(harness)).toBe(false)
    expect(a.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
  })

  test('keeps the assignment if a static member rejoins with the classic protocol', () => {
    const harness = new GroupHarness()
    const client = new ConsumerClient(harness, 'm').join({ instanceId: 'i' })
    const other = new ClassicClient(harness).join()
    for (let i = 0; i < 4; i++) {
      client.heartbeat()
      other.sync()
      other.round()
    }
    expect(describe(harness).state).toBe('Stable')
    const { epoch } = describe(harness)
    const had = client.held
    client.leave(-2)
    const back = new ClassicClient(harness, { instanceId: 'i' }).join()
    expect(harness.group.classic).toMatchObject({ state: 'Stable', generation: epoch })
    expect(back.generation).toBe(epoch)
    expect(back.sync().error).toBe('NONE')
    expect(back.held).toEqual(had)
    expect([back.heartbeat(), other.heartbeat()]).toEqual(['NONE', 'NONE'])
    expect([...harness.timers.keys()].filter((each) => !each.startsWith('session '))).toEqual([])
  })

  test('makes all members rejoin if the static member has a new subscription', () => {
    const harness = new GroupHarness()
    const client = new ConsumerClient(harness, 'm').join({ instanceId: 'i' })
    const other = new ClassicClient(harness).join()
    for (let i = 0; i < 4; i++) {
      client.heartbeat()
      other.sync()
      other.round()
    }
    client.leave(-2)
    const back = new ClassicClient(harness, { instanceId: 'i', topics: ['t', 'u'] }).join()
    expect(harness.group.classic!.state).toBe('PreparingRebalance')
    expect([back.sync().error, other.heartbeat()]).toEqual([
      'REBALANCE_IN_PROGRESS',
      'REBALANCE_IN_PROGRESS',
    ])
    const joined = [back.sendJoin(), other.sendJoin()].map(({ outcome }) => outcome)
    expect(joined.map(({ error, generation }) => [error, generation])).toEqual(
      Array(2).fill(['NONE', harness.group.classic!.generation]),
    )
  })

  test('works for a static member that is alone in its group', () => {
    const harness = new GroupHarness()
    new ConsumerClient(harness, 'm').join({ instanceId: 'i' }).leave(-2)
    const back = new ClassicClient(harness, { instanceId: 'i' }).join()
    expect(isConsumer(harness)).toBe(false)
    back.sync()
    expect(back.held).toEqual({ t: [0, 1, 2] })
  })

  test('an upgrade and a downgrade keep the committed offsets', () => {
    const { harness, a, b } = classicGroup()
    classic.commit(harness, 4, { memberId: a.memberId, generation: a.generation })
    const client = new ConsumerClient(harness, 'm').join()
    client.leave()
    expect(classic.committed(harness)).toBe(4)
    const [first, second] = [a.sendJoin(), b.sendJoin()]
    expect(second.outcome.generation).toBe(first.outcome.generation)
    expect(harness.history.filter(({ kind }) => kind === 'rebalance-began').slice(-2)).toEqual([
      { kind: 'rebalance-began', reason: 'the group moves to the consumer protocol' },
      { kind: 'rebalance-began', reason: 'the group moves to the classic protocol' },
    ])
  })
})

suite('a classic member in a consumer group', () => {
  test('cannot join if migration is disabled', () => {
    const harness = new GroupHarness({ groupConsumerMigrationPolicy: 'disabled' })
    join(harness, 'm')
    expect(new ClassicClient(harness).sendJoin().outcome).toMatchObject({
      error: 'INCONSISTENT_GROUP_PROTOCOL',
      memberId: '',
    })
  })

  test('gets a member id, the epoch as its generation, and no leader', () => {
    const harness = new GroupHarness()
    join(harness, 'm')
    const asked = new ClassicClient(harness).sendJoin().outcome
    expect(asked).toMatchObject({ error: 'MEMBER_ID_REQUIRED', memberId: 'u1', generation: -1 })
    const joined = new ClassicClient(harness, { memberId: asked.memberId }).sendJoin().outcome
    expect(joined).toEqual({
      error: 'NONE',
      memberId: 'u1',
      generation: 3,
      protocolType: 'consumer',
      protocolName: 'range',
      leader: '',
      skipAssignment: false,
      members: [],
    })
  })

  test('JoinGroup fails if the group is full, the protocols do not match or the instance is unknown', () => {
    const { harness } = mixedGroup({ groupConsumerMaxSize: 2 })
    const refused = (given: Parameters<ClassicClient['sendJoin']>[0]) =>
      new ClassicClient(harness, { memberId: 'x' }).sendJoin(given).outcome
    expect(refused({}).error).toBe('GROUP_MAX_SIZE_REACHED')
    harness.config = { ...harness.config, groupConsumerMaxSize: 9 }
    const inconsistent = { error: 'INCONSISTENT_GROUP_PROTOCOL', memberId: '' }
    expect(refused({ protocolType: 'connect' })).toMatchObject(inconsistent)
    // The other classic member only supports range.
    expect(refused({ protocols: [{ name: 'roundrobin', metadata: bytes(3) }] })).toMatchObject(
      inconsistent,
    )
    const malformed = [{ name: 'range', metadata: Buffer.of(0) }]
    expect(refused({ protocols: malformed })).toMatchObject(inconsistent)
    expect(refused({ instanceId: 'nobody' }).error).toBe('UNKNOWN_MEMBER_ID')
  })

  const syncs: {
    error: string
    given: Parameters<ClassicClient['sync']>[0]
    who?: string
    at?: number
  }[] = [
    { error: 'NONE', given: {} },
    { error: 'NONE', given: { protocolType: 'consumer', protocolName: 'range' } },
    { error: 'INCONSISTENT_GROUP_PROTOCOL', given: { protocolType: 'connect' } },
    { error: 'INCONSISTENT_GROUP_PROTOCOL', given: { protocolName: 'roundrobin' } },
    { error: 'ILLEGAL_GENERATION', given: {}, at: 1 },
    { error: 'ILLEGAL_GENERATION', given: {}, at: 9 },
    { error: 'UNKNOWN_MEMBER_ID', given: {}, who: 'nobody' },
    { error: 'UNKNOWN_MEMBER_ID', given: {}, who: 'm' },
    { error: 'UNKNOWN_MEMBER_ID', given: { instanceId: 'nobody' } },
  ]
  test.each(syncs)('SyncGroup: $error for $given, $who, $at', ({ error, given, who, at }) => {
    const { harness, member } = mixedGroup()
    const { memberId, generation } = member
    const outcome = classic.sync(harness, who ?? memberId, at ?? generation, given).outcome
    expect(outcome.error).toBe(error)
    if (error !== 'NONE') return
    // The response repeats the protocol of the request.
    const { protocolType = null, protocolName = null } = given ?? {}
    expect(outcome).toMatchObject({ protocolType, protocolName })
  })

  test('Heartbeat fails for a wrong generation, member or instance', () => {
    const { harness, member } = mixedGroup()
    const beat = (memberId: string, generation: number, instanceId: string | null = null) =>
      classic.heartbeat(harness, memberId, generation, instanceId)
    const { memberId, generation } = member
    expect(beat(memberId, generation)).toBe('NONE')
    expect(beat(memberId, generation - 1)).toBe('ILLEGAL_GENERATION')
    expect(beat('nobody', generation)).toBe('UNKNOWN_MEMBER_ID')
    expect(beat('m', generation)).toBe('UNKNOWN_MEMBER_ID')
    expect(beat(memberId, generation, 'nobody')).toBe('UNKNOWN_MEMBER_ID')
  })

  test('LeaveGroup removes members of both protocols and raises the epoch once', () => {
    const { harness, member, members } = mixedGroup({}, { others: 2 })
    const { epoch } = describe(harness)
    new ConsumerClient(harness, 'n').join({ instanceId: 'i' })
    const left = classic.leave(
      harness,
      { memberId: member.memberId, reason: 'enough' },
      { memberId: member.memberId },
      { memberId: 'nobody' },
      { memberId: 'm', instanceId: 'i' },
      { instanceId: 'nobody' },
      { instanceId: 'i' },
      {},
    )
    expect(left.members.map(({ error }) => error)).toEqual([
      ...['NONE', 'NONE', 'UNKNOWN_MEMBER_ID', 'FENCED_INSTANCE_ID', 'UNKNOWN_MEMBER_ID', 'NONE'],
      'UNKNOWN_MEMBER_ID',
    ])
    const deleted = harness.kinds().filter((kind) => kind === 'member deleted')
    expect(deleted).toHaveLength(2)
    const described = describe(harness)
    expect(described.members.map(({ memberId }) => memberId)).toEqual(['m', members[1]!.memberId])
    expect(described.epoch).toBe(epoch + 2)
    expect(harness.history.at(-1)).toMatchObject({ kind: 'left', reason: 'enough' })
    harness.records.length = 0
    classic.leave(harness, { memberId: 'nobody' })
    expect(harness.records).toEqual([])
  })

  test('SyncGroup fails if there is a newer assignment, until the member rejoins', () => {
    const harness = new GroupHarness()
    join(harness, 'm')
    const member = new ClassicClient(harness).join()
    join(harness, 'n')
    expect(member.sync().error).toBe('REBALANCE_IN_PROGRESS')
    expect(member.join().sync().error).toBe('NONE')
  })

  test('revokes partitions by rejoining, and gets partitions that others have revoked', () => {
    const harness = new GroupHarness()
    const member = new ClassicClient(harness)
    const client = new ConsumerClient(harness, 'm').join()
    member.join().sync()
    expect([client.held, member.held]).toEqual([{ t: [0, 1, 2] }, {}])
    // The consumer member has not revoked any partitions, so there is no reason to rejoin.
    expect(member.heartbeat()).toBe('NONE')
    client.heartbeat().heartbeat()
    const freed = [0, 1, 2].filter((each) => !client.held.t!.includes(each))
    expect(freed.length).toBeGreaterThan(0)
    member.round()
    expect(member.held).toEqual({ t: freed })
    expect(member.heartbeat()).toBe('NONE')
    // A third member joins, and this one must revoke partitions for it.
    harness.topic('t', 6)
    for (let i = 0; i < 3; i++) {
      client.heartbeat()
      member.round()
    }
    const before = member.held.t!
    join(harness, 'n')
    expect(member.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
    member.join()
    expect(member.sync().error).toBe('NONE')
    expect(member.held.t!.length).toBeLessThan(before.length)
    expect(member.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
    member.join().sync()
    expect(member.heartbeat()).toBe('NONE')
  })

  test.each([
    { timer: 'sync', how: 'it did not ask for its assignment in time', after: 9000 },
    { timer: 'join', how: 'it did not rejoin within its rebalance timeout', after: 9000 },
    { timer: 'session', how: 'no heartbeat within its session timeout', after: 8000 },
  ])('is removed on a timeout: $how', ({ timer, how, after }) => {
    const harness = new GroupHarness()
    const client = new ConsumerClient(harness, 'm').join()
    const sessionTimeoutMs = timer === 'session' ? after : 30_000
    const member = new ClassicClient(harness).join({ rebalanceTimeoutMs: 9000, sessionTimeoutMs })
    if (timer !== 'sync') member.sync()
    if (timer === 'join') {
      join(harness, 'n')
      // Another heartbeat does not extend the time to rejoin.
      expect(member.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
      harness.advance(after - 1000)
      member.heartbeat()
      harness.advance(999)
    } else {
      harness.advance(after - 1)
    }
    expect(describe(harness).members.map(({ memberId }) => memberId)).toContain(member.memberId)
    harness.advance(1)
    expect(describe(harness).members.map(({ memberId }) => memberId)).not.toContain(member.memberId)
    expect(harness.history).toContainEqual({
      kind: 'timed-out',
      member: expect.objectContaining({ memberId: member.memberId }),
      reason: how,
    })
    client.heartbeat()
  })

  test('restarts its session with every request', () => {
    const harness = new GroupHarness()
    join(harness, 'm')
    const member = new ClassicClient(harness).join()
    const endsAt = () => harness.timers.get(`session ${member.memberId}`)! - harness.now
    expect(endsAt()).toBe(10_000)
    harness.advance(4000)
    member.sync()
    expect(endsAt()).toBe(10_000)
    harness.advance(5000)
    member.heartbeat()
    expect(endsAt()).toBe(10_000)
  })

  test('must revoke an unsubscribed topic before there is a new assignment', () => {
    const { harness, member } = mixedGroup()
    const consumer = () => ({ ...defaults.consumer('g'), assignmentIntervalMs: 10_000 })
    harness.config = { ...harness.config, consumer }
    const target = {
      assignmentEpoch: describe(harness).targetEpoch,
      assignmentTimestamp: BigInt(harness.now),
    }
    harness.records.length = 0
    apply(harness.group, { kind: 'targetEpoch', key: { groupId: 'g' }, value: target })
    member.topics = ['u']
    member.join()
    expect(member.sync().error).toBe('NONE')
    expect(member.held).toEqual({})
    expect(member.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
    member.join().sync()
    expect(member.heartbeat()).toBe('NONE')
  })

  test('stops the join and sync timers when it rejoins in time', () => {
    const harness = new GroupHarness()
    join(harness, 'm')
    const timeouts = { rebalanceTimeoutMs: 9000, sessionTimeoutMs: 30_000 }
    const member = new ClassicClient(harness).join(timeouts)
    member.sync()
    join(harness, 'n')
    expect(member.heartbeat()).toBe('REBALANCE_IN_PROGRESS')
    member.join(timeouts).sync()
    harness.advance(29_999)
    expect(describe(harness).members).toHaveLength(3)
  })
})

suite('a replay of the records gives the same group', () => {
  test('after an upgrade, at once and when all members have rejoined', () => {
    const { harness, a, b } = classicGroup()
    const client = new ConsumerClient(harness, 'm').join(joinEvent())
    const same = () => {
      const known = describe(harness)
      const { seenTopicsVersion: _, seenNamesVersion: _a, ...live } = harness.group.consumer!
      const {
        seenTopicsVersion: __,
        seenNamesVersion: _b,
        ...replayed
      } = harness.replayed().consumer!
      expect(replayed).toEqual(live)
      return known
    }
    same()
    a.round()
    b.round()
    heartbeatUntilStable(harness, client)
    expect(same().state).toBe('Stable')
    harness.failover()
    expect([a.heartbeat(), b.heartbeat()]).toEqual(['NONE', 'NONE'])
    expect(inOrder([a.held, b.held, client.held])).toEqual([0, 1, 2])
  })

  test('after a downgrade', () => {
    const { harness, client, members } = mixedGroup({}, { others: 2 })
    client.leave()
    const { consumer, classic: replayed } = harness.replayed()
    expect(consumer).toBeNull()
    const { generation, protocolName, subscribedTopics } = harness.group.classic!
    expect(replayed).toMatchObject({ generation, leader: null, protocolName, subscribedTopics })
    expect([...replayed!.members.values()]).toEqual(
      [...harness.group.classic!.members.values()].map((each) => ({
        ...each,
        assignment: new Uint8Array(each.assignment),
      })),
    )
    // A new coordinator also makes them rejoin. Otherwise the partitions of the member that left
    // would have no owner.
    harness.failover()
    expect(members.map((each) => each.heartbeat())).toEqual([
      'REBALANCE_IN_PROGRESS',
      'REBALANCE_IN_PROGRESS',
    ])
    const asked = members.map((each) => each.sendJoin())
    const joined = { error: 'NONE', generation: generation + 1, leader: members[0]!.memberId }
    expect(asked.map(({ outcome }) => outcome)).toMatchObject([joined, joined])
  })

  test('with the offsets from before an upgrade or a downgrade', () => {
    const { harness: up, a } = classicGroup()
    classic.commit(up, 4, { memberId: a.memberId, generation: a.generation })
    join(up, 'm')
    up.failover()
    expect({ isConsumer: isConsumer(up), offset: classic.committed(up) }).toEqual({
      isConsumer: true,
      offset: 4,
    })
    const { harness: down, client } = mixedGroup()
    classic.commit(down, 5, { memberId: client.memberId, generation: client.epoch })
    client.leave()
    down.failover()
    expect({ isConsumer: isConsumer(down), offset: classic.committed(down) }).toEqual({
      isConsumer: false,
      offset: 5,
    })
  })

  test('a deleted group with offsets becomes a simple group, and one without offsets disappears', () => {
    const { harness, a } = classicGroup()
    classic.commit(harness, 4, { memberId: a.memberId, generation: a.generation })
    harness.records.push({ kind: 'classicGroup', key: { group: 'g' }, value: null })
    harness.failover()
    expect({
      offset: classic.committed(harness),
      members: harness.group.classic?.members.size,
    }).toEqual({
      offset: 4,
      members: 0,
    })
    harness.records.push({ ...recordOf(harness, 'offset'), value: null })
    harness.records.push({ kind: 'classicGroup', key: { group: 'g' }, value: null })
    expect(harness.replayed()).toMatchObject({ classic: null, consumer: null })
  })
})

test("a group is upgraded while a new member doesn't support its last assignor", () => {
  const harness = new GroupHarness()
  const protocols = ['range', 'roundrobin'].map((name) => ({ name, metadata: bytes(0) }))
  classic.stableGroup(harness, 1, [{ protocols }])
  classic.join(harness, { apiVersion: 3, protocols: protocols.slice(1) })
  expect(join(harness, 'new').error).toBe('NONE')
  expect(describe(harness).members.map(({ topicNames }) => topicNames)).toEqual([
    ['t'],
    ['t'],
    ['t'],
  ])
})
