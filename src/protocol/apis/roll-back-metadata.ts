import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  nullableString,
  tagged,
  uuid,
} from '../schema.ts'
import { partitionsByName } from '../structs.ts'
import { savedMetadata, savedRanges } from './prepare-rollback.ts'

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. It is the second step of a rollback.
 * The active controller makes topics and configurations what they were at the checkpoint, and gives
 * the changed partitions a new leader epoch.
 */
export const rollBackMetadata = api({
  key: 30_004,
  name: 'RollBackMetadata',
  versions: [0, 0],
  flexible: 0,
  request: {
    rollbackId: uuid,
    metadata: savedMetadata,
    changed: partitionsByName,
    /** The brokers that have the checkpoint. Only their replicas can lead. */
    brokerIds: array(int32),
    /** For a revert: existing topics stay, and only missing ones are created. */
    isRevert: tagged(0, 0, boolean),
    ranges: tagged(1, 0, savedRanges),
    /**
     * The brokers to which the client is connected. A controller among them refuses the request
     * once that connection is closed.
     */
    connectedIds: tagged(2, 0, array(int32)),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullableString,
    /** The offset in the metadata log after the records of the rollback. */
    endOffset: int64,
  },
})
