/**
 * The view of a cluster from which every command plans its moves. During a reassignment, a topic's
 * description lists the old and the new replicas together, so no plan may start from that alone.
 */
import {
  describeCluster,
  listPartitionReassignments,
  type Node,
  type Reassignment,
} from '../client/admin/cluster.ts'
import {
  describeTopics,
  type PartitionDescription,
  type TopicDescription,
} from '../client/admin/describe-topics.ts'
import { describeLogDirs } from '../client/admin/log-dirs.ts'
import { listTopics } from '../client/admin/topics.ts'
import type { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import { keyOf, partitionKey } from '../client/topic-partition.ts'
import type { Absence } from '../cluster/majority.ts'
import { ignoreKafkaError } from '../protocol/errors.ts'

export interface PlacedPartition extends PartitionDescription {
  /** Present while a reassignment runs. `replicas` is then its target. */
  readonly move?: { readonly adding: readonly number[]; readonly removing: readonly number[] }
}

export interface PlacedTopic extends TopicDescription {
  readonly partitions: PlacedPartition[]
}

export interface Placements {
  readonly topics: readonly PlacedTopic[]
  /** The brokers that run. */
  readonly brokers: readonly Pick<Node, 'id' | 'rack'>[]
  /** Those of them that take no new replica, because all their log directories are cordoned. */
  readonly cordoned: readonly number[]
  /** The other brokers of a local cluster, if the caller knows them. */
  readonly absences?: readonly Absence[]
}

/** A broker that doesn't answer by then is left to the controller, which refuses a cordoned one. */
const cordonTimeoutMs = 3000

/** Omits topics that are deleted during the call. Throws any other error. */
export async function describeAllTopics(cluster: Cluster): Promise<TopicDescription[]> {
  const names = (await listTopics(cluster)).map(({ name }) => name)
  return [...(await describeTopics(cluster, names)).values()]
    .filter((result) => result.ok || result.error.error !== 'UNKNOWN_TOPIC_OR_PARTITION')
    .map(orThrow)
}

/**
 * Reads the topics in `names`, or all of them. It leaves out the brokers of `absences`, which the
 * controller lists until their sessions have expired.
 */
export async function readPlacements(
  cluster: Cluster,
  { names, absences = [] }: { names?: readonly string[]; absences?: readonly Absence[] } = {},
): Promise<Placements> {
  const { nodes } = await describeCluster(cluster)
  const brokers = nodes.filter(({ id }) => !absences.some((absence) => absence.id === id))
  const cordons = await Promise.all(brokers.map(({ id }) => isCordoned(cluster, id)))
  // In this order, a move that ends in between still has its target.
  const running = await listPartitionReassignments(cluster)
  const topics =
    names === undefined
      ? await describeAllTopics(cluster)
      : [...(await describeTopics(cluster, names)).values()].map(orThrow)
  return {
    topics: applyTargets(topics, running),
    brokers,
    absences,
    cordoned: brokers.filter((_, index) => cordons[index]).map(({ id }) => id),
  }
}

export function applyTargets(
  topics: readonly TopicDescription[],
  running: readonly Reassignment[],
): PlacedTopic[] {
  const moves = new Map(running.map((move) => [keyOf(move), move]))
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => {
      const move = moves.get(partitionKey(topic.name, partition.partition))
      if (move === undefined) return partition
      const { replicas, addingReplicas: adding, removingReplicas: removing } = move
      const target = replicas.filter((id) => !removing.includes(id))
      return { ...partition, replicas: target, move: { adding, removing } }
    }),
  }))
}

async function isCordoned(cluster: Cluster, brokerId: number): Promise<boolean> {
  const options = { of: [], timeoutMs: cordonTimeoutMs }
  const all = await describeLogDirs(cluster, brokerId, options).catch(ignoreKafkaError)
  const online = all?.filter(({ error }) => error === null) ?? []
  return online.length > 0 && online.every((directory) => directory.isCordoned)
}
