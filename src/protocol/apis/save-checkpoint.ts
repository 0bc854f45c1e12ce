import {
  api,
  boolean,
  int16,
  int32,
  int64,
  nullableString,
  string,
  structs,
  tagged,
} from '../schema.ts'
import { stateBatches } from '../share-structs.ts'

/** The groups of a checkpoint with their committed offsets. */
export const savedGroups = structs({
  groupId: string,
  offsets: structs({
    topic: string,
    partition: int32,
    offset: int64,
    leaderEpoch: int32,
    metadata: string,
  }),
})

/** The share groups of a checkpoint. Checkpoints of earlier releases do not have the field. */
export const savedShareGroups = tagged(
  0,
  0,
  structs({
    groupId: string,
    partitions: structs({
      topic: string,
      partition: int32,
      startOffset: int64,
      batches: stateBatches,
    }),
  }),
)

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. A broker saves its replicas of these
 * partitions up to the given offsets, and the topics, configurations and committed offsets of the
 * cluster. When all brokers have done so, the client sends `isSavedByAll`, and each broker replaces
 * its earlier checkpoint. So after an error all of them still have the earlier one.
 */
export const saveCheckpoint = api({
  key: 30_002,
  name: 'SaveCheckpoint',
  versions: [0, 0],
  flexible: 0,
  request: {
    /** When the checkpoint was requested, in ms. All brokers get the same time. */
    takenAt: int64,
    /** How long the broker may wait until its replicas have all records. */
    timeoutMs: int32,
    topics: structs({
      name: string,
      partitions: structs({
        partitionIndex: int32,
        endOffset: int64,
        /** The epoch of the leader that has named the offset. */
        leaderEpoch: tagged(0, 0, int32, -1),
      }),
    }),
    groups: savedGroups,
    /** With it, only `takenAt` counts. */
    isSavedByAll: boolean,
    /** The client names their partitions, and the broker reads the share state. */
    shareGroups: savedShareGroups,
    /** Delete the existing checkpoint instead of saving one. */
    deletes: tagged(1, 0, boolean),
  },
  response: { throttleTimeMs: int32, errorCode: int16, errorMessage: nullableString },
})
