/** Who may use transactional ids and producer ids. */
import { clusterResource } from '../../protocol/acls.ts'
import { addPartitionsToTxn } from '../../protocol/apis/add-partitions-to-txn.ts'
import type { describeTransactions } from '../../protocol/apis/describe-transactions.ts'
import type { initProducerId } from '../../protocol/apis/init-producer-id.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { isInternalTopic } from '../../protocol/names.ts'
import type { SentResponseOf } from '../../protocol/schema.ts'
import { listResults } from '../handlers/add-partitions-to-txn.ts'
import { type Asked, atTop, needsCluster, type Verdict } from './rule.ts'

/**
 * WRITE on the transactional id. Without one, IDEMPOTENT_WRITE on the cluster or WRITE on any
 * topic.
 */
export function mayInitProducerId(
  asked: Asked<typeof initProducerId>,
): Verdict<typeof initProducerId> {
  const { access, request } = asked
  const { transactionalId, enable2Pc } = request
  const refused = (error: ErrorName) => ({
    refused: { errorCode: code(error), producerId: -1n, producerEpoch: -1 },
  })
  if (transactionalId !== null) {
    const isAllowed =
      access.allows('WRITE', 'TRANSACTIONAL_ID', transactionalId) &&
      (!enable2Pc || access.allows('TWO_PHASE_COMMIT', 'TRANSACTIONAL_ID', transactionalId))
    return isAllowed ? null : refused('TRANSACTIONAL_ID_AUTHORIZATION_FAILED')
  }
  const isAllowed =
    access.allows('IDEMPOTENT_WRITE', 'CLUSTER', clusterResource, { quiet: true }) ||
    access.allowsWithAny('WRITE', 'TOPIC')
  return isAllowed ? null : refused('CLUSTER_AUTHORIZATION_FAILED')
}

const brokersSince = 4

/**
 * Clients need WRITE on the transactional id and on each topic. One refused topic fails the whole
 * request. Brokers use newer versions.
 */
export function mayAddPartitions(
  asked: Asked<typeof addPartitionsToTxn>,
): Verdict<typeof addPartitionsToTxn> {
  const { access, request, apiVersion, image } = asked
  if (apiVersion >= brokersSince) {
    return needsCluster<typeof addPartitionsToTxn>(
      'CLUSTER_ACTION',
      atTop(addPartitionsToTxn),
    )(asked)
  }
  const { v3AndBelowTopics: topics, v3AndBelowTransactionalId: transactionalId } = request
  const refused = (errorOf: (topic: string, partition: number) => ErrorName) => ({
    refused: { resultsByTopicV3AndBelow: listResults(topics, errorOf) },
  })
  if (!access.allows('WRITE', 'TRANSACTIONAL_ID', transactionalId)) {
    return refused(() => 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED')
  }
  const mayWrite = (name: string) => !isInternalTopic(name) && access.allows('WRITE', 'TOPIC', name)
  if (topics.every(({ name }) => mayWrite(name))) return null
  return refused((name, partition) => {
    if (!mayWrite(name)) return 'TOPIC_AUTHORIZATION_FAILED'
    const exists = image.topicsByName.get(name)?.partitions[partition] !== undefined
    return exists ? 'OPERATION_NOT_ATTEMPTED' : 'UNKNOWN_TOPIC_OR_PARTITION'
  })
}

export const visibleTopicsOfTransactions = (
  response: SentResponseOf<typeof describeTransactions>,
  { access }: Asked<typeof describeTransactions>,
): SentResponseOf<typeof describeTransactions> => ({
  ...response,
  transactionStates: response.transactionStates.map((state) => ({
    ...state,
    topics: state.topics.filter(({ topic }) => access.allows('DESCRIBE', 'TOPIC', topic)),
  })),
})
