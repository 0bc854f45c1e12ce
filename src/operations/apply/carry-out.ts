/** Changes a cluster according to a plan. */

import { incrementalAlterConfigs } from '../../client/admin/configs.ts'
import { splitIfTooLarge } from '../../client/admin/split-batches.ts'
import {
  type CreatedTopic,
  createPartitions,
  createTopics,
  deleteTopics,
} from '../../client/admin/topics.ts'
import { waitForBrokers } from '../../client/admin/wait-for-brokers.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow, type Result } from '../../client/result.ts'
import { keyOf, partitionKey } from '../../client/topic-partition.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { pollUntil } from '../../host/clock.ts'
import { executeMoves, type MoveEvents } from '../moves.ts'
import { readPlacements } from '../placements.ts'
import { planReplicationFactors } from '../replicas.ts'
import { configChanges, morePartitions, newTopic } from './check.ts'
import type { Change } from './plan.ts'
import { type SeedOptions, seedTopics } from './seed.ts'
import type { WantedTopic } from './topic-file.ts'

export interface CarryOut extends SeedOptions {
  /** The ids of all brokers. */
  readonly brokers: readonly number[]
  /** Called with the new topics immediately, because a later step may fail. */
  readonly onCreated: (topicIds: readonly string[]) => Promise<void>
}

const pollMs = 20
const metadataTimeoutMs = 30_000
const deletionTimeoutMs = 30_000

export async function execute(
  cluster: Cluster,
  changes: readonly Change[],
  { brokers, onCreated, ...seeding }: CarryOut,
): Promise<void> {
  const again = changes.flatMap((each) => (each.kind === 'recreate' ? [each.topic] : []))
  const fresh = changes.flatMap((each) => (each.kind === 'create' ? [each.topic] : []))
  const remove = async (names: readonly string[]) =>
    ensureAll(await splitIfTooLarge(names, (some) => deleteTopics(cluster, some)))
  await remove(again.map(({ name }) => name))
  const created = await create(cluster, [...fresh, ...again], again)
  const topicIds = [...created.values()].flatMap(
    (result) => (result.ok && result.value.topicId) || [],
  )
  if (topicIds.length > 0) await onCreated(topicIds)
  ensureAll(created)

  const more = morePartitions(changes)
  ensureAll(await splitIfTooLarge([...more], (some) => createPartitions(cluster, new Map(some))))
  const configured = await splitIfTooLarge([...configChanges(changes)], (some) =>
    incrementalAlterConfigs(cluster, new Map(some)),
  )
  ensureAll(new Map([...configured].map(([{ name }, result]) => [name, result])))
  const counts = new Map([
    ...[...created].map(([name, result]) => [name, orThrow(result).partitions ?? 1] as const),
    ...[...more].map(([name, { count }]) => [name, count] as const),
  ])
  await waitForTopics(cluster, [...counts.keys()], brokers, ({ name, partitions }) => {
    const isLed = partitions.every(({ leaderId }) => leaderId >= 0)
    return isLed && partitions.length >= counts.get(name ?? '')!
  })
  await changeReplicas(cluster, changes, brokers)
  const seeded = changes.flatMap((each) =>
    each.kind === 'change' && each.hasRecords ? [each.topic] : [],
  )
  await seedTopics(cluster, [...fresh, ...again, ...seeded], seeding)

  await remove(changes.flatMap((each) => (each.kind === 'delete' ? [each.name] : [])))
}

function ensureAll(results: ReadonlyMap<string, Result<unknown>>): void {
  for (const [name, result] of results) {
    if (!result.ok) throw new ClusterError(`topic ${name}: ${result.error.message}`)
  }
}

/**
 * Creates topics. A cluster with ZooKeeper deletes topics in the background, so a deleted topic's
 * name may not be free yet. The request is then repeated.
 */
async function create(
  cluster: Cluster,
  topics: readonly WantedTopic[],
  deleted: readonly WantedTopic[],
): Promise<Map<string, Result<CreatedTopic>>> {
  const results = new Map<string, Result<CreatedTopic>>()
  if (topics.length === 0) return results
  let left = topics
  const createRest = async () => {
    const created = await splitIfTooLarge(left.map(newTopic), (some) => createTopics(cluster, some))
    for (const [name, result] of created) results.set(name, result)
    left = deleted.filter(({ name }) => {
      const result = results.get(name)!
      return !result.ok && result.error.error === 'TOPIC_ALREADY_EXISTS'
    })
    return left.length === 0
  }
  const { clock } = cluster.settings.host
  await pollUntil(clock, createRest, { timeoutMs: deletionTimeoutMs, intervalMs: pollMs })
  return results
}

type TopicMetadata = Awaited<ReturnType<Cluster['metadata']>>['topics'][number]

/** Waits until every broker's metadata of these topics satisfies `isRight`. */
export async function waitForTopics(
  cluster: Cluster,
  names: readonly string[],
  brokers: readonly number[],
  isRight: (topic: TopicMetadata) => boolean,
): Promise<void> {
  if (names.length === 0) return
  const lagging = await waitForBrokers(
    cluster,
    async (on) => {
      const { topics } = await cluster.metadata(names, { on })
      return topics.every((topic) => topic.errorCode === 0 && isRight(topic))
    },
    { brokers, timeoutMs: metadataTimeoutMs },
  )
  if (lagging === null) return
  throw new ClusterError(
    `broker ${lagging} did not receive the topic changes within ${metadataTimeoutMs / 1000} s`,
  )
}

async function changeReplicas(
  cluster: Cluster,
  changes: readonly Change[],
  brokers: readonly number[],
): Promise<void> {
  const wanted = new Map(
    changes.flatMap((change) => {
      if (change.kind !== 'change' || change.topic.replicas === null) return []
      // New partitions get as many replicas as the first partition has, so their number may have to
      // change, too.
      const isConcerned = change.replicas !== null || change.partitions !== null
      return isConcerned ? [[change.topic.name, change.topic.replicas.value]] : []
    }),
  )
  await setReplicationFactors(cluster, wanted, brokers)
}

/** Reassigns the topics' partitions, and waits until every broker knows the new replicas. */
export async function setReplicationFactors(
  cluster: Cluster,
  wanted: ReadonlyMap<string, number>,
  brokers: readonly number[],
  events?: MoveEvents,
): Promise<void> {
  if (wanted.size === 0) return
  const names = [...wanted.keys()]
  const placements = await readPlacements(cluster, { names })
  const plan = planReplicationFactors(placements, wanted)
  await executeMoves(cluster, placements, plan, events)
  // A move that keeps the replication factor may still run, and list more replicas meanwhile.
  const awaited = new Set([...plan.moves, ...plan.continued].map(keyOf))
  const leftAlone = new Set(
    placements.topics
      .flatMap(({ name, partitions }) =>
        partitions.flatMap(({ partition, move }) => (move ? partitionKey(name, partition) : [])),
      )
      .filter((key) => !awaited.has(key)),
  )
  await waitForTopics(cluster, names, brokers, ({ name, partitions }) =>
    partitions.every(
      ({ partitionIndex, replicaNodes }) =>
        replicaNodes.length === wanted.get(name ?? '') ||
        leftAlone.has(partitionKey(name ?? '', partitionIndex)),
    ),
  )
}
