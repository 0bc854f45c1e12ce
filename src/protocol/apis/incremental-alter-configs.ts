import { api, boolean, int8, nullableString, string, structs } from '../schema.ts'
import { alterConfigsResponse } from '../structs.ts'

/** Sets, deletes, appends or subtracts single configurations (KIP-339). */
export const incrementalAlterConfigs = api({
  key: 44,
  name: 'IncrementalAlterConfigs',
  versions: [0, 1],
  flexible: 1,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    resources: structs({
      resourceType: int8,
      resourceName: string,
      configs: structs({
        name: string,
        configOperation: int8,
        value: nullableString,
      }),
    }),
    validateOnly: boolean,
  },
  response: alterConfigsResponse,
})
