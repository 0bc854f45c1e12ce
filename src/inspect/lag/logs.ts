/** Reads the offsets of logs, and asks again only for what may have changed. */
import { topicError } from '../../client/admin/at-leaders.ts'
import { listOffsets } from '../../client/admin/offsets.ts'
import { PartitionMap } from '../../client/partition-map.ts'
import { done, failed, type Result, type Results } from '../../client/result.ts'
import type { Progress } from '../../client/retry.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { explainLeaderless, MissingPartition } from '../../client/unavailable.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Answers } from './answers.ts'
import type { LagSource } from './offsets.ts'

export type Log = {
  readonly start: bigint
  readonly end: bigint
  /** The last stable offset. An open transaction holds it back. Null with `skipsStable`. */
  readonly stable: bigint | null
  /** Changes if the log is seen to lose its end, so that its offsets may get other records. */
  readonly truncations: number
  /** On the monotonic clock. */
  readonly endReadAt: number
}

export type WantedLog = TopicPartition & {
  /** The lowest position of the groups that read it. */
  readonly position: bigint
}

type Known = Log & {
  readonly isQuiet: boolean
  readonly startReadAt: number
}

/** A start offset that a lag depends on is read this much more often than the others. */
const laggingSpeedup = 6

export type LogOptions = {
  /** How old the start offset of a quiet log may be if no lag depends on it. */
  readonly refreshMs: number
  /** Saves a third of the lookups if the caller doesn't need last stable offsets. */
  readonly skipsStable?: boolean | undefined
  /** Why a broker shouldn't be asked. */
  readonly findOutage?: ((brokerId: number) => KafkaError | null) | undefined
}

/** The offsets of one log, as they arrive. */
type Reading = {
  end?: bigint | KafkaError
  start?: bigint | KafkaError
  stable?: bigint | KafkaError
  endReadAt: number
  lookupsLeft: number
}

const lookups = {
  end: { spec: 'latest', isolationLevel: 'read_uncommitted' },
  start: { spec: 'earliest', isolationLevel: 'read_uncommitted' },
  stable: { spec: 'latest', isolationLevel: 'read_committed' },
} as const

export class Logs {
  readonly #source: LagSource
  readonly #answers: Answers
  readonly #known = new PartitionMap<Known>()

  constructor(source: LagSource, answers: Answers) {
    this.#source = source
    this.#answers = answers
  }

  /** The metadata cache must have the topics. */
  async read(
    wanted: readonly WantedLog[],
    options: LogOptions,
  ): Promise<PartitionMap<Log | KafkaError>> {
    const { cluster } = this.#source
    const logs = new PartitionMap<Log | KafkaError>()
    const led = wanted.filter((at) => {
      const leader = cluster.leaderOf(at.topic, at.partition)
      const error = leader === null ? this.#explainNoLeader(at) : options.findOutage?.(leader.id)
      if (error) logs.set(at, error)
      return !error
    })
    const results = await this.#answers.ask<WantedLog, Log>(led, {
      name: 'logs',
      identify: keyOf,
      findBroker: ({ topic, partition }) => cluster.leaderOf(topic, partition)?.id,
      send: (due, progress) => this.#request(due, options, progress),
    })
    for (const [at, result] of results) logs.set(at, result.ok ? result.value : result.error)
    return logs
  }

  /** Each log is complete as soon as its own lookups are. */
  async #request(
    partitions: readonly WantedLog[],
    { refreshMs, skipsStable }: LogOptions,
    { onResult, onRetry }: Progress<WantedLog, Log>,
  ): Promise<Results<WantedLog, Log>> {
    const { cluster, timeoutMs } = this.#source
    const { clock } = cluster.settings.host
    const now = clock.monotonic()
    const results: Results<WantedLog, Log> = new Map()
    const readings = new Map<WantedLog, Reading>(
      partitions.map((at) => [at, { endReadAt: now, lookupsLeft: 0 }]),
    )
    const woken: WantedLog[] = []
    const wakings: Promise<unknown>[] = []
    const wake = () => {
      const some = woken.splice(0)
      return Promise.all([lookUp('start', some), lookUp('stable', some)])
    }
    const complete = (at: WantedLog, reading: Reading) => {
      // The last stable offset of a quiet log can only change after its end has.
      const isWoken =
        !skipsStable &&
        reading.stable === undefined &&
        typeof reading.end === 'bigint' &&
        reading.end !== this.#known.get(at)!.end
      if (isWoken) {
        // The logs that one response has woken share their requests.
        if (woken.push(at) === 1) wakings.push(Promise.resolve().then(wake))
        return
      }
      results.set(at, this.#update(at, reading, now))
      onResult?.(at, results.get(at)!)
    }
    const lookUp = (field: keyof typeof lookups, some: readonly WantedLog[]) => {
      const { spec, isolationLevel } = lookups[field]
      const requests = some.map((at) => ({ topic: at.topic, partition: at.partition, spec, at }))
      for (const at of some) readings.get(at)!.lookupsLeft++
      return listOffsets(cluster, requests, {
        timeoutMs,
        isolationLevel,
        onRetry: ({ at }, error) => onRetry?.(at, error),
        onResult({ at }, result) {
          const reading = readings.get(at)!
          reading[field] = result.ok ? result.value.offset : result.error
          if (field === 'end') reading.endReadAt = clock.monotonic()
          if (--reading.lookupsLeft === 0) complete(at, reading)
        },
      })
    }
    const isActive = (at: WantedLog) => this.#known.get(at)?.isQuiet !== true
    const isStartDue = (at: WantedLog) => {
      const { end, startReadAt } = this.#known.get(at)!
      return now - startReadAt >= refreshMs / (at.position < end ? laggingSpeedup : 1)
    }
    await Promise.all([
      lookUp('end', partitions),
      lookUp(
        'start',
        partitions.filter((at) => isActive(at) || isStartDue(at)),
      ),
      lookUp('stable', skipsStable ? [] : partitions.filter(isActive)),
    ])
    await Promise.all(wakings)
    return results
  }

  /** What the reading lacks is as it was. */
  #update(at: WantedLog, reading: Reading, now: number): Result<Log> {
    const before = this.#known.get(at)
    const { end, start = before?.start, stable = before?.stable ?? null, endReadAt } = reading
    if (typeof end !== 'bigint' || typeof start !== 'bigint' || stable instanceof KafkaError) {
      return failed([end, start, stable].find((found) => found instanceof KafkaError)!)
    }
    const log: Known = {
      start,
      end,
      stable: stable === null || stable < end ? stable : end,
      truncations: before === undefined ? 0 : before.truncations + Number(end < before.end),
      endReadAt,
      isQuiet: stable === end && end === (before?.end ?? end),
      startReadAt: reading.start === undefined ? before!.startReadAt : now,
    }
    this.#known.set(at, log)
    return done(log)
  }

  #explainNoLeader(at: TopicPartition): KafkaError {
    const { cluster } = this.#source
    const { error, partitions = [] } = cluster.cache.topics.get(at.topic) ?? {}
    const refusal = error === 'UNKNOWN_TOPIC_OR_PARTITION' ? null : error && topicError(cluster, at)
    return (
      explainLeaderless(cluster.cache, at) ?? refusal ?? new MissingPartition(at, partitions.length)
    )
  }
}
