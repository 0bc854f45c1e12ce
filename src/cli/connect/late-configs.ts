/** Explains the topic configs that act later than people expect: retention and compaction. */
import { durationText } from '../../base/duration.ts'
import { bytesText } from '../../base/format.ts'
import { describeResource } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'

type Configs = ReadonlyMap<string, string | null>

const hourMs = 3_600_000
/** A note is not worth a long wait. */
const timeoutMs = 2000

/** A sentence for each such config in `set`. There are none if the topic's policy is unknown. */
export function explainLate(set: Configs, others: Configs): string[] {
  const read = (name: string) => set.get(name) ?? others.get(name) ?? undefined
  const policy = read('cleanup.policy')
  if (policy === undefined) return []
  const isBelow = (name: string, limit: number) =>
    Number(set.get(name)) >= 0 && Number(set.get(name)) < limit
  const segmentBytes = Number(read('segment.bytes'))
  const rollMs = Math.min(Number(read('segment.ms')), Number(read('max.compaction.lag.ms')))
  const explainRetention = (name: string, limit: number, text: string) =>
    policy.includes('delete')
      ? isBelow(name, limit) && text
      : isBelow(name, Number.POSITIVE_INFINITY) &&
        `${name} has no effect, because cleanup.policy lacks delete.`
  const lagMs = Number(read('min.compaction.lag.ms'))
  const young = lagMs > 0 ? `records younger than ${durationText(lagMs)}, and ` : ''
  const age = rollMs >= 0 ? `${durationText(rollMs)} old` : 'older than segment.ms'
  // A record that is older than max.compaction.lag.ms is compacted whatever the ratio.
  const ratio = Number(read('min.cleanable.dirty.ratio'))
  const dirty =
    ratio > 0 && !(Number(read('max.compaction.lag.ms')) <= hourMs)
      ? ` It also waits until ${Math.round(ratio * 100)}% of the log is uncompacted (min.cleanable.dirty.ratio).`
      : ''
  return [
    explainRetention(
      'retention.ms',
      hourMs,
      'Records outlast retention.ms, because a broker only deletes a segment once its newest record has expired (segment.ms limits its span), and checks every 5m by default.',
    ),
    explainRetention(
      'retention.bytes',
      segmentBytes,
      `A partition can outgrow retention.bytes, because a broker only deletes whole segments (segment.bytes is ${bytesText(segmentBytes)}), and checks every 5m by default.`,
    ),
    set.has('cleanup.policy') &&
      policy.includes('compact') &&
      `Compaction runs every 15s by default, but skips ${young}the newest segment until a write finds it full or ${age}${rollMs > hourMs ? ' (max.compaction.lag.ms lowers that)' : ''}.${dirty}`,
  ].filter((note) => note !== false)
}

/** A command that changes several topics prints each sentence once. */
export function createRepeatFilter(): (notes: string[]) => string[] {
  const printed = new Set<string>()
  return (notes) => notes.filter((note) => !printed.has(note) && printed.add(note))
}

/** Explains them after a change of an existing topic. It only asks if there may be a note. */
export function createLateExplainer(
  cluster: Cluster,
  { set, removed }: { readonly set: Configs; readonly removed: readonly string[] },
): (topic: string) => Promise<string[]> {
  const mayBeLate = new Map([
    ['cleanup.policy', 'compact'],
    ['segment.bytes', 'Infinity'],
  ])
  let isWorthAsking = explainLate(set, mayBeLate).length > 0
  const takeNew = createRepeatFilter()
  return async (name) => {
    if (!isWorthAsking) return []
    const resource = { type: 'topic', name } as const
    const result = await describeResource(cluster, resource, { timeoutMs }).catch(() => null)
    // One wait is enough for a pattern with many topics.
    isWorthAsking = result?.ok === true
    if (!result?.ok) return []
    // The broker that answers may not have heard of the change yet.
    const current = result.value.filter(
      (entry) => !removed.includes(entry.name) || entry.source !== 'DYNAMIC_TOPIC_CONFIG',
    )
    return takeNew(explainLate(set, new Map(current.map((entry) => [entry.name, entry.value]))))
  }
}
