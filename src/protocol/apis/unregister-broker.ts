import { membershipResponse } from '../quorum-structs.ts'
import { api, int32 } from '../schema.ts'

/** Removes a broker from the cluster for good (KIP-631). */
export const unregisterBroker = api({
  key: 64,
  name: 'UnregisterBroker',
  versions: [0, 0],
  flexible: 0,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    brokerId: int32,
  },
  response: membershipResponse,
})
