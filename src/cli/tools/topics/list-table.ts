/** `topics list` at a terminal: how much each topic holds, and whether it is healthy. */
import { compareNames } from '../../../base/compare-names.ts'
import { bytesText, plural } from '../../../base/format.ts'
import { countReplicas } from '../../../inspect/findings/partitions.ts'
import {
  addReplication,
  readReplication,
  toTopicEvidence,
} from '../../../inspect/findings/read-replication.ts'
import { formatBound, sumFigure } from '../../../inspect/lag/figure.ts'
import { isMinorTopic, topicStateColumn } from '../../../inspect/watch/columns.ts'
import type { Measurement } from '../../../inspect/watch/measure-topics.ts'
import { isInternalTopic } from '../../../inspect/watch/topic-samples.ts'
import { shareColumn, sheetOf, toned } from '../../output/sheet.ts'
import { formatTable } from '../../output/table.ts'
import type { Run } from '../../run/admin-tool.ts'
import { explainFigures, formatRecords, formatSize, readAmounts } from './figures.ts'
import { countProblems, describeReplication, judgeHealth, lateNote, readSigns } from './health.ts'
import { formatReplicaRange } from './topic-view.ts'

/** As long as `topics describe` waits for the reassignments. */
const replicationTimeoutMs = 1500

type Named = { readonly name: string; readonly isInternal: boolean }

/** By name, with the internal topics and the journals last. */
export const compareTopics = (a: Named, b: Named): number =>
  Number(isMinorTopic(a)) - Number(isMinorTopic(b)) || compareNames(a.name, b.name)

export async function formatTopicList(names: readonly string[], run: Run): Promise<string> {
  const { cluster, machine } = run
  // The requests for the figures may refresh the cache.
  const listed = names.map((name) => {
    const metadata = cluster.cache.topics.get(name)
    const isInternal = isInternalTopic({ name, isInternal: metadata?.isInternal ?? false })
    return metadata ? toTopicEvidence(metadata, isInternal) : { name, isInternal, partitions: [] }
  })
  const [amounts, replication] = await Promise.all([
    readAmounts(cluster, names),
    readReplication(cluster, listed, {
      asksController: !cluster.outages.isWaitingFutile,
      timeoutMs: replicationTimeoutMs,
    }),
  ])
  const signs = await readSigns(cluster, amounts.contacts, replication.isLate)
  const topics = listed
    .map((topic) => addReplication(topic, replication))
    .map((topic) => ({
      ...topic,
      records: formatRecords(amounts, topic.name),
      size: formatSize(amounts, topic.name),
      ...countProblems(topic, signs),
    }))
    .sort(compareTopics)
  const own = topics.filter(({ isInternal }) => !isInternal).map(({ name }) => name)
  const lead = own.length === 0 ? [] : [describeTotal(own, amounts)]
  const partitions = topics.flatMap((topic) => topic.partitions)
  const isComplete = topics.every((topic) => topic.partitions.length > 0)
  const sheet = sheetOf(
    topics,
    [
      ['TOPIC', 'left', (topic) => toned(topic.name, isMinorTopic(topic) ? 'dim' : 'plain')],
      ['PARTITIONS', 'count', (topic) => topic.partitions.length || '?'],
      [
        'REPLICAS',
        'count',
        ({ partitions }) =>
          formatReplicaRange(partitions) ??
          ((partitions[0] && countReplicas(partitions[0])) || '?'),
      ],
      ['RECORDS', 'right', ({ records }) => records],
      ['SIZE', 'right', ({ size }) => size],
      topics.some((topic) => topicStateColumn.value(topic) !== 0) && shareColumn(topicStateColumn),
    ],
    {
      expendable: ['REPLICAS', 'SIZE', 'PARTITIONS'],
      notes: [
        ...explainFigures(amounts, names, own),
        ...(replication.isLate && signs.outage === null ? [lateNote] : []),
        ...describeReplication(topics),
      ],
      verdict: await judgeHealth(partitions, { lead, signs, isComplete }, run),
    },
  )
  return formatTable(sheet, machine)
}

/** A total is left out unless all of its parts are known. */
function describeTotal(names: readonly string[], { topics }: Measurement): string {
  const amounts = names.map((name) => topics.get(name))
  const records = sumFigure(amounts.map((amount) => amount?.records ?? null))
  const bytes = sumFigure(
    amounts.map((amount) => (amount?.isLowerBound ? null : (amount?.bytes ?? null))),
  )
  const isUpperBound = amounts.some((amount) => amount?.gaps.isCompacted && amount.records)
  const parts = [
    plural(names.length, 'topic'),
    !records.isLowerBound &&
      `${formatBound({ ...records, isUpperBound })}${plural(records.value, 'record')}`,
    !bytes.isLowerBound && `${bytesText(bytes.value)} on disk`,
  ]
  return `${parts.filter(Boolean).join(', ')}.`
}
