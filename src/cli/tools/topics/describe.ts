import { zeroUuid } from '../../../base/uuid.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { parseUuid } from '../../../compat/java/uuid.ts'
import { isDense } from '../../../inspect/lag/topic-gaps.ts'
import type { Measurement } from '../../../inspect/watch/measure-topics.ts'
import { runReport, warnOfQuorum } from '../../connect/report.ts'
import { isScreen } from '../../output/form.ts'
import { jsonLine } from '../../output/json.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { TopicsOption } from './declaration.ts'
import { findTopicsOrFail } from './selection.ts'
import { listTopicNames } from './shared.ts'
import {
  findLiveBrokers,
  type PartitionView,
  type Reading,
  type Report,
  readTopicViewById,
  readTopicViews,
  reported,
  showsHeaders,
  type TopicView,
} from './topic-view.ts'

export async function describe(run: Run<TopicsOption>): Promise<void> {
  const { options, cluster, machine, form, gaps } = run
  const key = options.text('key')
  if (key !== undefined) {
    const { describeKey } = await import('./describe-key.ts')
    return runReport(cluster, () => describeKey(run, key))
  }
  await cluster.outages.beginReport({ hasVerdict: isScreen(form, machine) })
  if (form === 'table') await cluster.outages.readLocalEvidence()
  const views = await chooseTopics(run, { gaps, isScreen: isScreen(form, machine) })
  await print(views, run)
  // A screen has it in its verdict.
  if (!isScreen(form, machine))
    await warnOfQuorum(cluster, { mustAsk: views.some((view) => view.lacksReassignments) })
}

async function print(views: readonly TopicView[], run: Run<TopicsOption>): Promise<void> {
  const { options, cluster, machine, form } = run
  const report: Report = {
    underReplicated: options.has('under-replicated-partitions'),
    unavailable: options.has('unavailable-partitions'),
    underMinIsr: options.has('under-min-isr-partitions'),
    atMinIsr: options.has('at-min-isr-partitions'),
    overrides: options.has('topics-with-overrides'),
  }
  const live = report.unavailable ? await findLiveBrokers(cluster) : new Set<number>()
  const shown = reported(views, { report, liveBrokers: live })
  if (form === 'plain') return machine.stdout.write(plainTopics(shown, report))
  if (form === 'json') {
    const names = shown.map(({ name }) => name)
    const { topics } = await (await import('./figures.ts')).readAmounts(cluster, names)
    return machine.stdout.write(jsonLine(shown.map((topic) => jsonTopic(topic, topics))))
  }
  const { formatDescriptions } = await import('./describe-table.ts')
  machine.stdout.write(await formatDescriptions(shown, { all: views, report }, run))
}

async function chooseTopics(run: Run<TopicsOption>, reading: Reading): Promise<TopicView[]> {
  const { options, cluster } = run
  const idText = options.text('topic-id')
  const topicId = idText === undefined ? zeroUuid : parseUuid(idText)
  if (topicId === zeroUuid) {
    const found = await findTopicsOrFail(run)
    // The option only has to be a number. The broker decides how many partitions a response has.
    options.integer('partition-size-limit-per-response')
    return readTopicViews(cluster, found, reading)
  }
  const known = await idsOf(cluster)
  if (known.has(topicId)) return readTopicViewById(cluster, topicId, reading)
  if (options.has('if-exists')) return []
  throw illegalArgument(
    `TopicId '${topicId}' does not exist as expected`,
    `there is no topic with the ID ${topicId}`,
  )
}

async function idsOf(cluster: Cluster): Promise<ReadonlySet<string>> {
  await listTopicNames(cluster)
  return new Set([...cluster.cache.topics.values()].map(({ topicId }) => topicId))
}

/** The JSON output that docs/reference/json-output.md documents. */
function jsonTopic(topic: TopicView, amounts: Measurement['topics']) {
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
    isRecordsUpperBound: amount === undefined || !isDense(amount.gaps),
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
