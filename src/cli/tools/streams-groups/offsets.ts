import { terminalText } from '../../../base/terminal-text.ts'
import { describeTopics } from '../../../client/admin/describe-topics.ts'
import {
  type StreamsGroupDescription as Group,
  topicsReadBy,
} from '../../../client/admin/streams-groups.ts'
import { comparePartitions, keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { readOffsets } from '../../../inspect/lag/offsets.ts'
import { formatCount, toLagCell } from '../../groups/describe/cells.ts'
import type { Show } from '../../groups/describe/shared.ts'
import { type Admin, readCommittedOffsets } from '../../groups/requests.ts'
import { inKafkasOrder } from '../../groups/reset/scenarios.ts'
import { plainLines } from '../../output/kafka-tables.ts'
import { sheetOf } from '../../output/sheet.ts'
import type { View } from './view.ts'

type Row = TopicPartition & {
  /** Null if the group has committed none. The lag then counts all records. */
  readonly currentOffset: bigint | null
  readonly leaderEpoch: number | null
  readonly logEndOffset: bigint
  readonly lag: bigint
}

/**
 * Kafka's text has the partitions of the active tasks, and so nothing for a stopped application.
 * The other formats have all partitions that the topology reads.
 */
export async function offsetsView(group: Group, admin: Admin, how: Show): Promise<View> {
  const { groupId, members } = group
  const { verbose, form, machine } = how
  const partitions =
    form === 'plain' ? inKafkasOrder(activePartitions(group)) : await allPartitions(group, admin)
  const rows = await readRows(admin, groupId, partitions)
  const totalLag = rows.reduce((sum, { lag }) => sum + lag, 0n)
  return {
    json: () => ({ totalLag, partitions: rows }),
    plain() {
      const lines = plainLines(rows, [
        ['GROUP', { min: 15 }, () => groupId],
        ['TOPIC', { min: 15 }, ({ topic }) => topic],
        ['PARTITION', 10, ({ partition }) => partition],
        verbose && ['CURRENT-OFFSET', 15, ({ currentOffset }) => currentOffset],
        verbose && ['LEADER-EPOCH', 15, ({ leaderEpoch }) => leaderEpoch],
        verbose && ['LOG-END-OFFSET', 15, ({ logEndOffset }) => logEndOffset],
        ['OFFSET-LAG', verbose ? 15 : 0, ({ lag }) => lag],
      ])
      return members.length === 0 ? '' : `${lines.join('\n')}\n`
    },
    async table() {
      const { formatTable } = await import('../../output/table.ts')
      const details = `${group.state}, lag ${formatCount(totalLag, machine)}`
      const sheet = sheetOf(
        rows,
        [
          ['TOPIC', 'heading', ({ topic }) => topic],
          ['PARTITION', 'right', ({ partition }) => partition],
          ['OFFSET', 'right', ({ currentOffset }) => currentOffset],
          ['END', 'right', ({ logEndOffset }) => logEndOffset],
          ['LAG', 'count', ({ lag }) => toLagCell(lag)],
        ],
        { title: { name: terminalText(groupId), details } },
      )
      return formatTable(sheet, machine)
    },
  }
}

function activePartitions({ members, subtopologies }: Group): TopicPartition[] {
  return members
    .flatMap(({ assignment }) => assignment.activeTasks)
    .flatMap(({ subtopologyId, partitions }) =>
      subtopologies
        .filter((each) => each.subtopologyId === subtopologyId)
        .flatMap(topicsReadBy)
        .flatMap((topic) => partitions.map((partition) => ({ topic, partition }))),
    )
}

/** Without those of topics that do not exist. */
async function allPartitions(group: Group, admin: Admin): Promise<TopicPartition[]> {
  const topics = [...new Set(group.subtopologies.flatMap(topicsReadBy))]
  if (topics.length === 0) return []
  const described = await describeTopics(admin.cluster, topics, { timeoutMs: admin.timeoutMs })
  return [...described]
    .flatMap(([topic, result]) => {
      if (result.ok) return result.value.partitions.map(({ partition }) => ({ topic, partition }))
      if (result.error.error === 'UNKNOWN_TOPIC_OR_PARTITION') return []
      throw result.error
    })
    .sort(comparePartitions)
}

/** Reads the commits before the ends, so that no lag is negative. */
async function readRows(
  admin: Admin,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<Row[]> {
  const commits = await readCommittedOffsets(admin, group)
  const starts = await readOffsets(admin, partitions, 'earliest')
  const ends = await readOffsets(admin, partitions, 'latest')
  return partitions.map((at) => {
    const { offset = null, leaderEpoch = null } = commits.get(keyOf(at)) ?? {}
    const logEndOffset = ends.get(keyOf(at)) ?? 0n
    const lag = logEndOffset - (offset ?? starts.get(keyOf(at)) ?? 0n)
    return { ...at, currentOffset: offset, leaderEpoch, logEndOffset, lag }
  })
}
