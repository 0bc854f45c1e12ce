/** The gates of `jackdaw lag`. */

import { describeLeaderless } from '../../base/format.ts'
import { describeMissingName } from '../../base/missing-name.ts'
import { toGap } from '../../client/unavailable.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { formatBound } from './figure.ts'
import type { GroupLag } from './tracker.ts'

export type Limits = { readonly lag?: bigint | undefined; readonly timeLagMs?: number | undefined }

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
  if (limits.lag !== undefined && lag.value > limits.lag) {
    found.push(`${name} has a lag of ${formatBound(lag)}${formatCount(String(lag.value))}`)
  }
  if (limits.timeLagMs === undefined) return found
  if (timeLagMs.value > limits.timeLagMs) {
    found.push(`${name} is ${formatBound(timeLagMs)}${timeLagMs.value} ms behind`)
  } else if (rows.some((row) => row.error === null && row.timeLagMs === null)) {
    found.push(`${name}: the age of its oldest unconsumed record is unknown`)
  }
  return found
}

const isLeaderless = (error: KafkaError): boolean =>
  toGap(error).reason === 'leaderless' || error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
