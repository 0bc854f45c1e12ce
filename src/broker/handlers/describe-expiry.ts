import { findExpiredEnd, type Keeps } from '../../log/retention.ts'
import { describeExpiry } from '../../protocol/apis/describe-expiry.ts'
import { handler } from './handler.ts'

export default handler(describeExpiry, async (broker) => {
  const { clock, expiry, deletions, groups } = broker
  const { graceLeftMs, keepBefore } = expiry
  const dueGroups = graceLeftMs > 0 ? await groups.listExpiring(expiry.postpones) : []
  const now = clock.now()
  const logs = [...broker.logs.all()]
  const byId = new Map(logs.map((log) => [`${log.topicId} ${log.partition}`, log]))
  const listExpired = (isCounted: Keeps) =>
    logs.flatMap((log) => {
      const { topic, partition, logStartOffset } = log
      const to = Number(findExpiredEnd(log, now, isCounted))
      return to > logStartOffset ? { topic, partition, from: Number(logStartOffset), to } : []
    })
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    now,
    graceLeftMs,
    dueRecords: graceLeftMs > 0 ? listExpired(expiry.postpones) : [],
    keepBefore: keepBefore ?? '',
    keptRecords: keepBefore === undefined ? [] : listExpired(expiry.isKeptForGood),
    dueGroups,
    deletedRecords: (deletions?.read() ?? []).flatMap(({ topicId, ...deletion }) => {
      const log = byId.get(`${topicId} ${deletion.partition}`)
      // A rollback may have restored the records.
      return log !== undefined && deletion.to <= log.logStartOffset
        ? { ...deletion, topic: log.topic }
        : []
    }),
    expiredOffsets: groups.listExpired(),
  }
})
