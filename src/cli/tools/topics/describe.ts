import { durationText } from '../../../base/duration.ts'
import { bytesText } from '../../../base/format.ts'
import { zeroUuid } from '../../../base/uuid.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { parseUuid } from '../../../compat/java/uuid.ts'
import type { Options } from '../../options/options.ts'
import { sheetOf } from '../../output/declared-columns.ts'
import { shows } from '../../output/display.ts'
import type { Form } from '../../output/form.ts'
import type { Gaps } from '../../output/gaps.ts'
import { jsonLine } from '../../output/json.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { Machine } from '../../run/machine.ts'
import type { TopicsOption } from './declaration.ts'
import type { Amounts, Figures } from './figures.ts'
import { findTopicsOrFail, internalTopics } from './selection.ts'
import { listTopicNames } from './shared.ts'
import {
  findLiveBrokers,
  type PartitionView,
  type Report,
  readTopicViewById,
  readTopicViews,
  reported,
  showsHeaders,
  type TopicView,
} from './topic-view.ts'

export async function describe({
  options,
  cluster,
  machine,
  form,
  gaps,
}: Run<TopicsOption>): Promise<void> {
  const views = await chooseTopics(options, cluster, gaps)
  const report: Report = {
    underReplicated: options.has('under-replicated-partitions'),
    unavailable: options.has('unavailable-partitions'),
    underMinIsr: options.has('under-min-isr-partitions'),
    atMinIsr: options.has('at-min-isr-partitions'),
    overrides: options.has('topics-with-overrides'),
  }
  const live = report.unavailable ? await findLiveBrokers(cluster) : new Set<number>()
  const shown = reported(views, { report, liveBrokers: live })
  const isNamed = options.has('topic') || options.has('topic-id')
  const hasFigures =
    form === 'table' && shows('layout', machine) && showsHeaders(report) && !report.overrides
  const names = shown.map(({ name }) => name)
  if (form === 'json') {
    const amounts = await (await import('./figures.ts')).readAmounts(cluster, names)
    return machine.stdout.write(jsonLine(shown.map((topic) => jsonTopic(topic, amounts))))
  }
  const figures = hasFigures
    ? await (await import('./figures.ts')).readFigures(cluster, names)
    : null
  await showTopics(shown, { report, form, machine, isNamed, figures })
}

async function chooseTopics(
  options: Options<TopicsOption>,
  cluster: Cluster,
  gaps: Gaps,
): Promise<TopicView[]> {
  const idText = options.text('topic-id')
  const topicId = idText === undefined ? zeroUuid : parseUuid(idText)
  if (topicId === zeroUuid) {
    const found = await findTopicsOrFail(options, cluster)
    // The option only has to be a number. The broker decides how many partitions a response has.
    options.integer('partition-size-limit-per-response')
    return readTopicViews(cluster, found, gaps)
  }
  const known = await idsOf(cluster)
  if (known.has(topicId)) return readTopicViewById(cluster, topicId, gaps)
  if (options.has('if-exists')) return []
  throw illegalArgument(`TopicId '${topicId}' does not exist as expected`)
}

async function idsOf(cluster: Cluster): Promise<ReadonlySet<string>> {
  await listTopicNames(cluster)
  return new Set([...cluster.cache.topics.values()].map(({ topicId }) => topicId))
}

/** `isNamed`: the command line names the topics. */
type Showing = { report: Report; machine: Machine; isNamed: boolean; figures: Figures | null }

async function showTopics(
  topics: readonly TopicView[],
  { report, form, machine, isNamed, figures }: Showing & { form: Form },
): Promise<void> {
  const { stdout } = machine
  if (form === 'plain') stdout.write(plainTopics(topics, report))
  else stdout.write(await topicsTable(topics, { report, machine, isNamed, figures }))
}

/** The JSON output that docs/reference/json-output.md documents. */
function jsonTopic(topic: TopicView, amounts: Amounts) {
  const amount = amounts.get(topic.name)
  return {
    topic: topic.name,
    topicId: topic.topicId,
    partitionCount: topic.partitions.length,
    replicationFactor: topic.replicationFactor,
    configs: Object.fromEntries(
      topic.configs.filter(({ isDefault }) => !isDefault).map(({ name, value }) => [name, value]),
    ),
    records: amount?.records ?? null,
    isRecordsUpperBound: amount?.isUpperBound ?? true,
    sizeBytes: amount?.bytes ?? null,
    isSizeLowerBound: amount?.isLowerBound ?? true,
    partitions: topic.partitions.map((each) => ({
      partition: each.partition,
      leader: each.leader,
      replicas: each.replicas,
      isr: each.isr,
      elr: each.elr,
      lastKnownElr: each.lastKnownElr,
      records: amount?.partitions[each.partition]?.records ?? null,
      sizeBytes: amount?.partitions[each.partition]?.bytes ?? null,
      ...(each.reassignment === undefined ? {} : { reassignment: each.reassignment }),
    })),
    ...(topic.missing && { missing: [topic.missing] }),
  }
}

/**
 * The output of Kafka's `--describe`: a line for each topic, and an indented line for each
 * partition.
 */
export function plainTopics(topics: readonly TopicView[], report: Report): string {
  const hasHeaders = showsHeaders(report)
  let text = ''
  for (const topic of topics) {
    if (hasHeaders) text += topicLine(topic)
    if (report.overrides) continue
    for (const each of topic.partitions) text += partitionLine(topic.name, each)
  }
  return text
}

function topicLine({
  name,
  topicId,
  partitions,
  replicationFactor,
  configs,
  missing,
}: TopicView): string {
  const id = topicId === zeroUuid ? '' : `\tTopicId: ${topicId}`
  const set = configs.filter(({ isDefault }) => !isDefault)
  const settings = missing ? 'unknown' : set.map((each) => `${each.name}=${each.value}`).join(',')
  const counts = `PartitionCount: ${partitions.length}\tReplicationFactor: ${replicationFactor}`
  return `Topic: ${name}${id}\t${counts}\tConfigs: ${settings}\n`
}

function partitionLine(topic: string, view: PartitionView): string {
  const { partition, leader, replicas, isr, elr, lastKnownElr, reassignment } = view
  const place = `Topic: ${topic}\tPartition: ${partition}\tLeader: ${leader ?? 'none'}`
  const moving =
    reassignment === undefined
      ? ''
      : `\tAdding Replicas: ${reassignment.adding}\tRemoving Replicas: ${reassignment.removing}`
  const eligible = `Elr: ${elr ?? 'N/A'}\tLastKnownElr: ${lastKnownElr ?? 'N/A'}`
  return `\t${place}\tReplicas: ${replicas}\tIsr: ${isr}${moving}\t${eligible}\n`
}

/**
 * The topics as tables for a terminal. Partitions without a leader or with missing replicas are
 * red.
 */
async function topicsTable(
  topics: readonly TopicView[],
  { report, machine, isNamed, figures }: Showing,
): Promise<string> {
  const output = await import('../../output/table.ts')
  const colour = output.colours(machine)
  const isReport = !showsHeaders(report)
  const shown = isReport ? topics.filter(({ partitions }) => partitions.length > 0) : topics
  if (isReport && shown.length === 0) return 'No matching partitions.\n'
  const text = shown
    .map((topic) => {
      const { name, partitions, replicationFactor, topicId } = topic
      const counts = `${partitions.length} ${partitions.length === 1 ? 'partition' : 'partitions'}, replication factor ${replicationFactor}, id ${topicId}`
      const settings = topic.configs
        .filter(({ isDefault }) => !isDefault)
        .map((each) => `  ${each.name} = ${each.value}\n`)
        .join('')
      const isFolded =
        !isNamed && !isReport && internalTopics.has(name) && partitions.every(isHealthy)
      const rows = report.overrides
        ? ''
        : isFolded
          ? `All are in sync; --topic ${name} lists them.\n`
          : partitionsTable(topic, output, { machine, figures })
      const total =
        figures === null
          ? ''
          : `Records: ${figures.records(name)}  Size of all replicas: ${figures.size(name)}\n${describeRetention(topic)}\n`
      return `${colour.bold(name)}  ${colour.dim(counts)}\n${colour.dim(settings)}${rows}${total}`
    })
    .join('\n')
  return text + colour.dim(figures?.legend() ?? '')
}

/** The values in effect, whether the topic, the broker or a default sets them. */
function describeRetention({ configs }: TopicView): string {
  const read = (name: string) => configs.find((config) => config.name === name)?.value ?? null
  const [policy, ms, bytes] = ['cleanup.policy', 'retention.ms', 'retention.bytes'].map(read)
  if (policy == null || ms == null || bytes == null) return 'Retention: ?  Cleanup policy: ?'
  const limits = [
    ...(Number(ms) < 0 ? [] : [durationText(Number(ms))]),
    ...(Number(bytes) < 0 ? [] : [`${bytesText(Number(bytes))} per partition`]),
  ]
  const unlimited = policy.includes('compact') ? 'the latest record of each key' : 'unlimited'
  const retention = (policy.includes('delete') && limits.join(' or ')) || unlimited
  return `Retention: ${retention}  Cleanup policy: ${policy || 'none'}`
}

const isHealthy = ({ leader, isr, replicas, reassignment }: PartitionView): boolean =>
  leader !== null && isr.length === replicas.length && reassignment === undefined

function partitionsTable(
  { name, partitions }: TopicView,
  { colours, sheetText }: typeof import('../../output/table.ts'),
  { machine, figures }: Pick<Showing, 'machine' | 'figures'>,
): string {
  const colour = colours(machine)
  const inSync = ({ isr, replicas, reassignment }: PartitionView) =>
    isr.length < replicas.length - (reassignment?.adding.length ?? 0)
      ? colour.red(isr.join(',') || 'none')
      : isr
  const move = ({ reassignment: move }: PartitionView) =>
    move === undefined ? '' : colour.yellow(`+${move.adding} −${move.removing}`)
  const sheet = sheetOf(partitions, [
    ['PARTITION', 'right', ({ partition }) => partition],
    ['LEADER', 'right', ({ leader }) => leader ?? colour.red('none')],
    ['REPLICAS', 'left', ({ replicas }) => replicas],
    ['IN SYNC', 'left', inSync],
    figures !== null && ['RECORDS', 'right', ({ partition }) => figures.records(name, partition)],
    figures !== null && ['SIZE', 'right', ({ partition }) => figures.size(name, partition)],
    // The eligible leader replicas (KIP-966).
    partitions.some(({ elr }) => elr?.length) && ['ELIGIBLE', 'left', ({ elr }) => elr ?? ''],
    partitions.some(({ reassignment }) => reassignment) && ['MOVING', 'left', move],
  ])
  return sheetText(sheet, machine)
}
