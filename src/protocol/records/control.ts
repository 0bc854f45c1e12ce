/**
 * Control records: transaction markers (KIP-98) and the records of the metadata quorum (KIP-595,
 * 630, 853).
 */

import { listenerEndpoints, versionRange } from '../quorum-structs.ts'
import { int16, int32, int64, message, never, record, since, structs, uuid } from '../schema.ts'

export const endTxnMarker = message({
  name: 'EndTxnMarker',
  versions: [0, 0],
  flexible: never,
  fields: {
    coordinatorEpoch: int32,
  },
})

const voterKeys = structs({ voterId: int32, voterDirectoryId: since(1, uuid) })

export const leaderChangeMessage = record({
  name: 'LeaderChangeMessage',
  type: 2,
  versions: [0, 1],
  flexible: 0,
  fields: {
    version: int16,
    leaderId: int32,
    voters: voterKeys,
    grantingVoters: voterKeys,
  },
})

export const snapshotHeaderRecord = record({
  name: 'SnapshotHeaderRecord',
  type: 3,
  versions: [0, 0],
  flexible: 0,
  fields: {
    version: int16,
    lastContainedLogTimestamp: int64,
  },
})

export const snapshotFooterRecord = record({
  name: 'SnapshotFooterRecord',
  type: 4,
  versions: [0, 0],
  flexible: 0,
  fields: {
    version: int16,
  },
})

export const kRaftVersionRecord = record({
  name: 'KRaftVersionRecord',
  type: 5,
  versions: [0, 0],
  flexible: 0,
  fields: {
    version: int16,
    kRaftVersion: int16,
  },
})

export const votersRecord = record({
  name: 'VotersRecord',
  type: 6,
  versions: [0, 0],
  flexible: 0,
  fields: {
    version: int16,
    voters: structs({
      voterId: int32,
      voterDirectoryId: uuid,
      endpoints: listenerEndpoints,
      kRaftVersionFeature: versionRange,
    }),
  },
})

export const controlRecordTypeSchema = message({
  name: 'ControlRecordTypeSchema',
  versions: [0, 0],
  flexible: never,
  fields: {
    type: int16,
  },
})
