import {
  api,
  defaulted,
  ignorable,
  int16,
  int32,
  int64,
  nullableString,
  since,
  string,
  structs,
  until,
  uuid,
} from '../schema.ts'
import { partitionErrors } from '../structs.ts'

/** Commits offsets of a group inside a transaction (KIP-98, KIP-447). v6: topic IDs (KIP-1319). */
export const txnOffsetCommit = api({
  key: 28,
  name: 'TxnOffsetCommit',
  versions: [0, 6],
  flexible: 3,
  request: {
    transactionalId: string,
    groupId: string,
    producerId: int64,
    producerEpoch: int16,
    generationIdOrMemberEpoch: since(3, int32, -1),
    memberId: since(3, string),
    groupInstanceId: since(3, nullableString, null),
    topics: structs({
      name: ignorable(until(5, string)),
      topicId: ignorable(since(6, uuid)),
      partitions: structs({
        partitionIndex: int32,
        committedOffset: int64,
        committedLeaderEpoch: ignorable(since(2, int32, -1)),
        committedMetadata: nullableString,
      }),
    }),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    topics: structs({
      name: ignorable(until(5, string)),
      topicId: ignorable(since(6, uuid)),
      partitions: partitionErrors,
    }),
  },
})
