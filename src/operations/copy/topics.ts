/** Chooses the topics of a copy, and plans each: its records, and the changes in the target. */

import { durationText } from '../../base/duration.ts'
import { exactText, plural, sizeText } from '../../base/format.ts'
import { describeMissingName } from '../../base/missing-name.ts'
import { UserError } from '../../base/user-error.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { listTopics } from '../../client/admin/topics.ts'
import { offsetsIn, union, without } from '../../client/offset-ranges.ts'
import { orThrow } from '../../client/result.ts'
import type { Clock } from '../../host/clock.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { isPurgedByStreams, schemaTopicName } from '../../protocol/names.ts'
import { type EffectiveConfigs, parseLimit, parsePolicies } from '../effective-settings.ts'
import { findExpired } from '../expired-records.ts'
import { isJournal } from '../journal-topic.ts'
import { ensureJournalsComplete, ensureNoRollback } from './continuity.ts'
import { backwards, type Journals, type Link, linkTopics, presentOffsets } from './journal.ts'
import { ensureKeys } from './keyless-records.ts'
import {
  type Bounds,
  type CopyRange,
  countOffsetsBefore,
  findMissingRanges,
  listPartitions,
  type Plan,
  planRecords,
  readBounds,
  type Slice,
} from './plan.ts'
import type { Side, Sides } from './sides.ts'
import { planTarget, type TargetPlan } from './target-topic.ts'
import { readTopicConfigs, toEffective } from './topic-configs.ts'

export type TopicPlan = {
  readonly origin: TopicDescription
  /** In the target. */
  readonly name: string
  readonly bounds: readonly Bounds[]
  readonly records: Plan
  readonly target: TargetPlan
  /** Earlier copies have connected the two topics. */
  readonly isContinued: boolean
  /** The source has deleted records that no copy brought. */
  readonly hasMissed: boolean
  /** Those that no run has reported as lost. This one fails, and notes them in the journal. */
  readonly newlyLost: readonly CopyRange[]
  /** A warning may have several lines. */
  readonly warnings: readonly string[]
}

export type TopicOptions = {
  readonly slice: Slice
  readonly keeps: boolean
  readonly isSample: boolean
  readonly checksConfigs: boolean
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
    .filter(({ name, isInternal }) => !isInternal && !isJournal(name) && name !== schemaTopicName)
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
  throw new UserError(`in ${name}, ${describeMissingName('topic', topic, names)}`)
}

export const hasRecords = (topics: readonly TopicPlan[]): boolean =>
  topics.some(({ records }) => records.ranges.length > 0)

/** Whether the journal gets steps for the topic. */
export const hasSteps = ({ records, newlyLost }: TopicPlan): boolean =>
  records.ranges.length + newlyLost.length > 0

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
  const { slice, again, clock } = options
  const bounds = await readBounds(source.cluster, listPartitions(origin), slice)
  const link = existing === null ? null : linkTopics(sides, origin, existing)
  if (link !== null && !again) {
    await ensureJournalsComplete(sides, journals, { origin, copy: existing!, link })
  }
  const isLinked =
    link !== null &&
    (journals.target.history(link) ?? journals.source.history(backwards(link))) !== null
  const isContinued = isLinked && !again
  if (isContinued) await ensureNoRollback(sides, journals, { origin, copy: existing!, link })
  const ranges = findMissingRanges(bounds, (partition) =>
    isContinued ? presentOffsets(journals, link, partition) : [],
  )
  const records = await planRecords(source.cluster, bounds, ranges)
  const sourceConfigs = await readTopicConfigs(source, origin.name)
  const now = clock.now()
  const wanted = { ...options, origin, sourceConfigs, name, existing, records, isLinked, now }
  const target = await planTarget(sides, wanted)
  await ensureKeys(sides, { name, ranges, target })
  const plan = {
    origin,
    name,
    bounds,
    records,
    target,
    isContinued,
    hasMissed: false,
    newlyLost: [],
    warnings: [],
  }
  const warnings = [...(await checkRetention(sides, plan, options)), ...target.warnings]
  if (!isContinued) {
    if (link !== null && hasNamesake(journals, link)) {
      warnings.push(
        `${origin.name} was deleted and recreated in ${source.name}: the new records are ` +
          'appended after those of the old topic',
      )
    }
    return { ...plan, warnings }
  }
  const { missed, newlyLost } = findDeleted(journals, link, plan, options)
  warnings.push(
    ...checkOrder(journals, link, plan),
    ...warnAboutDeleted(origin, missed),
    ...warnAboutTombstones(journals, link, plan, toEffective(sourceConfigs?.[0] ?? []), now),
  )
  return { ...plan, hasMissed: missed > 0n, newlyLost, warnings }
}

/** Whether the target has records of a deleted topic that had the name of the source. */
function hasNamesake(journals: Journals, link: Link): boolean {
  const name = link.from.slice(0, link.from.lastIndexOf('/') + 1)
  return journals.target.listSources(link).some((key) => key.startsWith(name) && key !== link.from)
}

const findReached = (journals: Journals, link: Link, partition: number): bigint | undefined =>
  journals.target.copied(link, partition).read.at(-1)?.end

/** Finds records that an earlier copy left out, which now arrive after newer ones. */
function checkOrder(
  journals: Journals,
  link: Link,
  { origin, records, target }: TopicPlan,
): string[] {
  const older = offsetsIn(
    records.ranges.filter(
      ({ partition, start }) => start < (findReached(journals, link, partition) ?? 0n),
    ),
  )
  if (older === 0n) return []
  if (parsePolicies(target.effective).includes('compact')) {
    throw new UserError(
      `an earlier run copied newer records of ${origin.name}, and compaction would replace ` +
        'them with these older ones\n' +
        'Use --again to copy both, or --as NAME to copy into a new topic.',
    )
  }
  return [
    `up to ${plural(older, 'record')} of ${origin.name} will be appended after newer records ` +
      'from an earlier copy',
  ]
}

/** Finds records that no copy can bring any more. */
function findDeleted(
  journals: Journals,
  link: Link,
  { origin, bounds }: TopicPlan,
  { slice: { from, to, last }, isSample }: TopicOptions,
): { missed: bigint; newlyLost: CopyRange[] } {
  if (from !== undefined || last !== undefined) return { missed: 0n, newlyLost: [] }
  const noted = bounds.flatMap(({ partition }) => journals.target.copied(link, partition).lost)
  const gaps = bounds.flatMap(({ topic, partition, log }) => {
    const { read, lost, emptyAt } = journals.target.copied(link, partition)
    const { written, markers, targetEnd } = journals.source.copied(backwards(link), partition)
    // What the source had deleted before the first copy is no loss.
    const start =
      read[0]?.start ?? emptyAt ?? targetEnd ?? written[0]?.start ?? lost[0]?.start ?? log.start
    const known = union(union(lost, markers), presentOffsets(journals, link, partition))
    return without({ start, end: log.start }, known).map((gap) => ({ topic, partition, ...gap }))
  })
  // The gap may lie after --to, and Kafka Streams purges the records that it has processed.
  const mayHaveGaps = isSample || to !== undefined || isPurgedByStreams(origin.name)
  return { missed: offsetsIn([...noted, ...gaps]), newlyLost: mayHaveGaps ? [] : gaps }
}

function warnAboutDeleted({ name }: TopicDescription, missed: bigint): string[] {
  if (missed === 0n) return []
  return [
    `the source has deleted up to ${plural(missed, 'record')} of ${name} that were not copied`,
  ]
}

/** Compaction removes a tombstone after `delete.retention.ms`, and no later copy can see it. */
function warnAboutTombstones(
  journals: Journals,
  link: Link,
  { origin, records }: TopicPlan,
  configs: EffectiveConfigs,
  now: number,
): string[] {
  const retention = configs.get('delete.retention.ms')
  if (retention === undefined || !parsePolicies(configs).includes('compact')) return []
  const isStale = records.ranges.some(({ partition }) => {
    const copiedAt =
      journals.target.copied(link, partition).timestamp ??
      journals.source.copied(backwards(link), partition).timestamp
    return copiedAt !== null && now - copiedAt > parseLimit(retention)
  })
  if (!isStale) return []
  return [
    `the last copy of ${origin.name} is older than its delete.retention.ms ` +
      `(${durationText(Number(retention))}), so compaction may have removed tombstones: keys that ` +
      'were deleted since then can remain in the target\n' +
      'For an exact copy, delete the topic in the target, or use --as NAME.',
  ]
}

/** The size of the topic's partitions that receive the ranges, or 0 if it's unknown. */
async function measurePartitions(
  { cluster }: Side,
  { name, partitions: existing }: TopicDescription,
  ranges: readonly CopyRange[],
): Promise<number> {
  const receiving = new Set(ranges.map(({ partition }) => partition))
  const partitions = existing.map(({ partition }) => partition).filter((id) => receiving.has(id))
  if (partitions.length === 0) return 0
  const bounds = await readBounds(cluster, { topic: name, partitions }, {})
  const { bytes } = await planRecords(
    cluster,
    bounds,
    findMissingRanges(bounds, () => []),
  )
  return bytes ?? 0
}

/**
 * Retention depends on the timestamps in the records, not on the time of the copy. Throws for
 * expired records, unless the copy is a sample or the user has turned off the check.
 */
async function checkRetention(
  { source, target: side }: Sides,
  { name, records, isContinued, target: { effective, existing } }: TopicPlan,
  { clock, isSample, checksConfigs }: TopicOptions,
): Promise<string[]> {
  const { ranges, firstTime, bytes } = records
  if (ranges.length === 0 || !parsePolicies(effective).includes('delete')) return []
  const broker = side.isLocal ? 'the local broker' : side.name
  const hint = (config: string) =>
    `To keep them: ${formatCommand(['configs', '--alter', '--topic', name, '--add-config', `${config}=-1`], side.connect)} (or copy with --keep)`
  const warnings: string[] = []
  const retentionBytes = Number(effective.get('retention.bytes') ?? -1)
  const partitions = new Set(ranges.map(({ partition }) => partition)).size
  if (retentionBytes >= 0 && (bytes ?? 0) > retentionBytes * partitions) {
    warnings.push(
      `these records exceed retention.bytes (${sizeText(retentionBytes)}) of ${name}: ${broker} ` +
        `can delete the oldest ones within minutes\n${hint('retention.bytes')}`,
    )
  } else if (retentionBytes >= 0 && existing !== null && !isContinued) {
    const ownBytes = await measurePartitions(side, existing, ranges)
    if (ownBytes > 0 && ownBytes + (bytes ?? 0) > retentionBytes * partitions) {
      warnings.push(
        `with these records, ${name} exceeds its retention.bytes (${sizeText(retentionBytes)}): ` +
          `${broker} can delete the topic's existing records within minutes\n${hint('retention.bytes')}`,
      )
    }
  }
  const now = clock.now()
  // The offsets before the first record may be gaps, which must not count as old records.
  const expiry = findExpired([firstTime ?? -1], (config) => effective.get(config), now)
  if (expiry === null) return warnings
  const { retentionMs } = expiry
  const old = await countOffsetsBefore(source.cluster, ranges, now - retentionMs)
  // The search by time stops at a recent record before the ranges, which the target won't have.
  const which = `${old === 0n ? 'some' : exactText(old)} of these records ${old === 1n ? 'is' : 'are'}`
  const text = `${which} older than retention.ms (${durationText(retentionMs)}) of ${name}`
  if (isSample || !checksConfigs) {
    return [`${text}: ${broker} deletes them within minutes\n${hint('retention.ms')}`, ...warnings]
  }
  throw new UserError(
    `${text}, so ${broker} would delete them within minutes\n` +
      'Add --keep to keep them, use --from TIME to skip them, or copy anyway with --no-config-check.',
  )
}
