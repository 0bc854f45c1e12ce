import { api, int16, int32, int64, string, structs } from '../schema.ts'

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. It removes records from those that a
 * broker has noted as given up by a share group. The records stay in their topic.
 */
export const forgetGivenUp = api({
  key: 30_007,
  name: 'ForgetGivenUp',
  versions: [0, 0],
  flexible: 0,
  request: {
    groupId: string,
    ranges: structs({ topic: string, partition: int32, offset: int64, count: int32 }),
  },
  response: { throttleTimeMs: int32, errorCode: int16 },
})
