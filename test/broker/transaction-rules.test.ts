import { expect, test } from 'vitest'
import { mayAddPartitions } from '../../src/broker/authorization/transaction-rules.ts'
import { code } from '../../src/protocol/errors.ts'

test('one forbidden topic fails AddPartitionsToTxn, and each partition says why', () => {
  const rows = [
    ['orders', 0, 'OPERATION_NOT_ATTEMPTED'],
    ['orders', 1, 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['secret', 0, 'TOPIC_AUTHORIZATION_FAILED'],
    ['__consumer_offsets', 0, 'TOPIC_AUTHORIZATION_FAILED'],
  ] as const
  const v3AndBelowTopics = rows.map(([name, partition]) => ({ name, partitions: [partition] }))
  const verdict = mayAddPartitions({
    access: { allows: (...words: string[]) => !words.includes('secret') },
    request: { v3AndBelowTopics, v3AndBelowTransactionalId: 'pay' },
    apiVersion: 3,
    image: { topicsByName: new Map([['orders', { partitions: [{}] }]]) },
  } as never)
  const resultsByTopicV3AndBelow = rows.map(([name, partitionIndex, error]) => ({
    name,
    resultsByPartition: [{ partitionIndex, partitionErrorCode: code(error) }],
  }))
  expect(verdict).toEqual({ refused: { resultsByTopicV3AndBelow } })
})
