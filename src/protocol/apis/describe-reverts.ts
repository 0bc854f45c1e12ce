import { api, int16, int32, int64, string, structs, tagged } from '../schema.ts'

/** `to` is exclusive. */
const ranges = structs({ topic: string, partition: int32, from: int64, to: int64 })

/** Jackdaw's own API: the offsets whose records a revert has removed, so that lag can omit them. */
export const describeReverts = api({
  key: 30_012,
  name: 'DescribeReverts',
  versions: [0, 0],
  flexible: 0,
  request: {
    /** Asks a leader which of these have no record. Without any, the broker lists its notes. */
    candidates: tagged(0, 0, ranges),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    /** They may overlap. */
    ranges,
  },
})
