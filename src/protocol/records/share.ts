/** Records of __share_group_state (KIP-932). */
import { int32, int64, keyedRecord, string, tagged, uuid } from '../schema.ts'
import { stateBatches } from '../share-structs.ts'

export const shareSnapshot = keyedRecord({
  name: 'ShareSnapshot',
  type: 0,
  key: { groupId: string, topicId: uuid, partition: int32 },
  value: {
    snapshotEpoch: int32,
    stateEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount: tagged(0, 0, int32, -1),
    createTimestamp: int64,
    writeTimestamp: int64,
    stateBatches,
  },
})

export const shareUpdate = keyedRecord({
  name: 'ShareUpdate',
  type: 1,
  key: { groupId: string, topicId: uuid, partition: int32 },
  value: {
    snapshotEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount: tagged(0, 0, int32, -1),
    stateBatches,
  },
})
