/** Reads the offsets of logs, and asks again only for what may have changed. */
import { topicError } from '../../client/admin/at-leaders.ts'
import { type IsolationLevel, listOffsets } from '../../client/admin/offsets.ts'
import { PartitionMap } from '../../client/partition-map.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { explainLeaderless, MissingPartition } from '../../client/unavailable.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { LagSource } from './offsets.ts'

export type Log = {
  readonly start: bigint
  readonly end: bigint
  /** The last stable offset. An open transaction holds it back. Null with `skipsStable`. */
  readonly stable: bigint | null
  /** Changes if the log is seen to lose its end, so that its offsets may get other records. */
  readonly truncations: number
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

export class Logs {
  readonly #source: LagSource
  readonly #known = new PartitionMap<Known>()

  constructor(source: LagSource) {
    this.#source = source
  }

  /** The metadata cache must have the topics. */
  async read(
    wanted: readonly WantedLog[],
    { refreshMs, skipsStable, findOutage }: LogOptions,
  ): Promise<PartitionMap<Log | KafkaError>> {
    const { cluster } = this.#source
    const now = cluster.settings.host.clock.monotonic()
    const logs = new PartitionMap<Log | KafkaError>()
    const led = wanted.filter((at) => {
      const leader = cluster.leaderOf(at.topic, at.partition)
      const error = leader === null ? this.#explainNoLeader(at) : findOutage?.(leader.id)
      if (error) logs.set(at, error)
      return !error
    })
    // The last stable offset of a quiet log can only change after its end has.
    const isActive = (at: WantedLog) => this.#known.get(at)?.isQuiet !== true
    const isStartDue = (at: WantedLog) => {
      const { end, startReadAt } = this.#known.get(at)!
      return now - startReadAt >= refreshMs / (at.position < end ? laggingSpeedup : 1)
    }
    const quiet = led.filter((at) => !isActive(at))
    const [ends, starts, stables] = [new Map(), new Map(), new Map()] as [Found, Found, Found]
    await Promise.all([
      this.#list(led, ends, 'latest'),
      this.#list(
        led.filter((at) => isActive(at) || isStartDue(at)),
        starts,
        'earliest',
      ),
      this.#list(skipsStable ? [] : led.filter(isActive), stables, 'latest', 'read_committed'),
    ])
    const woken = quiet.filter((at) => {
      const end = ends.get(at)
      return typeof end === 'bigint' && end !== this.#known.get(at)!.end
    })
    await Promise.all([
      this.#list(woken, starts, 'earliest'),
      this.#list(woken, stables, 'latest', 'read_committed'),
    ])
    for (const at of led) {
      const before = this.#known.get(at)
      const end = ends.get(at)!
      const start = starts.get(at) ?? before!.start
      const stable = skipsStable ? null : (stables.get(at) ?? before!.stable)
      if (typeof end !== 'bigint' || typeof start !== 'bigint' || stable instanceof KafkaError) {
        logs.set(at, [end, start, stable].find((found) => found instanceof KafkaError)!)
        continue
      }
      const log: Known = {
        start,
        end,
        stable: stable === null || stable < end ? stable : end,
        truncations: before === undefined ? 0 : before.truncations + Number(end < before.end),
        isQuiet: stable === end && end === (before?.end ?? end),
        startReadAt: starts.has(at) ? now : before!.startReadAt,
      }
      this.#known.set(at, log)
      logs.set(at, log)
    }
    return logs
  }

  async #list(
    partitions: readonly WantedLog[],
    into: Found,
    spec: 'earliest' | 'latest',
    isolationLevel: IsolationLevel = 'read_uncommitted',
  ): Promise<void> {
    if (partitions.length === 0) return
    const { cluster, timeoutMs } = this.#source
    const requests = partitions.map((at) => ({
      topic: at.topic,
      partition: at.partition,
      spec,
      at,
    }))
    const results = await listOffsets(cluster, requests, { timeoutMs, isolationLevel })
    for (const [{ at }, result] of results) {
      into.set(at, result.ok ? result.value.offset : result.error)
    }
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

type Found = Map<WantedLog, bigint | KafkaError>
