/** `topics describe` as tables. */

import { durationText } from '../../../base/duration.ts'
import { bytesText, exactText, plural } from '../../../base/format.ts'
import { listOutOfSync, type Signs } from '../../../inspect/findings/partitions.ts'
import { formatOutage } from '../../../inspect/judgment.ts'
import { topicStateColumn } from '../../../inspect/watch/columns.ts'
import type { Measurement } from '../../../inspect/watch/measure-topics.ts'
import { isInternalTopic } from '../../../inspect/watch/topic-samples.ts'
import { formatConfigValue } from '../../output/config-value.ts'
import { type Sheet, type SheetColumn, sheetOf, toned } from '../../output/sheet.ts'
import { formatNotes, formatTable } from '../../output/table.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { TopicsOption } from './declaration.ts'
import { explainFigures, formatRecords, formatSize, readAmounts } from './figures.ts'
import { countProblems, describeReplication, judgeHealth, lateNote, readSigns } from './health.ts'
import { compareTopics } from './list-table.ts'
import { internalTopics } from './selection.ts'
import {
  minIsrOf,
  type PartitionView,
  type Report,
  showsHeaders,
  type TopicView,
} from './topic-view.ts'

type Topic = TopicView & {
  readonly isInternal: boolean
  /** How many partitions the topic has, including those that a filter leaves out. */
  readonly total: number
}

/** `shown` is what the report's filters have left of `all`. */
export async function formatDescriptions(
  shown: readonly TopicView[],
  { all, report }: { all: readonly TopicView[]; report: Report },
  run: Run<TopicsOption>,
): Promise<string> {
  const { options, cluster, machine } = run
  const isFiltered = !showsHeaders(report)
  const totals = new Map(all.map(({ name, partitions }) => [name, partitions.length]))
  const topics = shown
    .filter(({ partitions }) => !isFiltered || partitions.length > 0)
    .map((topic): Topic => {
      const { name } = topic
      const isInternal = isInternalTopic({ name, isInternal: internalTopics.has(name) })
      return { ...topic, isInternal, total: totals.get(name)! }
    })
    .sort(compareTopics)
  const names = topics.map(({ name }) => name)
  const amounts = isFiltered || report.overrides ? null : await readAmounts(cluster, names)
  const isLate = all.some(({ lacksReassignments }) => lacksReassignments)
  const signs = await readSigns(cluster, amounts?.contacts ?? new Map(), isLate)
  if (topics.length === 0) {
    const none = isFiltered ? 'No matching partitions.' : 'No matching topics.'
    return formatNotes(
      [none, ...(signs.outage ? [toned(formatOutage(signs.outage), 'bad')] : [])],
      machine,
    )
  }
  const named = options.has('topic-id') ? names : (options.text('topic')?.split(',') ?? [])
  const folded = new Set(
    topics.filter(({ name, isInternal }) => isInternal && !named.includes(name)),
  )
  const listed = topics.filter((topic) => !folded.has(topic))
  const blocks = [
    ...listed.map((topic) => formatTable(toSheet(topic, report, amounts), machine)),
    [...folded].map((topic) => formatTable(foldTopic(topic, signs), machine)).join(''),
  ]
  const listedNames = listed.map(({ name }) => name)
  const isComplete = run.gaps.missing.every(({ part }) => part !== undefined)
  const partitions = all.flatMap((topic) => topic.partitions)
  const notes = [
    ...(amounts === null ? [] : explainFigures(amounts, listedNames)),
    ...(listed.some((topic) => exceedsRetention(topic, amounts)) ? [sizeNote] : []),
    ...(isLate && signs.outage === null ? [lateNote] : []),
    ...describeReplication(
      all.map((topic) => ({ ...topic, isInternal: false, minIsr: minIsrOf(topic) })),
    ),
    await judgeHealth(partitions, { signs, isComplete }, run),
  ]
  return blocks.filter((block) => block !== '').join('\n') + formatNotes(notes, machine)
}

const formatPartitionCount = ({ partitions, total }: Topic): string =>
  `${partitions.length < total ? `${exactText(partitions.length)} of ` : ''}${plural(total, 'partition')}`

function foldTopic(topic: Topic, signs: Signs): Sheet {
  const problems = countProblems({ ...topic, minIsr: minIsrOf(topic) }, signs)
  const details = `${formatPartitionCount(topic)}, ${topicStateColumn.text(problems)}`
  return { title: { name: topic.name, details }, head: [], rows: [], shapes: [] }
}

function toSheet(topic: Topic, report: Report, amounts: Measurement | null): Sheet {
  const { name, topicId, partitions, replicationFactor, replicaRange } = topic
  const records = amounts === null ? '?' : formatRecords(amounts, name)
  const details = [
    formatPartitionCount(topic),
    replicaRange !== undefined
      ? `${replicaRange} replicas`
      : replicationFactor > 0 && plural(replicationFactor, 'replica'),
    records !== '?' && `${records} ${/^≤?1$/.test(records) ? 'record' : 'records'}`,
    amounts !== null && describeRetention(topic),
  ]
  const size = amounts === null ? '' : `size of all replicas ${formatSize(amounts, name)}, `
  const settings = listSettings(topic).map(
    (config) => `  ${config.name} = ${formatConfigValue(config.name, String(config.value))}`,
  )
  const formatOutOfSync = (partition: PartitionView) => {
    const ids = listOutOfSync(partition)
    return ids.length === 0 ? null : toned(ids.join(','), 'warning')
  }
  return sheetOf(
    report.overrides ? [] : partitions,
    [
      ...placeColumns,
      partitions.some(formatOutOfSync) && ['OUT OF SYNC', 'left', formatOutOfSync],
      amounts !== null && ['RECORDS', 'right', (at) => formatRecords(amounts, name, at.partition)],
      amounts !== null && ['SIZE', 'right', (at) => formatSize(amounts, name, at.partition)],
      ...listRareColumns(partitions),
    ],
    {
      title: { name, details: details.filter(Boolean).join(', ') },
      preface: showsHeaders(report)
        ? [`  ${size}ID ${topicId}`, ...settings].map((line) => toned(line, 'dim'))
        : [],
    },
  )
}

const listSettings = ({ configs }: TopicView): TopicView['configs'] =>
  configs.filter(({ isDefault }) => !isDefault)

const placeColumns: readonly SheetColumn<PartitionView>[] = [
  ['PARTITION', 'right', ({ partition }) => partition],
  ['LEADER', 'right', ({ leader }) => leader ?? toned('none', 'bad')],
  ['REPLICAS', 'left', ({ replicas }) => replicas.join(',') || '?'],
]

function listRareColumns(
  partitions: readonly PartitionView[],
): (SheetColumn<PartitionView> | false)[] {
  const formatMove = ({ reassignment: move }: PartitionView) =>
    move === undefined ? '' : toned(`+${move.adding} −${move.removing}`, 'warning')
  return [
    // The eligible leader replicas (KIP-966).
    partitions.some(({ elr }) => elr?.length) && [
      'ELIGIBLE',
      'left',
      ({ elr }) => elr?.join(',') ?? '',
    ],
    partitions.some(({ reassignment }) => reassignment) && ['MOVING', 'left', formatMove],
  ]
}

/** The value in effect, whether the topic, the broker or a default sets it. */
const readConfig = ({ configs }: TopicView, name: string): string | null =>
  configs.find((config) => config.name === name)?.value ?? null

const sizeNote =
  'A partition is larger than retention.bytes, because a broker only deletes whole segments (segment.bytes), and checks every 5m by default.'

function exceedsRetention(topic: TopicView, amounts: Measurement | null): boolean {
  const limit = Number(readConfig(topic, 'retention.bytes') ?? -1)
  if (limit < 0 || !readConfig(topic, 'cleanup.policy')?.includes('delete')) return false
  const partitions = amounts?.topics.get(topic.name)?.partitions ?? []
  return partitions.some(({ bytes }) => bytes !== null && bytes > limit)
}

function describeRetention(topic: TopicView): string {
  const read = (name: string) => readConfig(topic, name)
  const [policy, ms, bytes] = ['cleanup.policy', 'retention.ms', 'retention.bytes'].map(read)
  if (policy == null || ms == null || bytes == null) return 'retention unknown'
  const limits = [
    ...(Number(ms) < 0 ? [] : [`for ${durationText(Number(ms))}`]),
    ...(Number(bytes) < 0 ? [] : [`up to ${bytesText(Number(bytes))} per partition`]),
  ]
  const parts = [
    policy.includes('compact') && 'compacted',
    policy.includes('delete') && limits.length > 0 && `kept ${limits.join(' or ')}`,
  ]
  return parts.filter(Boolean).join(', ') || 'kept forever'
}
