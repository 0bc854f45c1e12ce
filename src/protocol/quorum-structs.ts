/** Structs that several messages and records about the quorum and its nodes have. */
import {
  defaulted,
  int16,
  int32,
  nullableString,
  string,
  struct,
  structs,
  tagged,
  uint16,
} from './schema.ts'

export const listenerEndpoints = structs({ name: string, host: string, port: uint16 })

export const voterEndpoints = structs({ nodeId: int32, host: string, port: uint16 })

export const registeredListeners = structs({
  name: string,
  host: string,
  port: uint16,
  securityProtocol: int16,
})

export const registeredFeatures = structs({
  name: string,
  minSupportedVersion: int16,
  maxSupportedVersion: int16,
})

export const versionRange = struct({ minSupportedVersion: int16, maxSupportedVersion: int16 })

export const membershipResponse = {
  throttleTimeMs: defaulted(int32, 0),
  errorCode: int16,
  errorMessage: nullableString,
}

export const quorumEpochResponse = {
  errorCode: int16,
  topics: structs({
    topicName: string,
    partitions: structs({
      partitionIndex: int32,
      errorCode: int16,
      leaderId: int32,
      leaderEpoch: int32,
    }),
  }),
  nodeEndpoints: tagged(0, 1, voterEndpoints),
}
