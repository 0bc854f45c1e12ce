/**
 * The records and sizes that `topics list` and `topics describe` show in a terminal and as JSON.
 */
import { bytesText, exactText } from '../../../base/format.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { formatCell, getKnown, markUpperBound } from '../../../inspect/lag/figure.ts'
import { type Measurement, measureTopics } from '../../../inspect/watch/measure-topics.ts'

/** The figures are an extra, so they must not delay the answer for long. */
const timeoutMs = 1000

export const markMeanings = {
  '≤': 'counts offsets, which may include compacted records and transaction markers',
  '+': "lacks the replicas of a broker that didn't answer",
  '?': "has no leader, wasn't answered within a second, or needs a permission",
}

export const readAmounts = (cluster: Cluster, names: readonly string[]): Promise<Measurement> =>
  measureTopics(cluster, names, timeoutMs)

/** Without a partition, the topic's total. */
export function formatRecords({ topics }: Measurement, name: string, partition?: number): string {
  const topic = topics.get(name)
  const count = (partition === undefined ? topic : topic?.partitions[partition])?.records ?? null
  return markUpperBound(formatCell(count, false, exactText), Boolean(count) && topic!.isUpperBound)
}

/** Without a partition, the size of all replicas. */
export function formatSize({ topics }: Measurement, name: string, partition?: number): string {
  const topic = topics.get(name)
  const value = (partition === undefined ? topic : topic?.partitions[partition])?.bytes ?? null
  const isLowerBound = partition === undefined && topic?.isLowerBound === true
  const known = value === null ? null : getKnown({ value, isLowerBound })
  return formatCell(known, isLowerBound, bytesText)
}
