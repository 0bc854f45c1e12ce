/** Offsets whose records `jackdaw revert` has removed. They count neither as lag nor as lost. */
import { larger, smaller } from '../../base/bigint.ts'
import { groupBy } from '../../base/group-by.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { describeReverts } from '../../protocol/apis/describe-reverts.ts'
import { KafkaError } from '../../protocol/errors.ts'

/** In ascending order. `to` is exclusive. */
export type Reverted = readonly { readonly from: bigint; readonly to: bigint }[]

/** By partition key. Only a local broker reports them, and a failure can only overstate the lag. */
export async function readReverted(cluster: Cluster): Promise<Map<string, Reverted>> {
  try {
    const connection = await cluster.any()
    if (connection.version(describeReverts) === null) return new Map()
    return groupBy((await connection.call(describeReverts, {})).ranges, keyOf)
  } catch (error) {
    if (error instanceof KafkaError) return new Map()
    throw error
  }
}

/** How many of the offsets from `start` up to `end` were reverted. */
export function countReverted(reverted: Reverted | undefined, start: bigint, end: bigint): bigint {
  let count = 0n
  for (const { from, to } of reverted ?? [])
    count += larger(0n, smaller(to, end) - larger(from, start))
  return count
}

/** The offset itself, or the first one after it that wasn't reverted. */
export function skipReverted(reverted: Reverted | undefined, offset: bigint): bigint {
  let next = offset
  for (const { from, to } of reverted ?? []) if (from <= next && next < to) next = to
  return next
}
