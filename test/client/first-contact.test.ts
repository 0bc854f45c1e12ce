/**
 * Clusters that do not answer, and missing topics, for clients with a timeout for the first
 * contact.
 */
import { expect, test } from 'vitest'
import { describeCluster } from '../../src/client/admin/cluster.ts'
import { deleteRecords } from '../../src/client/admin/offsets.ts'
import { listTopics } from '../../src/client/admin/topics.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { Producer } from '../../src/client/producer.ts'
import { apiVersions } from '../../src/protocol/apis/api-versions.ts'
import { describeCluster as describeClusterApi } from '../../src/protocol/apis/describe-cluster.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

const patient = { firstContactTimeoutMs: 5000, missingTimeoutMs: 1000 }

test.each(['unreachable', 'silent'] as const)(
  'a client gives up after firstContactTimeoutMs if every broker is %s',
  async (trouble) => {
    const scripted = await ScriptedCluster.start(2)
    for (const id of [1, 2]) scripted.net[trouble].add(`b${id}:9092`)
    const cluster = new Cluster({ ...scripted.options(), ...patient })
    await expect(play(scripted.clock, listTopics(cluster))).rejects.toMatchObject({
      error: 'BROKER_NOT_AVAILABLE',
      message: 'no broker could be reached within 5 s',
    })
    expect(scripted.clock.monotonic()).toBeLessThan(7000)
    cluster.close()
  },
)

test.each(['listTopics', 'producer'] as const)(
  'a client gives up if every broker accepts connections and never answers (%s)',
  async (what) => {
    const scripted = await ScriptedCluster.start(2)
    for (const broker of scripted.brokers.values()) broker.on(apiVersions, () => null)
    const options = { ...scripted.options(), ...patient, requestTimeoutMs: 1500 }
    const cluster = new Cluster(options)
    const call: Promise<unknown> =
      what === 'producer' ? new Producer(cluster).topic('t') : listTopics(cluster)
    await expect(play(scripted.clock, call)).rejects.toMatchObject({
      error: 'BROKER_NOT_AVAILABLE',
      message: 'no broker could be reached within 5 s',
    })
    expect(scripted.clock.monotonic()).toBeLessThan(10_000)
    cluster.close()
  },
)

test('a client gives up if every broker closes the connection at its first request', async () => {
  const scripted = await ScriptedCluster.start(2)
  for (const broker of scripted.brokers.values()) {
    broker.on(metadata, (_, call) => {
      call.drop()
      return null
    })
  }
  const cluster = new Cluster({ ...scripted.options(), ...patient })
  await expect(play(scripted.clock, listTopics(cluster))).rejects.toMatchObject({
    error: 'BROKER_NOT_AVAILABLE',
    message: expect.stringContaining('if the cluster requires TLS or SASL'),
  })
  expect(scripted.clock.monotonic()).toBeLessThan(7000)
  cluster.close()
})

test.each([
  ['after its first answer', true],
  ['before its first answer', false],
])(
  'a client that requests no metadata connects again when a broker restarts %s',
  async (_, answers) => {
    const scripted = await ScriptedCluster.start(1)
    const broker = scripted.brokers.get(1)!
    let isHanging = !answers
    const description = { errorCode: 0, errorMessage: null, clusterId: 'scripted', controllerId: 1 }
    broker.on(describeClusterApi, () =>
      isHanging ? null : { ...description, clusterAuthorizedOperations: 0, brokers: [] },
    )
    const cluster = new Cluster({ ...scripted.options(), ...patient })
    const first = describeCluster(cluster)
    await pass(scripted.clock, 6000)
    isHanging = false
    broker.dropAll()
    for (const description of [first, describeCluster(cluster)]) {
      expect(await play(scripted.clock, description)).toMatchObject({ clusterId: 'scripted' })
    }
    cluster.close()
  },
)

test('a client uses the second broker if the first one never answers', async () => {
  const scripted = await ScriptedCluster.start(2)
  scripted.net.silent.add('b1:9092')
  const cluster = new Cluster({ ...scripted.options(), ...patient })
  expect(await play(scripted.clock, listTopics(cluster))).toEqual([])
  cluster.close()
})

test('a client that has reached a broker before waits for the end of an outage', async () => {
  const scripted = await ScriptedCluster.start(1)
  const cluster = new Cluster({ ...scripted.options(), ...patient })
  await play(scripted.clock, listTopics(cluster))
  scripted.net.unreachable.add('b1:9092')
  scripted.brokers.get(1)!.dropAll()
  const listing = listTopics(cluster)
  await pass(scripted.clock, 10_000)
  scripted.net.unreachable.delete('b1:9092')
  expect(await play(scripted.clock, listing)).toEqual([])
  cluster.close()
})

test('a missing partition is reported after missingTimeoutMs', async () => {
  const scripted = await ScriptedCluster.start(1)
  scripted.addTopic('t', [1, 1])
  const cluster = new Cluster({ ...scripted.options(), ...patient })
  const wanted = [
    { topic: 't', partition: 9, beforeOffset: 1n },
    { topic: 'none', partition: 0, beforeOffset: 1n },
  ]
  const results = await play(scripted.clock, deleteRecords(cluster, wanted))
  expect([...results.values()].map((each) => (each.ok ? null : each.error.message))).toEqual([
    't has no partition 9, only 0 to 1',
    'there is no topic none',
  ])
  expect(scripted.clock.monotonic()).toBeLessThan(3000)
  cluster.close()
})
