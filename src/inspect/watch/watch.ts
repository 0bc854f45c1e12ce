/**
 * Follows a cluster in rounds. Each round measures everything on the screen and a part of the rest,
 * which limits the load on the brokers.
 *
 * A figure is marked as due before it's requested, and only its answer clears that mark. Each view
 * shows the overdue figures as unknown, whatever their requests are waiting for.
 */

import { getOrCreate } from '../../base/get-or-create.ts'
import { isShareGroup, sendListGroups } from '../../client/admin/list-groups.ts'
import { Cluster } from '../../client/cluster.ts'
import { rememberCoordinator } from '../../client/coordinators.ts'
import { silenceMs } from '../../client/health.ts'
import { within } from '../../client/within.ts'
import type { Cancel, Clock } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import { checkQuorum, quorumTimeoutsMs } from '../check-quorum.ts'
import { Denials } from '../denials.ts'
import { describeHalt } from '../findings/list-findings.ts'
import { noReplication, readReplication } from '../findings/read-replication.ts'
import { mayHideNames } from '../hidden.ts'
import type { Judgment } from '../judgment.ts'
import { Answers, findOverdueMs, stepMs } from '../lag/answers.ts'
import { isPending, LagSampler } from '../lag/sampler.ts'
import { isToolGroup } from '../tool-groups.ts'
import type {
  ClusterView,
  Focus,
  GroupDetail,
  GroupView,
  LocalBroker,
  LocalBrokers,
  TopicDetail,
} from '../types.ts'
import { Brokers } from './brokers.ts'
import { buildView } from './build-view.ts'
import { Events } from './events.ts'
import { GroupSamples } from './group-samples.ts'
import { readPast } from './past.ts'
import { isSilence } from './problems.ts'
import { requestTimeoutMs } from './read-offsets.ts'
import { Sizes } from './sizes.ts'
import { partitionsPerRound, TopicOffsets } from './topic-offsets.ts'
import { TopicSamples } from './topic-samples.ts'

export interface WatchOptions {
  /** The name for people: that in `jackdaw clusters`, an address, or "local". */
  readonly name: string
  /** Null if this console cannot control the brokers' processes. */
  readonly local?: LocalBrokers | null
}

const roundMs = 1000
const lateRoundMs = 4000
const groupsPerRound = 50
const minIsrsIntervalMs = 10_000
const pastPartitionsMax = 500
/** For the share group in focus: how many ranges of records each broker lists. */
const deliveryRangesMax = 200

/** What any of the screens shows. */
function mergeFocus(all: readonly Focus[]) {
  const detailedTopics = new Set(all.flatMap(({ topic }) => topic ?? []))
  const detailedGroups = new Set(all.flatMap(({ group }) => group ?? []))
  return {
    isEverything: all.some(({ isEverything }) => isEverything),
    detailedTopics,
    detailedGroups,
    topics: new Set([...detailedTopics, ...all.flatMap(({ topics = [] }) => topics)]),
    groups: new Set([...detailedGroups, ...all.flatMap(({ groups = [] }) => groups)]),
  }
}

export class Watch {
  readonly #cluster: Cluster
  readonly #clock: Clock
  readonly #brokers: Brokers
  readonly #options: Required<WatchOptions>
  readonly #topics = new Map<string, TopicSamples>()
  readonly #groups = new Map<string, GroupSamples>()
  readonly #sizes: Sizes
  readonly #offsets: TopicOffsets
  /** Why a broker's last listing of its groups failed, or null if it succeeded. */
  readonly #listingErrors = new Map<number, KafkaError | null>()
  readonly #listeners = new Set<() => void>()
  readonly #denials: Denials
  readonly #answers: Answers
  readonly #sampler: LagSampler
  /** The measurement of groups that is still running. */
  #sampling: Promise<void> | null = null
  #groupPasses = 0
  #hasPast = false
  readonly #due = { metadata: 0, minIsrs: 0 }
  readonly #events = new Events()
  #local: readonly LocalBroker[] = []
  /** Null until the first check of the quorum has ended. */
  #judgment: Judgment | null = null
  #replication = noReplication
  /** When a round last got past the metadata, on the monotonic clock. */
  #measuredAt = 0
  #awaitsMetadata = true
  #focus = mergeFocus([])
  #nextGroup = 0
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
    const { settings } = cluster
    this.#cluster = new Cluster({
      ...settings,
      caller: 'live-view',
      requestTimeoutMs: Math.max(requestTimeoutMs, silenceMs, settings.userTimeoutMs),
      warn: () => {},
    })
    this.#cluster.keepRequestsApart()
    this.#clock = cluster.settings.host.clock
    this.#answeredAt = this.#clock.now()
    const findPatience = () => (this.#focus.isEverything ? 'all' : 'moment')
    const answers = new Answers(this.#cluster, findPatience)
    this.#answers = answers
    this.#brokers = new Brokers(this.#cluster, findPatience)
    const denials = new Denials(this.#clock)
    this.#denials = denials
    this.#sampler = new LagSampler(
      { cluster: this.#cluster },
      { hasMetadata: true, denials, findPatience },
    )
    this.#sizes = new Sizes(
      this.#cluster,
      { brokers: this.#brokers, denials, answers },
      this.#topics,
    )
    this.#offsets = new TopicOffsets({
      clock: this.#clock,
      brokers: this.#brokers,
      topics: this.#topics,
      onNewError: () => {
        this.#due.metadata = 0
      },
    })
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

  /** How often groups have been measured. */
  get groupPasses(): number {
    return this.#groupPasses
  }

  /** A broker that restarts may list its groups only after the first pass. */
  get hasUnmeasuredGroups(): boolean {
    return [...this.#groups.values()].some(({ isMeasured }) => !isMeasured)
  }

  /** Whether the last round ended with an error. */
  get hasFailed(): boolean {
    return this.#failure !== null
  }

  /** Calls back after each change of the view, until the returned function is called. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Sets the topics and groups on each screen. New details are measured immediately. */
  focus(...screens: readonly Focus[]): void {
    const before = this.#focus
    this.#focus = mergeFocus(screens)
    const { detailedTopics, detailedGroups } = this.#focus
    this.#offsets.filterReplicaEnds((topic) => detailedTopics.has(topic))
    const hasNew = (now: ReadonlySet<string>, known: ReadonlySet<string>) =>
      [...now].some((name) => !known.has(name))
    if (
      hasNew(detailedTopics, before.detailedTopics) ||
      hasNew(detailedGroups, before.detailedGroups)
    )
      this.#measureNow()
  }

  /** Measures immediately, for example after the console has changed something. */
  refresh(): void {
    // Records may have been deleted, or a permission granted.
    this.#offsets.refreshStarts()
    this.#due.minIsrs = 0
    this.#denials.clear()
    this.#measureNow()
  }

  #measureNow(): void {
    this.#due.metadata = 0
    this.#wake()
  }

  /** Null if the topic does not exist. Only complete for a topic in focus. */
  topic(name: string): TopicDetail | null {
    const samples = this.#topics.get(name)
    if (samples === undefined) return null
    const partitions = samples.partitionViews(this.#offsets.findReplicaEnds(name))
    if (!this.#judgment?.outage && (this.#failure === null || this.#view.isSilent))
      return { name, partitions }
    return { name, partitions: partitions.map((view) => ({ ...view, isUnconfirmed: true })) }
  }

  /** Null if the group does not exist. Only complete for a group in focus. */
  group(id: string): GroupDetail | null {
    return this.#groups.get(id)?.detail() ?? null
  }

  /** The groups that consume a topic, with their figures in that topic alone. */
  listGroupsOf(topic: string): readonly GroupView[] {
    return this.#view.groups
      .filter(({ topics }) => topics.includes(topic))
      .flatMap(({ id }) => this.#groups.get(id)?.viewIn(topic) ?? [])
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
        const round = this.#measureRound()
        // While a broker hangs, the view has to say so.
        for (let waitMs = lateRoundMs; !this.#isClosed; waitMs = roundMs) {
          if ((await within(this.#clock, waitMs, round)).ended) break
          this.#publish()
        }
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
    this.#awaitsMetadata = true
    this.#readLocal()
    await this.#cluster.outages.readLocalEvidence()
    const outage = describeHalt(this.#local)
    if (outage !== null) throw new KafkaError('BROKER_NOT_AVAILABLE', outage)
    const isFirst = !this.isReady
    const isUpdated = await this.#readMetadata()
    this.#awaitsMetadata = false
    this.#measuredAt = this.#clock.monotonic()
    this.#failure = null
    const checking = this.#checkQuorum()
    if (isUpdated) await this.#answers.run('read', ['replication'], () => this.#readReplication())
    if (isFirst) this.#publish()
    const ids = [...this.#cluster.cache.brokers.keys()]
    const sizing = this.#sizes.read(ids)
    await this.#brokers.each('groups', ids, (connection, id) => this.#listGroups(connection, id))
    this.#markDueGroups()
    this.#sampling ??= this.#measureGroups().finally(() => {
      this.#sampling = null
    })
    await Promise.all([
      checking,
      this.#focus.isEverything ? this.#sampling : within(this.#clock, stepMs, this.#sampling),
      this.#offsets.read(ids, this.#focus),
      sizing,
    ])
    if (this.#hasPast || this.#groupPasses === 0) return
    this.#hasPast = true
    void this.#readPast()
  }

  async #readPast(): Promise<void> {
    const topics = [...this.#topics.values()].filter(({ metadata }) => !metadata.isInternal)
    const partitions = topics.flatMap(({ metadata: { name, partitions } }) =>
      partitions
        .filter(({ leaderId }) => this.#brokers.findOutage(leaderId) === null)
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
    for (const { group, ...recorded } of past.groups) this.#groups.get(group)?.begin(recorded)
    this.#publish()
  }

  #readLocal(): void {
    const before = new Map(this.#local.map(({ id, state }) => [id, state]))
    this.#local = this.#options.local?.states() ?? []
    for (const { id, state } of this.#local) {
      if (before.get(id) === state) continue
      this.#due.metadata = 0
    }
    // Report the change of a broker before its consequences in the metadata.
    this.#events.brokers(this.#clock.now(), this.#local)
    const stopped = this.#local.filter(({ state }) => state !== 'running')
    this.#brokers.stopped = new Set(stopped.map(({ id }) => id))
  }

  /** Returns false if it isn't due. */
  async #readMetadata(): Promise<boolean> {
    const now = this.#clock.monotonic()
    if (now < this.#due.metadata) return false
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
    return true
  }

  async #readReplication(): Promise<void> {
    const now = this.#clock.monotonic()
    const isDue = now >= this.#due.minIsrs
    if (isDue) this.#due.minIsrs = now + minIsrsIntervalMs
    const topics = [...this.#topics.values()].map(({ listed }) => listed)
    this.#replication = await readReplication(this.#cluster, topics, {
      asksController: !this.#judgment?.outage,
      denials: this.#denials,
      ...(!isDue && { minIsrs: this.#replication.minIsrs }),
    })
    for (const topic of this.#topics.values()) topic.replication = this.#replication
  }

  /** A check can outlast several rounds, and only its first one waits for it. */
  async #checkQuorum(): Promise<void> {
    if (Number.isFinite(this.#answers.findSentAt('quorum'))) {
      const outage = await this.#cluster.outages.checkMajority()
      if (outage !== null) this.#judgment = { controllerId: null, outage }
      return
    }
    const check = { mustAsk: true, timeoutMs: quorumTimeoutsMs.diagnosis, denials: this.#denials }
    await this.#answers.run('check', ['quorum'], async () => {
      this.#judgment = await checkQuorum(this.#cluster, check)
    })
  }

  async #listGroups(connection: Connection, id: number): Promise<void> {
    const all = await sendListGroups(connection, { states: [], types: [] }).catch((error) => {
      if (error instanceof KafkaError) this.#listingErrors.set(id, error)
      throw error
    })
    this.#listingErrors.set(id, null)
    const listed = all.filter((listing) => !isToolGroup(listing))
    const ids = new Set(listed.map(({ groupId }) => groupId))
    for (const listing of listed) {
      rememberCoordinator(this.#cluster, listing.groupId, id)
      const known = this.#groups.get(listing.groupId)
      // A deleted group may have left its name to a share group, or the other way round.
      if (known === undefined || known.isShareGroup !== isShareGroup(listing)) {
        this.#groups.set(
          listing.groupId,
          new GroupSamples(listing, id, { mayHide: mayHideNames(this.#cluster) }),
        )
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
  #markDueGroups(): void {
    const all = [...this.#groups.values()]
    const { isEverything, groups } = this.#focus
    const due = isEverything ? [...all] : [...groups].flatMap((id) => this.#groups.get(id) ?? [])
    for (let i = 0; this.#sampling === null && i < Math.min(groupsPerRound, all.length); i++) {
      due.push(all[this.#nextGroup++ % all.length]!)
    }
    const now = this.#clock.monotonic()
    for (const group of due) group.dueAt ??= now
  }

  async #measureGroups(): Promise<void> {
    const findOutage = (id: number) => this.#brokers.findOutage(id)
    const ids: string[] = []
    for (const [id, samples] of this.#groups) {
      const outage = findOutage(samples.coordinator)
      if (outage !== null) samples.fail(this.#clock.now(), outage)
      else if (samples.dueAt !== null) ids.push(id)
    }
    const { detailedGroups, groups: shown, isEverything } = this.#focus
    const emptyGroups = new Set(ids.filter((id) => this.#groups.get(id)!.listing.state === 'Empty'))
    const { at, groups: sampled } = await this.#sampler.sample(ids, {
      findOutage,
      emptyGroups,
      types: new Map(ids.map((id) => [id, this.#groups.get(id)!.listing.type])),
      isShown: (id) => isEverything || shown.has(id),
      rangesMax: deliveryRangesMax,
      rangesOf: detailedGroups,
    })
    for (const group of sampled)
      if (!isPending(group)) this.#groups.get(group.group)?.add(at, group)
    this.#groupPasses++
    const readers = new Map<string, string[]>()
    for (const [groupId, { topics }] of this.#groups) {
      for (const topic of topics) getOrCreate(readers, topic, () => []).push(groupId)
    }
    for (const [name, topic] of this.#topics) {
      const groups = (readers.get(name) ?? none).sort()
      if (groups.join() !== topic.groups.join()) topic.groups = groups
    }
  }

  /** Makes the overdue figures unknown. Those of a silent cluster stay, and the view has their age. */
  #expire(): void {
    if (this.#focus.isEverything) return
    const at = this.#clock.now()
    const dueBefore = this.#clock.monotonic() - findOverdueMs(this.#cluster)
    const blockedAt = this.#measuredAt + roundMs
    // Without metadata, no round gets as far as marking a figure.
    const isBlocked = this.isReady && this.#awaitsMetadata && blockedAt <= dueBefore
    if (isBlocked) {
      for (const group of this.#groups.values()) group.dueAt ??= blockedAt
      for (const topic of this.#topics.values()) topic.markDue(blockedAt)
      // This isn't silence, because the brokers may answer other requests.
      const { message } = this.#cluster.delays.explain(blockedAt)
      this.#failure ??= new KafkaError('UNKNOWN_SERVER_ERROR', message)
    }
    if (this.#failure !== null && isSilence(this.#failure)) return
    const isCurrent = (id: number) => !isBlocked && this.#brokers.findContact(id) === 'answered'
    for (const group of this.#groups.values()) {
      const { dueAt, coordinator, listing } = group
      if (dueAt !== null && dueAt <= dueBefore)
        group.fail(at, this.#failure ?? this.#cluster.delays.explain(dueAt))
      if (!isCurrent(coordinator) || this.#listingErrors.get(coordinator))
        group.listing = { ...listing, state: null }
    }
    for (const topic of this.#topics.values()) {
      if (topic.expire((dueAt) => dueAt <= dueBefore) || isBlocked) topic.finish(at)
    }
    this.#offsets.filterReplicaEnds((_, id) => isCurrent(id))
    this.#sizes.expire(dueBefore)
  }

  #publish(): void {
    this.#expire()
    this.#view = this.#build()
    for (const listener of this.#listeners) listener()
  }

  #build(): ClusterView {
    return buildView({
      name: this.#options.name,
      isLocal: this.#options.local !== null,
      mayHide: mayHideNames(this.#cluster),
      cache: this.#cluster.cache,
      topics: this.#topics,
      groups: this.#groups,
      sizes: this.#sizes.byBroker,
      local: this.#local,
      localEvidence: this.#cluster.outages.localEvidence,
      disks: this.#sizes.unusableDisks,
      connections: this.#brokers,
      listingErrors: this.#listingErrors,
      offsetErrors: this.#offsets.errors,
      events: this.#events,
      judgment: this.#judgment,
      failure: this.#failure,
      answeredAt: this.#answeredAt,
      now: this.#clock.now(),
    })
  }
}

const none: string[] = []
