import type { CreatedTopic } from '../../client/admin/topics.ts'
import { describeExpired } from '../expired-records.ts'
import type { Change, TopicNow } from './plan.ts'

interface Known {
  readonly created: ReadonlyMap<string, CreatedTopic>
  readonly existing: ReadonlyMap<string, TopicNow>
  readonly now: number
}

/** Warns of records in the file that retention will delete soon after they're written. */
export function listExpiredSeeds(
  changes: readonly Change[],
  { created, existing, now }: Known,
): string[] {
  return changes.flatMap((change) => {
    if (change.kind === 'delete' || (change.kind === 'change' && !change.hasRecords)) return []
    const { name: topic, records, configs } = change.topic
    const read = (name: string) =>
      configs.get(name)?.value ??
      created.get(topic)?.configs.get(name) ??
      existing.get(topic)?.configs.get(name)?.value
    const retentionMs = Number(read('retention.ms') ?? -1)
    const deletesByAge = retentionMs >= 0 && read('cleanup.policy')?.includes('delete') !== false
    if (!deletesByAge || read('message.timestamp.type') === 'LogAppendTime') return []
    const oldest = records.reduce(
      (least, { value }) => Math.min(least, value.timestamp ?? now),
      now,
    )
    const expired = describeExpired({ topic, retentionMs, oldest }, now)
    // The next run would undo a command, so the setting belongs in the file.
    return expired === null
      ? []
      : `${expired.problem}. To keep them, give it the config retention.ms: -1`
  })
}
