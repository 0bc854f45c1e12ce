/**
 * Validates positions after a change of leaders (KIP-320). The new leader may not have all records
 * that the consumer has read. It tells at which offset the epoch of the last of these records ends
 * in its log.
 */
import { offsetForLeaderEpoch } from '../../protocol/apis/offset-for-leader-epoch.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import type { Leader } from '../metadata-cache.ts'
import { byTopic, type TopicPartition } from '../topic-partition.ts'
import type { PartitionState } from './partition-state.ts'

/**
 * Whether the position has to be validated before the next fetch. Drops the records in the buffer,
 * because the new leader may have others at their offsets.
 */
export function needsValidation(cluster: Cluster, state: PartitionState): boolean {
  if (!state.hasPosition || state.isFetching) return false
  const leader = cluster.leaderOf(state.topic, state.partition)
  if (leader === null || leader.epoch < 0 || leader.epoch <= state.validatedEpoch) return false
  if (state.bufferedBytes > 0) state.dropFetched()
  const { knownEpoch } = state
  if (knownEpoch !== null && knownEpoch < leader.epoch) return true
  state.validatedEpoch = leader.epoch
  return false
}

/** The epoch ends at `offset` in the new leader's log. Null if that log does not have the epoch. */
export type Truncation = { state: PartitionState; offset: bigint | null; epoch: number | null }

/** Takes partitions of one leader, and returns those whose position is no longer in the log. */
export async function validatePositions(
  cluster: Cluster,
  states: readonly PartitionState[],
): Promise<Truncation[]> {
  const leaderId = cluster.leaderOf(states[0]!.topic, states[0]!.partition)!.id
  const versions = new Map(states.map((state) => [state, state.positionVersion]))
  const epochs = new Map(
    states.map((state) => [state, cluster.leaderOf(state.topic, state.partition)!.epoch]),
  )
  try {
    const connection = await cluster.broker(leaderId)
    const response = await connection.call(offsetForLeaderEpoch, {
      replicaId: -1,
      topics: [...byTopic(states)].map(([topic, list]) => ({
        topic,
        partitions: list.map((state) => ({
          partition: state.partition,
          currentLeaderEpoch: epochs.get(state)!,
          leaderEpoch: state.knownEpoch!,
        })),
      })),
    })
    const truncations: Truncation[] = []
    const missing = new Set(states)
    for (const { topic, partitions } of response.topics) {
      for (const { partition, errorCode, leaderEpoch, endOffset } of partitions) {
        const state = states.find((each) => each.topic === topic && each.partition === partition)
        if (state === undefined) continue
        missing.delete(state)
        if (state.positionVersion !== versions.get(state)) continue
        if (errorCode !== 0) {
          retryLater(cluster, state)
          continue
        }
        state.validatedEpoch = epochs.get(state)!
        if (endOffset < 0n || leaderEpoch < 0)
          truncations.push({ state, offset: null, epoch: null })
        else if (endOffset < state.fetchOffset) {
          truncations.push({ state, offset: endOffset, epoch: leaderEpoch })
        }
      }
    }
    for (const state of missing) retryLater(cluster, state)
    return truncations
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    for (const state of states) retryLater(cluster, state)
    return []
  }
}

/**
 * Asks the other brokers whether this one still leads the partition. False if one of them knows a
 * later leader, which is then in the cache, or if none of them answers.
 */
export async function confirmLeader(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  leader: Leader,
): Promise<boolean> {
  const otherIds = [...cluster.cache.brokers.keys()].filter((id) => id !== leader.id)
  const answers = await Promise.allSettled(
    otherIds.map(async (id) => cluster.metadata([topic], { on: await cluster.broker(id) })),
  )
  const isUnanswered = answers.length > 0 && answers.every(({ status }) => status === 'rejected')
  return !isUnanswered && cluster.leaderOf(topic, partition)?.epoch === leader.epoch
}

function retryLater(cluster: Cluster, state: PartitionState): void {
  cluster.markStale()
  state.retryAt = cluster.settings.host.clock.monotonic() + cluster.settings.retryBackoffMs
}
