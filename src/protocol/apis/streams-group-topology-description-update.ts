import { api, defaulted, int16, int32, optional, string } from '../schema.ts'
import { topologyDescription } from '../streams-structs.ts'

/** A member of a streams group sends its processor graph to the broker's plugin (KIP-1331). */
export const streamsGroupTopologyDescriptionUpdate = api({
  key: 93,
  name: 'StreamsGroupTopologyDescriptionUpdate',
  versions: [0, 0],
  flexible: 0,
  request: {
    groupId: string,
    memberId: string,
    topologyEpoch: int32,
    topologyDescription,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: optional(string),
  },
})
