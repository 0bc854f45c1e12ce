/** The gates of `jackdaw lag`. */

import { describeLeaderless } from '../../base/format.ts'
import { describeMissingName } from '../../base/missing-name.ts'
import { toGap } from '../../client/unavailable.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { sumDeleted } from './compute.ts'
import { formatBound } from './figure.ts'
import type { LagRow } from './sampler.ts'
import type { GroupLag } from './tracker.ts'

export type Limits = {
  readonly lag?: bigint | undefined
  readonly timeLagMs?: number | undefined
  /** Whether records that were deleted unread count. A wait only counts what is left to read. */
  readonly countsDeleted?: boolean
  /** Whether to pass over an unknown age that another fetch may find. */
  readonly awaitsFetches?: boolean
}

/**
 * A sentence for each limit that the group is known to exceed, or that a missing leader or an
 * unknown age keeps from being proven. A row with any other `error` fails a gate too.
 */
export function listExcesses(
  group: GroupLag,
  limits: Limits,
  formatCount = (text: string): string => text,
): string[] {
  const { lag, timeLagMs, rows } = group
  const name = `group ${group.group}`
  if (group.state === 'Dead') return [describeMissingName('group', group.group)]
  const found: string[] = []
  const leaderless = rows.filter(({ error }) => error !== null && isLeaderless(error)).length
  if (leaderless > 0) found.push(`${name}: ${describeLeaderless(leaderless)}`)
  const hasLag = `${name} has a lag of ${formatBound(lag)}${formatCount(String(lag.value))}`
  if (failsOnDeleted(group, limits)) {
    const count = formatCount(String(sumDeleted(rows)))
    found.push(`${hasLag}, and up to ${count} records were deleted before it read them`)
  } else if (limits.lag !== undefined && lag.value > limits.lag) found.push(hasLag)
  if (limits.timeLagMs === undefined) return found
  const lacksAge = (row: LagRow) =>
    row.error === null && row.timeLagMs === null && !(limits.awaitsFetches && row.isFetchDue)
  if (timeLagMs.value > limits.timeLagMs) {
    found.push(`${name} is ${formatBound(timeLagMs)}${timeLagMs.value} ms behind`)
  } else if (rows.some(lacksAge)) {
    found.push(`${name}: the age of its oldest unconsumed record is unknown`)
  }
  return found
}

/** Deleted records count towards a limit on the lag, and fail any limit on the time. */
export function failsOnDeleted({ lag, rows }: GroupLag, limits: Limits): boolean {
  const deleted = limits.countsDeleted ? sumDeleted(rows) : 0n
  const isOver = limits.lag !== undefined && lag.value + deleted > limits.lag
  return deleted > 0n && (isOver || limits.timeLagMs !== undefined)
}

const isLeaderless = (error: KafkaError): boolean =>
  toGap(error).reason === 'leaderless' || error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
