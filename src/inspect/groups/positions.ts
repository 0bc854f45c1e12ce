/**
 * Where a group stands in a partition. A share group has no committed offset. Its position is the
 * offset at which it would stand if all records that it is done with were in a row. So for every
 * type of group, the lag is the end of the log minus the position.
 */
import { requestAtAllBrokers } from '../../client/admin/at-all-brokers.ts'
import { sendDescribeDeliveries } from '../../client/admin/deliveries.ts'
import { type ShareOffset, shareGroupOffsets } from '../../client/admin/share-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import { done, type Result } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { type Deliveries, type DeliveryAnswers, deliveriesOf } from './deliveries.ts'

export type Position = TopicPartition & {
  /** -1: the group has the partition, but its position is not known. */
  readonly offset: bigint
  /** The lag of a share group as Kafka reports it. `offset` is its stored start offset then. */
  readonly lag?: bigint | null
  /** The first record that a share group is not done with, if the partition's leader has told. */
  readonly oldest?: bigint
}

/** The stored start offset trails the records that are done, but the lag counts them. */
export const offsetOfPosition = (
  { offset, lag = null }: Pick<Position, 'offset' | 'lag'>,
  end: bigint | null,
): bigint => (lag === null || end === null || end - lag < offset ? offset : end - lag)

export interface ShareProgress {
  readonly positions: readonly Position[]
  readonly deliveries: Deliveries
}

export function shareProgressOf(
  group: string,
  stored: readonly ShareOffset[],
  answers: DeliveryAnswers,
): ShareProgress {
  const deliveries = deliveriesOf(group, answers, stored)
  const told = new Map(deliveries.partitions.map((at) => [keyOf(at), at]))
  const positions = stored.flatMap(
    ({ topic, partition, startOffset, lag, hasFailed }): Position[] => {
      const { start = null, doneCount = 0 } = told.get(keyOf({ topic, partition })) ?? {}
      if (start !== null)
        return [{ topic, partition, offset: start + BigInt(doneCount), oldest: start }]
      // A partition without a leader must not look as if the group had no lag there.
      if (hasFailed) return [{ topic, partition, offset: -1n }]
      return startOffset === null ? [] : [{ topic, partition, offset: startOffset, lag }]
    },
  )
  return { positions, deliveries }
}

export type ProgressOptions = {
  readonly timeoutMs?: number | undefined
  /** Limits each list of each broker. */
  readonly rangesMax?: number | undefined
  /** Fetch offset ranges for these groups only. */
  readonly rangesOf?: ReadonlySet<string> | undefined
}

export function readDeliveryAnswers(
  cluster: Cluster,
  groupIds: readonly string[],
  { rangesMax = 0, rangesOf }: ProgressOptions,
): Promise<DeliveryAnswers> {
  const requests = groupIds.map((groupId) => ({
    groupId,
    rangesMax: rangesOf === undefined || rangesOf.has(groupId) ? rangesMax : 0,
  }))
  return requestAtAllBrokers(cluster, (connection) => sendDescribeDeliveries(connection, requests))
}

export async function readShareProgress(
  cluster: Cluster,
  groupIds: readonly string[],
  options: ProgressOptions = {},
): Promise<Map<string, Result<ShareProgress>>> {
  if (groupIds.length === 0) return new Map()
  const [stored, answers] = await Promise.all([
    shareGroupOffsets(cluster, groupIds, { timeoutMs: options.timeoutMs, keepsFailed: true }),
    readDeliveryAnswers(cluster, groupIds, options),
  ])
  return new Map(
    [...stored].map(([group, result]) => [
      group,
      result.ok ? done(shareProgressOf(group, result.value, answers)) : result,
    ]),
  )
}
