/**
 * The records and sizes that `topics list` and `topics describe` show in a terminal and as JSON.
 */
import { bytesText, exactText } from '../../../base/format.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { formatCell, getKnown } from '../../../inspect/lag/figure.ts'
import { measureTopics, type TopicAmount } from '../../../inspect/watch/measure-topics.ts'

/** The figures are an extra, so they must not delay the answer for long. */
const timeoutMs = 1000

export interface Figures {
  /** Without a partition, the topic's total. */
  records(topic: string, partition?: number): string
  size(topic: string, partition?: number): string
  /** Explains the marks of the figures that have been formatted so far. */
  legend(): string
}

const marks = {
  '≤': 'counts offsets, which may include compacted records and transaction markers',
  '+': "lacks the replicas of a broker that didn't answer",
  '?': "wasn't answered within a second, or needs a permission",
}

export type Amounts = ReadonlyMap<string, TopicAmount>

export const readAmounts = (cluster: Cluster, names: readonly string[]): Promise<Amounts> =>
  measureTopics(cluster, names, timeoutMs)

export async function readFigures(cluster: Cluster, names: readonly string[]): Promise<Figures> {
  const topics = await readAmounts(cluster, names)
  const shown = new Set<string>()
  const show = (text: string) => {
    for (const mark of Object.keys(marks)) if (text.includes(mark)) shown.add(mark)
    return text
  }
  const find = (name: string, partition?: number) =>
    partition === undefined ? topics.get(name) : topics.get(name)?.partitions[partition]
  return {
    records(name, partition) {
      const count = find(name, partition)?.records ?? null
      const mark = count && topics.get(name)?.isUpperBound ? '≤' : ''
      return show(mark + formatCell(count, false, exactText))
    },
    size(name, partition) {
      const value = find(name, partition)?.bytes ?? null
      const isLowerBound = partition === undefined && topics.get(name)?.isLowerBound === true
      const known = value === null ? null : getKnown({ value, isLowerBound })
      return show(formatCell(known, isLowerBound, bytesText))
    },
    legend: () =>
      Object.entries(marks)
        .flatMap(([mark, meaning]) => (shown.has(mark) ? `${mark} ${meaning}\n` : []))
        .join(''),
  }
}
