import { refusedTopic } from '../../groups/refuse.ts'
import { txnOffsetCommit } from '../../protocol/apis/txn-offset-commit.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { handler } from './handler.ts'
import { topicRef } from './requested-topic.ts'
import { verificationError } from './transaction-errors.ts'

/** Brokers add the partition to the transaction from this version on (KIP-890). */
const addsSince = 5
/** The first version with the error COORDINATOR_LOAD_IN_PROGRESS. */
const loadingSince = 2

type Request = RequestOf<typeof txnOffsetCommit>

export default handler(txnOffsetCommit, async (broker, request, { apiVersion }) => {
  const topics = await commit(broker, request, apiVersion)
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partition, error }) => {
        const isUnknown = error === 'COORDINATOR_LOAD_IN_PROGRESS' && apiVersion < loadingSince
        const returned = isUnknown ? 'COORDINATOR_NOT_AVAILABLE' : error
        return { partitionIndex: partition, errorCode: code(returned) }
      }),
    })),
  }
})

async function commit(broker: Broker, request: Request, apiVersion: number) {
  const { groupId, transactionalId, producerId, producerEpoch } = request
  const producer = { producerId, producerEpoch }
  const topics = request.topics.map((topic) => ({
    topic: topicRef(topic, apiVersion, txnOffsetCommit),
    partitions: topic.partitions.map((each) => ({
      partition: each.partitionIndex,
      offset: each.committedOffset,
      leaderEpoch: each.committedLeaderEpoch,
      metadata: each.committedMetadata,
    })),
  }))
  const refuseAll = (error: ErrorName) => topics.map((each) => refusedTopic(each, error))
  if (groupId === '') return refuseAll('INVALID_GROUP_ID')
  const at = { topic: offsetsTopic, partition: broker.groups.partitionOf(groupId) }
  const hosted = broker.replicas.leader(at.topic, at.partition)
  if (typeof hosted === 'string') return refuseAll('NOT_COORDINATOR')
  const adds = apiVersion >= addsSince
  const needsVerification = adds || broker.settings.get('transaction.partition.verification.enable')
  const claim = { transactionalId, ...producer, adds }
  return broker.transactions.verification.verified(claim, at, {
    isOpen: () =>
      !needsVerification || hosted.log.producers.isInTransaction(producerId, producerEpoch),
    async use(error) {
      if (error !== 'NONE') {
        const returned = verificationError(error, { apiVersion, addsSince })
        return refuseAll(returned === 'retry' ? 'COORDINATOR_LOAD_IN_PROGRESS' : returned)
      }
      const outcome = await broker.groups.request(groupId, {
        kind: 'commit',
        apiVersion,
        memberId: request.memberId,
        instanceId: request.groupInstanceId,
        generation: request.generationIdOrMemberEpoch,
        retentionMs: -1n,
        producer,
        topics,
      })
      return outcome.topics
    },
  })
}
