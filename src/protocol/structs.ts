/** Structs that several messages and records have. */
import {
  array,
  defaulted,
  int8,
  int16,
  int32,
  nullableString,
  optional,
  string,
  struct,
  structs,
  uuid,
} from './schema.ts'

export const partitionsById = structs({ topicId: uuid, partitions: array(int32) })

export const partitionsByTopic = structs({ topic: string, partitions: array(int32) })

export const partitionsByName = structs({ name: string, partitions: array(int32) })

export const partitionIndexesByName = structs({ name: string, partitionIndexes: array(int32) })

export const partitionsByIdAndName = structs({
  topicId: uuid,
  topicName: string,
  partitions: array(int32),
})

export const partitionErrors = structs({ partitionIndex: int32, errorCode: int16 })

export const currentLeader = struct({ leaderId: int32, leaderEpoch: int32 })

export const leaderHint = struct({
  leaderId: defaulted(int32, -1),
  leaderEpoch: defaulted(int32, -1),
})

export const brokerEndpoints = structs({
  nodeId: int32,
  host: string,
  port: int32,
  rack: optional(string),
})

export const describedAssignment = struct({ topicPartitions: partitionsByIdAndName })

export const groupHeartbeatResponse = {
  throttleTimeMs: defaulted(int32, 0),
  errorCode: int16,
  errorMessage: optional(string),
  memberId: optional(string),
  memberEpoch: int32,
  heartbeatIntervalMs: int32,
  assignment: optional(struct({ topicPartitions: partitionsById })),
}

export const alterConfigsResponse = {
  throttleTimeMs: defaulted(int32, 0),
  responses: structs({
    errorCode: int16,
    errorMessage: nullableString,
    resourceType: int8,
    resourceName: string,
  }),
}

export const aclFilter = {
  resourceTypeFilter: int8,
  resourceNameFilter: nullableString,
  patternTypeFilter: defaulted(int8, 3),
  principalFilter: nullableString,
  hostFilter: nullableString,
  operation: int8,
  permissionType: int8,
}

export const quotaEntity = structs({ entityType: string, entityName: nullableString })

export const principals = structs({ principalType: string, principalName: string })
