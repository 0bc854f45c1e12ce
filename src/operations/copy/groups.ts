/** Brings the offsets of groups. Each goes on with the first record that it has not read. */

import { plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { alterGroupOffsets, groupOffsets } from '../../client/admin/group-offsets.ts'
import { type GroupListing, listGroups } from '../../client/admin/list-groups.ts'
import { alterShareGroupOffsets, shareGroupOffsets } from '../../client/admin/share-groups.ts'
import { orThrow, type Result } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { backwards, linkKey } from './journal.ts'
import { reversed, Translation } from './offset-map.ts'
import { readOffsets } from './plan.ts'
import { max, min, type Range, without } from './ranges.ts'
import { readRange } from './read-range.ts'
import type { Side, Sides } from './sides.ts'
import { type Journals, partitionsOf, presentOffsets, sharedOffsets } from './topics.ts'
import { type ReadyTopic, type TransferOptions, waitingFor } from './transfer.ts'

type Offset = TopicPartition & { readonly offset: bigint; readonly metadata: string }

export type Group = {
  readonly id: string
  readonly isShare: boolean
  /** It has members. */
  readonly isActive: boolean
  readonly offsets: readonly Offset[]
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
  topics: readonly { readonly origin: { readonly name: string } }[],
): Promise<Groups> {
  const names = new Set(topics.map(({ origin }) => origin.name))
  const problems: string[] = []
  const groups = (await groupsOf(source, () => true, problems)).groups
    .map((group) => ({ ...group, offsets: group.offsets.filter(({ topic }) => names.has(topic)) }))
    .filter(({ offsets }) => offsets.length > 0)
  if (groups.length === 0) return { groups, ofTarget: new Map(), problems }
  const ids = new Set(groups.map(({ id }) => id))
  const there = await groupsOf(target, (id) => ids.has(id), problems)
  // Without its offsets in the target, a group might be moved over records that it has not read.
  return {
    groups: groups.filter(({ id }) => !there.isUnknown(id)),
    ofTarget: new Map(there.groups.map((group) => [group.id, group])),
    problems,
  }
}

async function groupsOf(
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
    const found = (committed.get(id) ?? started.get(id))!
    if (!found.ok) {
      problems.push(`group ${id} of ${name}: ${found.error.message}`)
      unknown.add(id)
      continue
    }
    const offsets = found.value.flatMap(({ topic, partition, ...rest }) => {
      const { offset, metadata } =
        'startOffset' in rest
          ? { offset: rest.startOffset ?? -1n, metadata: '' }
          : rest.result.ok
            ? rest.result.value
            : { offset: -1n, metadata: '' }
      return offset < 0n ? [] : [{ topic, partition, offset, metadata }]
    })
    const isActive = state !== null && !['Empty', 'Dead'].includes(state)
    groups.push({ id, isShare: isShare(listing), isActive, offsets })
  }
  return { groups, isUnknown: (id) => errors.length > 0 || unknown.has(id) }
}

const isShare = ({ type }: GroupListing): boolean => type?.toLowerCase() === 'share'

/** An offset of a group in the source, on its way to the target. */
type Place = {
  readonly group: Group
  readonly topic: ReadyTopic
  readonly at: Offset
  translation: Translation
}

type Outcome = {
  /** Null: the offset in the target stays. */
  readonly offset: bigint | null
  /** Why the group does not go on exactly where it is in the source. */
  readonly remark: keyof typeof remarks | null
}

const remarks = {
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
    if (!logs.has(topic)) logs.set(topic, await logsOf(sides.target, topic))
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
    const current = new Map(there?.offsets.map((each) => [keyOf(each), each.offset]))
    const offsets: Offset[] = []
    const unplanned = new Set<string>()
    const remarked: { remark: keyof typeof remarks; key: string }[] = []
    for (const place of ofGroup) {
      const { topic, at } = place
      const key = keyOf({ ...at, topic: topic.name })
      const { offset, remark } = await decide(place, sides.target, journals, {
        log: logs.get(topic)!.get(at.partition)!,
        current: current.get(key) ?? null,
      })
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
    for (const [remark, list] of groupBy(remarked, (each) => each.remark)) {
      reporter.warn(`${label} ${remarks[remark](sides)} (${list.map(({ key }) => key).join(', ')})`)
    }
  }
  return isComplete
}

/** Records count whichever way they were copied. */
async function translate(places: readonly Place[], journals: Journals): Promise<void> {
  const directions = [
    { journal: journals.target, isBack: false },
    { journal: journals.source, isBack: true },
  ]
  for (const { journal, isBack } of directions) {
    const byLink = groupBy(places, ({ topic: { link } }) =>
      linkKey(isBack ? backwards(link) : link),
    )
    const byPartition = new Map(
      [...byLink].map(([key, list]) => [key, groupBy(list, ({ at }) => at.partition)]),
    )
    const before = new Map(places.map((place) => [place, place.translation.clone()]))
    await journal.replay((key, step) => {
      if (step === null) {
        for (const place of byLink.get(key) ?? []) place.translation = before.get(place)!.clone()
        return
      }
      const runs = isBack ? reversed(step.runs) : step.runs
      for (const place of byPartition.get(key)?.get(step.partition) ?? [])
        place.translation.add(runs)
    })
  }
}

/** The offsets of each partition, up to the first open transaction. */
async function logsOf({ cluster }: Side, { copy }: ReadyTopic): Promise<Map<number, Range>> {
  const starts = await readOffsets(cluster, partitionsOf(copy), 'earliest')
  const ends = await readOffsets(cluster, partitionsOf(copy), 'latest')
  return new Map([...starts].map(([each, start]) => [each, { start, end: ends.get(each)! }]))
}

/** A group never moves back in the target, and never over a record that it has not read. */
async function decide(
  { topic, at: { partition, offset }, translation: { firstUnread, afterRead } }: Place,
  target: Side,
  journals: Journals,
  { log, current }: { log: Range; current: bigint | null },
): Promise<Outcome> {
  const copied = journals.target.copied(topic.link, partition)
  let wanted = firstUnread ?? afterRead ?? log.end
  // Before the last marker, a group that has read everything would show a lag of 1.
  if (firstUnread === null && wanted === copied.markerFrom && wanted + 1n === log.end) wanted++
  wanted = max(wanted, log.start)
  if (current !== null && current > wanted) {
    return { offset: null, remark: firstUnread === null ? null : 'further' }
  }
  const known = sharedOffsets(journals, topic.link, partition)
  // A new group skips only those of the target's own records that lie before all copied ones.
  const from = current ?? known[0]?.start ?? wanted
  const gaps = without({ start: max(from, log.start), end: wanted }, known)
  const own = await firstRecordIn(target, { topic: topic.name, partition }, gaps, log.end)
  if (own !== null) return { offset: own === current ? null : own, remark: 'held' }
  const { slice } = topic.bounds.find((each) => each.partition === partition)!
  const unseen = without(
    { start: slice.start, end: offset },
    presentOffsets(journals, topic.link, partition),
  )
  const isMixed = afterRead !== null && afterRead > wanted
  return {
    offset: wanted === current ? null : wanted,
    remark: isMixed ? 'mixed' : unseen.length > 0 ? 'ahead' : null,
  }
}

/** An open transaction may still become a record, so `stableEnd` counts as one. */
async function firstRecordIn(
  { cluster }: Side,
  at: TopicPartition,
  gaps: readonly Range[],
  stableEnd: bigint,
): Promise<bigint | null> {
  for (const { start, end } of gaps) {
    let found: bigint | null = null
    await readRange(cluster, { ...at, start, end: min(end, stableEnd) }, (run) => {
      found = run.offset()
      return false
    })
    if (found !== null) return found
    if (end > stableEnd) return max(start, stableEnd)
  }
  return null
}

const activeText = 'it has active members there. Stop them, then copy again.'
const unplannedText = 'they were not in the plan. Copy again.'

/** Returns why the target has refused, or null. */
async function commit(
  { cluster }: Side,
  { id, isShare }: Group,
  there: Group | undefined,
  offsets: readonly Offset[],
): Promise<string | null> {
  if (there?.isActive) return activeText
  const alter = isShare ? alterShareGroupOffsets : alterGroupOffsets
  try {
    // The coordinator may not know a new topic yet.
    await cluster.retrying({ callName: 'alterGroupOffsets' }, async (attempt) => {
      attempt.begin()
      const results: Result<Map<unknown, Result<null>>> = await alter(cluster, id, offsets)
      for (const result of orThrow(results).values()) orThrow(result)
    })
    return null
  } catch (error) {
    if (error instanceof KafkaError) return reasonOf(error)
    throw error
  }
}

const reasonOf = ({ error, message }: KafkaError): string =>
  error === 'UNKNOWN_MEMBER_ID' || error === 'NON_EMPTY_GROUP' ? activeText : terminalText(message)
