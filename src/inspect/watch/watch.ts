/**
 * Follows a cluster. It measures in rounds: first the committed offsets of groups, then the end
 * offsets. In the other order, a lag could be too small. Each round measures everything on the
 * screen and a part of the rest, which limits the load on the brokers.
 */

import { describeAnyAtCoordinator } from '../../client/admin/any-groups.ts'
import { type BrokerDeliveries, sendDescribeDeliveries } from '../../client/admin/deliveries.ts'
import { isShareGroup, sendListGroups } from '../../client/admin/list-groups.ts'
import { recordTimes } from '../../client/admin/record-times.ts'
import { type ShareOffset, shareOffsetsAtCoordinator } from '../../client/admin/share-groups.ts'
import { Cluster } from '../../client/cluster.ts'
import { fetchCommitted } from '../../client/committed.ts'
import { partitionKey } from '../../client/topic-partition.ts'
import { within } from '../../client/within.ts'
import type { Cancel, Clock } from '../../host/clock.ts'
import { describeLogDirs } from '../../protocol/apis/describe-log-dirs.ts'
import { describeQuorum } from '../../protocol/apis/describe-quorum.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { debuggingConsumer } from '../../protocol/replica-ids.ts'
import type { Connection } from '../../wire/connection.ts'
import { type Position, shareProgressOf } from '../groups/positions.ts'
import { readReverted } from '../lag/reverted.ts'
import { isToolGroup } from '../tool-groups.ts'
import type {
  ClusterView,
  Focus,
  GroupDetail,
  LocalBroker,
  LocalBrokers,
  TopicDetail,
} from '../types.ts'
import { Brokers } from './brokers.ts'
import { buildView } from './build-view.ts'
import { Events } from './events.ts'
import { GroupSamples, type LogLookup, updateHints } from './group-samples.ts'
import { readPast } from './past.ts'
import { outageOf } from './problems.ts'
import { earliest, latest, ledBy, readOffsetsOn, requestTimeoutMs } from './read-offsets.ts'
import { TopicSamples } from './topic-samples.ts'

export interface WatchOptions {
  /** The name for people: that in `jackdaw clusters`, an address, or "local". */
  readonly name: string
  /** Null if this console cannot control the brokers' processes. */
  readonly local?: LocalBrokers | null
}

const roundMs = 1000
/**
 * The maximum number of partitions in each round. Jackdaw needs 1.5 µs for one partition in a
 * Metadata or ListOffsets request. With these limits, a console uses at most 2 % of a core.
 */
const partitionsPerRound = 5000
const groupsPerRound = 50
/** How often to measure sizes and start offsets, which change slowly. */
const slowMs = 10_000
const hintsPerRound = 200
const hintsTimeoutMs = 1000
const agesTimeoutMs = 1000
/** How often to measure the age of a group's unread records. */
const agesMs = 3000
const agedPartitionsMax = 20
const pastPartitionsMax = 500
/** For the share group in focus: how many ranges of records each broker lists. */
const deliveryRangesMax = 200

export class Watch {
  readonly #cluster: Cluster
  readonly #clock: Clock
  readonly #brokers: Brokers
  readonly #options: Required<WatchOptions>
  readonly #topics = new Map<string, TopicSamples>()
  readonly #groups = new Map<string, GroupSamples>()
  /** The sizes of each broker's replicas, by topic and partition. */
  readonly #sizes = new Map<number, ReadonlyMap<string, ReadonlyMap<number, bigint>>>()
  /** The end offset of each replica of the topic in focus, by broker and partition. */
  readonly #replicaEnds = new Map<number, ReadonlyMap<number, bigint>>()
  readonly #listeners = new Set<() => void>()
  /** The time of the last measurement of each group's ages. */
  readonly #agedAt = new Map<string, number>()
  readonly #due = { metadata: 0, sizes: 0, starts: 0 }
  readonly #events = new Events()
  #local: readonly LocalBroker[] = []
  #controllerId: number | null = null
  #hasQuorum = true
  #focus: Focus = {}
  #nextTopic = 0
  #nextGroup = 0
  #nextHint = 0
  #failure: KafkaError | null = null
  /** The time of the last round in which a broker has answered. */
  #answeredAt: number
  #view: ClusterView
  #isClosed = false
  #wake: () => void = () => {}

  /** Begins to measure immediately, with connections of its own. */
  constructor(cluster: Cluster, { name, local = null }: WatchOptions) {
    // On shared connections, other requests of the console would delay the measurements. An example
    // is a fetch that waits for records.
    this.#cluster = new Cluster({ ...cluster.settings, requestTimeoutMs, warn: () => {} })
    this.#clock = cluster.settings.host.clock
    this.#answeredAt = this.#clock.now()
    this.#brokers = new Brokers(this.#cluster)
    this.#options = { name, local }
    this.#view = this.#build()
    void this.#run()
  }

  /** The last view. Unchanged parts are the same objects as in the previous view. */
  get view(): ClusterView {
    return this.#view
  }

  /** Whether the cluster has answered since the start. */
  get isReady(): boolean {
    return this.#view.clusterId !== ''
  }

  /** Calls back after each change of the view, until the returned function is called. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Sets the topics and groups on the screen. New ones are measured immediately. */
  focus(focus: Focus): void {
    const { topic, group } = this.#focus
    this.#focus = focus
    if (focus.topic !== topic) this.#replicaEnds.clear()
    if (focus.topic !== topic || focus.group !== group) this.#measureNow()
  }

  /** Measures immediately, for example after the console has changed something. */
  refresh(): void {
    // Records may have been deleted.
    this.#due.starts = 0
    this.#measureNow()
  }

  #measureNow(): void {
    this.#due.metadata = 0
    this.#wake()
  }

  /** Null if the topic does not exist. Only complete for the topic in focus. */
  topic(name: string): TopicDetail | null {
    const samples = this.#topics.get(name)
    return samples === undefined
      ? null
      : { name, partitions: samples.partitionViews(this.#replicaEnds) }
  }

  /** Null if the group does not exist. Only complete for the group in focus. */
  group(id: string): GroupDetail | null {
    return this.#groups.get(id)?.detail() ?? null
  }

  close(): void {
    this.#isClosed = true
    this.#wake()
    this.#cluster.close()
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      const begun = this.#clock.monotonic()
      let isWoken = false
      this.#wake = () => {
        isWoken = true
      }
      try {
        await this.#measureRound()
        this.#failure = null
        this.#answeredAt = this.#clock.now()
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.#failure = error
      }
      if (this.#isClosed) return
      this.#publish()
      if (isWoken) continue
      await this.#pause(begun + roundMs - this.#clock.monotonic())
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      let cancel: Cancel = () => {}
      this.#wake = () => {
        cancel()
        resolve()
      }
      cancel = this.#clock.schedule(Math.max(0, ms), resolve)
    })
  }

  async #measureRound(): Promise<void> {
    this.#readLocal()
    const outage = outageOf(this.#local)
    if (outage !== null) throw new KafkaError('BROKER_NOT_AVAILABLE', outage)
    const isFirst = !this.isReady
    await Promise.all([this.#readMetadata(), this.#readController()])
    if (isFirst) this.#publish()
    const ids = [...this.#cluster.cache.brokers.keys()]
    await this.#brokers.each(ids, (connection, id) => this.#listGroups(connection, id))
    const groups = this.#dueGroups()
    const committed: Committed = new Map()
    const shared: Shared = new Map()
    await this.#brokers.each(ids, (connection, id) =>
      this.#readGroups(connection, id, { groups, committed, shared }),
    )
    await this.#readDeliveries(ids, { committed, shared })
    await this.#readEnds(ids)
    await this.#measureGroups(committed)
    await this.#readSizes(ids)
    await this.#readAges()
    if (isFirst) void this.#readPast()
  }

  async #readPast(): Promise<void> {
    const topics = [...this.#topics.values()].filter(({ metadata }) => !metadata.isInternal)
    const partitions = topics.flatMap(({ metadata: { name, partitions } }) =>
      partitions
        .filter(({ leaderId }) => this.#brokers.isAnswering(leaderId))
        .map(({ partition }) => ({ topic: name, partition })),
    )
    const past = await readPast(this.#cluster, {
      partitions: partitions.slice(0, pastPartitionsMax),
      groups: [...this.#groups.keys()].slice(0, groupsPerRound),
      shareGroups: [...this.#groups].flatMap(([id, each]) => (each.isShareGroup ? [id] : [])),
      now: this.#clock.now(),
    })
    if (past === null || this.#isClosed) return
    for (const [name, rates] of past.rates) this.#topics.get(name)?.written.begin(rates)
    for (const { group, points, events } of past.groups) {
      this.#groups.get(group)?.begin(points, events)
    }
    this.#publish()
  }

  #readLocal(): void {
    const before = new Map(this.#local.map(({ id, state }) => [id, state]))
    this.#local = this.#options.local?.states() ?? []
    for (const { id, state } of this.#local) {
      if (before.get(id) === state) continue
      this.#due.metadata = 0
      if (state === 'running') this.#brokers.forgetFailure(id)
    }
    // Report the change of a broker before its consequences in the metadata.
    this.#events.brokers(this.#clock.now(), this.#local)
    const stopped = this.#local.filter(({ state }) => state !== 'running')
    this.#brokers.stopped = new Set(stopped.map(({ id }) => id))
  }

  async #readMetadata(): Promise<void> {
    const now = this.#clock.monotonic()
    if (now < this.#due.metadata) return
    await this.#brokers.any((on) => this.#cluster.metadata(null, { on }))
    const { topics } = this.#cluster.cache
    const before = new Map([...this.#topics].map(([name, { metadata }]) => [name, metadata]))
    if (this.isReady) this.#events.topics(this.#clock.now(), before, topics)
    let partitionCount = 0
    for (const [name, metadata] of topics) {
      partitionCount += metadata.partitions.length
      const known = this.#topics.get(name)
      if (known?.metadata.topicId === metadata.topicId) known.metadata = metadata
      else this.#topics.set(name, new TopicSamples(metadata))
    }
    for (const name of this.#topics.keys()) if (!topics.has(name)) this.#topics.delete(name)
    this.#due.metadata = now + (partitionCount / partitionsPerRound) * roundMs
  }

  async #readController(): Promise<void> {
    const { cache } = this.#cluster
    if (!this.#hasQuorum) {
      this.#controllerId = cache.controllerId < 0 ? null : cache.controllerId
      return
    }
    try {
      const { topics } = await this.#brokers.any((connection) =>
        connection.call(describeQuorum, { topics: metadataTopic }),
      )
      const partition = topics[0]?.partitions[0]
      const leaderId = partition?.errorCode === 0 ? partition.leaderId : -1
      this.#controllerId = leaderId < 0 ? null : leaderId
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // Brokers before Kafka 3.0 and clusters with ZooKeeper have no quorum.
      if (error.error === 'UNSUPPORTED_VERSION') this.#hasQuorum = false
    }
  }

  async #listGroups(connection: Connection, id: number): Promise<void> {
    const all = await sendListGroups(connection, { states: [], types: [] })
    const listed = all.filter((listing) => !isToolGroup(listing))
    const ids = new Set(listed.map(({ groupId }) => groupId))
    for (const listing of listed) {
      const known = this.#groups.get(listing.groupId)
      // A deleted group may have left its name to a share group, or the other way round.
      if (known === undefined || known.isShareGroup !== isShareGroup(listing)) {
        this.#groups.set(listing.groupId, new GroupSamples(listing, id))
      } else {
        known.listing = listing
        known.coordinator = id
      }
    }
    for (const [groupId, { coordinator }] of this.#groups) {
      if (coordinator === id && !ids.has(groupId)) this.#groups.delete(groupId)
    }
  }

  /** The groups on the screen, and the next part of the others. */
  #dueGroups(): ReadonlySet<string> {
    const all = [...this.#groups.keys()]
    const due = new Set(this.#focus.groups ?? [])
    if (this.#focus.group != null) due.add(this.#focus.group)
    for (let i = 0; i < Math.min(groupsPerRound, all.length); i++) {
      due.add(all[this.#nextGroup++ % all.length]!)
    }
    return due
  }

  async #readGroups(
    connection: Connection,
    id: number,
    { groups, committed, shared }: Offsets & { groups: ReadonlySet<string> },
  ): Promise<void> {
    const own = [...groups].filter((groupId) => this.#groups.get(groupId)?.coordinator === id)
    if (own.length === 0) return
    const coordinator = this.#cluster.cache.brokers.get(id)!
    const groupIds = own.filter((groupId) => this.#groups.get(groupId)!.isShareGroup)
    const wanted = own
      .filter((groupId) => !groupIds.includes(groupId))
      .map((groupId) => ({ groupId, partitions: null }))
    const [offsets, shareOffsets, described] = await Promise.all([
      wanted.length === 0 ? null : fetchCommitted(connection, wanted, { requireStable: false }),
      groupIds.length === 0
        ? null
        : shareOffsetsAtCoordinator({ connection, groupIds }, { keepsFailed: true }),
      describeAnyAtCoordinator({ connection, coordinator, groupIds: own }),
    ])
    for (const [groupId, found] of shareOffsets ?? [])
      if (found.ok) shared.set(groupId, found.value)
    for (const groupId of own) {
      const description = described.get(groupId)
      const samples = this.#groups.get(groupId)
      if (description?.ok) samples?.describe(this.#clock.now(), description.value)
      const found = offsets?.get(groupId)
      if (!found?.ok) continue
      const known = found.value.flatMap(({ topic, partition, result }) =>
        result.ok && result.value.offset >= 0n
          ? [{ topic, partition, offset: result.value.offset }]
          : [],
      )
      committed.set(groupId, known)
    }
  }

  /** Adds the positions of the share groups to `committed`. */
  async #readDeliveries(ids: readonly number[], { committed, shared }: Offsets): Promise<void> {
    // A coordinator that is late may add more meanwhile.
    const stored = [...shared]
    if (stored.length === 0) return
    const requests = stored.map(([groupId]) => ({
      groupId,
      rangesMax: groupId === this.#focus.group ? deliveryRangesMax : 0,
    }))
    const all = [...ids, ...this.#local.map(({ id }) => id)]
    const answers = new Map<number, Map<string, BrokerDeliveries> | null>(
      all.map((id) => [id, null]),
    )
    await this.#brokers.each(ids, async (connection, id) => {
      answers.set(id, await sendDescribeDeliveries(connection, requests))
    })
    for (const [groupId, offsets] of stored) {
      const { positions, deliveries } = shareProgressOf(groupId, offsets, answers)
      committed.set(groupId, positions)
      const samples = this.#groups.get(groupId)
      if (samples !== undefined) samples.deliveries = deliveries
    }
  }

  async #readEnds(ids: readonly number[]): Promise<void> {
    const now = this.#clock.monotonic()
    const due = this.#dueTopics()
    const isSlowDue = now >= this.#due.starts
    const fresh = [...due].filter(({ starts }) => starts.length === 0)
    const startsDue = isSlowDue ? due : new Set(fresh)
    if (isSlowDue) this.#due.starts = now + slowMs
    const detailed = this.#focus.topic ?? null
    const at = this.#clock.now()
    await this.#brokers.each(ids, async (connection, id) => {
      const ends = await readOffsetsOn(connection, ledBy(due, id), latest)
      for (const [name, offsets] of ends) {
        this.#topics.get(name)?.setEnds(at, offsets, { isDetailed: name === detailed })
      }
      const starts = await readOffsetsOn(connection, ledBy(startsDue, id), earliest)
      for (const [name, offsets] of starts) this.#topics.get(name)?.setStarts(offsets)
    })
    for (const topic of due) topic.finish(at)
    if (detailed !== null) await this.#readReplicas(ids, detailed)
  }

  /** The topics on the screen, and the next part of the others. */
  #dueTopics(): ReadonlySet<TopicSamples> {
    const all = [...this.#topics.values()]
    const { topics = [], topic = null } = this.#focus
    const shown = topic === null ? topics : [...topics, topic]
    const due = new Set(shown.flatMap((name) => this.#topics.get(name) ?? []))
    let partitions = 0
    for (let i = 0; i < all.length && partitions < partitionsPerRound; i++) {
      const next = all[this.#nextTopic++ % all.length]!
      partitions += next.metadata.partitions.length
      due.add(next)
    }
    return due
  }

  async #readReplicas(ids: readonly number[], name: string): Promise<void> {
    const partitions = this.#topics.get(name)?.metadata.partitions ?? []
    await this.#brokers.each(ids, async (connection, id) => {
      const own = partitions.filter(({ replicas }) => replicas.includes(id))
      const wanted = new Map([[name, own.map(({ partition }) => partition)]])
      const ends = await readOffsetsOn(connection, wanted, latest, debuggingConsumer)
      const found = (ends.get(name) ?? []).map(
        ({ partition, offset }) => [partition, offset] as const,
      )
      this.#replicaEnds.set(id, new Map(found))
    })
  }

  async #measureGroups(committed: Committed): Promise<void> {
    const at = this.#clock.now()
    const reverted = await readReverted(this.#cluster)
    const logOf: LogLookup = (topic, partition) => {
      const samples = this.#topics.get(topic)
      return {
        start: samples?.starts[partition] ?? null,
        end: samples?.ends[partition] ?? null,
        reverted: reverted.size === 0 ? undefined : reverted.get(partitionKey(topic, partition)),
      }
    }
    const countPartitions = (topic: string) =>
      this.#topics.get(topic)?.metadata.partitions.length ?? 0
    for (const [groupId, offsets] of committed) {
      committed.set(
        groupId,
        this.#groups.get(groupId)?.withUncommitted(offsets, countPartitions) ?? offsets,
      )
    }
    await this.#readHints(committed, logOf)
    for (const [groupId, offsets] of committed) {
      this.#groups.get(groupId)?.measure(at, offsets, logOf)
    }
    const readers = new Map<string, string[]>()
    for (const [groupId, { topics }] of this.#groups) {
      for (const topic of topics) {
        const list = readers.get(topic)
        if (list === undefined) readers.set(topic, [groupId])
        else list.push(groupId)
      }
    }
    for (const [name, topic] of this.#topics) {
      const groups = (readers.get(name) ?? none).sort()
      if (groups.join() !== topic.groups.join()) topic.groups = groups
    }
  }

  async #readHints(committed: Committed, logOf: LogLookup): Promise<void> {
    const all = [...committed]
      .flatMap(([id, offsets]) => this.#groups.get(id)?.listHintRequests(offsets, logOf) ?? [])
      .filter(({ topic, partition }) =>
        this.#brokers.isAnswering(this.#cluster.leaderOf(topic, partition)?.id ?? -1),
      )
    if (all.length === 0) return
    // Rotate, so that lookups that never succeed can't starve the others.
    const first = this.#nextHint % all.length
    const requests = [...all.slice(first), ...all.slice(0, first)].slice(0, hintsPerRound)
    this.#nextHint = first + requests.length
    const source = { cluster: this.#cluster, timeoutMs: hintsTimeoutMs }
    await within(this.#clock, hintsTimeoutMs, updateHints(source, this.#groups, requests))
  }

  async #readSizes(ids: readonly number[]): Promise<void> {
    const now = this.#clock.monotonic()
    if (now < this.#due.sizes) return
    this.#due.sizes = now + slowMs
    await this.#brokers.each(ids, async (connection, id) => {
      const { results } = await connection.call(describeLogDirs, { topics: null })
      // A client without the permission to see sizes gets no directories.
      if (results.length === 0) return
      const sizes = new Map<string, Map<number, bigint>>()
      for (const { name, partitions } of results.flatMap(({ topics }) => topics)) {
        const ofTopic = sizes.get(name) ?? new Map<number, bigint>()
        for (const { partitionIndex, partitionSize, isFutureKey } of partitions) {
          if (!isFutureKey) ofTopic.set(partitionIndex, partitionSize)
        }
        sizes.set(name, ofTopic)
      }
      this.#sizes.set(id, sizes)
    })
    for (const [name, topic] of this.#topics) {
      const replicas = [...this.#sizes.values()].flatMap((sizes) => sizes.get(name) ?? [])
      const largest: (bigint | null)[] = []
      let bytes: bigint | null = null
      for (const [partition, size] of replicas.flatMap((each) => [...each])) {
        bytes = (bytes ?? 0n) + size
        if (size >= (largest[partition] ?? 0n)) largest[partition] = size
      }
      topic.sizes = largest
      topic.bytes = bytes
    }
  }

  /** Measures the age of the oldest unread record, for groups on the screen. */
  async #readAges(): Promise<void> {
    const now = this.#clock.monotonic()
    const shown = new Set(this.#focus.groups ?? [])
    if (this.#focus.group != null) shown.add(this.#focus.group)
    const due = [...shown].flatMap((id) => {
      const samples = this.#groups.get(id)
      if (
        samples === undefined ||
        now < (this.#agedAt.get(id) ?? Number.NEGATIVE_INFINITY) + agesMs
      )
        return []
      this.#agedAt.set(id, now)
      return [{ samples, unread: samples.unread().slice(0, agedPartitionsMax) }]
    })
    // Groups with the same position share a request.
    const placeOf = (at: { topic: string; partition: number; offset: bigint }) =>
      `${partitionKey(at.topic, at.partition)}@${at.offset}`
    const places = new Map(due.flatMap(({ unread }) => unread).map((at) => [placeOf(at), at]))
    if (places.size === 0) return
    const looked = recordTimes(this.#cluster, [...places.values()], { timeoutMs: agesTimeoutMs })
    const asked = await within(this.#clock, agesTimeoutMs, looked)
    if (!asked.ended) return
    const at = this.#clock.now()
    for (const { samples, unread } of due) {
      const ages = unread.flatMap((position) => {
        const result = asked.value.get(places.get(placeOf(position))!)
        if (!result?.ok || result.value === null || result.value < 0n) return []
        const age = Math.max(0, at - Number(result.value))
        return [[partitionKey(position.topic, position.partition), age] as const]
      })
      samples.ages = new Map(ages)
    }
  }

  #publish(): void {
    this.#view = this.#build()
    for (const listener of this.#listeners) listener()
  }

  #build(): ClusterView {
    return buildView({
      name: this.#options.name,
      isLocal: this.#options.local !== null,
      cache: this.#cluster.cache,
      topics: this.#topics,
      groups: this.#groups,
      sizes: this.#sizes,
      local: this.#local,
      connections: this.#brokers,
      events: this.#events,
      controllerId: this.#controllerId,
      failure: this.#failure,
      answeredAt: this.#answeredAt,
      now: this.#clock.now(),
    })
  }
}

type Committed = Map<string, readonly Position[]>
type Shared = Map<string, readonly ShareOffset[]>
type Offsets = { readonly committed: Committed; readonly shared: Shared }

const none: string[] = []

const metadataTopic = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
