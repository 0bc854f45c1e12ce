import { membershipResponse, registeredFeatures, registeredListeners } from '../quorum-structs.ts'
import { api, boolean, int32, uuid } from '../schema.ts'

/** A controller registers its endpoints and features (KIP-919). */
export const controllerRegistration = api({
  key: 70,
  name: 'ControllerRegistration',
  versions: [0, 0],
  flexible: 0,
  listeners: ['controller'],
  request: {
    controllerId: int32,
    incarnationId: uuid,
    zkMigrationReady: boolean,
    listeners: registeredListeners,
    features: registeredFeatures,
  },
  response: membershipResponse,
})
