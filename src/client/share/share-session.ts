/**
 * A member's share session with one broker. It has one request at a time, because each request
 * carries the next epoch. The session ends with its connection, and the broker then releases what
 * the member holds. So acknowledgements that have failed are never sent again.
 */
import { groupBy } from '../../base/group-by.ts'
import { shareAcknowledge } from '../../protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../protocol/apis/share-fetch.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone, errorOf } from '../result.ts'
import type { ShareSettings } from './settings.ts'
import {
  type AcknowledgementBatch,
  acknowledgeTypeIds,
  type SharePartition,
  ShareRun,
} from './share-run.ts'

const openEpoch = 0
const closeEpoch = -1
const epochMax = 2 ** 31 - 1
const acquireModeIds = { batch_optimized: 0, record_limit: 1 } as const

type Acknowledgements = SharePartition & { readonly batches: AcknowledgementBatch[] }

/** The broker's answer to the acknowledgements of one partition. */
export type Acknowledged = Acknowledgements & { readonly error: KafkaError | null }

export type SessionEvents = {
  readonly onRecords: (run: ShareRun) => void
  readonly onAcknowledged: (results: readonly Acknowledged[]) => void
  /** Called when the session has no request any more. */
  readonly onIdle: () => void
  readonly onError: (error: KafkaError) => void
}

type FetchResponse = ResponseOf<typeof shareFetch>
type PartitionResponse = FetchResponse['responses'][number]['partitions'][number]

const keyOf = (topicId: string, partition: number) => `${topicId}:${partition}`
const byKey = <P extends SharePartition>(partitions: readonly P[]) =>
  new Map(partitions.map((each) => [keyOf(each.topicId, each.partition), each]))

export class ShareSession {
  /** No fetch is sent before this time of the monotonic clock. */
  retryAt = 0
  readonly #cluster: Cluster
  readonly #settings: ShareSettings
  readonly #brokerId: number
  readonly #member: { readonly groupId: string; readonly memberId: string }
  readonly #events: SessionEvents
  /** The connection of the open session. */
  #connection: Connection | null = null
  #epoch = openEpoch
  /** The partitions that the broker remembers. */
  #partitions = new Map<string, SharePartition>()
  #unsent = new Map<string, Acknowledgements>()
  #requests: Promise<unknown> = Promise.resolve()
  #requestCount = 0
  #isClosing = false

  constructor(
    cluster: Cluster,
    settings: ShareSettings,
    { brokerId, memberId, events }: { brokerId: number; memberId: string; events: SessionEvents },
  ) {
    this.#cluster = cluster
    this.#settings = settings
    this.#brokerId = brokerId
    this.#member = { groupId: settings.groupId, memberId }
    this.#events = events
  }

  get isIdle(): boolean {
    return this.#requestCount === 0
  }

  get hasPartitions(): boolean {
    return this.#partitions.size > 0
  }

  /** Keeps the new acknowledgements of the run for the next request. */
  collect(run: ShareRun): void {
    const batches = run.takeAcknowledgements()
    if (batches.length === 0) return
    const { topic, topicId, partition } = run
    const key = keyOf(topicId, partition)
    const all = [...(this.#unsent.get(key)?.batches ?? []), ...batches]
    all.sort((a, b) => Number(a.firstOffset - b.firstOffset))
    this.#unsent.set(key, { topic, topicId, partition, batches: all })
  }

  /** Acquires records of these partitions, and sends the collected acknowledgements. */
  fetch(partitions: readonly SharePartition[]): void {
    const wanted = byKey(partitions)
    // In a ShareFetch, an acknowledgement would add its partition to the session, and a renewal
    // would forbid fetching.
    const needsOwnRequest = [...this.#unsent].some(
      ([key, unsent]) => !wanted.has(key) || hasRenewal(unsent),
    )
    if (needsOwnRequest) void this.acknowledge()
    const sent = this.#takeUnsent()
    void this.#enqueue(() => this.#fetch(wanted, sent))
  }

  /** Sends the collected acknowledgements. Resolves when all earlier ones have an answer, too. */
  acknowledge(): Promise<Acknowledged[]> {
    const sent = this.#takeUnsent()
    if (sent.length === 0) return this.#requests.then(() => [])
    return this.#enqueue(() => this.#acknowledge(sent, { closes: false }))
  }

  /** Sends the collected acknowledgements, and lets the broker release all other records. */
  async close(): Promise<void> {
    this.#isClosing = true
    const sent = this.#takeUnsent()
    await this.#enqueue(() => this.#acknowledge(sent, { closes: true }))
  }

  #takeUnsent(): Acknowledgements[] {
    const unsent = [...this.#unsent.values()]
    this.#unsent = new Map()
    return unsent
  }

  #enqueue<T>(request: () => Promise<T>): Promise<T> {
    this.#requestCount++
    const answered = this.#requests.then(request).finally(() => {
      if (--this.#requestCount === 0) this.#events.onIdle()
    })
    this.#requests = answered
    return answered
  }

  async #fetch(wanted: Map<string, SharePartition>, acknowledgements: Acknowledgements[]) {
    const { fetchMaxWaitMs, fetchMinBytes, fetchMaxBytes, maxPollRecords } = this.#settings
    let sent = acknowledgements
    try {
      const connection = await this.#cluster.broker(this.#brokerId, 'fetch')
      if (connection !== this.#connection) {
        this.#forget()
        this.#report(sent, () => new KafkaError('SHARE_SESSION_NOT_FOUND'))
        sent = []
        if (this.#isClosing || wanted.size === 0) return
      }
      const added = [...wanted].filter(([key]) => !this.#partitions.has(key))
      const forgotten = [...this.#partitions].filter(([key]) => !wanted.has(key))
      const request = {
        ...this.#member,
        shareSessionEpoch: this.#epoch,
        maxWaitMs: fetchMaxWaitMs,
        minBytes: fetchMinBytes,
        maxBytes: fetchMaxBytes,
        maxRecords: maxPollRecords,
        batchSize: maxPollRecords,
        shareAcquireMode: acquireModeIds[this.#settings.acquireMode],
        isRenewAck: false,
        topics: requestTopics(new Map([...added, ...byKey(sent)]).values()),
        forgottenTopicsData: requestTopics(new Map(forgotten).values()).map((topic) => ({
          topicId: topic.topicId,
          partitions: topic.partitions.map(({ partitionIndex }) => partitionIndex),
        })),
      }
      const timeoutMs = this.#cluster.settings.requestTimeoutMs + fetchMaxWaitMs
      const response = await connection.call(shareFetch, request, {
        timeoutMs,
        waitMs: fetchMaxWaitMs,
      })
      ensureNone(response.errorCode, response.errorMessage)
      this.#connection = connection
      this.#partitions = wanted
      this.#advance()
      this.#handleFetched(response, sent)
    } catch (error) {
      this.#handleRequestError(error, sent)
    }
  }

  #handleFetched(response: FetchResponse, sent: readonly Acknowledgements[]): void {
    const answers = this.#answersOf(response)
    this.#report(sent, (key) => {
      const { acknowledgeErrorCode = 0, acknowledgeErrorMessage } = answers.get(key) ?? {}
      return errorOrNull(acknowledgeErrorCode, acknowledgeErrorMessage)
    })
    let hasRecords = false
    let mustWait = false
    for (const [key, answer] of answers) {
      const at = this.#partitions.get(key)
      if (at === undefined) continue
      const { errorCode, records, acquiredRecords: acquired } = answer
      if (errorCode !== 0) mustWait = !this.#handlePartitionError(at, answer) || mustWait
      else if (acquired.length > 0) {
        const bytes = records ?? new Uint8Array()
        const { checkCrcs } = this.#settings
        hasRecords = true
        this.#events.onRecords(new ShareRun(at, { bytes, acquired, checkCrcs }))
      }
    }
    if (mustWait && !hasRecords) this.#backOff()
  }

  /** Returns whether the response has named a new leader (KIP-951). */
  #handlePartitionError({ topic, partition }: SharePartition, answer: PartitionResponse): boolean {
    if (this.#cluster.cache.updateLeader(topic, partition, answer.currentLeader)) return true
    const error = errorOf(answer.errorCode, answer.errorMessage)
    if (error.fate === 'refresh') this.#cluster.markStale()
    if (error.error === 'TOPIC_AUTHORIZATION_FAILED') {
      const text = `Not authorized to access topics: [${topic}]`
      this.#events.onError(new KafkaError(error.error, text))
    } else if (error.error === 'CORRUPT_MESSAGE') {
      const text = `Encountered corrupt message when fetching topic-partition ${topic}-${partition}`
      this.#events.onError(new KafkaError(error.error, text))
    }
    return false
  }

  async #acknowledge(
    sent: readonly Acknowledgements[],
    { closes }: { closes: boolean },
  ): Promise<Acknowledged[]> {
    try {
      const connection = this.#connection
      if (connection === null) throw new KafkaError('SHARE_SESSION_NOT_FOUND')
      const response = await connection.call(shareAcknowledge, {
        ...this.#member,
        shareSessionEpoch: closes ? closeEpoch : this.#epoch,
        isRenewAck: sent.some(hasRenewal),
        topics: requestTopics(sent),
      })
      ensureNone(response.errorCode, response.errorMessage)
      this.#advance()
      const answers = this.#answersOf(response)
      return this.#report(sent, (key) => {
        const answer = answers.get(key)
        if (answer === undefined) return new KafkaError('UNKNOWN_SERVER_ERROR')
        return errorOrNull(answer.errorCode, answer.errorMessage)
      })
    } catch (error) {
      return this.#handleRequestError(error, sent)
    }
  }

  #answersOf<P extends { partitionIndex: number }>(response: {
    responses: readonly { topicId: string; partitions: readonly P[] }[]
    nodeEndpoints: FetchResponse['nodeEndpoints']
  }): Map<string, P> {
    this.#cluster.cache.updateBrokers(response.nodeEndpoints)
    return new Map(
      response.responses.flatMap(({ topicId, partitions }) =>
        partitions.map((each) => [keyOf(topicId, each.partitionIndex), each] as const),
      ),
    )
  }

  /** The epoch that the broker expects is unknown now, so the next fetch opens a new session. */
  #handleRequestError(error: unknown, sent: readonly Acknowledgements[]): Acknowledged[] {
    if (!(error instanceof KafkaError)) throw error
    this.#forget()
    this.#backOff()
    if (error.fate === 'refresh') this.#cluster.markStale()
    if (error.fate === 'final') this.#events.onError(error)
    return this.#report(sent, () => error)
  }

  #report(
    sent: readonly Acknowledgements[],
    errorFor: (key: string) => KafkaError | null,
  ): Acknowledged[] {
    const results = [...byKey(sent)].map(([key, each]) => ({ ...each, error: errorFor(key) }))
    if (results.length > 0) this.#events.onAcknowledged(results)
    return results
  }

  #advance(): void {
    this.#epoch = this.#epoch === epochMax ? 1 : this.#epoch + 1
  }

  #forget(): void {
    this.#connection = null
    this.#epoch = openEpoch
    this.#partitions = new Map()
  }

  #backOff(): void {
    const { host, retryBackoffMs } = this.#cluster.settings
    this.retryAt = host.clock.monotonic() + retryBackoffMs
  }
}

const hasRenewal = ({ batches }: Acknowledgements): boolean =>
  batches.some(({ acknowledgeTypes }) => acknowledgeTypes.includes(acknowledgeTypeIds.renew))

const errorOrNull = (errorCode: number, message: string | null | undefined) =>
  errorCode === 0 ? null : errorOf(errorCode, message)

function requestTopics(partitions: Iterable<SharePartition & Partial<Acknowledgements>>) {
  return [...groupBy(partitions, ({ topicId }) => topicId)].map(([topicId, list]) => ({
    topicId,
    partitions: list.map(({ partition, batches = [] }) => ({
      partitionIndex: partition,
      acknowledgementBatches: batches,
    })),
  }))
}
