import { computeLag } from './compute.ts'
import type { LagSample } from './sample.ts'

export type GroupLag = LagSample['groups'][number] & {
  readonly lag: bigint
  /**
   * The largest time lag of the group's partitions. Null if there are unread records, but no age is
   * known.
   */
  readonly timeLagMs: number | null
  /** The number of partitions without a leader. Their records are not counted. */
  readonly unknown: number
}

/** The total lag of each group in a sample. */
export function lagsOf({ groups, rows }: LagSample): GroupLag[] {
  const byGroup = new Map(groups.map(({ group }) => [group, [] as LagSample['rows'][number][]]))
  for (const row of rows) byGroup.get(row.group)!.push(row)
  return groups.map((sampled) => {
    const own = byGroup.get(sampled.group)!
    const lags = own.map(computeLag)
    const lag = lags.reduce<bigint>((sum, each) => sum + (each ?? 0n), 0n)
    const times = own.flatMap(({ timeLagMs }) => (timeLagMs === null ? [] : [timeLagMs]))
    return {
      ...sampled,
      lag,
      timeLagMs: times.length > 0 ? Math.max(...times) : lag === 0n ? 0 : null,
      unknown: lags.filter((each) => each === null).length,
    }
  })
}

export type Limits = { readonly lag?: bigint | undefined; readonly timeLagMs?: number | undefined }

/**
 * Describes in a sentence each limit that a group exceeds. An unknown value counts as exceeding its
 * limit.
 */
export function excesses(lags: readonly GroupLag[], { lag, timeLagMs }: Limits): string[] {
  return lags.flatMap((each) => {
    const name = `group ${each.group}`
    if (each.state === 'Dead') return [`${name} does not exist`]
    const found: string[] = []
    if (each.unknown > 0) found.push(`${name}: ${each.unknown} partitions have no leader`)
    if (lag !== undefined && each.lag > lag) found.push(`${name} has a lag of ${each.lag}`)
    if (timeLagMs !== undefined && each.timeLagMs === null) {
      found.push(`${name}: the age of its oldest unconsumed record is unknown`)
    } else if (timeLagMs !== undefined && each.timeLagMs! > timeLagMs) {
      found.push(`${name} is ${each.timeLagMs} ms behind`)
    }
    return found
  })
}
