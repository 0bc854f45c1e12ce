/** `topics list` at a terminal: how much each topic holds, and whether it is healthy. */
import { compareNames } from '../../../base/compare-names.ts'
import { bytesText, plural } from '../../../base/format.ts'
import { formatBound, sumFigure } from '../../../inspect/lag/figure.ts'
import { isMinorTopic, topicStateColumn } from '../../../inspect/watch/columns.ts'
import type { Measurement } from '../../../inspect/watch/measure-topics.ts'
import { isInternalTopic } from '../../../inspect/watch/topic-samples.ts'
import { shareColumn, sheetOf, toned } from '../../output/sheet.ts'
import { formatTable } from '../../output/table.ts'
import type { Run } from '../../run/admin-tool.ts'
import { explainFigures, formatRecords, formatSize, readAmounts } from './figures.ts'
import { countProblems, judgeHealth, readSigns } from './health.ts'

type Named = { readonly name: string; readonly isInternal: boolean }

/** By name, with the internal topics and the journals last. */
export const compareTopics = (a: Named, b: Named): number =>
  Number(isMinorTopic(a)) - Number(isMinorTopic(b)) || compareNames(a.name, b.name)

export async function formatTopicList(names: readonly string[], run: Run): Promise<string> {
  const { cluster, machine } = run
  // The requests for the figures may refresh the cache.
  const known = new Map(cluster.cache.topics)
  const amounts = await readAmounts(cluster, names)
  const signs = await readSigns(cluster, amounts.contacts)
  const topics = names
    .map((name) => {
      const { isInternal = false, partitions: listed = [] } = known.get(name) ?? {}
      const partitions = listed.map(({ leaderId, replicas, isr }) => ({
        leader: leaderId < 0 ? null : leaderId,
        replicas,
        isr,
      }))
      return {
        name,
        isInternal: isInternalTopic({ name, isInternal }),
        partitions,
        records: formatRecords(amounts, name),
        size: formatSize(amounts, name),
        ...countProblems(partitions, signs),
      }
    })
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
      ['REPLICAS', 'count', (topic) => topic.partitions[0]?.replicas.length || '?'],
      ['RECORDS', 'right', ({ records }) => records],
      ['SIZE', 'right', ({ size }) => size],
      topics.some((topic) => topicStateColumn.value(topic) !== 0) && shareColumn(topicStateColumn),
    ],
    {
      expendable: ['REPLICAS', 'SIZE', 'PARTITIONS'],
      notes: explainFigures(amounts, names, own),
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
