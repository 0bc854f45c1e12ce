/** What a read can't reach at its deadline, and what only looks like that. Time is simulated. */
import { expect, onTestFinished, test } from 'vitest'
import { listOutOfReach } from '../../../../src/cli/tools/console-consumer/reach.ts'
import { Cluster } from '../../../../src/client/cluster.ts'
import { Consumer } from '../../../../src/client/consumer.ts'
import { pause } from '../../../../src/host/clock.ts'
import { apiVersions } from '../../../../src/protocol/apis/api-versions.ts'
import { fetch } from '../../../../src/protocol/apis/fetch.ts'
import { findCoordinator } from '../../../../src/protocol/apis/find-coordinator.ts'
import { metadata } from '../../../../src/protocol/apis/metadata.ts'
import { code } from '../../../../src/protocol/errors.ts'
import { ScriptedCluster } from '../../../client/support/scripted-cluster.ts'
import { pass, play } from '../../../client/support/time.ts'

type Harm = (scripted: ScriptedCluster) => unknown

const partitions = [0, 1].map((partition) => ({ topic: 't', partition }))

/** Broker 2 leads partition 1, and coordinates the group. */
async function begin() {
  const scripted = await ScriptedCluster.start(3)
  scripted.addTopic('t', [1, 2])
  scripted.coordinator = 2
  const cluster = new Cluster({ ...scripted.options(), caller: 'command' })
  onTestFinished(() => cluster.close())
  return { scripted, clock: scripted.clock, consumer: new Consumer(cluster, {}) }
}

const delay =
  (apis: readonly (typeof fetch | typeof metadata | typeof apiVersions)[], ms: number): Harm =>
  ({ brokers, clock }) => {
    for (const api of apis) brokers.get(2)!.edit(api, () => pause(clock, ms))
  }
const kill: Harm = ({ net, brokers }) => {
  net.unreachable.add('b2:9092')
  brokers.get(2)!.dropAll()
}
const failOver: Harm = (scripted) => {
  kill(scripted)
  scripted.clock.schedule(5000, () => scripted.move('t', 1, 3))
}
const restart: Harm = (scripted) => {
  kill(scripted)
  scripted.clock.schedule(9900, () => scripted.net.unreachable.clear())
}
const unreachable = 'partition 1 of t: broker 2 (b2:9092) is unreachable'

// biome-ignore format: one row per line
test.each<[string, Harm, isPolling: boolean, string[]]>([
  ['an idle topic', () => {}, true, []],
  ['a broker that takes 20 seconds for a fetch', delay([fetch], 20_000), true, []],
  ['a failover that has finished', failOver, true, []],
  ['a failover while the output was blocked', failOver, false, []],
  ['a broker that has just come back', restart, true, []],
  ['a dead leader', kill, true, [unreachable]],
  ['a leader that died while the output was blocked', kill, false, [unreachable]],
  ['a silent leader', delay([fetch, metadata, apiVersions], 1e9), true, ["partition 1 of t: broker 2 (b2:9092) doesn't respond"]],
  ['no leader', (scripted) => scripted.move('t', 1, -1), true, ['partition 1 of t: it has no leader']],
])('a read with %s', async (_, harm, isPolling, expected) => {
  const { scripted, clock, consumer } = await begin()
  consumer.assign(partitions)
  await play(clock, consumer.poll(1000))
  harm(scripted)
  await (isPolling ? play(clock, consumer.poll(10_000)) : pass(clock, 10_000))
  const reading = { partitions, groupId: null, timeoutMs: 2000 }
  expect(await play(clock, listOutOfReach(consumer, reading))).toEqual(expected)
})

const takeOffline: Harm = ({ brokers }) => {
  const errorCode = code('COORDINATOR_NOT_AVAILABLE')
  for (const broker of brokers.values()) {
    broker.edit(findCoordinator, ({ coordinators }) => {
      Object.assign(coordinators[0]!, { errorCode })
    })
  }
}

test.each<[string, Harm, string[]]>([
  ['works', () => {}, []],
  ['is slow to connect', delay([apiVersions], 3000), []],
  ['is dead', kill, ['the coordinator of group g: broker 2 (b2:9092) is unreachable']],
  ['is offline', takeOffline, ['the coordinator of group g: the group has none']],
])('a read without an assignment, whose coordinator %s', async (_, harm, expected) => {
  const { scripted, clock, consumer } = await begin()
  harm(scripted)
  const reading = { partitions: [], groupId: 'g', timeoutMs: 2000 }
  expect(await play(clock, listOutOfReach(consumer, reading))).toEqual(expected)
})
