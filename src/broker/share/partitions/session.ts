/** A share session: the partitions that one member of a group fetches from this broker. */
import type { ErrorName } from '../../../protocol/errors.ts'

export interface SessionPartition {
  readonly topicId: string
  readonly partition: number
  /** The error in the last response. Null: no response has had the partition yet. */
  lastError: ErrorName | null
}

export interface ShareSession {
  readonly groupId: string
  readonly memberId: string
  readonly clientId: string
  readonly clientHost: string
  /** Aborted when the connection that opened the session is closed. */
  readonly connection: AbortSignal
  /** By `partitionKey`. */
  readonly partitions: Map<string, SessionPartition>
  /** The epoch that the next request must have. `finalEpoch`: the session is over. */
  epoch: number
  /** How often the member has asked for records. Acknowledgements raise only the epoch. */
  fetchCount: number
}

export const initialEpoch = 0
export const finalEpoch = -1
const epochMax = 2 ** 31 - 1

/** Partitions that do not exist count too, since this broker may not know of them yet. */
export const sessionPartitionsMax = 100_000

export const epochAfter = (epoch: number): number =>
  epoch === finalEpoch ? finalEpoch : (epoch % epochMax) + 1

export const partitionKey = (topicId: string, partition: number): string =>
  `${topicId}:${partition}`

interface Changes {
  readonly topics: readonly {
    readonly topicId: string
    readonly partitions: readonly { readonly partitionIndex: number }[]
  }[]
  readonly forgottenTopicsData: readonly {
    readonly topicId: string
    readonly partitions: readonly number[]
  }[]
}

export function changePartitions({ partitions }: ShareSession, changes: Changes): void {
  for (const { topicId, partitions: added } of changes.topics) {
    for (const { partitionIndex: partition } of added) {
      const key = partitionKey(topicId, partition)
      if (!partitions.has(key)) partitions.set(key, { topicId, partition, lastError: null })
    }
  }
  for (const { topicId, partitions: forgotten } of changes.forgottenTopicsData) {
    for (const partition of forgotten) partitions.delete(partitionKey(topicId, partition))
  }
}
