import { api, defaulted, int8, int16, int32, nullableString, string, structs } from '../schema.ts'
import { aclFilter } from '../structs.ts'

/** Lists access control entries (KIP-140). */
export const describeAcls = api({
  key: 29,
  name: 'DescribeAcls',
  versions: [1, 3],
  flexible: 2,
  listeners: ['broker', 'controller'],
  request: aclFilter,
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: nullableString,
    resources: structs({
      resourceType: int8,
      resourceName: string,
      patternType: defaulted(int8, 3),
      acls: structs({
        principal: string,
        host: string,
        operation: int8,
        permissionType: int8,
      }),
    }),
  },
})
