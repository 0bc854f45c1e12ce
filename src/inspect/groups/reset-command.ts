/** The words of suggested commands that change a group's offsets, for every type of group. */
import { byTopic, type TopicPartition } from '../../client/topic-partition.ts'

type Group = { readonly id: string; readonly type: string | null }

export const toolFor = ({ type }: Group): string =>
  type === 'share' || type === 'streams' ? `${type}-groups` : 'consumer-groups'

export const topicOptionFor = ({ type }: Group): string =>
  type === 'streams' ? '--input-topic' : '--topic'

/** Covers only these partitions, because the group would read the others twice. */
export function resetToEarliest(
  group: Group,
  affected: readonly TopicPartition[],
  countPartitions: (topic: string) => number | undefined,
): string[] {
  const scopes = [...byTopic(affected)].map(([topic, own]) => {
    const numbers = own.map(({ partition }) => partition).sort((a, b) => a - b)
    return numbers.length === countPartitions(topic) ? topic : `${topic}:${numbers.join(',')}`
  })
  return [
    ...[toolFor(group), '--reset-offsets', '--group', group.id],
    ...scopes.flatMap((scope) => [topicOptionFor(group), scope]),
    ...['--to-earliest', '--execute'],
  ]
}

export const deleteOffsets = (group: Group, topics: readonly string[]): string[] => [
  ...[toolFor(group), '--delete-offsets', '--group', group.id],
  ...topics.flatMap((topic) => [topicOptionFor(group), topic]),
]
