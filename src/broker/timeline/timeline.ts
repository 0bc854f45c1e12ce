/**
 * The client timeline: what each connection has fetched, produced and committed, and which errors
 * it got. `jackdaw why` draws its evidence from it. It holds names, offsets and times, but no
 * credentials, keys or values.
 */

import { int32At } from '../../base/bytes.ts'
import type { Clock } from '../../host/clock.ts'
import {
  batchLengthAt,
  codecIdOf,
  headerSize,
  lastOffsetOf,
  producerIdAt,
  sizePrefix,
} from '../../protocol/batch/layout.ts'
import type { FetchTarget } from '../fetching/fetch-target.ts'
import { Activity, type ActivityKey } from './activity.ts'
import { ClientConnection, type ConnectionOrigin, clip } from './client-connection.ts'
import { Refusals, type RefusedRequest } from './refusals.ts'

export interface TimelineLimits {
  /** Closed connections that have fetched, produced or joined a group. */
  readonly closed: number
  /** Other closed connections. They are separate so that health checks can't evict evidence. */
  readonly closedIdle: number
  readonly activities: number
  /** Must be well above `foldedSteps` for each activity. */
  readonly steps: number
}

const defaultLimits: TimelineLimits = {
  closed: 500,
  closedIdle: 100,
  activities: 10_000,
  steps: 100_000,
}
const foldedSteps = 6
/** More than fit on the line that shows them. */
const missingTopicsMax = 50

type Caller = { readonly disconnected: AbortSignal }

type FetchedPartition = {
  readonly name: string | null
  readonly target: FetchTarget
  readonly outcome: { readonly error: string; readonly records: Uint8Array }
}

export class ClientTimeline {
  readonly startedAt: number
  readonly refusals = new Refusals()
  /** Unlike refusals, these outlast the deletion of a topic, with which many tests end. */
  readonly missingTopics = new Set<string>()
  metadataAt = 0
  sequence = 0
  readonly #clock: Pick<Clock, 'now'>
  readonly #limits: TimelineLimits
  readonly #open = new Map<AbortSignal, ClientConnection>()
  readonly #closed: ClientConnection[] = []
  readonly #closedIdle: ClientConnection[] = []
  /** The activity with the latest commit of each group and partition, from any connection. */
  readonly #lastCommits = new Map<string, Activity>()
  #nextId = 1
  #activityCount = 0
  #stepCount = 0

  constructor(clock: Pick<Clock, 'now'>, limits = defaultLimits) {
    this.#clock = clock
    this.#limits = limits
    this.startedAt = clock.now()
  }

  get connections(): ClientConnection[] {
    return [...this.#closedIdle, ...this.#closed, ...this.#open.values()]
  }

  /** A connection is known by its `disconnected` signal, which each of its calls carries. */
  open(disconnected: AbortSignal, origin: ConnectionOrigin): void {
    this.#open.set(disconnected, new ClientConnection(this.#nextId++, origin, this.#clock.now()))
  }

  close(disconnected: AbortSignal): void {
    const connection = this.#open.get(disconnected)
    if (connection === undefined) return
    this.#open.delete(disconnected)
    connection.closedAt = this.#clock.now()
    if (connection.hasWorked) {
      if (this.#closed.push(connection) > this.#limits.closed) this.#evict()
    } else if (!connection.origin.isUnixSocket) {
      if (this.#closedIdle.push(connection) > this.#limits.closedIdle) this.#closedIdle.shift()
    }
  }

  find({ disconnected }: Caller): ClientConnection | undefined {
    return this.#open.get(disconnected)
  }

  recordRefusal(connection: ClientConnection, refused: RefusedRequest): void {
    this.refusals.add(connection, refused, this.#clock.now(), ++this.sequence)
  }

  recordMissingTopic(topic: string): void {
    if (this.missingTopics.size < missingTopicsMax) this.missingTopics.add(clip(topic))
  }

  /** Called before a consumer's Fetch request waits, which it may do for a long time. */
  recordFetchLimits(call: Caller, limits: { minBytes: number; maxWaitMs: number }): void {
    const connection = this.find(call)
    if (connection === undefined) return
    connection.fetchMinBytes = limits.minBytes
    connection.fetchMaxWaitMs = limits.maxWaitMs
  }

  /** Called with the partitions that a consumer's Fetch response is built from. */
  recordFetch(call: Caller, isReadCommitted: boolean, fetched: readonly FetchedPartition[]): void {
    const connection = this.find(call)
    if (connection === undefined) return
    connection.isReadCommitted = isReadCommitted
    const at = this.#clock.now()
    for (const { name, target, outcome } of fetched) {
      if (name === null || outcome.error !== 'NONE') continue
      const { partition, fetchOffset } = target.requested
      const activity = this.#findByPartition(connection, 'fetch', name, partition, at)
      if (activity === null) continue
      activity.lastAt = at
      const from = Number(fetchOffset)
      const to = findEndOffset(outcome.records) ?? from
      if (to > from) connection.fetchedCodec = codecIdOf(outcome.records, 0)
      if (to > from || from !== activity.position) this.#addStep(activity, from, to, at)
    }
  }

  /** Called when a client's batch is in the log, whether or not the client gets a response. */
  recordProduce(
    call: Caller,
    { acks, transactionalId }: { readonly acks: number; readonly transactionalId: string | null },
    { topic, partition }: { readonly topic: string; readonly partition: number },
    batch: Uint8Array,
    appended: { readonly baseOffset: bigint; readonly lastOffset: bigint },
  ): void {
    const connection = this.find(call)
    if (connection === undefined) return
    connection.acks = acks
    // A batch without a producer id has −1 there.
    connection.isIdempotent = batch[producerIdAt]! < 0x80
    connection.transactionalId = transactionalId === null ? null : clip(transactionalId)
    const at = this.#clock.now()
    const activity = this.#findByPartition(connection, 'produce', topic, partition, at)
    if (activity === null) return
    activity.lastAt = at
    this.#addStep(activity, Number(appended.baseOffset), Number(appended.lastOffset) + 1, at)
  }

  /** Records any other activity. A commit that repeats the group's last one adds no step. */
  record(connection: ClientConnection, key: ActivityKey, value: number): void {
    const at = this.#clock.now()
    const [name, topic] = [clip(key.name), clip(key.topic)]
    const id = identify({ ...key, name, topic })
    let activity = connection.others.get(id) ?? null
    if (activity === null) {
      activity = this.#create(connection, { ...key, name, topic }, at)
      if (activity === null) return
      connection.others.set(id, activity)
    }
    activity.lastAt = at
    if (key.kind === 'commit') {
      if (value === activity.position && value === this.#lastCommits.get(id)?.position) return
      this.#lastCommits.set(id, activity)
    }
    this.#addStep(activity, value, value, at)
  }

  /**
   * After a rollback, the same offsets mean other records, and reading them again would look like a
   * retry loop.
   */
  forgetOffsets(): void {
    for (const { activities } of this.connections) {
      for (const activity of activities) activity.steps = []
    }
    this.#stepCount = 0
  }

  /** Frees the entries of deleted topics, which say nothing about new topics with their names. */
  forgetTopics(topics: readonly string[]): void {
    const names = new Set(topics)
    this.refusals.forgetTopics(names)
    for (const connection of this.connections) {
      this.#release(connection.removeActivities(names))
    }
  }

  #findByPartition(
    connection: ClientConnection,
    kind: 'fetch' | 'produce',
    topic: string,
    partition: number,
    at: number,
  ): Activity | null {
    const topics = kind === 'fetch' ? connection.fetches : connection.produces
    const known = topics.get(topic)?.get(partition)
    if (known !== undefined) return known
    const activity = this.#create(connection, { kind, name: '', topic, partition }, at)
    if (activity === null) return null
    if (!topics.has(topic)) topics.set(topic, new Map())
    topics.get(topic)!.set(partition, activity)
    return activity
  }

  /** Null if open connections have used up the limit. */
  #create(connection: ClientConnection, key: ActivityKey, at: number): Activity | null {
    const isFull = () => this.#activityCount >= this.#limits.activities
    while (isFull() && this.#closed.length > 0) this.#evict()
    if (isFull()) {
      connection.isComplete = false
      return null
    }
    const activity = new Activity(key, at)
    connection.activities.push(activity)
    this.#activityCount++
    return activity
  }

  #addStep(activity: Activity, from: number, to: number, at: number): void {
    this.#stepCount += activity.add(from, to, at, ++this.sequence)
    if (this.#stepCount > this.#limits.steps) this.#foldAll()
  }

  #foldAll(): void {
    this.#stepCount = 0
    for (const { activities } of this.connections) {
      for (const activity of activities) {
        activity.fold(foldedSteps)
        this.#stepCount += activity.steps.length
      }
    }
  }

  #evict(): void {
    this.#release(this.#closed.shift()!.activities)
  }

  #release(activities: readonly Activity[]): void {
    for (const activity of activities) {
      this.#activityCount--
      this.#stepCount -= activity.steps.length
      const id = identify(activity.key)
      if (this.#lastCommits.get(id) === activity) this.#lastCommits.delete(id)
    }
  }
}

const identify = ({ kind, topic, partition, name }: ActivityKey): string =>
  `${kind}\n${topic}\n${partition}\n${name}`

/** The offset after the last whole batch. Null if there is none. */
function findEndOffset(records: Uint8Array): number | null {
  let last = -1
  for (let at = 0; at + headerSize <= records.length; ) {
    const size = sizePrefix + int32At(records, at + batchLengthAt)
    if (size < headerSize || at + size > records.length) break
    last = at
    at += size
  }
  return last < 0 ? null : Number(lastOffsetOf(records, last)) + 1
}
