import {
  api,
  defaulted,
  int8,
  int16,
  int32,
  nullable,
  nullableString,
  since,
  string,
  structs,
} from '../schema.ts'
import { partitionsByTopic } from '../structs.ts'

/** Elects preferred leaders, or allows unclean elections (KIP-183, KIP-460). */
export const electLeaders = api({
  key: 43,
  name: 'ElectLeaders',
  versions: [0, 2],
  flexible: 2,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    electionType: since(1, int8),
    topicPartitions: nullable(partitionsByTopic),
    timeoutMs: defaulted(int32, 60000),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: since(1, int16),
    replicaElectionResults: structs({
      topic: string,
      partitionResult: structs({
        partitionId: int32,
        errorCode: int16,
        errorMessage: nullableString,
      }),
    }),
  },
})
