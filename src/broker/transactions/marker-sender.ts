/**
 * Sends the markers of a transaction to the leaders of its partitions, and retries until all are
 * written. Each broker gets one request at a time. Markers that arrive meanwhile share the next
 * request.
 */
import { groupBy } from '../../base/group-by.ts'
import { type Clock, pause } from '../../host/clock.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { writeTxnMarkers } from '../../protocol/apis/write-txn-markers.ts'
import { type ErrorName, errorName, KafkaError } from '../../protocol/errors.ts'
import type { Markers } from '../../transactions/events.ts'
import { markerFate } from '../../transactions/marker-fate.ts'
import type { Logger } from '../logger.ts'
import type { NodeConnections } from '../network/node-connections.ts'
import type { TopicPartition } from '../replication/replicas.ts'
import type { Marker } from './write-marker.ts'

export interface MarkerSenderOptions {
  readonly brokerId: number
  readonly clock: Clock
  readonly logger: Logger
  readonly connections: NodeConnections
  readonly image: () => MetadataImage
  readonly requestTimeoutMs: number
  /** Writes a marker to a partition that this broker leads. */
  readonly write: (marker: Marker, at: TopicPartition) => Promise<ErrorName>
}

export type Marked = { readonly isPartitionAhead: boolean }

type Sent = Markers & { readonly coordinatorEpoch: number }
type Results = readonly { readonly at: TopicPartition; readonly error: ErrorName }[]
interface Entry {
  readonly marker: Marker
  readonly partitions: readonly TopicPartition[]
  readonly resolve: (results: Results) => void
}

const retryDelayMs = 50

export class MarkerSender {
  readonly #options: MarkerSenderOptions
  readonly #waiting = new Map<number, Entry[]>()

  constructor(options: MarkerSenderOptions) {
    this.#options = options
  }

  /** Returns null if the coordinator was fenced or `isWanted` returns false. */
  async send(markers: Sent, isWanted: () => boolean): Promise<Marked | null> {
    let isPartitionAhead = false
    let left: TopicPartition[] = []
    for (const [topic, ids] of markers.partitions) {
      for (const partition of ids) left.push({ topic, partition })
    }
    for (;;) {
      const rounds = await Promise.all(this.#sendToLeaders(markers, left))
      const results = rounds.flat()
      if (results.some(({ error }) => markerFate(error) === 'fenced')) return null
      const ahead = results.find(({ error }) => markerFate(error) === 'ahead')
      if (ahead !== undefined) {
        isPartitionAhead = true
        const fields = { ...ahead.at, producerId: markers.producerId }
        this.#options.logger.warn(
          fields,
          'a partition has a later producer epoch than this coordinator',
        )
      }
      const unwritten = results.filter(({ error }) => markerFate(error) === 'retry')
      if (unwritten.length === 0) return { isPartitionAhead }
      this.#options.logger.debug(unwritten[0]!, 'repeating a marker')
      left = unwritten.map(({ at }) => at)
      await pause(this.#options.clock, retryDelayMs)
      if (!isWanted()) return null
    }
  }

  /** Deleted topics need no marker. */
  #sendToLeaders(marker: Marker, partitions: readonly TopicPartition[]): Promise<Results>[] {
    const { image, brokerId, write } = this.#options
    const leaderOf = ({ topic, partition }: TopicPartition) =>
      image().topicsByName.get(topic)?.partitions[partition]?.leader
    return [...groupBy(partitions, leaderOf)].map(async ([leader, each]) => {
      if (leader === undefined) return []
      if (leader < 0) return failed(each, 'LEADER_NOT_AVAILABLE')
      if (leader !== brokerId) return this.#enqueue(leader, marker, each)
      return Promise.all(each.map(async (at) => ({ at, error: await write(marker, at) })))
    })
  }

  #enqueue(
    leader: number,
    marker: Marker,
    partitions: readonly TopicPartition[],
  ): Promise<Results> {
    return new Promise((resolve) => {
      const entry = { marker, partitions, resolve }
      const waiting = this.#waiting.get(leader)
      if (waiting !== undefined) waiting.push(entry)
      else {
        this.#waiting.set(leader, [entry])
        void this.#run(leader)
      }
    })
  }

  async #run(leader: number): Promise<void> {
    for (;;) {
      const entries = this.#waiting.get(leader)!
      if (entries.length === 0) break
      this.#waiting.set(leader, [])
      await this.#call(leader, entries)
    }
    this.#waiting.delete(leader)
  }

  async #call(leader: number, entries: readonly Entry[]): Promise<void> {
    const { connections, requestTimeoutMs: timeoutMs } = this.#options
    try {
      const request = { markers: entries.map(markerRequest) }
      const response = await connections.call(leader, writeTxnMarkers, request, { timeoutMs })
      for (const [index, { partitions, resolve }] of entries.entries()) {
        const errors = errorsIn(response.markers[index]?.topics ?? [])
        resolve(
          partitions.map((at) => ({ at, error: errors.get(keyOf(at)) ?? 'UNKNOWN_SERVER_ERROR' })),
        )
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      for (const { partitions, resolve } of entries) resolve(failed(partitions, error.error))
    }
  }
}

function markerRequest({ marker, partitions }: Entry) {
  const topics = groupBy(partitions, ({ topic }) => topic)
  return {
    producerId: marker.producerId,
    producerEpoch: marker.producerEpoch,
    transactionResult: marker.commit,
    topics: [...topics].map(([name, list]) => ({
      name,
      partitionIndexes: list.map(({ partition }) => partition),
    })),
    coordinatorEpoch: marker.coordinatorEpoch,
    transactionVersion: marker.transactionVersion,
  }
}

function errorsIn(
  topics: readonly {
    name: string
    partitions: readonly { partitionIndex: number; errorCode: number }[]
  }[],
): Map<string, ErrorName> {
  return new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(
        ({ partitionIndex: partition, errorCode }) =>
          [keyOf({ topic: name, partition }), errorName(errorCode)] as const,
      ),
    ),
  )
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

const failed = (partitions: readonly TopicPartition[], error: ErrorName): Results =>
  partitions.map((at) => ({ at, error }))
