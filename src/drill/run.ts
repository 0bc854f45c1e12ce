/** One run of the service from a clean state. It feeds the input, and records what happens. */

import { durationText } from '../base/duration.ts'
import { plural } from '../base/format.ts'
import { UserError } from '../base/user-error.ts'
import { RecordWriter } from '../client/write-records.ts'
import { type Clock, pause } from '../host/clock.ts'
import { canSignalServices, type ServiceCommand } from '../host/service-process.ts'
import { KafkaError } from '../protocol/errors.ts'
import { isChangelogOrRepartition } from '../protocol/names.ts'
import type { Disruption, History } from './advice/trail.ts'
import { choosePartition, type InputRecord } from './input.ts'
import {
  checkTopic,
  type Placed,
  partitionName,
  type Recording,
  type Sent,
} from './judge/recording.ts'
import type { OutputReader } from './output-reader.ts'
import type { RunSettings } from './plan.ts'
import type { DrillEvent } from './report.ts'
import { selectExcerpt } from './service-log.ts'
import { type ReadBack, ServiceTimeline, type TimedEvent } from './service-timeline.ts'
import { runShellCommand } from './shell-command.ts'
import { describeExit, Supervisor } from './supervisor.ts'
import type { Partition, TemporaryCluster } from './temporary-cluster.ts'

/** What all runs have in common. */
export interface Setup extends RunSettings {
  readonly cluster: TemporaryCluster
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly command: readonly string[]
  readonly env: ServiceCommand['env']
  prepareCommand?(instance: number): readonly string[]
}

/** The service didn't get as far as reading its input. */
export class NotReading extends Error {}

const tickMs = 40
/** If the machine stalls, the service stalls too, so a longer tick counts only this much. */
const tickMsMax = 250
/** Kubernetes' default. */
const shutdownMs = 30_000
const readMs = 60_000
const failedStartsMax = 3
/** How long the rest of the partitions may take once the service fetches from one. */
const assignmentMs = 10_000
/** Beyond this, the brokers may have forgotten the connections of the first start. */
const rememberedStartsMax = 20
const eventsMax = 600
/** A bad record is noted once it has been written, and the service may have logged it by then. */
const faultDelayMs = 250

/** Kafka Streams copies the input to these topics. They're neither output nor dead letters. */
export const isStreamsTopic = ({ reads, writes }: Setup, topic: string): boolean =>
  isChangelogOrRepartition(topic) && !reads.includes(topic) && !writes.includes(topic)

export class Run {
  readonly setup: Setup
  readonly service: Supervisor
  readonly timeline: ServiceTimeline
  /** The longest time from a start to the first fetch. */
  startupMs = 0
  hasAllFetches = true
  isInputOrdered = true
  /** When the drill was over, and stopped the service. */
  endedAt = Number.POSITIVE_INFINITY
  /** The groups that read each input topic. */
  readonly groups = new Map<string, Set<string>>()
  readonly #startedAt: number
  readonly #events: TimedEvent[] = []
  readonly #disruptions: History['disruptions'][number][] = []
  readonly #sent: Sent[] = []
  readonly #writer: RecordWriter
  #inputPartitions: Partition[] = []
  #outputPartitions: Partition[] = []
  #starts: ReadonlyMap<string, number> = new Map()
  #reader: OutputReader | null = null
  #written: Placed[] = []
  #committed: ReadonlyMap<string, number> = new Map()
  #next = 0
  #activeMs = 0

  constructor(setup: Setup) {
    const { cluster, clock } = setup
    this.setup = setup
    this.#startedAt = clock.now()
    this.timeline = new ServiceTimeline(cluster.client, this.#startedAt)
    this.service = new Supervisor({
      ...setup,
      record: (text, isCrash) => this.note('process', text, isCrash),
      onEnded: async (isLast) => {
        if (!isLast) await this.timeline.refresh()
        await cluster.expire((id) => isLast || this.timeline.isDisconnected(id))
      },
    })
    this.#writer = new RecordWriter(cluster.clientOptions, { lingerMs: 0 })
  }

  /** The number of input records that have been sent. */
  get position(): number {
    return this.#next
  }

  /** A clock for time limits, which runs only while the run is waiting and the machine responds. */
  get activeMs(): number {
    return this.#activeMs
  }

  get recording(): Recording {
    return {
      sent: this.#sent,
      written: this.#written,
      committed: this.#committed,
      fetched: this.timeline.listFetched(),
      hasAllFetches: this.hasAllFetches && this.service.lives.length <= rememberedStartsMax,
      isInputOrdered: this.isInputOrdered,
      exits: this.service.exits,
      checkFailure: null,
    }
  }

  get history(): History {
    return {
      recording: this.recording,
      connections: this.timeline.connections,
      lives: this.service.lives,
      disruptions: this.#disruptions,
      rejectionTimes: this.timeline.listRejectionTimes().filter((at) => at >= this.#faultAt),
      inputTimes: this.#events.filter(({ kind }) => kind === 'input').map(({ at }) => at),
      endedAt: this.endedAt,
    }
  }

  get #faultAt(): number {
    return this.#events.find(({ kind }) => kind === 'fault')?.at ?? this.#startedAt
  }

  /** The service's output after the first fault, without that of the shutdown at the end. */
  excerptLog(): string[] {
    const [from, to] = [this.#faultAt - faultDelayMs, this.endedAt]
    return selectExcerpt(this.service.log.list(({ at }) => at >= from && at <= to))
  }

  noteDisruption(kind: Disruption): void {
    this.#disruptions.push({ kind, at: this.setup.clock.now() })
  }

  note(kind: DrillEvent['kind'], text: string, isKey = kind === 'fault'): void {
    const actor = kind === 'process' ? 'service' : 'drill'
    this.#events.push({ at: this.setup.clock.now(), actor, kind, text, isKey })
  }

  /** Restores the clean state and starts the service. Throws `NotReading`. */
  async begin(): Promise<void> {
    const { cluster, reads, writes, reset } = this.setup
    await cluster.reset()
    if (reset !== null) {
      const { failure } = await runShellCommand('--reset', reset, this.setup)
      if (failure !== null) throw new UserError(failure)
    }
    this.#inputPartitions = await cluster.listPartitions(reads)
    this.#outputPartitions = await cluster.listPartitions(writes)
    this.#starts = await cluster.readEnds(await cluster.listPartitions(await cluster.listTopics()))
    this.#reader = cluster.follow(this.#outputPartitions, this.#starts)
    await this.service.start()
    // With auto.offset.reset=latest, the service would miss anything that is sent earlier.
    if (!(await this.untilReading())) throw new NotReading(this.#explainSilence())
  }

  /** Waits until the latest start fetches all input partitions. False if it fetches none. */
  async untilReading(): Promise<boolean> {
    const { service, timeline, setup } = this
    const { exits } = service
    const began = this.#activeMs
    const countFetched = () => {
      const names = new Set(
        timeline.listActivities(['fetch'], service.startedAt).map(partitionName),
      )
      return this.#inputPartitions.filter((at) => names.has(partitionName(at))).length
    }
    const hasFetched = async (count: number) => {
      await timeline.refresh()
      return countFetched() >= count || service.exits - exits >= failedStartsMax
    }
    await this.until(() => hasFetched(1), setup.startTimeoutMs, 2 * tickMs)
    if (countFetched() === 0) return false
    this.startupMs = Math.max(this.startupMs, this.#activeMs - began)
    await this.until(() => hasFetched(this.#inputPartitions.length), assignmentMs)
    service.scan()
    this.#findGroups()
    return true
  }

  #explainSilence(): string {
    const { service, timeline, setup } = this
    const hasConnected = timeline.connections.length > 0
    const hasFailed = service.exits >= failedStartsMax
    const what = hasFailed
      ? `The service ${describeExit(service.lastExit!)} ${failedStartsMax} times in a row`
      : `The service was stopped after ${durationText(setup.startTimeoutMs)} (--start-timeout)`
    if (!hasConnected) {
      return `${what}, and never connected to the temporary cluster. It may be talking to a real one: make it read KAFKA_BOOTSTRAP_SERVERS, or name its variable with --env`
    }
    const subscribed = timeline.connections.flatMap(({ memberships }) =>
      memberships.flatMap(({ topics }) => topics),
    )
    const others = [...new Set(subscribed)].filter((topic) => !setup.reads.includes(topic))
    const instead = others.length > 0 ? `; it subscribes to ${others.join(', ')}` : ''
    const share = others.length < subscribed.length ? ". Share groups aren't supported" : ''
    return `${what}. It connected, but no consumer fetched from ${setup.reads.join(' or ')}${instead || share}`
  }

  /** Only the latest start counts, in case the service invents a group ID each time. */
  #findGroups(): void {
    const kinds = ['resume', 'commit', 'commit-in-transaction']
    const activities = this.timeline.listActivities(kinds, this.service.startedAt)
    for (const topic of this.setup.reads) {
      const names = activities
        .filter((activity) => activity.topic === topic)
        .map(({ name }) => name)
      if (names.length > 0) this.groups.set(topic, new Set(names))
    }
  }

  /** Supervises the service until the condition holds. False if the time is over first. */
  async until(
    condition: () => boolean | Promise<boolean>,
    limitMs: number,
    intervalMs = tickMs,
  ): Promise<boolean> {
    const { clock, signal } = this.setup
    const deadline = this.#activeMs + limitMs
    for (;;) {
      signal.throwIfAborted()
      const began = clock.monotonic()
      await this.service.supervise()
      if (await condition()) return true
      if (this.#activeMs >= deadline) return false
      // Checking a large input is expensive, and must leave the service enough CPU time.
      const checkMs = intervalMs < tickMs ? 0 : Math.min(clock.monotonic() - began, tickMsMax / 2)
      await pause(clock, Math.max(intervalMs, checkMs))
      this.#activeMs += Math.min(clock.monotonic() - began, tickMsMax)
    }
  }

  async wait(durationMs: number): Promise<void> {
    await this.until(() => false, durationMs, Math.min(durationMs, tickMsMax / 2))
  }

  /** Sends the input up to the index `end`, to `partitions` by topic or else by key. */
  async feed(end: number, partitions?: ReadonlyMap<string, number>): Promise<void> {
    const records = this.setup.input.slice(this.#next, end).map((record, i) => {
      const index = this.#next + i
      return {
        record,
        index,
        partition: partitions?.get(record.topic) ?? this.choosePartition(index),
      }
    })
    if (records.length === 0) return
    this.#next += records.length
    this.note('input', `Sent ${plural(records.length, 'record')}`)
    await this.#send(records)
  }

  /** Sends a record that isn't part of the input. */
  async inject(record: InputRecord, partition: number): Promise<Sent> {
    await this.#send([{ record, index: -1, partition }])
    return this.#sent.at(-1)!
  }

  choosePartition(index: number): number {
    const record = this.setup.input[index]!
    const { length } = this.#inputPartitions.filter((at) => at.topic === record.topic)
    return choosePartition(record, index, length)
  }

  async #send(
    records: readonly { record: InputRecord; index: number; partition: number }[],
  ): Promise<void> {
    const written = await this.#writer.write(
      records.map(({ record, partition }) => ({
        topic: record.topic,
        records: [{ ...record.bytes, partition }],
      })),
    )
    for (const [i, { record, index, partition }] of records.entries()) {
      const { topic, key, value } = record
      // A retried batch is acknowledged without its offset.
      const offset = Number(written[i]!.offset ?? this.#findNextOffset({ topic, partition }))
      this.#sent.push({ topic, partition, offset, key, value, index })
    }
  }

  #findNextOffset(at: Pick<Placed, 'topic' | 'partition'>): number {
    const last = this.#sent.findLast((record) => partitionName(record) === partitionName(at))
    return last === undefined ? (this.#starts.get(partitionName(at)) ?? 0) : last.offset + 1
  }

  /** Adds a partition to each input topic, and resolves with their numbers. */
  async addPartitions(): Promise<Map<string, number>> {
    const { cluster, reads } = this.setup
    const added = new Map<string, number>()
    for (const topic of reads) {
      const count = this.#inputPartitions.filter((at) => at.topic === topic).length
      await cluster.addPartition(topic, count + 1)
      added.set(topic, count)
    }
    this.#inputPartitions = await cluster.listPartitions(reads)
    await this.#writer.cluster.metadata(reads)
    return added
  }

  /** The output may be a few milliseconds older than the commits. */
  async observe(): Promise<Recording> {
    await this.#readCommitted()
    this.#written = this.#reader!.records
    return this.recording
  }

  /** Includes all output that was written before the commits that it includes. */
  async observeExactly(): Promise<Recording> {
    await this.#readCommitted()
    this.#written = await this.#readToEnd(this.#reader!, this.#outputPartitions)
    return this.recording
  }

  async #readToEnd(reader: OutputReader, partitions: readonly Partition[]): Promise<Placed[]> {
    const ends = await this.setup.cluster.readEnds(partitions)
    if (await this.until(() => reader.hasReached(ends), readMs, 3)) return reader.records
    throw new KafkaError('REQUEST_TIMED_OUT', "the service's output couldn't be read")
  }

  async #readCommitted(): Promise<void> {
    const groups = new Set([...this.groups.values()].flatMap((names) => [...names]))
    const offsets = await this.setup.cluster.readCommitted(groups)
    this.#committed = new Map(
      this.#inputPartitions.flatMap((at) => {
        const name = partitionName(at)
        // A group that has committed nothing may only be a reader that keeps its position
        // elsewhere.
        const committing = [...(this.groups.get(at.topic) ?? [])].filter(
          (group) => offsets.get(group)!.size > 0,
        )
        const own = committing.map((group) => offsets.get(group)!.get(name) ?? -1)
        return own.length === 0 ? [] : [[name, Math.min(...own)] as const]
      }),
    )
  }

  /** The partitions of retry topics and of other stages between the input and the output. */
  listRelayed(): ReadBack[] {
    const { setup } = this
    return this.timeline
      .listReadBack()
      .filter(({ topic }) => !setup.reads.includes(topic) && !isStreamsTopic(setup, topic))
  }

  async refreshTimeline(): Promise<void> {
    await this.timeline.refresh()
    this.#findGroups()
  }

  /** Stops an instance as an orchestrator does: SIGTERM, and SIGKILL after the grace period. */
  async stop(instance = 1): Promise<void> {
    this.service.terminate(instance)
    await this.untilStopped(instance)
  }

  async untilStopped(instance = 1, limitMs = shutdownMs): Promise<void> {
    const hasStopped = await this.until(
      () => !this.service.isRunning(instance),
      canSignalServices ? limitMs : 0,
    )
    if (!hasStopped)
      this.note('process', `No exit within ${durationText(limitMs)} of SIGTERM, so it was killed`)
    await this.service.kill(instance)
  }

  runCheck(): ReturnType<typeof runShellCommand> {
    return runShellCommand('--check', this.setup.check!, this.setup)
  }

  /** Reads everything again from the start. The service must have stopped. */
  async conclude(): Promise<Recording> {
    const { cluster, reads, check } = this.setup
    await this.until(() => cluster.haveTransactionsEnded(), shutdownMs)
    await this.refreshTimeline()
    await this.#readCommitted()
    const topics = (await cluster.listTopics()).filter(
      (topic) => !reads.includes(topic) && !isStreamsTopic(this.setup, topic),
    )
    const partitions = await cluster.listPartitions(topics)
    await this.#reader!.close()
    this.#reader = cluster.follow(partitions, this.#starts)
    this.#written = await this.#readToEnd(this.#reader, partitions)
    return check === null ? this.recording : this.observeCheck()
  }

  /** The latest recording, with the lines that `--check` prints now. */
  async observeCheck(): Promise<Recording> {
    const { lines, failure } = await this.runCheck()
    const rows = lines.map((value, offset) => ({
      topic: checkTopic,
      partition: 0,
      offset,
      key: null,
      value,
    }))
    return { ...this.recording, written: [...this.#written, ...rows], checkFailure: failure }
  }

  /** A long run keeps its key events, and the others that are nearest to the first fault. */
  listEvents(subject: Sent | null, inferred: readonly TimedEvent[] = []): DrillEvent[] {
    const events = [...this.#events, ...this.timeline.listEvents(subject), ...inferred]
    const faultAt = this.#faultAt
    const rank = ({ isKey, at }: TimedEvent) => Math.abs(at - faultAt) - (isKey ? 2 ** 40 : 0)
    const kept = new Set([...events].sort((a, b) => rank(a) - rank(b)).slice(0, eventsMax))
    return events
      .filter((event) => kept.has(event))
      .sort((a, b) => a.at - b.at)
      .map(({ at, ...event }) => ({ atMs: at - this.#startedAt, ...event }))
  }

  async close(): Promise<void> {
    await this.service.destroyAll()
    await this.#reader?.close()
    await this.#writer.close()
  }
}
