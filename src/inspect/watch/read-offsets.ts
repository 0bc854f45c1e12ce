/** Reads start and end offsets from one broker. */

import type { TopicMetadata } from '../../client/metadata-cache.ts'
import { errorOf } from '../../client/result.ts'
import { listOffsets } from '../../protocol/apis/list-offsets.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { consumer } from '../../protocol/replica-ids.ts'
import type { Connection } from '../../wire/connection.ts'
import type { OffsetOf, TopicSamples } from './topic-samples.ts'

export const latest = -1n

export const earliest = -2n

/** The partitions of these topics that the broker leads. */
export function ledBy(topics: Iterable<TopicSamples>, id: number): Map<string, number[]> {
  const led = new Map<string, number[]>()
  for (const { metadata } of topics) {
    const own = partitionsLedBy(metadata, id)
    if (own.length > 0) led.set(metadata.name, own)
  }
  return led
}

const partitionsLedBy = ({ partitions }: TopicMetadata, id: number): number[] =>
  partitions.filter(({ leaderId }) => leaderId === id).map(({ partition }) => partition)

/** Partitions with an error are left out, and `onError` gets the first error. */
export async function readOffsetsOn(
  connection: Connection,
  partitions: ReadonlyMap<string, readonly number[]>,
  timestamp: bigint,
  {
    replicaId = consumer,
    onError,
  }: { replicaId?: number; onError?: (error: KafkaError) => void } = {},
): Promise<Map<string, OffsetOf[]>> {
  if (partitions.size === 0) return new Map()
  const { topics } = await connection.call(listOffsets, {
    replicaId,
    isolationLevel: 0,
    topics: [...partitions].map(([name, list]) => ({
      name,
      partitions: list.map((partitionIndex) => ({ partitionIndex, timestamp })),
    })),
    timeoutMs: requestTimeoutMs,
  })
  const failure = topics
    .flatMap(({ partitions: list }) => list)
    .find(({ errorCode }) => errorCode !== 0)
  if (failure !== undefined) onError?.(errorOf(failure.errorCode))
  return new Map(
    topics.map(({ name, partitions: list }) => [
      name,
      list.flatMap(({ errorCode, partitionIndex, offset }) =>
        errorCode === 0 && offset >= 0n ? [{ partition: partitionIndex, offset }] : [],
      ),
    ]),
  )
}

export const requestTimeoutMs = 10_000
