import { api, array, float64, int16, int32, string, structs, tagged } from '../schema.ts'

const range = { topic: string, partition: int32, from: float64, to: float64 }

/**
 * Jackdaw's own API: what retention has deleted on a broker, and what only the grace period after a
 * break still keeps. `to` is exclusive.
 */
export const describeExpiry = api({
  key: 30_013,
  name: 'DescribeExpiry',
  versions: [0, 0],
  flexible: 0,
  request: {},
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    now: float64,
    graceLeftMs: float64,
    dueRecords: structs(range),
    dueGroups: array(string),
    /** `config` is `retention.ms` or `retention.bytes`. */
    deletedRecords: structs({ ...range, at: float64, config: string }),
    expiredOffsets: structs({ group: string, topics: array(string), at: float64, reason: string }),
    /** The value of `jackdaw.keep.before`, and the expired records that only it keeps. */
    keepBefore: tagged(0, 0, string),
    keptRecords: tagged(1, 0, structs(range)),
  },
})
