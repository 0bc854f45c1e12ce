import { describeLogDirs } from '../../protocol/apis/describe-log-dirs.ts'
import { errorName } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { LogDirectory } from '../findings/evidence.ts'

/** The sizes of one broker's replicas in bytes, by topic and partition. */
export type ReplicaSizes = ReadonlyMap<string, ReadonlyMap<number, bigint>>

interface Sizes {
  readonly sizes: ReplicaSizes
  readonly directories: readonly LogDirectory[]
}

/** Null without the permission to see sizes. `topics` limits the answer to these partitions. */
export async function readSizesOn(
  connection: Connection,
  topics: { topic: string; partitions: number[] }[] | null = null,
): Promise<Sizes | null> {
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
  const directories = results.map(({ logDir, errorCode, totalBytes, usableBytes }) => ({
    path: logDir,
    error: errorCode === 0 ? null : { error: errorName(errorCode) },
    totalBytes,
    usableBytes,
  }))
  return { sizes, directories }
}
