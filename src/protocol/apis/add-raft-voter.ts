import { listenerEndpoints, membershipResponse } from '../quorum-structs.ts'
import { api, boolean, int32, nullableString, since, uuid } from '../schema.ts'

/** Adds a voter to the metadata quorum (KIP-853). */
export const addRaftVoter = api({
  key: 80,
  name: 'AddRaftVoter',
  versions: [0, 1],
  flexible: 0,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    clusterId: nullableString,
    timeoutMs: int32,
    voterId: int32,
    voterDirectoryId: uuid,
    listeners: listenerEndpoints,
    ackWhenCommitted: since(1, boolean, true),
  },
  response: membershipResponse,
})
