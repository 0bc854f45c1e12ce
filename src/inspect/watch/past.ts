/**
 * Reads the values from before the console was opened, so that its lines are complete immediately.
 * Only Jackdaw's brokers record them.
 */
import { endOffsetHistories, type OffsetPoint } from '../../client/admin/history.ts'
import type { Cluster } from '../../client/cluster.ts'
import { byTopic } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { type PastOfGroup, readPastOfGroups } from '../lag/past.ts'
import { stepMs, stepsMax } from './series.ts'

const timeoutMs = 2000

export type Past = {
  /** The records per second of each topic, in steps. */
  readonly rates: ReadonlyMap<string, (number | null)[]>
  readonly groups: readonly PastOfGroup[]
}

/** Null if the brokers record nothing. */
export async function readPast(
  cluster: Cluster,
  {
    partitions,
    groups,
    shareGroups,
    now,
  }: {
    partitions: readonly { readonly topic: string; readonly partition: number }[]
    groups: readonly string[]
    shareGroups: readonly string[]
    now: number
  },
): Promise<Past | null> {
  const from = now - stepMs * stepsMax
  try {
    const span = { from, to: now, pointsMax: stepsMax + 1 }
    const [ends, ofGroups] = await Promise.all([
      endOffsetHistories(cluster, partitions, { since: from, timeoutMs }),
      readPastOfGroups({ cluster, timeoutMs }, groups, { ...span, shareGroupIds: shareGroups }),
    ])
    const rates = [...byTopic(ends.values())].map(([topic, all]) => {
      const partitions = all.map(({ points }) => points)
      return [topic, ratesOf(partitions, from)] as const
    })
    return { rates: new Map(rates), groups: ofGroups }
  } catch (error) {
    if (error instanceof KafkaError) return null
    throw error
  }
}

/** Exported for tests. Steps before the first point of all partitions are null. */
export function ratesOf(
  partitions: readonly (readonly OffsetPoint[])[],
  from: number,
): (number | null)[] {
  const rates = new Array<number | null>(stepsMax).fill(null)
  for (const points of partitions) {
    let before: bigint | null = null
    let next = 0
    for (let step = 0; step <= stepsMax; step++) {
      const at = from + step * stepMs
      let offset: bigint | null = before
      while (next < points.length && points[next]!.at <= at) offset = points[next++]!.offset
      if (before !== null && offset !== null) {
        const grown = offset > before ? Number(offset - before) : 0
        rates[step - 1] = (rates[step - 1] ?? 0) + (grown * 1000) / stepMs
      }
      before = offset
    }
  }
  return rates
}
