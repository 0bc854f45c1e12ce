/**
 * The JSON output of the lag report, which docs/reference/json-output.md documents. Fields may be
 * added, but never renamed or removed.
 */
import { groupBy } from '../../../../base/group-by.ts'
import { deliveryCounts } from '../../../../inspect/groups/deliveries.ts'
import { rated } from '../../../../inspect/lag/rates.ts'
import type { LagSample } from '../../../../inspect/lag/sample.ts'
import { lagsOf } from '../../../../inspect/lag/totals.ts'

export function lagJson(samples: readonly LagSample[]) {
  const sample = samples.at(-1)!
  const rows = groupBy(rated(samples), ({ group }) => group)
  return {
    version: 1,
    at: new Date(sample.at).toISOString(),
    groups: lagsOf(sample).map(({ group, type = null, state, lag, timeLagMs, deliveries }) => ({
      group,
      type,
      state,
      lag,
      timeLagMs,
      ...(deliveries && { deliveries: deliveryCounts(deliveries) }),
      partitions: (rows.get(group) ?? []).map((row) => ({
        topic: row.topic,
        partition: row.partition,
        currentOffset: row.currentOffset,
        logStartOffset: row.logStartOffset,
        lastStableOffset: row.lastStableOffset,
        logEndOffset: row.logEndOffset,
        lag: row.unread,
        timeLagMs: row.timeLagMs,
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
      })),
    })),
  }
}
