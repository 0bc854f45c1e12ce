import { listenerEndpoints, quorumEpochResponse } from '../quorum-structs.ts'
import {
  api,
  array,
  ignorable,
  int32,
  optional,
  since,
  string,
  structs,
  until,
  uuid,
} from '../schema.ts'

/** A leader resigns and names successors (KIP-595). */
export const endQuorumEpoch = api({
  key: 54,
  name: 'EndQuorumEpoch',
  versions: [0, 1],
  flexible: 1,
  listeners: ['controller'],
  clusterAction: true,
  request: {
    clusterId: optional(string),
    topics: structs({
      topicName: string,
      partitions: structs({
        partitionIndex: int32,
        leaderId: int32,
        leaderEpoch: int32,
        preferredSuccessors: ignorable(until(0, array(int32))),
        preferredCandidates: ignorable(
          since(
            1,
            structs({
              candidateId: int32,
              candidateDirectoryId: uuid,
            }),
          ),
        ),
      }),
    }),
    leaderEndpoints: ignorable(since(1, listenerEndpoints)),
  },
  response: quorumEpochResponse,
})
