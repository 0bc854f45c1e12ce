import { expect, test } from 'vitest'
import { createTopics } from '../../src/client/admin/topics.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { apis } from '../../src/protocol/apis/index.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { isReadRequest } from '../../src/wire/read-requests.ts'
import { ScriptedCluster } from '../client/support/scripted-cluster.ts'
import { play } from '../client/support/time.ts'
import { readApiKeys } from '../support/recording-proxy.ts'

test("exactly these of Kafka's APIs count as reads", () => {
  const request = { allowAutoTopicCreation: false }
  const reads = apis.filter((api) => isReadRequest(api, api.stable, request)).map(({ key }) => key)
  expect(reads.filter((key) => key < 1000).sort()).toEqual([...readApiKeys].sort())
})

test.each([
  ['it opts out of creating topics', 4, { allowAutoTopicCreation: false }, true],
  ['it allows creating topics', 12, { allowAutoTopicCreation: true }, false],
  ['creating topics is the default', 12, {}, false],
  ["its version can't opt out", 3, { allowAutoTopicCreation: false }, false],
])('Metadata when %s', (_, version, request, isRead) => {
  expect(isReadRequest(metadata, version, request)).toBe(isRead)
})

test('a read-only client refuses a write, and can still read afterwards', async () => {
  const scripted = await ScriptedCluster.start(1)
  scripted.addTopic('t', [1])
  const cluster = new Cluster({ ...scripted.options(), isReadOnly: true })
  const created = await play(scripted.clock, createTopics(cluster, [{ name: 'new' }]))
  expect(created.get('new')).toMatchObject({
    error: { message: 'CreateTopics was not sent: the client is read-only' },
  })
  expect((await play(scripted.clock, cluster.metadata(['t']))).topics).toHaveLength(1)
  cluster.close()
})
