import { memoizeLast } from '../../../base/memoize-last.ts'
import { zeroUuid } from '../../../base/uuid.ts'
import { describeCluster, type Reassignment } from '../../../client/admin/cluster.ts'
import { type ConfigEntry, describeConfigs } from '../../../client/admin/configs.ts'
import { describeTopicsById, type TopicDescription } from '../../../client/admin/describe-topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { orThrow } from '../../../client/result.ts'
import { keyOf, partitionKey } from '../../../client/topic-partition.ts'
import { countReplicas } from '../../../inspect/findings/partitions.ts'
import { javaHashMapOrder } from '../../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../../protocol/names.ts'
import type { Gaps, Missing } from '../../output/gaps.ts'
import { readReassignments } from './reassignments.ts'
import { describeInKafkasOrder } from './shared.ts'

/** What `--describe` reads about a topic, independent of the output format. */
export type TopicView = {
  readonly name: string
  readonly topicId: string
  /** That of the first partition, as in Kafka's tool. */
  readonly replicationFactor: number
  /** Only if the partitions differ, whichever of them are shown. */
  readonly replicaRange?: string | undefined
  readonly configs: readonly ConfigView[]
  readonly partitions: readonly PartitionView[]
  /** Why the configs are unknown. */
  readonly missing?: Missing
  /** Set if the controller hasn't said which partitions are being reassigned. */
  readonly lacksReassignments?: boolean
}

/** A configuration. `isDefault` is true if it is not set at any level. */
type ConfigView = {
  readonly name: string
  readonly value: string | null
  readonly isDefault: boolean
}

export type PartitionView = {
  readonly partition: number
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Null if the broker does not report eligible leader replicas. */
  readonly elr: readonly number[] | null
  readonly lastKnownElr: readonly number[] | null
  /** Absent unless the partition is being reassigned. */
  readonly reassignment?: {
    readonly adding: readonly number[]
    readonly removing: readonly number[]
  }
}

export type Report = {
  readonly underReplicated: boolean
  readonly unavailable: boolean
  readonly underMinIsr: boolean
  readonly atMinIsr: boolean
  readonly overrides: boolean
}

export function showsHeaders(report: Report): boolean {
  const { underReplicated, unavailable, underMinIsr, atMinIsr } = report
  return !(underReplicated || unavailable || underMinIsr || atMinIsr)
}

/** Selects the topics and partitions that a report is about. */
export function reported(
  topics: readonly TopicView[],
  { report, liveBrokers }: { report: Report; liveBrokers: ReadonlySet<number> },
): TopicView[] {
  if (report.overrides) {
    return topics.filter(({ configs }) => configs.some(({ isDefault }) => !isDefault))
  }
  if (showsHeaders(report)) return [...topics]
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.filter((partition) =>
      isReported(partition, minIsrOf(topic), { report, liveBrokers }),
    ),
  }))
}

function isReported(
  partition: PartitionView,
  minIsr: number,
  { report, liveBrokers }: { report: Report; liveBrokers: ReadonlySet<number> },
): boolean {
  const { leader, isr } = partition
  return (
    (report.underReplicated && countReplicas(partition) > isr.length) ||
    (report.unavailable && (leader === null || !liveBrokers.has(leader))) ||
    (report.underMinIsr && (leader === null || isr.length < minIsr)) ||
    (report.atMinIsr && isr.length === minIsr)
  )
}

export function minIsrOf({ configs }: TopicView): number {
  return Number(configs.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1)
}

async function describeTopicById(cluster: Cluster, topicId: string): Promise<TopicDescription> {
  const found = await describeTopicsById(cluster, [topicId])
  return orThrow(found.get(topicId)!)
}

export type Reading = { readonly gaps: Gaps; readonly isScreen: boolean }

/** Combines descriptions, configurations and reassignments. */
export async function readTopicViews(
  cluster: Cluster,
  names: readonly string[],
  { gaps, isScreen }: Reading,
): Promise<TopicView[]> {
  // The requests run at the same time, but an error in the descriptions is reported first.
  const configs = readConfigs(cluster, names, gaps)
  const moving = readReassignments(cluster, { ahead: configs, isScreen })
  for (const request of [configs, moving]) request.catch(() => undefined)
  return joinViews(await describeInKafkasOrder(cluster, names), await configs, await moving)
}

export async function readTopicViewById(
  cluster: Cluster,
  topicId: string,
  { gaps, isScreen }: Reading,
): Promise<TopicView[]> {
  const topics = [await describeTopicById(cluster, topicId)]
  const names = topics.map(({ name }) => name)
  const configs = readConfigs(cluster, names, gaps)
  return joinViews(
    topics,
    await configs,
    await readReassignments(cluster, { ahead: configs, isScreen }),
  )
}

type Configs = Pick<TopicView, 'configs' | 'missing'>

function joinViews(
  topics: readonly TopicDescription[],
  configs: ReadonlyMap<string, Configs>,
  reassignments: readonly Reassignment[] | null,
): TopicView[] {
  const moving = new Map(
    reassignments?.map((move) => [
      keyOf(move),
      { adding: move.addingReplicas, removing: move.removingReplicas },
    ]),
  )
  return topics.map(({ name, topicId, partitions }) => {
    const views: PartitionView[] = partitions.map((each) => {
      const reassignment = moving.get(partitionKey(name, each.partition))
      return reassignment === undefined ? each : { ...each, reassignment }
    })
    return {
      name,
      topicId: topicId ?? zeroUuid,
      replicationFactor: views[0] === undefined ? 0 : countReplicas(views[0]),
      replicaRange: formatReplicaRange(views),
      configs: [],
      ...configs.get(name),
      partitions: views,
      lacksReassignments: reassignments === null,
    }
  })
}

/** For the reports about in-sync replicas, and for the retention at a terminal. */
const wantedDefaults = ['min.insync.replicas', 'cleanup.policy', 'retention.ms', 'retention.bytes']

async function readConfigs(
  cluster: Cluster,
  names: readonly string[],
  gaps: Gaps,
): Promise<Map<string, Configs>> {
  if (names.length === 0) return new Map()
  const resources = names.map((name) => ({ type: 'topic' as const, name }))
  const kinds = new Set<string>()
  // Defaults would be most of the data for thousands of topics.
  const wants = (name: string, source: string) => {
    kinds.add(name)
    return source !== 'DEFAULT_CONFIG' || wantedDefaults.includes(name)
  }
  const described = await describeConfigs(cluster, resources, { wants })
  // The map is created with room for this many entries.
  const capacity = Math.ceil(kinds.size / 0.75)
  const viewsOf = memoizeLast((entries: readonly ConfigEntry[]): ConfigView[] => {
    const views = entries.map((each) => ({
      name: each.name,
      value: each.sensitive ? null : each.value,
      isDefault: each.source === 'DEFAULT_CONFIG',
    }))
    return javaHashMapOrder(views, { hash: (each) => javaHashCode(each.name), capacity })
  })
  const views = new Map<string, Configs>()
  for (const [{ name: topic }, result] of described) {
    if (result.ok) views.set(topic, { configs: viewsOf(result.value) })
    else
      views.set(topic, { configs: [], missing: gaps.add({ topic, part: 'configs' }, result.error) })
  }
  return views
}

export async function findLiveBrokers(cluster: Cluster): Promise<ReadonlySet<number>> {
  return new Set((await describeCluster(cluster)).nodes.map(({ id }) => id))
}

/** Such as `1 to 3`. Undefined if all partitions have the same number of replicas. */
export function formatReplicaRange(
  partitions: readonly Parameters<typeof countReplicas>[0][],
): string | undefined {
  // 0 is unknown: a partition always has a replica.
  const counts = [...new Set(partitions.map(countReplicas))].filter((count) => count > 0)
  return counts.length > 1 ? `${Math.min(...counts)} to ${Math.max(...counts)}` : undefined
}
