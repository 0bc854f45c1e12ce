/**
 * The records and sizes that `topics list` and `topics describe` show in a terminal and as JSON.
 */
import { bytesText, exactText } from '../../../base/format.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { formatCell, getKnown, markUpperBound } from '../../../inspect/lag/figure.ts'
import { listPossibleGaps } from '../../../inspect/lag/topic-gaps.ts'
import { type Measurement, measureTopics } from '../../../inspect/watch/measure-topics.ts'
import { explainMarks } from '../../output/legend.ts'
import { type Cell, toned } from '../../output/sheet.ts'

/** The figures are an extra, so they must not delay the answer for long. */
const timeoutMs = 1000
/** Connecting to the other brokers, with TLS and a login, doesn't count towards that time. */
const handshakeRoundTrips = 7
const handshakeMsMax = 2000

const markMeanings = {
  '≤': 'counts offsets, which may include compacted records and transaction markers',
  '+': "is a lower bound, because a replica's broker didn't answer",
  '?': "has no leader, wasn't answered within a second, or needs a permission",
}

export const readAmounts = (cluster: Cluster, names: readonly string[]): Promise<Measurement> =>
  measureTopics(
    cluster,
    names,
    timeoutMs + Math.min(handshakeMsMax, handshakeRoundTrips * cluster.longestRoundTripMs),
  )

/** Without a partition, the topic's total. */
export function formatRecords({ topics }: Measurement, name: string, partition?: number): string {
  const topic = topics.get(name)
  const count = (partition === undefined ? topic : topic?.partitions[partition])?.records ?? null
  const isUpperBound = Boolean(count) && topic!.gaps.isCompacted === true
  return markUpperBound(formatCell(count, false, exactText), isUpperBound)
}

/**
 * The legend of these topics' figures, and what their counts may include without a mark. Internal
 * topics are compacted on every cluster, so a `≤` is only explained for those in `own`.
 */
export function explainFigures(
  amounts: Measurement,
  names: readonly string[],
  own = names,
): Cell[] {
  const { '≤': _, ...ofGaps } = markMeanings
  const hasBound = own.some((name) => formatRecords(amounts, name).includes('≤'))
  const figures = names.flatMap((name) => [formatRecords(amounts, name), formatSize(amounts, name)])
  const possible = listPossibleGaps(
    names.flatMap((name) => {
      const topic = amounts.topics.get(name)
      const hasCount = topic?.partitions.some(({ records }) => records)
      return hasCount && !topic!.gaps.isCompacted ? topic!.gaps : []
    }),
  )
  return [
    ...explainMarks(figures, hasBound ? markMeanings : ofGaps),
    ...(possible === null ? [] : [toned(`Counts may include ${possible}.`, 'dim')]),
  ]
}

/** Without a partition, the size of all replicas. */
export function formatSize({ topics }: Measurement, name: string, partition?: number): string {
  const topic = topics.get(name)
  const value = (partition === undefined ? topic : topic?.partitions[partition])?.bytes ?? null
  const isLowerBound = partition === undefined && topic?.isLowerBound === true
  const known = value === null ? null : getKnown({ value, isLowerBound })
  return formatCell(known, isLowerBound, bytesText)
}
