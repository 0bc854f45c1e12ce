/**
 * Verifies that the replicas of a partition on some brokers have everything that its replicas on
 * other brokers have, and are configured to keep it. It reads each replica directly (KIP-392), and
 * relies neither on the ISR nor on the rules by which a migration compares settings.
 */
import { zeroUuid } from '../../base/uuid.ts'
import { describeConfigs } from '../../client/admin/configs.ts'
import { describeLogDirs } from '../../client/admin/log-dirs.ts'
import type { Resource } from '../../client/admin/resources.ts'
import type { Cluster } from '../../client/cluster.ts'
import { ensureNone, orThrow } from '../../client/result.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { type Clock, pause } from '../../host/clock.ts'
import { fetch, highWatermarkUnknown, noSession } from '../../protocol/apis/fetch.ts'
import { listOffsets } from '../../protocol/apis/list-offsets.ts'
import { batches, lastOffsetOf, sizeOf } from '../../protocol/batch/layout.ts'
import { code, KafkaError } from '../../protocol/errors.ts'
import { consumer, debuggingConsumer } from '../../protocol/replica-ids.ts'
import { type Cleanup, compareLogs, type ReplicaLog } from './compare-logs.ts'

export interface Placement extends TopicPartition {
  readonly topicId: string | null
  /** The brokers with the original replicas, and those with the copies. */
  readonly sources: readonly number[]
  readonly targets: readonly number[]
}

export interface VerifierOptions {
  readonly clock: Clock
  /** Limits how fast the copies are read. */
  readonly bytesPerSecond: number | null
  readonly onProgress: (partitionsLeft: number) => void
}

type Configs = ReadonlyMap<string, string | null>

const fetchBytes = 4 * 1024 * 1024
const partitionsAtOnce = 4
const earliestTimestamp = -2n
const pollMs = 50
/** A follower learns the high watermark and the log start offset with its next fetch. */
const settleMs = 1000
/** A replica whose high watermark stays behind for this long lacks the records. */
const catchUpMaxMs = 10_000
/** After so many faults the other partitions aren't read. */
const faultsMax = 20

export class ReplicaVerifier {
  readonly #cluster: Cluster
  readonly #options: VerifierOptions
  /** By replica, the offset up to which it's verified. A later call only reads the rest. */
  readonly #verified = new Map<string, bigint>()
  #readableAtMs = 0
  comparedBytes = 0

  constructor(cluster: Cluster, options: VerifierOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  /** Resolves with one line per fault. Throws a KafkaError if a replica cannot be read. */
  async verify(placements: readonly Placement[]): Promise<string[]> {
    await this.#cluster.listBrokers()
    const configs = await this.#describeConfigs(placements)
    const faults = new Set<string>()
    const queue = [...placements].reverse()
    const work = async () => {
      for (let next = queue.pop(); next && faults.size < faultsMax; next = queue.pop()) {
        this.#options.onProgress(queue.length + 1)
        const { topic, partition, sources, targets } = next
        const configsOn = (id: number) => configs.get(`${id} ${topic}`)!
        if (targets.length === 0) faults.add(`${topic}-${partition}: no new broker has a replica`)
        for (const target of targets) {
          for (const source of sources) {
            for (const fault of findStricterConfigs(configsOn(source), configsOn(target))) {
              faults.add(`${topic}: broker ${target} has ${fault} on broker ${source}`)
            }
          }
          const compare = () => this.#compare(next, target, configsOn)
          if ((await compare()) === null) continue
          // Retention, compaction and DeleteRecords reach the replicas at different moments.
          await pause(this.#options.clock, settleMs)
          const fault = await compare()
          if (fault !== null) faults.add(`${topic}-${partition}: ${fault}`)
        }
      }
    }
    const workers = Array.from({ length: partitionsAtOnce }, () =>
      work().catch((error) => {
        queue.length = 0
        throw error
      }),
    )
    await Promise.allSettled(workers)
    await Promise.all(workers)
    return [...faults]
  }

  async #describeConfigs(placements: readonly Placement[]): Promise<Map<string, Configs>> {
    const topicsByBroker = new Map<number, Set<string>>()
    for (const { topic, sources, targets } of placements) {
      for (const id of [...sources, ...targets]) {
        topicsByBroker.set(id, (topicsByBroker.get(id) ?? new Set<string>()).add(topic))
      }
    }
    const configs = new Map<string, Configs>()
    for (const [atBroker, topics] of topicsByBroker) {
      const resources = [...topics].map((name): Resource => ({ type: 'topic', name }))
      for (const [{ name }, result] of await describeConfigs(this.#cluster, resources, {
        atBroker,
      })) {
        const values = orThrow(result).map((entry) => [entry.name, entry.value] as const)
        configs.set(`${atBroker} ${name}`, new Map(values))
      }
    }
    return configs
  }

  async #compare(
    placement: Placement,
    targetId: number,
    configsOn: (id: number) => Configs,
  ): Promise<string | null> {
    const { topic, topicId, partition, sources } = placement
    const target = await this.#open(placement, targetId, { isCopy: true })
    const logs = await Promise.all(
      sources.map((id) => this.#open(placement, id, { isCopy: false })),
    )
    const source = logs.reduce((one, other) => (other.startOffset < one.startOffset ? other : one))
    const to = (await this.#fetch(placement, source.id, source.startOffset, 1)).highWatermark
    if (to < 0n) throw unreadable(placement, source.id)
    const key = `${targetId} ${topicId ?? topic} ${partition}`
    // If the copy's start has moved past the original's, verified records may be gone since.
    const from = target.startOffset > source.startOffset ? 0n : (this.#verified.get(key) ?? 0n)
    const cleanup = parseCleanup(configsOn(source.id))
    const nowMs = BigInt(Math.floor(this.#options.clock.now()))
    const fault = await compareLogs(source, target, { from, to, cleanup, nowMs })
    if (fault === null) this.#verified.set(key, to)
    return fault
  }

  async #open(
    placement: Placement,
    id: number,
    { isCopy }: { isCopy: boolean },
  ): Promise<ReplicaLog & { id: number }> {
    const { topic, partition } = placement
    return {
      id,
      name: `broker ${id}`,
      startOffset: await this.#findStart(placement, id),
      read: (from, atLeast) => this.#read(placement, id, { from, atLeast, isCopy }),
      measureBytes: async () => {
        const directories = await describeLogDirs(this.#cluster, id, { of: [{ topic, partition }] })
        const replicas = directories.flatMap((directory) => directory.replicas)
        return replicas.find(({ isFuture }) => !isFuture)?.sizeBytes ?? 0n
      },
    }
  }

  async #findStart({ topic, partition }: Placement, id: number): Promise<bigint> {
    const connection = await this.#cluster.broker(id)
    const partitions = [
      { partitionIndex: partition, currentLeaderEpoch: -1, timestamp: earliestTimestamp },
    ]
    const response = await connection.call(listOffsets, {
      ...{ replicaId: debuggingConsumer, isolationLevel: 0, timeoutMs: catchUpMaxMs },
      topics: [{ name: topic, partitions }],
    })
    const { errorCode, offset } = response.topics[0]!.partitions[0]!
    ensureNone(errorCode)
    return offset
  }

  async *#read(
    placement: Placement,
    id: number,
    { from, atLeast, isCopy }: { from: bigint; atLeast: bigint; isCopy: boolean },
  ): AsyncGenerator<Uint8Array, void> {
    const { clock } = this.#options
    let end: bigint | null = null
    let advancedAtMs = clock.monotonic()
    for (let offset = from; end === null || offset < end; ) {
      const { bytes, highWatermark } = await this.#fetch(placement, id, offset, fetchBytes)
      if (highWatermark >= atLeast) end ??= highWatermark
      const before = offset
      for (const at of batches(bytes)) {
        offset = lastOffsetOf(bytes, at) + 1n
        yield bytes.subarray(at, at + sizeOf(bytes, at))
      }
      if (isCopy) await this.#account(bytes.length)
      if (offset > before) advancedAtMs = clock.monotonic()
      else if (end !== null) return
      else if (clock.monotonic() - advancedAtMs <= catchUpMaxMs) await pause(clock, pollMs)
      else if (isCopy) return
      else throw unreadable(placement, id)
    }
  }

  async #account(byteCount: number): Promise<void> {
    const { clock, bytesPerSecond } = this.#options
    this.comparedBytes += byteCount
    if (bytesPerSecond === null) return
    const now = clock.monotonic()
    this.#readableAtMs = Math.max(this.#readableAtMs, now) + (1000 * byteCount) / bytesPerSecond
    await pause(clock, this.#readableAtMs - now)
  }

  /** The high watermark is −1 if the replica hasn't reached `fetchOffset`. */
  async #fetch(placement: Placement, id: number, fetchOffset: bigint, maxBytes: number) {
    const { topic, topicId, partition } = placement
    const wanted = {
      ...{ partition, fetchOffset, partitionMaxBytes: maxBytes, logStartOffset: -1n },
      ...{ currentLeaderEpoch: -1, lastFetchedEpoch: -1 },
      ...{ replicaDirectoryId: zeroUuid, highWatermark: highWatermarkUnknown },
    }
    for (;;) {
      const connection = await this.#cluster.broker(id)
      const response = await connection.call(fetch, {
        ...{ replicaId: consumer, maxWaitMs: 0, minBytes: 0, maxBytes, isolationLevel: 0 },
        ...{ ...noSession, rackId: '' },
        topics: [{ topic, topicId: topicId ?? zeroUuid, partitions: [wanted] }],
      })
      ensureNone(response.errorCode)
      const result = response.responses[0]?.partitions[0]
      if (result === undefined) {
        // A client quota withholds the whole response.
        await pause(this.#options.clock, Math.max(response.throttleTimeMs, pollMs))
        continue
      }
      const isOutOfRange = result.errorCode === code('OFFSET_OUT_OF_RANGE')
      if (isOutOfRange && (await this.#findStart(placement, id)) > fetchOffset) {
        const text = `broker ${id} deleted records of ${topic}-${partition} while they were verified`
        throw new KafkaError('OFFSET_NOT_AVAILABLE', text)
      }
      if (isOutOfRange || result.errorCode === code('OFFSET_NOT_AVAILABLE')) {
        return { bytes: new Uint8Array(0), highWatermark: -1n }
      }
      ensureNone(result.errorCode)
      // The connection may reuse its buffer for the next response.
      return { bytes: new Uint8Array(result.records ?? []), highWatermark: result.highWatermark }
    }
  }
}

/** An original that can't be read must not pass as an empty one. */
const unreadable = ({ topic, partition }: Placement, id: number) =>
  new KafkaError('OFFSET_NOT_AVAILABLE', `broker ${id} cannot serve ${topic}-${partition} yet`)

function parseCleanup(configs: Configs): Cleanup {
  const policy = configs.get('cleanup.policy') ?? ''
  const parse = (name: string, required: string) => {
    const value = BigInt(configs.get(name) ?? -1)
    return value < 0n || !policy.includes(required) ? null : value
  }
  return {
    retentionMs: parse('retention.ms', 'delete'),
    retentionBytes: parse('retention.bytes', 'delete'),
    tombstoneRetentionMs: parse('delete.retention.ms', 'compact'),
  }
}

/** Returns `retention.ms=1000, but it is -1` for each config by which the target keeps less. */
export function findStricterConfigs(source: Configs, target: Configs): string[] {
  const [before, after] = [parseCleanup(source), parseCleanup(target)]
  const isLower = (from: bigint | null, to: bigint | null) =>
    to !== null && (from === null || to < from)
  const isLowerValue = (name: string) =>
    BigInt(target.get(name) ?? 0) < BigInt(source.get(name) ?? 0)
  const compacts = after.tombstoneRetentionMs !== null
  const bothCompact = compacts && before.tombstoneRetentionMs !== null
  const deletes = after.retentionMs !== null || after.retentionBytes !== null
  const addsDeletion = deletes && !source.get('cleanup.policy')?.includes('delete')
  const stricter = {
    'cleanup.policy': addsDeletion || (compacts && !bothCompact),
    'retention.ms': !addsDeletion && isLower(before.retentionMs, after.retentionMs),
    'retention.bytes': !addsDeletion && isLower(before.retentionBytes, after.retentionBytes),
    'delete.retention.ms': bothCompact && isLowerValue('delete.retention.ms'),
    'min.compaction.lag.ms': bothCompact && isLowerValue('min.compaction.lag.ms'),
    'max.message.bytes': isLowerValue('max.message.bytes'),
    'message.timestamp.type':
      source.get('message.timestamp.type') !== target.get('message.timestamp.type'),
  }
  return Object.entries(stricter)
    .filter(([, isStricter]) => isStricter)
    .map(([name]) => `${name}=${target.get(name)}, but it is ${source.get(name)}`)
}
