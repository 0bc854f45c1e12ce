import {
  api,
  array,
  defaulted,
  int16,
  int32,
  nullableString,
  optional,
  string,
  structs,
} from '../schema.ts'
import { partitionIndexesByName } from '../structs.ts'

/** Lists running reassignments (KIP-455). */
export const listPartitionReassignments = api({
  key: 46,
  name: 'ListPartitionReassignments',
  versions: [0, 0],
  flexible: 0,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    timeoutMs: defaulted(int32, 60000),
    topics: optional(partitionIndexesByName),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: nullableString,
    topics: structs({
      name: string,
      partitions: structs({
        partitionIndex: int32,
        replicas: array(int32),
        addingReplicas: array(int32),
        removingReplicas: array(int32),
      }),
    }),
  },
})
