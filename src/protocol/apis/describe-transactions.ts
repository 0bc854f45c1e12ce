import { api, array, defaulted, int16, int32, int64, string, structs } from '../schema.ts'
import { partitionsByTopic } from '../structs.ts'

/** State of transactions by id (KIP-664). */
export const describeTransactions = api({
  key: 65,
  name: 'DescribeTransactions',
  versions: [0, 0],
  flexible: 0,
  request: {
    transactionalIds: array(string),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    transactionStates: structs({
      errorCode: int16,
      transactionalId: string,
      transactionState: string,
      transactionTimeoutMs: int32,
      transactionStartTimeMs: int64,
      producerId: int64,
      producerEpoch: int16,
      topics: partitionsByTopic,
    }),
  },
})
