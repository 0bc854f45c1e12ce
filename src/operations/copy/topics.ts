/** Chooses the topics of a copy, and plans each: its records, and the changes in the target. */

import { durationText } from '../../base/duration.ts'
import { exactText, plural } from '../../base/format.ts'
import { nearest } from '../../base/nearest.ts'
import { UserError } from '../../base/user-error.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { listTopics } from '../../client/admin/topics.ts'
import { orThrow } from '../../client/result.ts'
import type { Clock } from '../../host/clock.ts'
import { schemaTopicName } from '../../registry/server/schema-topic.ts'
import { journalTopic } from '../journal-topic.ts'
import { backwards, type Journal, type Link, topicKey } from './journal.ts'
import {
  type Bounds,
  boundsOf,
  type CopyRange,
  countOffsetsBefore,
  type Plan,
  planOf,
  rangesOf,
  readOffsets,
  type Slice,
} from './plan.ts'
import { offsetsIn, type Range, union, without } from './ranges.ts'
import type { Side, Sides } from './sides.ts'
import { planTarget, type TargetPlan } from './target-topic.ts'

/** The journal of the source tells which of its records have come from the target. */
export type Journals = { readonly source: Journal; readonly target: Journal }

export type TopicPlan = {
  readonly origin: TopicDescription
  /** In the target. */
  readonly name: string
  readonly bounds: readonly Bounds[]
  readonly records: Plan
  readonly target: TargetPlan
  /** Earlier copies have connected the two topics. */
  readonly isContinued: boolean
  /** A warning may have several lines. */
  readonly warnings: readonly string[]
}

export type TopicOptions = {
  readonly slice: Slice
  readonly keeps: boolean
  /** Earlier copies do not count. */
  readonly again: boolean
  readonly clock: Clock
}

/**
 * The topics of brokers, registries and copies describe their own cluster. `skipped` has those
 * that only their name shows to be of this kind.
 */
export async function allTopics({
  cluster,
}: Side): Promise<{ origins: TopicDescription[]; skipped: string[] }> {
  const names = (await listTopics(cluster))
    .filter(
      ({ name, isInternal }) => !isInternal && name !== journalTopic && name !== schemaTopicName,
    )
    .map(({ name }) => name)
  const isSkipped = (name: string) => /^(__|_confluent)/.test(name)
  const described = await describeTopics(
    cluster,
    names.filter((name) => !isSkipped(name)),
  )
  return { origins: [...described.values()].map(orThrow), skipped: names.filter(isSkipped).sort() }
}

export async function oneTopic({ cluster, name }: Side, topic: string): Promise<TopicDescription> {
  const described = (await describeTopics(cluster, [topic])).get(topic)!
  if (described.ok || described.error.error !== 'UNKNOWN_TOPIC_OR_PARTITION') {
    return orThrow(described)
  }
  const names = (await listTopics(cluster)).map((each) => each.name)
  const meant = nearest(topic, names)
  const hint = meant === null ? '' : `; did you mean ${meant}?`
  throw new UserError(`topic ${topic} does not exist in ${name}${hint}`)
}

export const hasRecords = (topics: readonly TopicPlan[]): boolean =>
  topics.some(({ records }) => records.ranges.length > 0)

export const partitionsOf = ({ name, partitions }: TopicDescription) => ({
  topic: name,
  partitions: partitions.map(({ partition }) => partition),
})

export const linkOf = (sides: Sides, origin: TopicDescription, copy: TopicDescription): Link => ({
  from: topicKey(sides.source, origin),
  to: topicKey(sides.target, copy),
})

/** The offsets of the source that were copied to the target, or have come from there. */
export const presentOffsets = (journals: Journals, link: Link, partition: number): Range[] =>
  union(
    journals.target.copied(link, partition).read,
    journals.source.copied(backwards(link), partition).written,
  )

/** The offsets of the target that have come from the source, or were copied to there. */
export const sharedOffsets = (journals: Journals, link: Link, partition: number): Range[] =>
  presentOffsets({ source: journals.target, target: journals.source }, backwards(link), partition)

export async function planTopic(
  sides: Sides,
  journals: Journals,
  {
    origin,
    name,
    existing,
  }: { origin: TopicDescription; name: string; existing: TopicDescription | null },
  options: TopicOptions,
): Promise<TopicPlan> {
  const { source } = sides
  const { slice, keeps, again } = options
  const bounds = await boundsOf(source.cluster, partitionsOf(origin), slice)
  const link = existing === null ? null : linkOf(sides, origin, existing)
  const isLinked =
    link !== null && (journals.target.has(link) || journals.source.has(backwards(link)))
  const isContinued = isLinked && !again
  const ranges = rangesOf(bounds, (each) =>
    isContinued ? presentOffsets(journals, link, each) : [],
  )
  const target = await planTarget(sides, { origin, name, existing, isLinked, keeps })
  const records = await planOf(source.cluster, bounds, ranges)
  const plan = { origin, name, bounds, records, target, isContinued, warnings: [] }
  const warnings = await warningsOfTarget(sides, plan, options)
  if (isContinued) {
    await ensureNoLoss(sides, journals, link, plan)
    warnings.push(...warningsOfOrder(journals, link, plan, slice))
  } else if (link !== null && journals.target.hasNamesake(link)) {
    warnings.push(
      `${origin.name} was deleted and recreated in ${source.name}: the new records are ` +
        'appended after those of the old topic',
    )
  }
  return { ...plan, warnings }
}

/** After a rollback or a lost replica, a partition gives its offsets to other records. */
async function ensureNoLoss(
  { source, target }: Sides,
  journals: Journals,
  link: Link,
  { origin, target: { existing } }: TopicPlan,
): Promise<void> {
  const checks = [
    [source, origin, (partition: number) => journals.target.copied(link, partition).read],
    [target, existing!, (partition: number) => sharedOffsets(journals, link, partition)],
  ] as const
  for (const [side, topic, offsetsOf] of checks) {
    const ends = await readOffsets(side.cluster, partitionsOf(topic), 'latest', 'read_uncommitted')
    for (const [partition, end] of ends) {
      const reached = offsetsOf(partition).at(-1)?.end ?? 0n
      if (end >= reached) continue
      throw new UserError(
        `${topic.name}-${partition} of ${side.name} ends at offset ${end}, but an earlier copy ` +
          `reached ${reached}: it was rolled back or lost records\n` +
          'Use --again to copy the topic from the beginning.',
      )
    }
  }
}

/** Finds records that an earlier copy has left out, and those that no copy can bring any more. */
function warningsOfOrder(
  journals: Journals,
  link: Link,
  { origin, bounds, records, target }: TopicPlan,
  { from, last }: Slice,
): string[] {
  const reached = (partition: number) => journals.target.copied(link, partition).read.at(-1)?.end
  const older = offsetsIn(
    records.ranges.filter(({ partition, start }: CopyRange) => start < (reached(partition) ?? 0n)),
  )
  if (older > 0n && target.valueOf('cleanup.policy').includes('compact')) {
    throw new UserError(
      `an earlier run copied newer records of ${origin.name}, and compaction would replace ` +
        'them with these older ones\n' +
        'Use --again to copy both, or --as NAME to copy into a new topic.',
    )
  }
  const deleted = offsetsIn(
    bounds.flatMap(({ partition, log }) => {
      const gap = { start: reached(partition) ?? log.start, end: log.start }
      return without(gap, presentOffsets(journals, link, partition))
    }),
  )
  const upTo = (count: bigint) => `up to ${plural(count, 'record')} of ${origin.name}`
  const warnings: string[] = []
  if (older > 0n)
    warnings.push(`${upTo(older)} will be appended after newer records from an earlier copy`)
  if (deleted > 0n && from === undefined && last === undefined) {
    warnings.push(
      `since the last copy, the source has deleted ${upTo(deleted)} that were not copied`,
    )
  }
  return warnings
}

/** Retention depends on the timestamps in the records, not on the time of the copy. */
async function warningsOfTarget(
  { source, target: side }: Sides,
  { name, records: { ranges, firstTime }, target }: TopicPlan,
  { keeps, clock }: TopicOptions,
): Promise<string[]> {
  if (ranges.length === 0) return []
  if (target.valueOf('message.timestamp.type') === 'LogAppendTime') {
    return [
      `${name} of ${side.name} uses LogAppendTime: the records will be timestamped with the ` +
        'time of the copy',
    ]
  }
  const retentionMs = Number(target.valueOf('retention.ms') || -1)
  if (keeps || retentionMs < 0 || !target.valueOf('cleanup.policy').includes('delete')) return []
  const limit = clock.now() - retentionMs
  // The offsets before the first record may be gaps, which must not count as old records.
  if (firstTime === null || firstTime >= limit) return []
  const old = await countOffsetsBefore(source.cluster, ranges, limit)
  if (old === 0n) return []
  const which = `${exactText(old)} of these records ${old === 1n ? 'is' : 'are'}`
  const broker = side.isLocal ? 'the local broker' : side.name
  return [
    `${which} older than retention.ms (${durationText(retentionMs)}) of ${name}: ${broker} deletes them within minutes\n` +
      `To keep them: jackdaw configs${side.option} --alter --topic ${name} --add-config retention.ms=-1 (or copy with --keep)`,
  ]
}
