import { api, int16, int32, int64, string, structs } from '../schema.ts'

/** Jackdaw's own API: the offsets whose records a revert has removed, so that lag can omit them. */
export const describeReverts = api({
  key: 30_012,
  name: 'DescribeReverts',
  versions: [0, 0],
  flexible: 0,
  request: {},
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    /** In ascending order for each partition. `to` is exclusive. */
    ranges: structs({ topic: string, partition: int32, from: int64, to: int64 }),
  },
})
