import {
  api,
  boolean,
  defaulted,
  float64,
  int8,
  int16,
  int32,
  nullable,
  nullableString,
  string,
  structs,
} from '../schema.ts'
import { quotaEntity } from '../structs.ts'

/** Quotas of users, client ids and addresses (KIP-546). */
export const describeClientQuotas = api({
  key: 48,
  name: 'DescribeClientQuotas',
  versions: [0, 1],
  flexible: 1,
  request: {
    components: structs({
      entityType: string,
      matchType: int8,
      match: nullableString,
    }),
    strict: boolean,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: nullableString,
    entries: nullable(
      structs({
        entity: quotaEntity,
        values: structs({
          key: string,
          value: float64,
        }),
      }),
    ),
  },
})
