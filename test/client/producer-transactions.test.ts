/** A transactional producer whose batches are refused. */
import { expect, test } from 'vitest'
import type { DeliveryFailure } from '../../src/client/producer/settings.ts'
import { Producer } from '../../src/client/producer.ts'
import { apiVersions } from '../../src/protocol/apis/api-versions.ts'
import type { ErrorName } from '../../src/protocol/errors.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { play } from './support/time.ts'

/** A cluster with `transaction.version` 2, which the producer needs. */
async function begin() {
  const cluster = await ScriptedCluster.start(1)
  cluster.addTopic('t', [1])
  const broker = cluster.brokers.get(1)!
  const answer = broker.scriptOf(apiVersions)!
  broker.on(apiVersions, async (request, call) => ({
    ...((await answer(request, call)) as { errorCode: number; apiKeys: never[] }),
    finalizedFeatures: [{ name: 'transaction.version', maxVersionLevel: 2, minVersionLevel: 2 }],
  }))
  const failures: DeliveryFailure[] = []
  const producer = new Producer(cluster.options(), {
    lingerMs: 0,
    transactionalId: 'one',
    onFailure: (each) => failures.push(each),
  })
  return { cluster, producer, failures }
}

test.each<ErrorName>([
  'INVALID_PRODUCER_EPOCH',
  'PRODUCER_FENCED',
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
])('a transactional producer fails a batch without a retry after %s', async (error) => {
  const { cluster, producer, failures } = await begin()
  const topic = await play(cluster.clock, producer.topic('t'))
  cluster.produceFault = () => ({ kind: 'error', error })
  const begun = cluster.clock.monotonic()
  topic.append(1, null, Buffer.from('value'))
  await play(cluster.clock, producer.flush())
  expect(cluster.clock.monotonic() - begun).toBeLessThan(1000)
  expect(failures.map((each) => each.error.error)).toEqual([error])
  producer.cluster.close()
})

test('a transactional producer names the transaction.version that it needs', async () => {
  const cluster = await ScriptedCluster.start(1)
  const producer = new Producer(cluster.options(), { transactionalId: 'one' })
  await expect(play(cluster.clock, producer.initTransactions())).rejects.toThrow(
    'require transaction.version=2; the cluster has 0',
  )
  expect(cluster.brokers.get(1)!.requests).not.toContain('InitProducerId')
  expect(() => new Producer(producer.cluster, { transactionalId: 'one', acks: 1 })).toThrow(
    'Cannot set a transactional.id without also enabling idempotence.',
  )
  producer.cluster.close()
})
