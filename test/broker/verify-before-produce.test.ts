/** During the verification of a transaction, the topic may be deleted and created again. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import type { Broker } from '../../src/broker/broker.ts'
import type { Call } from '../../src/broker/handlers/handler.ts'
import produce from '../../src/broker/handlers/produce.ts'
import { HostedReplica } from '../../src/broker/replication/hosted-replica.ts'
import { Verification } from '../../src/broker/transactions/verification.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { type ErrorName, errorName } from '../../src/protocol/errors.ts'
import { topicId as newId } from '../groups/harness.ts'
import { batch, defaults, topicId, world } from '../log/support.ts'

test.each([
  { apiVersion: 13, error: 'UNKNOWN_TOPIC_ID', appended: 0, what: 'by id, are refused' },
  { apiVersion: 12, error: 'NONE', appended: 1, what: 'by name, go to the new topic' },
])(
  'records for a topic that is recreated during the verification, $what',
  async ({ apiVersion, error, appended }) => {
    const { logs, clock } = await world()
    const image = emptyImage()
    const create = (id: string) => {
      const topic = { name: 't', id, partitions: [{ leader: 1 } as never] }
      image.topicsByName.set('t', topic)
      image.topicsById.set(id, topic)
      return new HostedReplica(1, logs.create('t', 0, id, defaults))
    }
    let hosted = create(topicId)
    let appends = 0
    const replicas = {
      get: () => hosted,
      leader: () => hosted,
      append: () => {
        appends++
        return { ok: true, appended: { baseOffset: 0n, appendTime: -1n, logStartOffset: 0n } }
      },
      acknowledged: () => 'NONE',
      firstBatches: { note() {} },
    }
    const answer = deferred<ErrorName>()
    const verification = new Verification({
      clock,
      verify: () => answer.promise,
      retryBackoffMs: () => 20,
      retryBackoffMaxMs: () => 100,
    })
    const leaderCatchUp = { append: (_: unknown, append: () => unknown) => append() }
    const transactions = { verification }
    const timeline = { recordProduce() {} }
    const parts = { image, clock, replicas, leaderCatchUp, transactions, timeline }
    const broker = parts as unknown as Broker
    const producer = { producerId: 7n, producerEpoch: 0, baseSequence: 0, transactional: true }
    const partitionData = [{ index: 0, records: batch({ records: ['a=1'], ...producer }) }]
    const topicData = [{ name: 't', topicId, partitionData }]
    const request = { transactionalId: 'tx', acks: -1, timeoutMs: 1000, topicData }
    const produced = produce.handle(broker, request, { apiVersion } as Call)
    image.topicsById.delete(topicId)
    logs.delete('t', 0)
    hosted = create(newId('another'))
    answer.resolve('NONE')
    const { responses } = await produced
    expect(errorName(responses[0].partitionResponses[0].errorCode)).toBe(error)
    expect(appends).toBe(appended)
  },
)
