import { listenerEndpoints } from '../quorum-structs.ts'
import {
  api,
  ignorable,
  int16,
  int32,
  int64,
  nullableString,
  since,
  string,
  structs,
  uuid,
} from '../schema.ts'

const replicaStates = structs({
  replicaId: int32,
  replicaDirectoryId: since(2, uuid),
  logEndOffset: int64,
  lastFetchTimestamp: ignorable(since(1, int64, -1n)),
  lastCaughtUpTimestamp: ignorable(since(1, int64, -1n)),
})

/** State of the metadata quorum (KIP-595, KIP-836, KIP-853). */
export const describeQuorum = api({
  key: 55,
  name: 'DescribeQuorum',
  versions: [0, 2],
  flexible: 0,
  listeners: ['broker', 'controller'],
  clusterAction: true,
  forwardable: true,
  request: {
    topics: structs({
      topicName: string,
      partitions: structs({
        partitionIndex: int32,
      }),
    }),
  },
  response: {
    errorCode: int16,
    errorMessage: ignorable(since(2, nullableString)),
    topics: structs({
      topicName: string,
      partitions: structs({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: ignorable(since(2, nullableString)),
        leaderId: int32,
        leaderEpoch: int32,
        highWatermark: int64,
        currentVoters: replicaStates,
        observers: replicaStates,
      }),
    }),
    nodes: since(
      2,
      structs({
        nodeId: int32,
        listeners: listenerEndpoints,
      }),
    ),
  },
})
