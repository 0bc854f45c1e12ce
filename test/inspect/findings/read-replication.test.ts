import { expect, onTestFinished, test } from 'vitest'
import { Cluster } from '../../../src/client/cluster.ts'
import { listPartitionFindings } from '../../../src/inspect/findings/list-findings.ts'
import { addReplication, readReplication } from '../../../src/inspect/findings/read-replication.ts'
import { describeConfigs } from '../../../src/protocol/apis/describe-configs.ts'
import { listPartitionReassignments } from '../../../src/protocol/apis/list-partition-reassignments.ts'
import { code } from '../../../src/protocol/errors.ts'
import { ScriptedCluster } from '../../client/support/scripted-cluster.ts'
import { pass } from '../../client/support/time.ts'
import { topic } from '../../support/topic-description.ts'

test('a cluster that lacks no replica gets no request', async () => {
  // Any request would throw.
  const cluster = {} as Cluster
  const found = await readReplication(cluster, [topic('t', '1: 1,2 / 1,2')], {
    asksController: true,
  })
  expect(found).toEqual({ partitions: new Map(), minIsrs: new Map(), isLate: false })
})

const move = { partitionIndex: 0, replicas: [1, 2], addingReplicas: [2], removingReplicas: [] }
const listing = (errorCode: number, moves: (typeof move)[]) => () => ({
  ...{ errorCode, errorMessage: null },
  topics: [{ name: 't', partitions: moves }],
})

test.each([
  ['is still running', listing(0, [move]), ['moving'], false],
  ['has ended since the metadata was read', listing(0, []), [], false],
  [
    'may not be listed',
    listing(code('CLUSTER_AUTHORIZATION_FAILED'), []),
    ['under-replicated'],
    false,
  ],
  ['is not listed in time', () => new Promise<never>(() => {}), ['under-replicated'], true],
])('a reassignment that %s', async (_, respond, kinds, isLate) => {
  const scripted = await ScriptedCluster.start(2)
  // By now, all of its replicas are in sync.
  scripted.addTopic('t', [1])
  const errorCode = code('TOPIC_AUTHORIZATION_FAILED')
  for (const broker of scripted.brokers.values()) {
    broker.on(listPartitionReassignments, respond).on(describeConfigs, ({ resources }) => ({
      results: resources.map((at) => ({ ...at, errorCode, errorMessage: null, configs: [] })),
    }))
  }
  const cluster = new Cluster(scripted.options())
  onTestFinished(() => cluster.close())
  const before = topic('t', '1: 1,2 / 1')
  const reading = cluster
    .metadata([])
    .then(() => readReplication(cluster, [before], { asksController: true }))
  await pass(scripted.clock, 20_000)
  const replication = await reading
  const findings = listPartitionFindings([addReplication(before, replication)])
  expect(findings.map(({ kind }) => kind)).toEqual(kinds)
  expect(replication.isLate).toBe(isLate)
})
