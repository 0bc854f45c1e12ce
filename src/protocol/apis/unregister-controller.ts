import { api, defaulted, int16, int32, nullableString } from '../schema.ts'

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
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: nullableString,
  },
})
