import { membershipResponse } from '../quorum-structs.ts'
import { api, int32 } from '../schema.ts'

/** Removes the registration of a controller that has left the cluster (KIP-1312). */
export const unregisterController = api({
  key: 94,
  name: 'UnregisterController',
  versions: [0, 0],
  flexible: 0,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    controllerId: int32,
  },
  response: membershipResponse,
})
