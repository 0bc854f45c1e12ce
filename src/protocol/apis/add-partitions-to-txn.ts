import {
  api,
  boolean,
  defaulted,
  ignorable,
  int16,
  int32,
  int64,
  since,
  string,
  structs,
  until,
} from '../schema.ts'
import { partitionsByName } from '../structs.ts'

const topicResults = structs({
  name: string,
  resultsByPartition: structs({ partitionIndex: int32, partitionErrorCode: int16 }),
})

/** Adds partitions to a transaction; v4: in batches by brokers, to verify (KIP-890). */
export const addPartitionsToTxn = api({
  key: 24,
  name: 'AddPartitionsToTxn',
  versions: [0, 5],
  flexible: 3,
  request: {
    v3AndBelowTransactionalId: until(3, string),
    v3AndBelowProducerId: until(3, int64),
    v3AndBelowProducerEpoch: until(3, int16),
    v3AndBelowTopics: until(3, partitionsByName),
    transactions: since(
      4,
      structs({
        transactionalId: string,
        producerId: int64,
        producerEpoch: int16,
        verifyOnly: boolean,
        topics: partitionsByName,
      }),
    ),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    resultsByTopicV3AndBelow: until(3, topicResults),
    errorCode: ignorable(since(4, int16)),
    resultsByTransaction: since(
      4,
      structs({
        transactionalId: string,
        topicResults,
      }),
    ),
  },
})
