import {
  api,
  boolean,
  defaulted,
  float64,
  int16,
  int32,
  nullableString,
  string,
  structs,
} from '../schema.ts'
import { quotaEntity } from '../structs.ts'

/** Changes quotas (KIP-546). */
export const alterClientQuotas = api({
  key: 49,
  name: 'AlterClientQuotas',
  versions: [0, 1],
  flexible: 1,
  listeners: ['broker', 'controller'],
  forwardable: true,
  request: {
    entries: structs({
      entity: quotaEntity,
      ops: structs({
        key: string,
        value: float64,
        remove: boolean,
      }),
    }),
    validateOnly: boolean,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    entries: structs({
      errorCode: int16,
      errorMessage: nullableString,
      entity: quotaEntity,
    }),
  },
})
