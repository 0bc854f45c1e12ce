import { api, int16, int32, int64, string, structs, uuid } from '../schema.ts'

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. It passes the list of archived
 * records from a broker that is being removed to one that stays. Sending it twice is harmless.
 */
export const adoptGivenUp = api({
  key: 30_008,
  name: 'AdoptGivenUp',
  versions: [0, 0],
  flexible: 0,
  request: {
    notes: structs({
      groupId: string,
      topicId: uuid,
      partition: int32,
      first: int64,
      last: int64,
      at: int64,
      reason: string,
      deliveryCount: int32,
      memberId: string,
      clientId: string,
    }),
  },
  response: { throttleTimeMs: int32, errorCode: int16 },
})
