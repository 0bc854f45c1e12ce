import { voterEndpoints } from '../quorum-structs.ts'
import {
  api,
  defaulted,
  ignorable,
  int16,
  int32,
  int64,
  nullableString,
  records,
  string,
  struct,
  structs,
  tagged,
  uuid,
} from '../schema.ts'
import { currentLeader } from '../structs.ts'

const snapshotId = struct({ endOffset: int64, epoch: int32 })

/** Reads a part of a metadata snapshot (KIP-630). */
export const fetchSnapshot = api({
  key: 59,
  name: 'FetchSnapshot',
  versions: [0, 1],
  flexible: 0,
  listeners: ['controller'],
  request: {
    replicaId: defaulted(int32, -1),
    maxBytes: defaulted(int32, 2147483647),
    topics: structs({
      name: string,
      partitions: structs({
        partition: int32,
        currentLeaderEpoch: int32,
        snapshotId,
        position: int64,
        replicaDirectoryId: ignorable(tagged(0, 1, uuid)),
      }),
    }),
    clusterId: tagged(0, 0, nullableString, null),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    topics: structs({
      name: string,
      partitions: structs({
        index: int32,
        errorCode: int16,
        snapshotId,
        size: int64,
        position: int64,
        unalignedRecords: defaulted(records, null),
        currentLeader: tagged(0, 0, currentLeader),
      }),
    }),
    nodeEndpoints: tagged(0, 1, voterEndpoints),
  },
})
