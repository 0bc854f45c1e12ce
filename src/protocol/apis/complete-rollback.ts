import { api, boolean, int16, int32, int64, nullableString, tagged } from '../schema.ts'
import { savedGroups, savedShareGroups } from './save-checkpoint.ts'

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. It is the last step of a rollback.
 * The broker waits until it has applied the metadata, and sets the committed offsets and the share
 * state of the groups that it coordinates to those of the checkpoint.
 */
export const completeRollback = api({
  key: 30_005,
  name: 'CompleteRollback',
  versions: [0, 0],
  flexible: 0,
  request: {
    metadataOffset: int64,
    groups: savedGroups,
    timeoutMs: int32,
    shareGroups: savedShareGroups,
    /** The last step of a revert, in which no log was replaced. */
    isRevert: tagged(1, 0, boolean),
  },
  response: { throttleTimeMs: int32, errorCode: int16, errorMessage: nullableString },
})
