/** One share session whose requests are sent by hand, with results that are short to compare. */
import { shareAcknowledge } from '../../src/protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../src/protocol/apis/share-fetch.ts'
import { batches } from '../../src/protocol/batch/layout.ts'
import { records } from '../../src/protocol/batch/reader.ts'
import { errorName } from '../../src/protocol/errors.ts'
import type { SentRequestOf } from '../../src/protocol/schema.ts'
import type { Connection } from '../../src/wire/connection.ts'

export const ack = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

/** The first offset, the last offset, and one type or one for each record. */
export type Acknowledgement = readonly [number, number, ...number[]]

export interface SessionOptions {
  readonly groupId: string
  readonly memberId: string
  readonly topicId: string
  /** Those that the session fetches. By default, acknowledgements are for the first one. */
  readonly partitions?: readonly number[]
}

export type FetchFields = Partial<SentRequestOf<typeof shareFetch>> & {
  readonly acknowledgements?: readonly Acknowledgement[]
}

export class RawShareSession {
  readonly connection: Connection
  epoch = 0
  readonly #options: Required<SessionOptions>

  constructor(connection: Connection, options: SessionOptions) {
    this.connection = connection
    this.#options = { partitions: [0], ...options }
  }

  /** Waits for records, unless `maxWaitMs` says otherwise. */
  async fetch({ acknowledgements = [], ...fields }: FetchFields = {}) {
    const { groupId, memberId, topicId, partitions } = this.#options
    const named = partitions.map((partitionIndex, index) => ({
      partitionIndex,
      acknowledgementBatches: index === 0 ? acknowledgements.map(batchOf) : [],
    }))
    const isNamed = this.epoch === 0 || acknowledgements.length > 0
    const response = await this.connection.call(shareFetch, {
      groupId,
      memberId,
      shareSessionEpoch: this.epoch,
      maxWaitMs: 30_000,
      minBytes: 1,
      maxBytes: 1 << 20,
      maxRecords: 500,
      batchSize: 500,
      shareAcquireMode: 0,
      isRenewAck: false,
      topics: isNamed ? [{ topicId, partitions: named }] : [],
      forgottenTopicsData: [],
      ...fields,
    })
    if (response.errorCode === 0) this.epoch++
    const all = response.responses.flatMap((each) => each.partitions)
    return {
      response,
      partitions: all,
      error: firstError([response.errorCode, ...all.map((each) => each.errorCode)]),
      acknowledged: firstError(all.map((each) => each.acknowledgeErrorCode)),
      /** Such as `0-4 #1`: the offsets and the delivery count. */
      acquired: all.flatMap(({ acquiredRecords }) =>
        acquiredRecords.map(
          (each) => `${each.firstOffset}-${each.lastOffset} #${each.deliveryCount}`,
        ),
      ),
      /** Of all records in the response, acquired or not. */
      get offsets() {
        return all.flatMap(({ records: bytes }) =>
          [...batches(bytes!)].flatMap((at) =>
            [...records(bytes!, at)].map((r) => Number(r.offset)),
          ),
        )
      },
    }
  }

  /** Returns the name of the error. */
  async acknowledge(
    acknowledgements: readonly Acknowledgement[],
    {
      partition = this.#options.partitions[0]!,
      ...fields
    }: Partial<SentRequestOf<typeof shareAcknowledge>> & { partition?: number } = {},
  ): Promise<string> {
    const { groupId, memberId, topicId } = this.#options
    const acknowledgementBatches = acknowledgements.map(batchOf)
    const { errorCode, responses } = await this.connection.call(shareAcknowledge, {
      groupId,
      memberId,
      shareSessionEpoch: this.epoch,
      isRenewAck: false,
      topics: [{ topicId, partitions: [{ partitionIndex: partition, acknowledgementBatches }] }],
      ...fields,
    })
    if (errorCode === 0) this.epoch++
    return firstError([errorCode, responses[0]?.partitions[0]?.errorCode ?? 0])
  }
}

const batchOf = ([first, last, ...acknowledgeTypes]: Acknowledgement) => ({
  firstOffset: BigInt(first),
  lastOffset: BigInt(last),
  acknowledgeTypes,
})

const firstError = (codes: readonly number[]) => errorName(codes.find((each) => each !== 0) ?? 0)
