/** Structs that several messages and records about streams groups have (KIP-1071). */
import {
  array,
  int8,
  int16,
  int32,
  int64,
  optional,
  string,
  struct,
  structs,
  uint16,
} from './schema.ts'

export const keyValues = structs({ key: string, value: string })

export const userEndpoint = struct({ host: string, port: uint16 })

export const taskIds = structs({ subtopologyId: string, partitions: array(int32) })

export const taskOffsets = structs({ subtopologyId: string, partition: int32, offset: int64 })

export const topicInfos = structs({
  name: string,
  partitions: int32,
  replicationFactor: int16,
  topicConfigs: keyValues,
})

export const subtopologies = structs({
  subtopologyId: string,
  sourceTopics: array(string),
  sourceTopicRegex: array(string),
  stateChangelogTopics: topicInfos,
  repartitionSinkTopics: array(string),
  repartitionSourceTopics: topicInfos,
  copartitionGroups: structs({
    sourceTopics: array(int16),
    sourceTopicRegex: array(int16),
    repartitionSourceTopics: array(int16),
  }),
})

const topologyNode = struct({
  name: string,
  nodeType: int8,
  sourceTopics: array(string),
  sinkTopic: optional(string),
  stores: array(string),
  successors: array(string),
})

/** The processor graph of an application (KIP-1331). */
export const topologyDescription = struct({
  subtopologies: structs({ subtopologyId: string, nodes: array(topologyNode) }),
  globalStores: structs({ source: topologyNode, processor: topologyNode }),
})

export const taskAssignment = { activeTasks: taskIds, standbyTasks: taskIds, warmupTasks: taskIds }
