/**
 * Sends requests for the state of share partitions to their coordinators, and retries them.
 * Requests for the same coordinator and group that wait at the same time share a call.
 */
import { groupBy } from '../../../base/group-by.ts'
import { type Clock, pause } from '../../../host/clock.ts'
import type { Random } from '../../../host/random.ts'
import type { MetadataImage } from '../../../metadata/image.ts'
import { deleteShareGroupState } from '../../../protocol/apis/delete-share-group-state.ts'
import { initializeShareGroupState } from '../../../protocol/apis/initialize-share-group-state.ts'
import { readShareGroupState } from '../../../protocol/apis/read-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../protocol/apis/read-share-group-state-summary.ts'
import { writeShareGroupState } from '../../../protocol/apis/write-share-group-state.ts'
import { type ErrorName, errorName, KafkaError } from '../../../protocol/errors.ts'
import type { ShareStateKey } from '../../../shares/state/records.ts'
import { unchanged } from '../../../shares/state/state.ts'
import { refuse, type ShareStateEvent } from '../../../shares/state/step.ts'
import type { Logger } from '../../logger.ts'
import { shareStateTopic } from '../../metadata/internal-topics.ts'
import type { NodeConnections } from '../../network/node-connections.ts'
import type { SharePersister } from './persister.ts'
import { type PartitionResult, resultOf } from './result.ts'
import { coordinatorKey } from './shard.ts'
import { shareStatePartition } from './share-coordinator.ts'

export interface NetworkPersisterOptions {
  readonly brokerId: number
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly image: () => MetadataImage
  readonly connections: NodeConnections
  readonly requestTimeoutMs: number
  /** Creates `__share_group_state` unless it exists. */
  readonly ensureTopic: () => Promise<void>
  /** A request to the coordinator on this broker. */
  readonly askLocal: (key: ShareStateKey, event: ShareStateEvent) => Promise<PartitionResult>
}

interface Call {
  readonly key: ShareStateKey
  readonly event: ShareStateEvent
  readonly resolve: (result: PartitionResult) => void
}

const apis = {
  initialize: initializeShareGroupState,
  read: readShareGroupState,
  write: writeShareGroupState,
  delete: deleteShareGroupState,
  summary: readShareGroupStateSummary,
} as const satisfies Record<ShareStateEvent['kind'], unknown>

/** The coordinator is moving, loading or out of reach, or does not know a new topic yet. */
const passingErrors: ReadonlySet<ErrorName> = new Set([
  'BROKER_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'NOT_COORDINATOR',
  'REQUEST_TIMED_OUT',
  'UNKNOWN_TOPIC_OR_PARTITION',
])
// Kafka gives up after about the same time. It waits a second before the first retry, though a
// coordinator on the same machine loads in milliseconds.
const retryForMs = 15_000
const backoffMs = 20
const backoffMaxMs = 1000
const jitter = 0.2

export class NetworkPersister implements SharePersister {
  readonly #options: NetworkPersisterOptions
  /** Calls that wait for a request of the same kind, coordinator and group. */
  readonly #waiting = new Map<string, Call[]>()
  readonly #latest = new Map<string, Promise<PartitionResult>>()
  #isClosed = false

  constructor(options: NetworkPersisterOptions) {
    this.#options = options
  }

  initialize(key: ShareStateKey, state: Parameters<SharePersister['initialize']>[1]) {
    return this.#inOrder(key, { kind: 'initialize', ...state })
  }

  async read(key: ShareStateKey, leaderEpoch: number) {
    const result = await this.#inOrder(key, { kind: 'read', leaderEpoch })
    return { ...result, batches: result.stateBatches }
  }

  write(key: ShareStateKey, state: Parameters<SharePersister['write']>[1]) {
    const { batches: stateBatches, ...rest } = state
    return this.#inOrder(key, { kind: 'write', ...rest, stateBatches })
  }

  delete(key: ShareStateKey) {
    return this.#inOrder(key, { kind: 'delete' })
  }

  summary(key: ShareStateKey) {
    return this.#inOrder(key, { kind: 'summary' })
  }

  close(): void {
    this.#isClosed = true
  }

  /** A request that is retried must not arrive after a later one for the same share partition. */
  #inOrder(key: ShareStateKey, event: ShareStateEvent): Promise<PartitionResult> {
    const id = coordinatorKey(key)
    const previous = this.#latest.get(id)
    const call =
      previous === undefined
        ? this.#retry(key, event)
        : previous.then(() => this.#retry(key, event))
    this.#latest.set(id, call)
    return call.finally(() => {
      if (this.#latest.get(id) === call) this.#latest.delete(id)
    })
  }

  async #retry(key: ShareStateKey, event: ShareStateEvent): Promise<PartitionResult> {
    const { clock, random, logger } = this.#options
    const deadline = clock.monotonic() + retryForMs
    for (let delayMs = backoffMs; ; delayMs = Math.min(2 * delayMs, backoffMaxMs)) {
      const result = await this.#attempt(key, event)
      const error = errorName(result.errorCode)
      if (!passingErrors.has(error) || this.#isClosed) return result
      if (clock.monotonic() >= deadline) {
        const { kind } = event
        logger.warn({ kind, ...key, error, why: result.errorMessage }, 'no share coordinator')
        return result
      }
      await pause(clock, delayMs * (1 + jitter * (2 * random.number() - 1)))
    }
  }

  async #attempt(key: ShareStateKey, event: ShareStateEvent): Promise<PartitionResult> {
    const { brokerId, image, ensureTopic, askLocal } = this.#options
    try {
      await ensureTopic()
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return failed('COORDINATOR_NOT_AVAILABLE', error.message)
    }
    const { partitions = [] } = image().topicsByName.get(shareStateTopic) ?? {}
    const leader = partitions[shareStatePartition(key, image())]?.leader ?? -1
    if (leader < 0) return failed('COORDINATOR_NOT_AVAILABLE')
    return leader === brokerId ? askLocal(key, event) : this.#enqueue(leader, key, event)
  }

  #enqueue(leader: number, key: ShareStateKey, event: ShareStateEvent): Promise<PartitionResult> {
    return new Promise((resolve) => {
      const queue = `${leader} ${event.kind} ${key.groupId}`
      const call = { key, event, resolve }
      const waiting = this.#waiting.get(queue)
      if (waiting !== undefined) waiting.push(call)
      else {
        this.#waiting.set(queue, [call])
        void this.#send(leader, queue)
      }
    })
  }

  async #send(leader: number, queue: string): Promise<void> {
    // Wait one microtask, so that calls that are made together share the first request.
    await Promise.resolve()
    for (;;) {
      const calls = this.#waiting.get(queue)!
      if (calls.length === 0) break
      this.#waiting.set(queue, [])
      const results = await this.#request(leader, calls)
      for (const { key, resolve } of calls) resolve(results(key))
    }
    this.#waiting.delete(queue)
  }

  /** Returns the result for each key. */
  async #request(
    leader: number,
    calls: readonly Call[],
  ): Promise<(key: ShareStateKey) => PartitionResult> {
    const { connections, requestTimeoutMs: timeoutMs } = this.#options
    const { key, event } = calls[0]!
    const topics = groupBy(calls, (each) => each.key.topicId)
    const request = {
      groupId: key.groupId,
      topics: [...topics].map(([topicId, list]) => ({
        topicId,
        // The request for a summary has a leader epoch, which no coordinator looks at.
        partitions: list.map((each) => ({
          partition: each.key.partition,
          leaderEpoch: unchanged,
          ...each.event,
        })),
      })),
    }
    try {
      // The fields of an event are those of its request.
      const api = apis[event.kind] as typeof readShareGroupState
      const { results } = await connections.call(leader, api, request as never, { timeoutMs })
      const found = new Map(
        results.flatMap(({ topicId, partitions }) =>
          partitions.map((each) => [`${topicId} ${each.partition}`, each as object]),
        ),
      ) as Map<string, PartitionResult>
      return ({ topicId, partition }) =>
        found.get(`${topicId} ${partition}`) ?? failed('UNKNOWN_SERVER_ERROR')
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return () => failed(error.error, error.message)
    }
  }
}

const failed = (error: ErrorName, message?: string): PartitionResult =>
  resultOf({ ...refuse(error, message), state: null })
