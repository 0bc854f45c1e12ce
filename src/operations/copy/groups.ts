/** Brings the offsets of groups. Each goes on with the first record that it has not read. */

import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { type GroupOffset, groupOffsets } from '../../client/admin/group-offsets.ts'
import { type GroupListing, listGroups } from '../../client/admin/list-groups.ts'
import { commitToNewTopics } from '../../client/admin/propagation.ts'
import { shareGroupOffsets } from '../../client/admin/share-groups.ts'
import type { Range } from '../../client/offset-ranges.ts'
import { findFirstRecord } from '../../client/read-committed.ts'
import { orThrow, type Result } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { decideOffset, findShareOffset, type Remark } from './group-rules.ts'
import { backwards, type Journals, linkKey, presentOffsets, sharedOffsets } from './journal.ts'
import { reversed, Translation } from './offset-map.ts'
import { listPartitions, readLogs } from './plan.ts'
import type { Side, Sides } from './sides.ts'
import type { TopicPlan } from './topics.ts'
import { type ReadyTopic, type TransferOptions, waitingFor } from './transfer.ts'

type Offset = TopicPartition & {
  readonly offset: bigint
  readonly metadata: string
  /** Only for share groups. */
  readonly lag?: bigint | null
}

export type Group = {
  readonly id: string
  readonly isShare: boolean
  /** It has members. */
  readonly isActive: boolean
  readonly offsets: readonly Offset[]
  /** The number of offsets that a share group has finished, but will receive again. */
  readonly repeated: bigint
}

export type Groups = {
  /** The groups of the source with offsets in the topics. */
  readonly groups: readonly Group[]
  readonly ofTarget: ReadonlyMap<string, Group>
  /** Groups whose offsets are unknown, and why. */
  readonly problems: readonly string[]
}

export async function readGroups(
  { source, target }: Sides,
  topics: readonly TopicPlan[],
): Promise<Groups> {
  const names = new Set(topics.map(({ origin }) => origin.name))
  const ends = new Map(
    topics.flatMap(({ bounds }) => bounds.map((at) => [keyOf(at), at.highWatermark])),
  )
  const problems: string[] = []
  const groups = (await listGroupOffsets(source, () => true, problems)).groups
    .map((group) => ({ ...group, offsets: group.offsets.filter(({ topic }) => names.has(topic)) }))
    .filter(({ offsets }) => offsets.length > 0)
    .map((group) => (group.isShare ? skipAcknowledged(group, ends) : group))
  if (groups.length === 0) return { groups, ofTarget: new Map(), problems }
  const ids = new Set(groups.map(({ id }) => id))
  const there = await listGroupOffsets(target, (id) => ids.has(id), problems)
  // Without its offsets in the target, a group might be moved over records that it has not read.
  return {
    groups: groups.filter(({ id }) => !there.isUnknown(id)),
    ofTarget: new Map(there.groups.map((group) => [group.id, group])),
    problems,
  }
}

function skipAcknowledged(group: Group, highWatermarks: ReadonlyMap<string, bigint>): Group {
  let repeated = 0n
  const offsets = group.offsets.map((at) => {
    const stored = { startOffset: at.offset, lag: at.lag ?? null }
    const found = findShareOffset(stored, highWatermarks.get(keyOf(at)) ?? 0n)
    repeated += found.repeated
    return { ...at, offset: found.offset }
  })
  return { ...group, offsets, repeated }
}

async function listGroupOffsets(
  { cluster, name }: Side,
  wants: (id: string) => boolean,
  problems: string[],
): Promise<{ groups: Group[]; isUnknown: (id: string) => boolean }> {
  const { groups: all, errors } = await listGroups(cluster)
  for (const { message } of errors) problems.push(`groups of ${name}: ${message}`)
  const listed = all
    .filter(({ groupId }) => wants(groupId))
    .sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
  const idsOf = (share: boolean) =>
    listed.filter((each) => isShare(each) === share).map(({ groupId }) => groupId)
  const committed = await groupOffsets(cluster, new Map(idsOf(false).map((id) => [id, null])))
  const started = await shareGroupOffsets(cluster, idsOf(true), { needsAll: true })
  const groups: Group[] = []
  const unknown = new Set<string>()
  for (const listing of listed) {
    const { groupId: id, state } = listing
    const found = started.get(id) ?? requireAll(committed.get(id)!)
    if (!found.ok) {
      problems.push(`group ${id} of ${name}: ${found.error.message}`)
      unknown.add(id)
      continue
    }
    const offsets = found.value.flatMap(({ topic, partition, ...rest }) => {
      const { offset, metadata } =
        'startOffset' in rest
          ? { offset: rest.startOffset ?? -1n, metadata: '' }
          : orThrow(rest.result)
      const lag = 'lag' in rest ? rest.lag : null
      return offset < 0n ? [] : [{ topic, partition, offset, metadata, lag }]
    })
    const isActive = state !== null && !['Empty', 'Dead'].includes(state)
    groups.push({ id, isShare: isShare(listing), isActive, offsets, repeated: 0n })
  }
  return { groups, isUnknown: (id) => errors.length > 0 || unknown.has(id) }
}

/** A partition with an error may have an offset, so its error counts for the whole group. */
function requireAll(found: Result<GroupOffset[]>): Result<GroupOffset[]> {
  for (const { result } of found.ok ? found.value : []) if (!result.ok) return result
  return found
}

const isShare = ({ type }: GroupListing): boolean => type?.toLowerCase() === 'share'

/** An offset of a group in the source, on its way to the target. */
type Place = {
  readonly group: Group
  readonly topic: ReadyTopic
  readonly at: Offset
  readonly translation: Translation
}

const remarks: Record<Remark, (sides: Sides) => string> = {
  further: ({ target }: Sides) =>
    `is further ahead in ${target.name}, so its offsets there are kept`,
  held: ({ target }: Sides) =>
    `has not yet read records that exist only in ${target.name}, so it will receive some ` +
    'copied records again',
  mixed: () => 'will receive some records again, because their order differs from the source',
  ahead: ({ source }: Sides) =>
    `has read records in ${source.name} that have not been copied yet; the next copy will ` +
    'advance its offsets',
}

/** The groups that a plan promises to move. */
export const movable = ({ groups, ofTarget }: Groups): Group[] =>
  groups.filter(({ id }) => !ofTarget.get(id)?.isActive)

/** Moves only the planned groups, in the planned topics. Returns false if an offset is left. */
export async function copyGroups(
  topics: readonly ReadyTopic[],
  planned: Groups,
  options: Pick<TransferOptions, 'sides' | 'journals' | 'interruption' | 'reporter'>,
): Promise<boolean> {
  const { sides, journals, interruption, reporter } = options
  // The groups may have gone on during the copy.
  const { groups, ofTarget, problems } = await readGroups(sides, topics)
  for (const problem of problems) reporter.warn(`skipped ${problem}`)
  const byName = new Map(topics.map((topic) => [topic.origin.name, topic]))
  const places = groups.flatMap((group) =>
    group.offsets
      .map((at) => ({
        group,
        at,
        topic: byName.get(at.topic)!,
        translation: new Translation(at.offset),
      }))
      // A partition that was added during the copy is not in the target.
      .filter(({ at, topic }) => at.partition < topic.origin.partitions.length),
  )
  const logs = new Map<ReadyTopic, Map<number, Range>>()
  for (const { topic } of places) {
    if (!logs.has(topic))
      logs.set(topic, await readLogs(sides.target.cluster, listPartitions(topic.copy)))
  }
  if (places.length > 0) {
    // After the logs, so that the journal has all their records, also those of another copy.
    await journals.target.catchUp(waitingFor(sides.target, options))
    await journals.source.catchUp(waitingFor(sides.source, options))
    if (interruption.isRequested) return false
    await translate(places, journals)
  }
  let isComplete = problems.length === 0
  const plannedTopics = new Map(
    movable(planned).map(({ id, offsets }) => [id, new Set(offsets.map(({ topic }) => topic))]),
  )
  for (const [group, ofGroup] of groupBy(places, (place) => place.group)) {
    const there = ofTarget.get(group.id)
    const current = new Map(there?.offsets.map((commit) => [keyOf(commit), commit]))
    const offsets: Offset[] = []
    const unplanned = new Set<string>()
    const remarked: { remark: Remark; key: string }[] = []
    for (const place of ofGroup) {
      const { topic, at } = place
      const key = keyOf({ ...at, topic: topic.name })
      const { partition } = at
      const position = {
        translation: place.translation,
        sliceStart: topic.bounds.find((bounds) => bounds.partition === partition)!.slice.start,
        present: presentOffsets(journals, topic.link, partition),
        shared: sharedOffsets(journals, topic.link, partition),
        markerFrom: journals.target.copied(topic.link, partition).markerFrom,
        log: logs.get(topic)!.get(partition)!,
        current: current.get(key)?.offset ?? null,
        hasStaleMetadata: !there?.isActive && current.get(key)?.metadata !== at.metadata,
      }
      const { offset, remark } = await decideOffset(position, (gaps) =>
        findFirstRecord(sides.target.cluster, { topic: topic.name, partition }, gaps),
      )
      if (offset !== null && !plannedTopics.get(group.id)?.has(at.topic)) {
        unplanned.add(topic.name)
        continue
      }
      if (offset !== null) offsets.push({ ...at, topic: topic.name, offset })
      if (remark !== null) remarked.push({ remark, key })
    }
    const label = `group ${group.id}`
    if (unplanned.size > 0) {
      const why = there?.isActive ? activeText : unplannedText
      const names = [...unplanned].sort().join(', ')
      reporter.warn(`${label} keeps its offsets for ${names} in ${sides.target.name}: ${why}`)
      isComplete = false
      if (offsets.length === 0) continue
    }
    const refusal = offsets.length === 0 ? null : await commit(sides.target, group, there, offsets)
    if (refusal !== null) {
      reporter.warn(`${label} keeps its offsets in ${sides.target.name}: ${refusal}`)
      isComplete = false
      continue
    }
    const done =
      offsets.length === 0 ? 'no offset changes' : `set ${plural(offsets.length, 'offset')}`
    reporter.info(`${label}: ${done}`)
    if (group.repeated > 0n && offsets.length > 0)
      reporter.warn(`${label} ${describeRepeated(group)}`)
    for (const [remark, list] of groupBy(remarked, (each) => each.remark)) {
      reporter.warn(`${label} ${remarks[remark](sides)} (${list.map(({ key }) => key).join(', ')})`)
    }
  }
  return isComplete
}

export const describeRepeated = ({ repeated }: Group): string =>
  `will receive up to ${plural(repeated, 'record')} again that it has already acknowledged`

/** Records count whichever way they were copied. */
async function translate(places: readonly Place[], journals: Journals): Promise<void> {
  const directions = [
    { journal: journals.target, isBack: false },
    { journal: journals.source, isBack: true },
  ]
  for (const { journal, isBack } of directions) {
    const findLink = ({ topic: { link } }: Place) => (isBack ? backwards(link) : link)
    const byLink = groupBy(places, (place) => linkKey(findLink(place)))
    const byPartition = new Map(
      [...byLink].map(([key, list]) => [key, groupBy(list, ({ at }) => at.partition)]),
    )
    await journal.replay(places.map(findLink), (key, step) => {
      const runs = isBack ? reversed(step.runs) : step.runs
      for (const place of byPartition.get(key)?.get(step.partition) ?? [])
        place.translation.add(runs)
    })
  }
}

const activeText = 'it has active members there. Stop them, then copy again.'
const unplannedText = 'they were not in the plan. Copy again.'

/** Returns why the target has refused, or null. */
async function commit(
  { cluster }: Side,
  group: Group,
  there: Group | undefined,
  offsets: readonly Offset[],
): Promise<string | null> {
  if (there?.isActive) return activeText
  try {
    await commitToNewTopics(cluster, group, offsets)
    return null
  } catch (error) {
    if (error instanceof KafkaError) return reasonOf(error)
    throw error
  }
}

const reasonOf = ({ error, message }: KafkaError): string =>
  error === 'UNKNOWN_MEMBER_ID' || error === 'NON_EMPTY_GROUP' ? activeText : terminalText(message)
