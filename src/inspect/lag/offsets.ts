/** Looks up offsets of partitions, for many groups at once. */

import { type IsolationLevel, listOffsets, type OffsetSpec } from '../../client/admin/offsets.ts'
import type { Cluster } from '../../client/cluster.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { explainLeaderless } from '../../client/unavailable.ts'
import type { KafkaError } from '../../protocol/errors.ts'

export type LagSource = {
  readonly cluster: Cluster
  readonly timeoutMs?: number | undefined
  /**
   * Creates the error to throw after a failed request. The tools for Kafka's scripts wrap it in
   * Java's exceptions. By default it is the KafkaError itself.
   */
  readonly failure?: (error: KafkaError, of: 'groups' | 'offsets') => Error
  /** For a report that can be incomplete. Returns false if the error has to be thrown after all. */
  readonly acceptGap?:
    | ((
        subject: Partial<TopicPartition> & { group?: string; part?: string },
        error: KafkaError,
      ) => boolean)
    | undefined
}

export function failureOf(
  { failure }: LagSource,
  error: KafkaError,
  of: 'groups' | 'offsets',
): Error {
  return failure?.(error, of) ?? error
}

type OffsetsOptions = {
  isolationLevel?: IsolationLevel
  /** Called for each partition that has an error, before the first error is thrown. */
  onFault?: (at: TopicPartition, error: KafkaError) => void
}

/**
 * Looks up offsets by time, or the first or last ones. Partitions without a matching offset are
 * left out.
 */
export async function readOffsets(
  source: LagSource,
  partitions: readonly TopicPartition[],
  spec: OffsetSpec,
  { isolationLevel = 'read_uncommitted', onFault }: OffsetsOptions = {},
): Promise<Map<string, bigint>> {
  if (partitions.length === 0) return new Map()
  const { cluster, timeoutMs } = source
  const wanted = partitions.map(({ topic, partition }) => ({ topic, partition, spec }))
  const results = await listOffsets(cluster, wanted, { timeoutMs, isolationLevel })
  for (const [at, result] of results) if (!result.ok) onFault?.(at, result.error)
  const offsets = new Map<string, bigint>()
  for (const [at, result] of results) {
    const { topic, partition } = at
    if (result.ok) {
      if (result.value.offset >= 0n) offsets.set(keyOf(at), result.value.offset)
    } else if (!source.acceptGap?.({ topic, partition }, result.error)) {
      throw failureOf(source, result.error, 'offsets')
    }
  }
  return offsets
}

/** The end offsets of those partitions that have a leader. */
export async function logEnds(
  source: LagSource,
  partitions: readonly TopicPartition[],
): Promise<Map<string, bigint>> {
  if (partitions.length === 0) return new Map()
  await knowTopics(source, partitions)
  for (const { topic, partition } of partitions) {
    const outage = explainLeaderless(source.cluster.cache, { topic, partition })
    if (outage !== null) source.acceptGap?.({ topic, partition }, outage)
  }
  const led = partitions.filter(
    ({ topic, partition }) => source.cluster.leaderOf(topic, partition) !== null,
  )
  return readOffsets(source, led, 'latest')
}
