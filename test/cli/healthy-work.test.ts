/** A command's safety checks need no permission, API, leader or wait that its work doesn't. */
import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { parseBootstrap } from '../../src/client/bootstrap.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { type CoordinatorKind, coordinatorOf } from '../../src/client/coordinators.ts'
import { NotYet } from '../../src/client/unavailable.ts'
import { previewGroup, removeGroup } from '../../src/operations/groups/removal.ts'
import { previewRecords } from '../../src/operations/removal.ts'
import { endTxn } from '../../src/protocol/apis/end-txn.ts'
import { initProducerId } from '../../src/protocol/apis/init-producer-id.ts'
import { offsetForLeaderEpoch } from '../../src/protocol/apis/offset-for-leader-epoch.ts'
import { streamsGroupHeartbeat } from '../../src/protocol/apis/streams-group-heartbeat.ts'
import { txnOffsetCommit } from '../../src/protocol/apis/txn-offset-commit.ts'
import type { AnyApi, SentRequestOf } from '../../src/protocol/schema.ts'
import { topology } from '../groups/streams/topologies.ts'
import { Shell } from './simulated/shell.ts'
import { Stage } from './simulated/stage.ts'

/** Repeats the request until its coordinator has loaded. */
const ask = <A extends AnyApi>(
  cluster: Cluster,
  kind: CoordinatorKind,
  key: string,
  api: A,
  request: SentRequestOf<A>,
  options = {},
) =>
  cluster.retrying({ callName: api.name, retriable: ['coordinatorChange'] }, async () => {
    const { id } = await coordinatorOf(cluster, kind, key)
    const answer = await (await cluster.broker(id)).call(api, request, options)
    const text = inspect(answer, { depth: null })
    if (/errorCode: [^0]/.test(text)) throw new NotYet(text)
    return answer
  })

/** Leaves offset 1 of the topic's partition 0 pending for group g. Returns what commits it. */
async function openTransaction(stage: Stage, topic: string) {
  const transactionalId = 'job'
  const identity = await stage.call(async (cluster) => {
    const request = { transactionalId, transactionTimeoutMs: 600_000 }
    const { producerId, producerEpoch } = await ask(
      cluster,
      'transaction',
      transactionalId,
      initProducerId,
      request,
    )
    const own = { transactionalId, producerId, producerEpoch }
    const topics = [
      {
        name: topic,
        partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }],
      },
    ]
    await ask(
      cluster,
      'group',
      'g',
      txnOffsetCommit,
      { ...own, groupId: 'g', memberId: '', topics },
      { version: 5 },
    )
    return own
  })
  return () =>
    stage.call((cluster) =>
      ask(cluster, 'transaction', transactionalId, endTxn, { ...identity, committed: true }),
    )
}

async function consumeDuringTransaction(pendingTopic: string) {
  const stage = await Stage.start()
  const shell = new Shell(stage.sim)
  await stage.sh(
    'jackdaw topics create a b -p 1; jackdaw produce b first; jackdaw produce b second',
  )
  await stage.commit('g', pendingTopic, 0)
  const commit = await openTransaction(stage, pendingTopic)
  await shell.run('jackdaw consume b -g g --timeout-ms 6000 -q -f %s, | grep , &; sleep 3s')
  await stage.sh('jackdaw produce b third')
  await commit()
  return shell.run('wait')
}

test("consume -g reads new records while its group's offsets for another topic are pending", async () => {
  expect(await consumeDuringTransaction('a')).toEqual(['third,'])
})

test('consume -g waits for the pending offset of its own partition', async () => {
  expect(await consumeDuringTransaction('b')).toEqual(['second,third,'])
})

test('consume -g reads all of a partition without a commit in a topic with commits', async () => {
  const stage = await Stage.start()
  await stage.sh('jackdaw topics create t -p 2; jackdaw produce t old --partition 1')
  await stage.commit('g', 't', 0)
  expect(await new Shell(stage.sim).run('jackdaw consume t -g g -e -q -f %s')).toEqual(['old'])
})

/** The anonymous user may delete the groups app and other, but not describe app's topic. */
async function openWithStreamsGroup() {
  const stage = await Stage.start('TCP', {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  })
  await stage.sh('jackdaw topics create secret open -p 1')
  await stage.call(async (cluster) => {
    const member = {
      groupId: 'app',
      memberId: 'm',
      endpointInformationEpoch: 0,
      shutdownApplication: false,
    }
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
    const join = {
      ...tasks,
      memberEpoch: 0,
      rebalanceTimeoutMs: 1000,
      processId: 'p',
      topology: topology({ 0: { reads: ['secret'] } }),
    }
    await ask(cluster, 'group', 'app', streamsGroupHeartbeat, { ...member, ...join })
    await ask(cluster, 'group', 'app', streamsGroupHeartbeat, { ...member, memberEpoch: -1 })
  })
  await stage.commit('app', 'secret', 0)
  await stage.commit('other', 'open', 0)
  await stage.sh('jackdaw acls --add --allow-principal User:owner --operation All --topic secret')
  const listGroups = () => new Shell(stage.sim).run('jackdaw groups | grep ^app|^other | wc')
  expect(await listGroups()).toEqual(['2'])
  return { stage, listGroups }
}

test("groups delete needs no permission on a Streams group's topics", async () => {
  const { stage, listGroups } = await openWithStreamsGroup()
  await stage.sh(`jackdaw groups delete app other -b ${stage.sim.bootstrap}`)
  expect(await listGroups()).toEqual(['0'])
})

test("top and the web UI need no permission on a Streams group's topics to delete it", async () => {
  const { stage, listGroups } = await openWithStreamsGroup()
  await stage.call(async (cluster) => removeGroup(cluster, await previewGroup(cluster, 'app')))
  expect(await listGroups()).toEqual(['1'])
})

const deleteRecords = 'type 30s y\\n forever | tty jackdaw delete-records --topic t'
const readAll = 'jackdaw consume t --to end -q -f %s'

test('delete-records does without OffsetForLeaderEpoch after a restart at its prompt', async () => {
  const stage = await Stage.start()
  const shell = new Shell(stage.sim)
  await stage.sh('jackdaw topics --create --topic t --replica-assignment 3; jackdaw produce t old')
  await shell.run(`${deleteRecords} | tail 1 &; sleep 1s; broker stop 3; broker start 3; sleep 5s`)
  stage.hiddenKeys.add(offsetForLeaderEpoch.key)
  expect(await shell.run('wait')).toEqual([
    'Deleted the records before these offsets in 1 partition.',
  ])
  expect(await shell.run(readAll)).toEqual([])
})

test.for([
  ['stays away', 'wait; broker start 3'],
  ['returns at the prompt', 'sleep 10s; broker start 3; wait'],
])(
  'delete-records empties the other partitions, and fails for one whose leader %s',
  async ([, steps]) => {
    const stage = await Stage.start()
    const shell = new Shell(stage.sim)
    await stage.sh(`jackdaw topics --create --topic t --replica-assignment 3,1;
    jackdaw produce t kept --partition 0; jackdaw produce t gone --partition 1; broker stop 3; sleep 1s`)
    const output = await shell.run(`${deleteRecords} | tail 3 &; ${steps}; sleep 5s`)
    expect(output).toEqual([
      expect.stringMatching(/ 0 +- +partition 0 of t has no leader/),
      expect.stringMatching(/ 1 +1$/),
      'Deleted the records before these offsets in 1 partition, and failed in 1. [1]',
    ])
    expect(await shell.run(readAll)).toEqual(['kept'])
  },
)

test("the preview of a deletion of records doesn't wait for held configs", async () => {
  const stage = await Stage.start()
  await stage.sh('jackdaw produce t a; jackdaw produce t b; fault DescribeConfigs hold')
  const bootstrap = parseBootstrap(stage.sim.bootstrap)
  const beganAt = stage.now
  const preview = await stage.call(() =>
    previewRecords(new Cluster({ bootstrap, caller: 'command' }), {
      topic: 't',
      topicId: undefined,
      olderThan: null,
    }),
  )
  // The clock is simulated.
  expect([preview.records, stage.now - beganAt < 5000]).toEqual([2n, true])
})
