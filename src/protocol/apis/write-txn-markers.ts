import {
  api,
  boolean,
  ignorable,
  int8,
  int16,
  int32,
  int64,
  since,
  string,
  structs,
} from '../schema.ts'
import { partitionErrors, partitionIndexesByName } from '../structs.ts'

/** The transaction coordinator writes markers into the logs (KIP-98). */
export const writeTxnMarkers = api({
  key: 27,
  name: 'WriteTxnMarkers',
  versions: [1, 2],
  flexible: 1,
  clusterAction: true,
  request: {
    markers: structs({
      producerId: int64,
      producerEpoch: int16,
      transactionResult: boolean,
      topics: partitionIndexesByName,
      coordinatorEpoch: int32,
      transactionVersion: ignorable(since(2, int8)),
    }),
  },
  response: {
    markers: structs({
      producerId: int64,
      topics: structs({
        name: string,
        partitions: partitionErrors,
      }),
    }),
  },
})
