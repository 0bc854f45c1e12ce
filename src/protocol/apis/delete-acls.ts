import { api, defaulted, int8, int16, int32, nullableString, string, structs } from '../schema.ts'
import { aclFilter } from '../structs.ts'

/** Deletes access control entries (KIP-140). */
export const deleteAcls = api({
  key: 31,
  name: 'DeleteAcls',
  versions: [1, 3],
  flexible: 2,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    filters: structs(aclFilter),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    filterResults: structs({
      errorCode: int16,
      errorMessage: nullableString,
      matchingAcls: structs({
        errorCode: int16,
        errorMessage: nullableString,
        resourceType: int8,
        resourceName: string,
        patternType: defaulted(int8, 3),
        principal: string,
        host: string,
        operation: int8,
        permissionType: int8,
      }),
    }),
  },
})
