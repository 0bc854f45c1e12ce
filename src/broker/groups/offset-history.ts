/** Samples committed offsets and high watermarks periodically, to show how lag has developed. */
import type { Clock } from '../../host/clock.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'

export interface PartitionOffset {
  readonly topic: string
  /** Tells a recreated topic from the deleted one with the same name. */
  readonly topicId: string
  readonly partition: number
  readonly offset: number
}

export type GroupOffset = readonly [groupId: string, offset: PartitionOffset]

/** The offsets of one partition over time. A point is added only when the offset has changed. */
export interface OffsetSeries {
  readonly topic: string
  readonly partition: number
  readonly points: readonly Point[]
}

export interface Point {
  readonly at: number
  readonly offset: number
}

export interface OffsetHistoryOptions {
  readonly clock: Clock
  /** Resolves once the present offsets are replicated. It may leave out those after the limit. */
  readonly committed: (limit: number) => Promise<Iterable<GroupOffset>>
  readonly hosted: () => Iterable<HostedReplica>
}

const sampleIntervalMs = 5000
/** Enough for an hour of partitions that change all the time. Takes a few megabytes at most. */
const limits = { series: 2000, points: 720 }

export class OffsetHistory {
  readonly #options: OffsetHistoryOptions
  readonly #committed = new OffsetSamples(limits)
  readonly #highWatermarks = new OffsetSamples(limits)
  #cancel: () => void = () => {}

  constructor(options: OffsetHistoryOptions) {
    this.#options = options
    this.#schedule()
  }

  committed(groupId: string, since: number): OffsetSeries[] {
    return this.#committed.of(groupId, since)
  }

  /** The high watermarks of the partitions that this broker leads. */
  highWatermarks(since: number): OffsetSeries[] {
    return this.#highWatermarks.of('', since)
  }

  close(): void {
    this.#cancel()
  }

  #schedule(): void {
    const { clock } = this.#options
    this.#cancel = clock.schedule(
      sampleIntervalMs,
      () => {
        const now = clock.now()
        void this.#options
          .committed(limits.series)
          .then((offsets) => this.#committed.add(now, offsets))
        this.#highWatermarks.add(now, highWatermarks(this.#options.hosted()))
        this.#schedule()
      },
      { mayRunEarly: true },
    )
  }
}

function* highWatermarks(
  replicas: Iterable<HostedReplica>,
): Iterable<readonly [string, PartitionOffset]> {
  for (const { leading, log } of replicas) {
    const { topic, topicId, partition, highWatermark } = log
    if (leading) yield ['', { topic, topicId, partition, offset: Number(highWatermark) }]
  }
}

interface Series {
  readonly topic: string
  topicId: string
  readonly partition: number
  points: Point[]
  /** The number of the last sample that had this partition. */
  sample: number
}

/** Samples of offsets in memory. The numbers of series and of points in each are limited. */
export class OffsetSamples {
  readonly #limits: { readonly series: number; readonly points: number }
  /** By owner, then by topic and partition. The owner is a group, or empty for high watermarks. */
  readonly #series = new Map<string, Map<string, Series>>()
  #count = 0
  #sample = 0

  constructor(limits: { readonly series: number; readonly points: number }) {
    this.#limits = limits
  }

  /**
   * Adds one sample of all offsets. Series that are not in the sample are deleted. New series
   * beyond the limit are ignored.
   */
  add(at: number, offsets: Iterable<readonly [owner: string, offset: PartitionOffset]>): void {
    this.#sample++
    let seen = 0
    for (const [owner, each] of offsets) {
      if (++seen > this.#limits.series) break
      this.#addOne(owner, at, each)
    }
    for (const [owner, own] of this.#series) {
      for (const [name, { sample }] of own) {
        if (sample === this.#sample) continue
        own.delete(name)
        this.#count--
      }
      if (own.size === 0) this.#series.delete(owner)
    }
  }

  /** Starts with the last point at or before `since`, which has the offset at that time. */
  of(owner: string, since: number): OffsetSeries[] {
    return [...(this.#series.get(owner)?.values() ?? [])].map(({ topic, partition, points }) => {
      const first = points.findLastIndex(({ at }) => at <= since)
      return { topic, partition, points: points.slice(Math.max(0, first)) }
    })
  }

  #addOne(owner: string, at: number, { topic, topicId, partition, offset }: PartitionOffset): void {
    const own = this.#series.get(owner) ?? new Map<string, Series>()
    this.#series.set(owner, own)
    const name = `${topic}-${partition}`
    const known = own.get(name)
    if (known === undefined) {
      if (this.#count >= this.#limits.series) return
      this.#count++
      own.set(name, { topic, topicId, partition, points: [{ at, offset }], sample: this.#sample })
      return
    }
    known.sample = this.#sample
    if (known.topicId !== topicId) {
      known.topicId = topicId
      known.points = []
    }
    if (known.points.at(-1)?.offset === offset) return
    known.points.push({ at, offset })
    if (known.points.length > this.#limits.points) known.points.shift()
  }
}
