import { api, boolean, int8, nullableString, string, structs } from '../schema.ts'
import { alterConfigsResponse } from '../structs.ts'

/** Replaces all configurations of a resource (KIP-133). */
export const alterConfigs = api({
  key: 33,
  name: 'AlterConfigs',
  versions: [0, 2],
  flexible: 2,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    resources: structs({
      resourceType: int8,
      resourceName: string,
      configs: structs({
        name: string,
        value: nullableString,
      }),
    }),
    validateOnly: boolean,
  },
  response: alterConfigsResponse,
})
