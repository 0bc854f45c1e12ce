import { api, defaulted, int16, int32, int64, optional, string, structs } from '../schema.ts'
import { partitionIndexesByName } from '../structs.ts'

/** Active producers of partitions (KIP-664). */
export const describeProducers = api({
  key: 61,
  name: 'DescribeProducers',
  versions: [0, 0],
  flexible: 0,
  request: {
    topics: partitionIndexesByName,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    topics: structs({
      name: string,
      partitions: structs({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: optional(string),
        activeProducers: structs({
          producerId: int64,
          producerEpoch: int32,
          lastSequence: defaulted(int32, -1),
          lastTimestamp: defaulted(int64, -1n),
          coordinatorEpoch: int32,
          currentTxnStartOffset: defaulted(int64, -1n),
        }),
      }),
    }),
  },
})
