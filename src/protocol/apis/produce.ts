import {
  api,
  defaulted,
  ignorable,
  int16,
  int32,
  int64,
  nullableString,
  optional,
  records,
  since,
  string,
  structs,
  tagged,
  until,
  uuid,
} from '../schema.ts'
import { brokerEndpoints, leaderHint } from '../structs.ts'

/**
 * Appends record batches to partitions. v13: topics by id (KIP-516); v12: implicit
 * AddPartitionsToTxn (KIP-890); v10: leader hints (KIP-951).
 */
export const produce = api({
  key: 0,
  name: 'Produce',
  versions: [3, 13],
  flexible: 9,
  request: {
    transactionalId: optional(string),
    acks: int16,
    timeoutMs: int32,
    topicData: structs({
      name: ignorable(until(12, string)),
      topicId: ignorable(since(13, uuid)),
      partitionData: structs({
        index: int32,
        records: optional(records),
      }),
    }),
  },
  response: {
    responses: structs({
      name: ignorable(until(12, string)),
      topicId: ignorable(since(13, uuid)),
      partitionResponses: structs({
        index: int32,
        errorCode: int16,
        baseOffset: int64,
        logAppendTimeMs: defaulted(int64, -1n),
        logStartOffset: ignorable(since(5, int64, -1n)),
        recordErrors: ignorable(
          since(
            8,
            structs({
              batchIndex: int32,
              batchIndexErrorMessage: optional(string),
            }),
          ),
        ),
        errorMessage: ignorable(since(8, nullableString, null)),
        currentLeader: tagged(0, 10, leaderHint),
      }),
    }),
    throttleTimeMs: defaulted(int32, 0),
    nodeEndpoints: tagged(0, 10, brokerEndpoints),
  },
})
