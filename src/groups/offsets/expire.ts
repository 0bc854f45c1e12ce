/** The expiry of committed offsets (KIP-211). */
import { durationText } from '../../base/duration.ts'
import { plural } from '../../base/format.ts'
import type { ClassicGroup } from '../classic/state.ts'
import { addToHistory, type Step } from '../effects.ts'
import type { Group } from '../group.ts'
import type { World } from '../world.ts'
import { isSubscribedTo } from './delete.ts'
import { deleteOffset } from './deleted-topics.ts'
import type { CommittedOffset } from './offsets.ts'

interface ExpiredOffset {
  readonly topic: string
  readonly partition: number
  /** When its retention began. */
  readonly since: number
  readonly retentionMs: number
}

/** Deletes expired offsets. Returns whether the group has no offsets left. */
export function expireOffsets(step: Step): boolean {
  const { group, world } = step
  const expired = findExpiredOffsets(group, world).filter(
    ({ since, retentionMs }) => !world.config.keeps?.(since, retentionMs),
  )
  for (const { topic, partition } of expired) deleteOffset(step, topic, partition)
  if (expired.length > 0) {
    const topics = [...new Set(expired.map(({ topic }) => topic))]
    const reason = `${plural(expired.length, 'offset')} of ${topics.join(', ')} went unused for longer than offsets.retention.minutes (${durationText(expired[0]!.retentionMs)})`
    addToHistory(step, { kind: 'offsets-expired', topics, reason })
  }
  return hasNoOffsets(group)
}

export function findExpiredOffsets(
  group: Group,
  { now, config }: Pick<World, 'now' | 'config'>,
): ExpiredOffset[] {
  const findStart = retentionStart(group)
  if (findStart === null) return []
  const expired: ExpiredOffset[] = []
  for (const [topic, partitions] of group.offsets) {
    if (isSubscribedTo(group, topic)) continue
    for (const [partition, offset] of partitions) {
      if (group.pending.has(topic, partition)) continue
      // Old versions of OffsetCommit set a retention of their own.
      const hasOwn = offset.expireTimestamp >= 0n
      const since = Number(hasOwn ? offset.commitTimestamp : findStart(offset))
      const retentionMs = hasOwn
        ? Number(offset.expireTimestamp) - since
        : config.offsetsRetentionMs
      if (now - since >= retentionMs) expired.push({ topic, partition, since, retentionMs })
    }
  }
  return expired
}

const hasNoOffsets = ({ offsets, pending }: Group): boolean => offsets.size === 0 && pending.isEmpty

/** The start of an offset's retention. */
type RetentionStart = (offset: CommittedOffset) => bigint

/**
 * For an empty group, the retention starts when the last member left. For a simple group, and for
 * unsubscribed topics of a stable consumer group, it starts with the commit. Null: nothing expires.
 */
function retentionStart({ classic }: Group): RetentionStart | null {
  if (classic === null || classic.protocolType === null) return byCommit
  if (classic.state === 'Empty') return emptySince(classic)
  const knowsTopics = classic.subscribedTopics !== null && classic.protocolType === 'consumer'
  return knowsTopics && classic.state === 'Stable' ? byCommit : null
}

const byCommit: RetentionStart = ({ commitTimestamp }) => commitTimestamp

function emptySince({ stateSince }: ClassicGroup): RetentionStart {
  return stateSince < 0 ? byCommit : () => BigInt(stateSince)
}
