/**
 * The JSON output of the lag report, which docs/reference/json-output.md documents. Fields may be
 * added, but never renamed or removed.
 */
import { deliveryCounts } from '../../../../inspect/groups/deliveries.ts'
import { isUpperBound } from '../../../../inspect/lag/compute.ts'
import { getKnown } from '../../../../inspect/lag/figure.ts'
import { formatRowNote } from '../../../../inspect/lag/notes.ts'
import type { LagRow } from '../../../../inspect/lag/sampler.ts'
import type { GroupLag, LagReport } from '../../../../inspect/lag/tracker.ts'
import type { Missing } from '../../../output/gaps.ts'
import { buildMissingField, listMissing } from './missing.ts'

/** The fields of a group that both JSON formats have, besides its lag. */
export const buildTotals = (group: GroupLag) => ({
  timeLagMs: getKnown(group.timeLagMs),
  isLagLowerBound: group.lag.isLowerBound,
  isTimeLagLowerBound: group.timeLagMs.isLowerBound,
  ...(group.lag.isUpperBound && { isLagUpperBound: true }),
  ...(group.timeLagMs.isUpperBound && { isTimeLagUpperBound: true }),
  ...buildMissingField(listMissing(group)),
  ...(group.deliveries && { deliveries: deliveryCounts(group.deliveries) }),
})

export const buildRowBound = (row: LagRow) => isUpperBound(row) && { isLagUpperBound: true }

export function lagJson({ at, groups }: LagReport, unlisted: readonly Missing[] = []) {
  return {
    version: 1,
    at: new Date(at).toISOString(),
    ...buildMissingField([...unlisted, ...groups.flatMap(listMissing)]),
    groups: groups.map((group) => ({
      group: group.group,
      type: group.type,
      state: group.state,
      lag: getKnown(group.lag),
      ...buildTotals(group),
      trend: group.trend,
      drainedInMs: group.drainedInMs,
      partitions: group.rows.map((row) => ({
        topic: row.topic,
        partition: row.partition,
        currentOffset: row.currentOffset,
        logStartOffset: row.logStartOffset,
        lastStableOffset: row.lastStableOffset,
        logEndOffset: row.logEndOffset,
        lag: row.unread,
        timeLagMs: row.timeLagMs,
        ...buildRowBound(row),
        retentionMs: row.retentionMs,
        retentionBytes: row.retentionBytes,
        sizeBytes: row.sizeBytes,
        producedPerSecond: row.produced,
        consumedPerSecond: row.consumed,
        trend: row.trend,
        drainedInMs: row.drainedInMs,
        isEndangered: row.isEndangered,
        consumerId: row.consumerId,
        host: row.host,
        clientId: row.clientId,
        note: formatRowNote(row),
      })),
    })),
  }
}
