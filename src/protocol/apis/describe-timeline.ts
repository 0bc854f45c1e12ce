import {
  api,
  array,
  boolean,
  float64,
  int16,
  int32,
  nullableString,
  optional,
  string,
  structs,
  tagged,
} from '../schema.ts'

/**
 * Jackdaw's own API. It returns what a broker has seen its clients do. Joins, leaves and
 * assignments are in the group's history (DescribeHistory), under the same member ids.
 *
 * Times are on the broker's clock. Times, offsets and counts are floats, so that the response can
 * be stored as JSON as it is. `sequence` numbers order everything that one broker has recorded.
 */
export const describeTimeline = api({
  key: 30_009,
  name: 'DescribeTimeline',
  versions: [0, 0],
  flexible: 0,
  request: {
    /** Only steps and refusals after this one. Pass a response's `sequence` to follow along. */
    afterSequence: float64,
    /** Only the activities on these topics, and those without a topic. Null: all. */
    topics: optional(array(string)),
    /** False returns only the listeners. */
    includeClients: boolean,
  },
  response: {
    errorCode: int16,
    now: float64,
    /** The timeline is in memory, so it starts when the broker does. */
    startedAt: float64,
    sequence: float64,
    /** The addresses that this broker advertises. */
    listeners: structs({ name: string, host: string, port: int32, securityProtocol: int16 }),
    connections: structs({
      id: float64,
      clientId: string,
      host: string,
      listener: string,
      isUnixSocket: boolean,
      principal: string,
      /** From ApiVersions (KIP-511). Empty if the client doesn't send it. */
      library: string,
      libraryVersion: string,
      openedAt: float64,
      /** −1 while it's open. */
      closedAt: float64,
      /** When the client last got metadata, which requires a login. −1: never. */
      metadataAt: float64,
      /** False if a limit has kept an activity from being recorded. */
      isComplete: boolean,
      /** From the last Produce request. `acks` is −2 if there was none. */
      acks: int16,
      isIdempotent: boolean,
      transactionalId: nullableString,
      /** −1 if unknown. */
      transactionTimeoutMs: int32,
      /** From the last Fetch request. */
      isReadCommitted: boolean,
      memberships: structs({
        group: string,
        memberId: string,
        /** −1 if the protocol has none. The rebalance timeout is `max.poll.interval.ms`. */
        sessionTimeoutMs: int32,
        rebalanceTimeoutMs: int32,
        assignors: array(string),
        topics: array(string),
        joinedAt: float64,
        /** The last join or heartbeat. */
        heardAt: float64,
      }),
      activities: structs({
        /** One of `ActivityKind`. */
        kind: string,
        /** The group or the transactional id. Empty for `fetch` and `produce`. */
        name: string,
        /** Empty, with partition −1, if the activity has no partition. */
        topic: string,
        partition: int32,
        firstAt: float64,
        /** Includes requests that add no step: empty fetches and commits of the same offset. */
        lastAt: float64,
        /** Oldest first. A step is one request, or `count` consecutive ones in a busy activity. */
        steps: structs({
          firstSequence: float64,
          lastSequence: float64,
          firstAt: float64,
          lastAt: float64,
          count: float64,
          /**
           * `fetch` and `produce`: the first offset, and the one after the last. `commit` and
           * `resume`: the first and the last request's offset, or −1 for none. `end-transaction`: 1
           * for a commit and 0 for an abort.
           */
          from: float64,
          to: float64,
        }),
      }),
      /** From the last Fetch request, even if it hasn't been answered yet. 0 if there was none. */
      fetchMinBytes: tagged(0, 0, int32),
      fetchMaxWaitMs: tagged(1, 0, int32),
      /** The codec of the last batch that it fetched, as in a batch's attributes. */
      fetchedCodec: tagged(2, 0, int16),
      /** It has committed offsets in a transaction without naming a group member (KIP-447). */
      hasUnfencedCommit: tagged(3, 0, boolean),
    }),
    /** Errors and throttling, counted across a client's connections. */
    refusals: structs({
      /** `Connection` if the broker closed the connection without blaming a known API. */
      api: string,
      /** The error or Streams status, `NONE` for throttling, or a `ConnectionError`. */
      error: string,
      /** Why the connection was closed, a rejected member's assignors, or the error's message. */
      reason: string,
      topic: string,
      group: string,
      clientId: string,
      clientHost: string,
      principal: string,
      listener: string,
      /** The connection of the last occurrence. */
      connectionId: float64,
      count: float64,
      throttledMs: float64,
      firstAt: float64,
      lastAt: float64,
      lastSequence: float64,
      /** The most recent occurrences, oldest first. */
      times: array(float64),
      /** Of a request that the broker couldn't decode, and the lowest that it serves. Else 0. */
      apiVersion: tagged(0, 0, int16),
      lowestVersion: tagged(1, 0, int16),
    }),
    /** When any client last got metadata, even one that `connections` leaves out. 0: never. */
    metadataAt: tagged(0, 0, float64),
    /** The first topics that TCP clients asked for while they didn't exist, even if deleted since. */
    missingTopics: tagged(1, 0, array(string)),
  },
})

export type ActivityKind =
  | 'fetch'
  | 'produce'
  | 'commit'
  /** An offset commit that takes effect only if its transaction commits. */
  | 'commit-in-transaction'
  /** The client asked for the group's committed offset. */
  | 'resume'
  /** The last offset of the records that a share consumer acquired, or acknowledged. */
  | 'acquire'
  | 'acknowledge'
  | 'find-group'
  | 'init-producer'
  | 'end-transaction'

export type ConnectionError = 'TLS_HANDSHAKE_FAILED' | 'LOGIN_FAILED' | 'CONNECTION_CLOSED'
