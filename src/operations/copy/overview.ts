/** What a copy will change in the target, and what it leaves out. */

import { plural } from '../../base/format.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { describeDifference } from '../effective-settings.ts'
import { journalTopic } from '../journal-topic.ts'
import type { AccessPlan } from './access.ts'
import { describeRepeated, type Groups, movable } from './groups.ts'
import { configsText, planText } from './plan-text.ts'
import { toResult } from './reporter.ts'
import type { SchemaPlan } from './schema-plan.ts'
import type { SettingsPlan } from './settings.ts'
import type { Side, Sides } from './sides.ts'
import { describeTopic } from './target-topic.ts'
import { hasRecords, type TopicPlan } from './topics.ts'

export type Overview = {
  readonly topics: readonly TopicPlan[]
  /** Topics of the source that look like internal ones. */
  readonly skipped: readonly string[]
  /** The target has no journal yet, and needs one. */
  readonly createsJournal: boolean
  /** The configs that an existing journal needs to keep its records. */
  readonly journalConfigs: Readonly<Record<string, string>>
  readonly schemas: SchemaPlan
  readonly access: AccessPlan
  /** Null if the groups are not copied. */
  readonly groups: Groups | null
  readonly settings: SettingsPlan
}

export function describeOverview(sides: Sides, overview: Overview): string[] {
  const { source, target } = sides
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)]
  const changes = changeLines(sides, overview)
  return [
    ...section(`From ${source.name} to ${target.name}, this will:`, changes),
    ...section('It will skip:', leftOutLines(sides, overview)),
    ...overview.topics.flatMap((topic) => describeSurplus(target, topic)),
  ]
}

const describeSurplus = (side: Side, { name, target }: TopicPlan): string[] =>
  target.keepsMore.map(
    (difference) => `In ${describeTopic(side, name)}, ${describeDifference(difference)}.`,
  )

export const hasChanges = (sides: Sides, overview: Overview): boolean =>
  changeLines(sides, overview).length > 0

function changeLines(
  sides: Sides,
  { topics, createsJournal, journalConfigs, schemas, access, groups, settings }: Overview,
): string[] {
  const { subjects, place, mayBringMore, translated } = schemas
  return [
    ...(subjects.length === 0
      ? []
      : [`register in ${place} the missing versions of ${subjects.join(', ')}`]),
    ...(mayBringMore && hasRecords(topics)
      ? [`register in ${place} any missing schemas that the records use`]
      : []),
    ...translated.map(
      (name) => `rewrite the schema IDs in ${name.replace(/^(.*)-(key|value)$/, 'the $2s of $1')}`,
    ),
    ...topics.flatMap((topic) => topicLines(topic)),
    ...(createsJournal ? [`create the topic ${journalTopic}, which tracks copy progress`] : []),
    ...describeChanges(journalTopic, journalConfigs),
    ...(groups === null ? [] : groupLines(sides, groups)),
    ...settings.changes.flatMap(({ lines }) => lines),
    ...(access.change?.lines ?? []),
  ]
}

const describeChanges = (topic: string, configs: Readonly<Record<string, string>>): string[] =>
  Object.keys(configs).length === 0 ? [] : [`set ${configsText(configs)} for ${topic}`]

function topicLines({
  origin,
  name,
  records,
  target,
  isContinued,
  newlyLost,
}: TopicPlan): string[] {
  const { existing, partitions, replicationFactor, settings, changes, offsets } = target
  const lines: string[] = []
  if (existing === null) {
    const parts = [
      plural(partitions, 'partition'),
      plural(replicationFactor, 'replica'),
      configsText(settings.configs),
    ]
    lines.push(`create the topic ${name}: ${parts.filter((part) => part !== '').join(', ')}`)
  } else if (existing.partitions.length < partitions) {
    lines.push(`add ${plural(partitions - existing.partitions.length, 'partition')} to ${name}`)
  }
  lines.push(...describeChanges(name, changes))
  if (newlyLost.length > 0) lines.push(`note in ${journalTopic} which records of ${name} are lost`)
  if (records.ranges.length === 0) return lines
  const text = planText(records, { partitions: origin.partitions.length, isContinued })
  const after = offsets > 0n && !isContinued ? '; they are appended after its existing records' : ''
  return [...lines, `copy into ${name} ${text}${after}`]
}

function groupLines({ source }: Sides, groups: Groups): string[] {
  return movable(groups).map((group) => {
    const { id, isShare, isActive, offsets, repeated } = group
    const again = repeated > 0n ? `; it ${describeRepeated(group)}` : ''
    const topics = [...new Set(offsets.map(({ topic }) => topic))].sort().join(', ')
    const more = isActive
      ? `; it still has active members in ${source.name}, so copy again after they stop`
      : ''
    return `translate the offsets of ${isShare ? 'share group' : 'group'} ${id} for ${topics}${more}${again}`
  })
}

function leftOutLines(
  { target }: Sides,
  { topics, skipped, access, groups, settings }: Overview,
): string[] {
  const active = [...(groups?.ofTarget.values() ?? [])].filter(({ isActive }) => isActive)
  return [
    ...topics.flatMap(({ name, target: { existing, settings: chosen } }) => [
      ...chosen.omitted.map((each) => `${each.name} of ${name}, which ${each.why}`),
      ...(existing === null || configsText(chosen.configs) === ''
        ? []
        : [`${configsText(chosen.configs)} of ${name}: an existing topic keeps its configs`]),
    ]),
    ...topics
      .flatMap(({ bounds }) => bounds)
      .filter(({ log, selected }) => selected.end > log.end)
      .map((at) => `${keyOf(at)} from offset ${at.log.end}, where a transaction is still open`),
    ...skipped.map(
      (name) => `the topic ${name}, which looks internal; specify it by name to copy it`,
    ),
    ...active.map(
      ({ id }) => `the offsets of group ${id}, which has active members in ${target.name}`,
    ),
    ...(groups?.problems ?? []),
    ...access.leftOut,
    ...settings.leftOut,
  ]
}

/** What has become of the topic, for a copy that has shown no overview. */
export function describePrepared(side: Side, plan: TopicPlan): string[] {
  const { name, target, isContinued } = plan
  const { existing, settings } = target
  const topic = describeTopic(side, name)
  if (existing !== null) {
    const added = target.partitions - existing.partitions.length
    const lines = [
      ...(isContinued ? [] : [`${topic} already exists; the copied records are appended to it`]),
      ...(added === 0 ? [] : [`added ${plural(added, 'partition')} to ${topic}`]),
      ...describeChanges(topic, target.changes),
    ]
    return [...lines.map((line) => toResult(line)), ...describeSurplus(side, plan)]
  }
  const configs = configsText(settings.configs)
  const lines = [
    `created ${topic}${configs === '' ? '' : ` with ${configs}`}`,
    ...settings.omitted.map((config) => `skipped ${config.name}, which ${config.why}`),
  ]
  return [...lines.map((line) => toResult(line)), ...describeSurplus(side, plan)]
}
