import { listenerEndpoints, quorumEpochResponse } from '../quorum-structs.ts'
import { api, ignorable, int32, optional, since, string, structs, uuid } from '../schema.ts'

/** A new leader announces itself to the voters (KIP-595). */
export const beginQuorumEpoch = api({
  key: 53,
  name: 'BeginQuorumEpoch',
  versions: [0, 1],
  flexible: 1,
  listeners: ['controller'],
  clusterAction: true,
  request: {
    clusterId: optional(string),
    voterId: ignorable(since(1, int32, -1)),
    topics: structs({
      topicName: string,
      partitions: structs({
        partitionIndex: int32,
        voterDirectoryId: ignorable(since(1, uuid)),
        leaderId: int32,
        leaderEpoch: int32,
      }),
    }),
    leaderEndpoints: ignorable(since(1, listenerEndpoints)),
  },
  response: quorumEpochResponse,
})
