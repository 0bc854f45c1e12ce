import { describeLogDirs } from '../../protocol/apis/describe-log-dirs.ts'
import type { Connection } from '../../wire/connection.ts'

/** The sizes of one broker's replicas in bytes, by topic and partition. */
export type ReplicaSizes = ReadonlyMap<string, ReadonlyMap<number, bigint>>

/** Null without the permission to see sizes. `topics` limits the answer to these partitions. */
export async function readSizesOn(
  connection: Connection,
  topics: { topic: string; partitions: number[] }[] | null = null,
): Promise<ReplicaSizes | null> {
  const { results } = await connection.call(describeLogDirs, { topics })
  if (results.length === 0) return null
  const sizes = new Map<string, Map<number, bigint>>()
  for (const { name, partitions } of results.flatMap(({ topics }) => topics)) {
    const ofTopic = sizes.get(name) ?? new Map<number, bigint>()
    for (const { partitionIndex, partitionSize, isFutureKey } of partitions) {
      if (!isFutureKey) ofTopic.set(partitionIndex, partitionSize)
    }
    sizes.set(name, ofTopic)
  }
  return sizes
}
