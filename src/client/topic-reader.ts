/** Fetches raw batches of one topic at given offsets, without a consumer. */

import { zeroUuid } from '../base/uuid.ts'
import { pause } from '../host/clock.ts'
import { fetch } from '../protocol/apis/fetch.ts'
import { errorName, KafkaError } from '../protocol/errors.ts'
import type { Cluster } from './cluster.ts'
import type { Purpose } from './connections.ts'
import { AbortedTransactions } from './consumer/aborted-transactions.ts'
import {
  type FetchSettings,
  fetchRequest,
  type PartitionResponse,
  responsesByPartition,
} from './consumer/fetch-request.ts'
import { checkExistence, TopicDeleted } from './deleted-topic.ts'
import { errorOf } from './result.ts'
import { partitionKey } from './topic-partition.ts'

export type Wanted = {
  readonly partition: number
  readonly offset: bigint
  readonly bytesMax: number
}

export type Fetched = {
  readonly bytes: Uint8Array
  readonly aborted: AbortedTransactions | null
  /**
   * Whether the response had room for this partition. Empty bytes then mean that there are no
   * records.
   */
  readonly isFirst: boolean
}

/** `moved` means that the offset no longer exists. */
export type Answer = Fetched | 'moved'

type ReaderOptions = {
  /** The topic that the offsets belong to. Without it, the reader follows the name. */
  readonly topicId?: string | null
  readonly isCommittedOnly: boolean
  /** How long the broker waits for records. */
  readonly waitMs?: number
  /** The broker answers earlier if it has this number of bytes. */
  readonly bytesMin?: number
}

const responseBytesMax = 64 * 1024 * 1024

export class TopicReader {
  readonly #cluster: Cluster
  readonly #topic: string
  readonly #topicId: string | null
  readonly #settings: FetchSettings
  /**
   * Selects the connection. A broker answers the requests of a connection in order, so fetches that
   * wait need a connection of their own.
   */
  readonly #purpose: Purpose
  #failingSince: number | null = null

  constructor(
    cluster: Cluster,
    topic: string,
    { topicId = null, isCommittedOnly, waitMs = 0, bytesMin = 0 }: ReaderOptions,
  ) {
    this.#cluster = cluster
    this.#topic = topic
    this.#topicId = topicId
    this.#purpose = waitMs === 0 ? 'general' : 'fetch'
    this.#settings = {
      fetchMaxWaitMs: waitMs,
      fetchMinBytes: bytesMin,
      fetchMaxBytes: responseBytesMax,
      maxPartitionFetchBytes: 0,
      isolationLevel: isCommittedOnly ? 'read_committed' : 'read_uncommitted',
      clientRack: '',
    }
  }

  /**
   * Sends one request to each leader. A partition without an answer has no leader at the moment,
   * and can be requested again. Throws if an error lasts, or if a retry cannot solve it.
   */
  async fetch(wanted: readonly Wanted[]): Promise<Map<number, Answer>> {
    const answers = new Map<number, Answer>()
    const byLeader = new Map<number, Wanted[]>()
    const errors: KafkaError[] = []
    const isListed = this.#isListed
    for (const each of wanted) {
      const leader = isListed ? this.#cluster.leaderOf(this.#topic, each.partition) : null
      const ofLeader = leader === null ? undefined : byLeader.get(leader.id)
      if (leader === null) errors.push(this.#explainLeaderless(each.partition))
      else if (ofLeader === undefined) byLeader.set(leader.id, [each])
      else ofLeader.push(each)
    }
    await Promise.all(
      [...byLeader].map(async ([leaderId, some]) => {
        try {
          errors.push(...(await this.#fetchFrom(leaderId, some, answers)))
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error
          errors.push(error)
        }
      }),
    )
    if (errors.length > 0) await this.#recover(errors)
    else this.#failingSince = null
    return answers
  }

  get #isListed(): boolean {
    return this.#cluster.cache.lists(this.#topic, this.#topicId ?? zeroUuid)
  }

  #explainLeaderless(partition: number): KafkaError {
    const at = { topic: this.#topic, partition }
    const outage = this.#purpose === 'fetch' ? null : this.#cluster.outages.findLeaderless(at)
    return outage ?? new KafkaError('LEADER_NOT_AVAILABLE')
  }

  async #fetchFrom(
    leaderId: number,
    wanted: readonly Wanted[],
    answers: Map<number, Answer>,
  ): Promise<KafkaError[]> {
    const topic = this.#topic
    const partitions = wanted.map(({ partition, offset, bytesMax }) => ({
      topic,
      topicId: this.#topicId,
      partition,
      fetchOffset: offset,
      bytesMax,
    }))
    const { request, highest } = fetchRequest(this.#cluster, partitions, this.#settings)
    const mayFailOver = partitions.some((at) => this.#cluster.outages.hasSuccessor(at))
    // A reader that follows the topic keeps trying.
    const connection = await (this.#purpose === 'fetch'
      ? this.#cluster.broker(leaderId, 'fetch')
      : this.#cluster.requireBroker(leaderId, { mayFailOver }))
    const waitMs = this.#settings.fetchMaxWaitMs
    const timeoutMs = this.#cluster.settings.requestTimeoutMs + waitMs
    const response = await connection.call(fetch, request, { highest, timeoutMs, waitMs })
    if (response.errorCode !== 0) throw errorOf(response.errorCode)
    const responses = responsesByPartition(this.#cluster, response)
    return wanted.flatMap(({ partition }, index) => {
      const received = responses.get(partitionKey(topic, partition))
      const error = received === undefined ? 'UNKNOWN_TOPIC_ID' : errorName(received.errorCode)
      if (received === undefined) return new KafkaError(error)
      if (error === 'OFFSET_OUT_OF_RANGE') answers.set(partition, 'moved')
      else if (error !== 'NONE') return errorOf(received.errorCode)
      else answers.set(partition, this.#fetched(received, index === 0))
      return []
    })
  }

  #fetched({ records, abortedTransactions }: PartitionResponse, isFirst: boolean): Fetched {
    const isCommittedOnly = this.#settings.isolationLevel === 'read_committed'
    return {
      bytes: records ?? new Uint8Array(0),
      aborted: isCommittedOnly ? new AbortedTransactions(abortedTransactions ?? []) : null,
      isFirst,
    }
  }

  /** Refreshes the leaders after a back-off. */
  async #recover(errors: readonly KafkaError[]): Promise<void> {
    const { host, retryBackoffMs, defaultApiTimeoutMs } = this.#cluster.settings
    const final = errors.find((error) => !this.#cluster.outages.shouldRetry(error))
    if (final !== undefined) throw final
    const now = host.clock.monotonic()
    this.#failingSince ??= now
    if (now - this.#failingSince > defaultApiTimeoutMs) throw errors[0]
    await pause(host.clock, retryBackoffMs)
    const refreshing = this.#cluster
      .any()
      .then((on) => this.#cluster.metadata([this.#topic], { on }))
    await refreshing.catch((error) => {
      if (!(error instanceof KafkaError) || error.fate === 'final') throw error
    })
    if (this.#isListed) return
    const wanted = { topic: this.#topic, topicId: this.#topicId ?? zeroUuid }
    if ((await checkExistence(this.#cluster, wanted)) === 'deleted')
      throw new TopicDeleted(this.#topic)
  }
}
