/** Watches the requests of a share group's members, and judges what brokers hand out. */
import { shareAcknowledge } from '../../../src/protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../../src/protocol/apis/share-fetch.ts'
import { code } from '../../../src/protocol/errors.ts'
import type { AnyApi, ResponseOf, SentRequestOf } from '../../../src/protocol/schema.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { ack } from '../../support/share-session.ts'
import { topic } from './topics.ts'
import type { ClusterWorld } from './world.ts'

export const deliveryCountMax = 10

/** Workers release these records every time. */
export const isPoison = (offset: number): boolean => offset % 40 === 39

/** After any other error, the acknowledgement may have been written. */
const refusals = [
  code('INVALID_RECORD_STATE'),
  code('INVALID_REQUEST'),
  code('UNKNOWN_TOPIC_OR_PARTITION'),
]

type Request = SentRequestOf<typeof shareAcknowledge>
type Response = ResponseOf<typeof shareFetch> | ResponseOf<typeof shareAcknowledge>

/** The moment at which a member sent a request to a broker. */
interface Sent {
  readonly at: number
  readonly brokerId: number
  /** By partition, the epoch in which the broker was the leader then. */
  readonly leaderEpochs: readonly (number | null)[]
}

interface History {
  /** The members that have had the record. */
  readonly holders: Set<string>
  /** How often a holder has accepted or rejected it without being refused for certain. */
  finishes: number
  /** When a broker confirmed that, and the partition's newest leader epoch then. */
  confirmed: { readonly at: number; readonly leaderEpoch: number } | null
}

export class ShareLedger {
  redeliveries = 0
  confirmations = 0
  readonly #world: ClusterWorld
  /** By partition and offset. */
  readonly #records: Map<number, History>[]
  readonly #watched = new WeakSet<Connection>()

  constructor(world: ClusterWorld, partitionCount: number) {
    this.#world = world
    this.#records = Array.from({ length: partitionCount }, () => new Map())
  }

  watch(connection: Connection, brokerId: number): Connection {
    if (this.#watched.has(connection)) return connection
    this.#watched.add(connection)
    const call = connection.call.bind(connection)
    connection.call = async (api, request, options) => {
      if (![shareFetch, shareAcknowledge].some(({ key }: AnyApi) => key === api.key)) {
        return call(api, request, options)
      }
      const sent = this.#sending(brokerId, request as unknown as Request)
      const response = await call(api, request, options)
      this.#answered(sent, request as unknown as Request, response as Response)
      return response
    }
    return connection
  }

  /** The offset of the first record that any member has got. Null: none has. */
  firstDelivered(partition: number): number | null {
    const offsets = [...this.#records[partition]!.keys()]
    return offsets.length === 0 ? null : Math.min(...offsets)
  }

  /** A record that nobody has worked on, or null. */
  firstLost(partition: number, { from, to }: { from: number; to: number }): number | null {
    for (let offset = from; offset < to; offset++) {
      const history = this.#records[partition]!.get(offset)
      if (history === undefined || (history.finishes === 0 && !isPoison(offset))) return offset
    }
    return null
  }

  #sending(brokerId: number, request: Request): Sent {
    for (const { history } of this.#finished(request)) history.finishes++
    const leaderEpochs = this.#records.map((_, partition) => this.#epochOf(brokerId, partition))
    return { at: this.#world.time.now, brokerId, leaderEpochs }
  }

  #answered(sent: Sent, request: Request, response: Response): void {
    const { time, brokers } = this.#world
    const finished = this.#finished(request)
    if (response.errorCode !== 0) for (const { history } of finished) history.finishes--
    for (const answer of response.responses.flatMap(({ partitions }): Answer[] => partitions)) {
      const { partitionIndex: partition, acquiredRecords = [] } = answer
      const errorCode = answer.acknowledgeErrorCode ?? answer.errorCode
      const epochs = brokers.map(({ id }) => this.#epochOf(id, partition) ?? -1)
      const leaderEpoch = Math.max(sent.leaderEpochs[partition] ?? -1, ...epochs)
      for (const { history, offset } of finished.filter((each) => each.partition === partition)) {
        this.#trace(request, 'finishes', partition, offset, 'with error code', errorCode)
        if (refusals.includes(errorCode)) history.finishes--
        if (errorCode !== 0) continue
        history.confirmed ??= { at: time.now, leaderEpoch }
        this.confirmations++
      }
      for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
        for (let offset = Number(firstOffset); offset <= lastOffset; offset++) {
          this.#delivered(sent, request, { partition, offset, deliveryCount })
        }
      }
    }
  }

  #delivered(sent: Sent, request: Request, delivery: Delivery): void {
    const { partition, offset, deliveryCount } = delivery
    this.#trace(request, 'gets', partition, offset, 'from', sent.brokerId, 'count', deliveryCount)
    const records = this.#records[partition]!
    const history = records.get(offset) ?? { holders: new Set(), finishes: 0, confirmed: null }
    records.set(offset, history)
    history.holders.add(request.memberId!)
    if (deliveryCount > 1) this.redeliveries++
    const record = `record ${offset} of partition ${partition}`
    if (deliveryCount > deliveryCountMax) {
      this.#world.fault ??= `${record} is delivered ${deliveryCount} times`
    }
    const { confirmed } = history
    if (confirmed === null || confirmed.at >= sent.at) return
    // A leader that does not know that it was replaced still hands out records, in Kafka too.
    if ((sent.leaderEpochs[partition] ?? Number.POSITIVE_INFINITY) < confirmed.leaderEpoch) return
    this.#world.fault ??= `broker ${sent.brokerId} delivers ${record}, which was acknowledged`
  }

  /** The records that the request accepts or rejects, as far as its member has had them. */
  #finished({ topics, memberId }: Request) {
    const found: { partition: number; offset: number; history: History }[] = []
    for (const each of topics.flatMap(({ partitions }) => partitions)) {
      const { partitionIndex: partition, acknowledgementBatches } = each
      for (const { firstOffset, lastOffset, acknowledgeTypes: types } of acknowledgementBatches) {
        for (let offset = Number(firstOffset); offset <= lastOffset; offset++) {
          const type = types[offset - Number(firstOffset)] ?? types[0]
          const history = this.#records[partition]!.get(offset)
          if (type !== ack.accept && type !== ack.reject) continue
          if (history?.holders.has(memberId!)) found.push({ partition, offset, history })
        }
      }
    }
    return found
  }

  #epochOf(brokerId: number, partition: number): number | null {
    const { node } = this.#world.brokers.find(({ id }) => id === brokerId)!
    const hosted = node?.replicas.get(topic, partition)
    return hosted?.leading ? hosted.state.leaderEpoch : null
  }

  #trace({ memberId }: Request, ...what: readonly unknown[]): void {
    this.#world.trace.add(memberId!.slice(0, 10), ...what)
  }
}

interface Delivery {
  readonly partition: number
  readonly offset: number
  readonly deliveryCount: number
}

/** What both APIs say about a partition. */
type Answer = Pick<FetchAnswer, 'partitionIndex' | 'errorCode'> & Partial<FetchAnswer>
type FetchAnswer = ResponseOf<typeof shareFetch>['responses'][number]['partitions'][number]
