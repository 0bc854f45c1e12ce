/** What a copy will change in the target, and what it leaves out. */
import { plural } from '../../base/format.ts'
import { journalTopic } from '../journal-topic.ts'
import { type Groups, movable } from './groups.ts'
import { configsText, planText } from './plan-text.ts'
import type { SchemaPlan } from './registries.ts'
import type { SettingsPlan } from './settings.ts'
import type { Side, Sides } from './sides.ts'
import { topicText } from './target-topic.ts'
import { hasRecords, type TopicPlan } from './topics.ts'

export type Overview = {
  readonly topics: readonly TopicPlan[]
  /** Topics of the source that look like internal ones. */
  readonly skipped: readonly string[]
  /** The target has no journal yet, and needs one. */
  readonly createsJournal: boolean
  readonly schemas: SchemaPlan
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
    ...(changes.length === 0
      ? [`${target.name} is up to date: there is nothing to copy`]
      : section(`From ${source.name} to ${target.name}, this will:`, changes)),
    ...section('It will skip:', leftOutLines(sides, overview)),
  ]
}

export const hasChanges = (sides: Sides, overview: Overview): boolean =>
  changeLines(sides, overview).length > 0

function changeLines(
  sides: Sides,
  { topics, createsJournal, schemas, groups, settings }: Overview,
): string[] {
  const { subjects, place, mayBringMore } = schemas
  return [
    ...(subjects.length === 0
      ? []
      : [`register in ${place} the missing versions of ${subjects.join(', ')}`]),
    ...(mayBringMore && hasRecords(topics)
      ? [`register in ${place} any missing schemas that the records use`]
      : []),
    ...topics.flatMap(topicLines),
    ...(createsJournal ? [`create the topic ${journalTopic}, which tracks copy progress`] : []),
    ...(groups === null ? [] : groupLines(sides, groups)),
    ...settings.changes.flatMap(({ lines }) => lines),
  ]
}

function topicLines({ origin, name, records, target, isContinued }: TopicPlan): string[] {
  const { existing, partitions, replicationFactor, settings, setsRetention, offsets } = target
  const lines: string[] = []
  if (existing === null) {
    const parts = [
      plural(partitions, 'partition'),
      plural(replicationFactor, 'replica'),
      configsText(settings),
    ]
    lines.push(`create the topic ${name}: ${parts.filter((part) => part !== '').join(', ')}`)
  } else if (existing.partitions.length < partitions) {
    lines.push(`add ${plural(partitions - existing.partitions.length, 'partition')} to ${name}`)
  }
  if (setsRetention) lines.push(`set retention.ms=-1 for ${name}`)
  if (records.ranges.length === 0) return lines
  const text = planText(records, { partitions: origin.partitions.length, isContinued })
  const after = offsets > 0n && !isContinued ? '; they are appended after its existing records' : ''
  return [...lines, `copy into ${name} ${text}${after}`]
}

function groupLines({ source }: Sides, groups: Groups): string[] {
  return movable(groups).map(({ id, isShare, isActive, offsets }) => {
    const topics = [...new Set(offsets.map(({ topic }) => topic))].sort().join(', ')
    const more = isActive
      ? `; it still has active members in ${source.name}, so copy again after they stop`
      : ''
    return `translate the offsets of ${isShare ? 'share group' : 'group'} ${id} for ${topics}${more}`
  })
}

function leftOutLines(
  { target }: Sides,
  { topics, skipped, groups, settings }: Overview,
): string[] {
  const active = [...(groups?.ofTarget.values() ?? [])].filter(({ isActive }) => isActive)
  return [
    ...topics.flatMap(({ name, target: { existing, settings: chosen } }) => [
      ...chosen.omitted.map((each) => `${each.name} of ${name}, which ${each.why}`),
      ...(existing === null || configsText(chosen) === ''
        ? []
        : [`${configsText(chosen)} of ${name}: an existing topic keeps its configs`]),
    ]),
    ...skipped.map(
      (name) => `the topic ${name}, which looks internal; specify it by name to copy it`,
    ),
    ...active.map(
      ({ id }) => `the offsets of group ${id}, which has active members in ${target.name}`,
    ),
    ...(groups?.problems ?? []),
    ...settings.leftOut,
  ]
}

/** What has become of the topic, for a copy that has shown no overview. */
export function describePrepared(side: Side, { name, target, isContinued }: TopicPlan): string[] {
  const { existing, settings } = target
  const topic = topicText(side, name)
  if (existing !== null) {
    const added = target.partitions - existing.partitions.length
    return [
      ...(isContinued ? [] : [`${topic} already exists; the copied records are appended to it`]),
      ...(added === 0 ? [] : [`added ${plural(added, 'partition')} to ${topic}`]),
    ]
  }
  const configs = configsText(settings)
  return [
    `created ${topic}${configs === '' ? '' : ` with ${configs}`}`,
    ...settings.omitted.map((config) => `skipped ${config.name}, which ${config.why}`),
  ]
}
