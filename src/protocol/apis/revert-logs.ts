import {
  api,
  boolean,
  int16,
  int32,
  int64,
  nullableString,
  string,
  structs,
  uuid,
} from '../schema.ts'

/**
 * Jackdaw's own API, and the second step of a revert. The broker removes these ranges from its
 * replicas. Every replica does so by itself, as in compaction, and no leader epoch changes.
 */
export const revertLogs = api({
  key: 30_011,
  name: 'RevertLogs',
  versions: [0, 0],
  flexible: 0,
  request: {
    takenAt: int64,
    timeoutMs: int32,
    partitions: structs({
      topic: string,
      topicId: uuid,
      partition: int32,
      from: int64,
      /** Exclusive. */
      to: int64,
      /** The leader epoch of the last record in the range, by which a follower recognizes it. */
      lastEpoch: int32,
      /** Without records from before the checkpoint, the log start offset moves to `to`. */
      hasSeeds: boolean,
    }),
  },
  response: { throttleTimeMs: int32, errorCode: int16, errorMessage: nullableString },
})
