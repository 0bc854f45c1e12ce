import { keyOf, type TopicPartition } from '../topic-partition.ts'
import type { CommitIdentity } from './commit.ts'

/** How a member reaches its consumer. */
export type MemberCallbacks = {
  /** The names of the subscribed topics. */
  topics(): readonly string[]
  owned(): TopicPartition[]
  /** Commits the processed offsets if `enable.auto.commit` is set. */
  commitProcessed(): Promise<void>
  revoke(partitions: readonly TopicPartition[]): Promise<void>
  /** Removes partitions that another member may own already. */
  lose(partitions: readonly TopicPartition[]): Promise<void>
  assign(partitions: readonly TopicPartition[]): Promise<void>
  /** Ends the wait of the current poll. */
  wake(): void
}

/**
 * A member of a group, by the classic protocol or by that of KIP-848. Partitions are assigned and
 * revoked only inside `update`.
 */
export interface Membership {
  /** Whether `update` has to run before the consumer returns records. */
  readonly needsUpdate: boolean
  /** Whether the coordinator hasn't confirmed this member for as long as a session lasts. */
  readonly mayHaveExpired: boolean
  /** Joins the group and takes part in rebalances. Throws errors that no retry can solve. */
  update(): Promise<void>
  /** Restarts the time of `max.poll.interval.ms`. */
  polled(): void
  /** Call this when the metadata or the subscription may have changed. */
  topicsChanged(): void
  /** False if the member's partitions under this name are those of another topic. */
  ownsTopic(topic: string, topicId: string | null): boolean
  identity(): CommitIdentity
  /** Leaves the group. A static member keeps its place until its session ends (KIP-345). */
  leave(): Promise<void>
}

export function assignmentChange(
  owned: readonly TopicPartition[],
  assigned: readonly TopicPartition[],
): { added: TopicPartition[]; removed: TopicPartition[] } {
  const before = new Set(owned.map(keyOf))
  const after = new Set(assigned.map(keyOf))
  return {
    added: assigned.filter((each) => !before.has(keyOf(each))),
    removed: owned.filter((each) => !after.has(keyOf(each))),
  }
}
