import { listenerEndpoints, versionRange } from '../quorum-structs.ts'
import {
  api,
  defaulted,
  int16,
  int32,
  nullableString,
  string,
  struct,
  tagged,
  uuid,
} from '../schema.ts'

/** A voter reports its endpoints and versions (KIP-853). */
export const updateRaftVoter = api({
  key: 82,
  name: 'UpdateRaftVoter',
  versions: [0, 0],
  flexible: 0,
  listeners: ['controller'],
  request: {
    clusterId: nullableString,
    currentLeaderEpoch: int32,
    voterId: int32,
    voterDirectoryId: uuid,
    listeners: listenerEndpoints,
    kRaftVersionFeature: versionRange,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    currentLeader: tagged(
      0,
      0,
      struct({
        leaderId: defaulted(int32, -1),
        leaderEpoch: defaulted(int32, -1),
        host: string,
        port: int32,
      }),
    ),
  },
})
