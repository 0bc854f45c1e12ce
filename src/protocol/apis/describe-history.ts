import { api, int16, int32, int64, nullableString, since, string, structs } from '../schema.ts'
import { partitionsByName } from '../structs.ts'

const trails = structs({
  name: string,
  partitions: structs({
    partitionIndex: int32,
    /**
     * The times at which the offset changed. The first one may be before the requested time.
     */
    points: structs({ timestamp: int64, offset: int64 }),
  }),
})

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. It returns what a broker remembers
 * of a group that it coordinates (the rebalances and the committed offsets over time), and the past
 * end offsets of the logs that it leads. v1: the partitions that moved; v2: clients that got an
 * error or had to wait; v3: where consumers started to fetch.
 */
export const describeHistory = api({
  key: 30_000,
  name: 'DescribeHistory',
  versions: [0, 3],
  flexible: 0,
  request: {
    /** Null: only the end offsets of logs are requested. */
    groupId: nullableString,
    since: int64,
    topics: partitionsByName,
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    /** The broker's clock, to which all times here belong. */
    now: int64,
    events: structs({
      timestamp: int64,
      kind: string,
      memberId: nullableString,
      groupInstanceId: nullableString,
      clientId: nullableString,
      clientHost: nullableString,
      reason: nullableString,
      generation: int32,
      protocol: nullableString,
      /** The number of partitions of each member from this time on. */
      assigned: structs({ memberId: string, partitions: int32 }),
      /**
       * The first partitions that changed their owner, and the number of all of them. Null: no
       * owner.
       */
      moved: since(
        1,
        structs({
          topic: string,
          partition: int32,
          from: nullableString,
          to: nullableString,
        }),
        [],
      ),
      movedCount: since(1, int32, 0),
    }),
    committed: trails,
    ends: trails,
    /** Always empty: DescribeTimeline has them. The field keeps its place for older tools. */
    refusals: since(
      2,
      structs({
        api: string,
        topic: string,
        group: string,
        clientId: string,
        clientHost: string,
        principal: string,
        /** `NONE`: a quota has only made the client wait. */
        error: string,
        count: int32,
        throttledMs: int64,
        firstAt: int64,
        lastAt: int64,
      }),
      [],
    ),
    /** For each connection and requested partition: its first fetch, and its lowest offset. */
    fetchStarts: since(
      3,
      structs({
        topic: string,
        partition: int32,
        clientId: string,
        clientHost: string,
        timestamp: int64,
        offset: int64,
      }),
      [],
    ),
  },
})
