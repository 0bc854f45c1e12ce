import { api, defaulted, int16, int32, never, string, structs } from '../schema.ts'
import { partitionErrors } from '../structs.ts'

/** Deletes committed offsets of a group (KIP-496). Never flexible. */
export const offsetDelete = api({
  key: 47,
  name: 'OffsetDelete',
  versions: [0, 0],
  flexible: never,
  request: {
    groupId: string,
    topics: structs({
      name: string,
      partitions: structs({
        partitionIndex: int32,
      }),
    }),
  },
  response: {
    errorCode: int16,
    throttleTimeMs: defaulted(int32, 0),
    topics: structs({
      name: string,
      partitions: partitionErrors,
    }),
  },
})
