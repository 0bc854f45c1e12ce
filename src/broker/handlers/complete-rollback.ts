import { completeRollback } from '../../protocol/apis/complete-rollback.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { shareStateTopic } from '../metadata/internal-topics.ts'
import { handler } from './handler.ts'
import { outcomeOf } from './outcome-of.ts'

export default handler(completeRollback, async (broker, request) => {
  const { quorum, rollback, groups, checkpoints } = broker
  const { metadataOffset, timeoutMs, isRevert } = request
  const outcome = await outcomeOf(async () => {
    const hasMetadata = () => broker.image.offset >= metadataOffset
    await quorum.until(hasMetadata, timeoutMs)
    if (!hasMetadata())
      throw new KafkaError('REQUEST_TIMED_OUT', "it hasn't received the controller's changes")
    if (!isRevert) {
      const { isTakingPart } = rollback
      rollback.complete()
      // New records will reuse the offsets after the checkpoint, so the ranges that were reverted
      // there no longer apply. A broker that lacks this checkpoint keeps its ranges, because its
      // latest checkpoint is an older one.
      if (isTakingPart) checkpoints.reverted?.forget(checkpoints.folder?.latest?.takenAt ?? -1n)
    }
    broker.timeline.forgetOffsets()
    await groups.restoreOffsets(request.groups, timeoutMs)
    if (!isRevert) rollback.oldCommits.endRollback(request.groups)
    await restoreShareGroups(broker, request)
    await forgetLaterNotes(broker)
    if (!isRevert) await rollback.flushRestored()
  })
  return { throttleTimeMs: 0, ...outcome }
})

async function restoreShareGroups(
  broker: Broker,
  { groups, shareGroups: saved, timeoutMs }: RequestOf<typeof completeRollback>,
): Promise<void> {
  const listed = await broker.groups.list()
  if (listed.error !== 'NONE') {
    throw new KafkaError(listed.error, 'a coordinator has moved')
  }
  const present = listed.groups.flatMap(({ groupId, type }) => (type === 'share' ? groupId : []))
  if (saved.length + present.length === 0) return
  const checkpoint = await import('../share/groups/checkpoint.ts')
  await checkpoint.restoreShareGroups(broker, { saved, present }, timeoutMs)
  // A share group that had taken the id of another group is gone now.
  if (groups.some(({ groupId }) => present.includes(groupId))) {
    await broker.groups.restoreOffsets(groups, timeoutMs)
  }
}

/** The records that share groups have given up since the checkpoint are gone, or come again. */
async function forgetLaterNotes(broker: Broker): Promise<void> {
  const checkpoint = broker.checkpoints.folder?.latest ?? null
  if (checkpoint === null || !broker.image.topicsByName.has(shareStateTopic)) return
  const { leaderOf } = await import('../share/partitions/share-leader.ts')
  leaderOf(broker).notes.forgetAfter(Number(checkpoint.takenAt))
}
