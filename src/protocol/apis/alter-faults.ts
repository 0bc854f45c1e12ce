import {
  api,
  array,
  boolean,
  ignorable,
  int8,
  int16,
  int32,
  nullableString,
  since,
  string,
  structs,
} from '../schema.ts'

/** The values of `action`, by their number on the wire. */
export const faultActions = ['respond', 'hold', 'drop-response', 'disconnect'] as const
export type FaultAction = (typeof faultActions)[number]

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. A test tells a broker which requests
 * to answer with an error, or late. Version 1 adds network faults, and version 2 the other
 * actions. The response lists all faults with the number of requests that each has hit.
 */
export const alterFaults = api({
  key: 30_001,
  name: 'AlterFaults',
  versions: [0, 2],
  flexible: 0,
  request: {
    added: structs({
      /** The caller chooses it. */
      id: string,
      apiKey: int16,
      /** 0: the request is handled as usual after the delay. */
      errorCode: int16,
      delayMs: int32,
      /** How many requests it hits. */
      times: int32,
      /** Null: any topic, or none. */
      topic: nullableString,
      /** Null: any client. */
      clientId: nullableString,
      /** An index into `faultActions`. */
      action: since(2, int8),
      /** Hits the requests of follower replicas instead of those of clients. */
      followers: since(2, boolean),
      /** 0: until it is removed. */
      durationMs: since(2, int32),
    }),
    removed: array(string),
    network: since(
      1,
      structs({
        id: string,
        /** The broker that is cut off or slow. −1: all are slow. */
        brokerId: int32,
        /** 0: from nobody, 1: from the other brokers, 2: from everybody. */
        cutFrom: int8,
        delayMs: int32,
        /** 0: until it is removed. */
        durationMs: int32,
      }),
    ),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    faults: structs({
      id: string,
      hits: int32,
      /** The requests that the fault is holding now. */
      held: ignorable(since(2, int32)),
    }),
  },
})
