/**
 * The data that members of a classic consumer group exchange in JoinGroup and SyncGroup (KIP-429,
 * 792, 881).
 */
import {
  array,
  bytes,
  ignorable,
  int32,
  message,
  never,
  nullableString,
  optional,
  since,
  string,
} from '../schema.ts'
import { partitionsByTopic } from '../structs.ts'

export const consumerProtocolSubscription = message({
  name: 'ConsumerProtocolSubscription',
  versions: [0, 3],
  flexible: never,
  fields: {
    topics: array(string),
    userData: optional(bytes),
    ownedPartitions: ignorable(since(1, partitionsByTopic)),
    generationId: ignorable(since(2, int32, -1)),
    rackId: ignorable(since(3, nullableString, null)),
  },
})

export const consumerProtocolAssignment = message({
  name: 'ConsumerProtocolAssignment',
  versions: [0, 3],
  flexible: never,
  fields: {
    assignedPartitions: partitionsByTopic,
    userData: optional(bytes),
  },
})
