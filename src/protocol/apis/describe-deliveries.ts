import { api, boolean, int16, int32, int64, string, structs } from '../schema.ts'

/** Records in a row that were delivered together. */
const delivered = {
  topic: string,
  partition: int32,
  offset: int64,
  count: int32,
  deliveryCount: int32,
  /** The last member that got them. Empty: it is not known. */
  memberId: string,
  clientId: string,
}

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. It returns what a broker knows of
 * the records of a share group: those that are in flight in the partitions that it leads, and those
 * that it has given up.
 */
export const describeDeliveries = api({
  key: 30_006,
  name: 'DescribeDeliveries',
  versions: [0, 0],
  flexible: 0,
  request: {
    groupId: string,
    /** The maximum number of entries in `inFlight` and in `givenUp`. */
    rangesMax: int32,
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    /** The broker's clock, to which all times here belong. */
    now: int64,
    deliveryCountMax: int32,
    /** The partitions that members of the group have asked this broker for. */
    partitions: structs({
      topic: string,
      partition: int32,
      /** The first offset that the group is not done with. */
      startOffset: int64,
      /** The number of later offsets that it is done with. */
      doneCount: int32,
      acquiredCount: int32,
      /** The number of records that came back and wait for their next delivery. */
      releasedCount: int32,
      /** Whether as many offsets are in flight as `share.partition.max.record.locks` allows. */
      isAtLimit: boolean,
    }),
    /** Those that were delivered most often come first, then the oldest. */
    inFlight: structs({
      ...delivered,
      /** Both are -1 if the records wait for their next delivery. */
      acquiredAt: int64,
      lockedUntil: int64,
    }),
    /** The newest come first. `reason` is `rejected` or `delivery-limit`. */
    givenUp: structs({ ...delivered, timestamp: int64, reason: string }),
    givenUpCounts: structs({ topic: string, partition: int32, count: int64 }),
    /** Whether the broker keeps as many notes as it can, so that it may have dropped older ones. */
    isFull: boolean,
  },
})
