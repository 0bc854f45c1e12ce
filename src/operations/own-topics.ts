/** Makes the replicas of Jackdaw's own topics, and their minimum ISR, follow a local cluster's size. */
import { joinWords, plural } from '../base/format.ts'
import { describeCluster, listPartitionReassignments } from '../client/admin/cluster.ts'
import { describeResource, incrementalAlterConfigs } from '../client/admin/configs.ts'
import { describeTopics } from '../client/admin/describe-topics.ts'
import type { Cluster } from '../client/cluster.ts'
import { findCoordinators } from '../client/coordinators.ts'
import { orThrow } from '../client/result.ts'
import { type BrokerProcess, ClusterError, statusOf } from '../cluster/brokers.ts'
import type { LocalCluster } from '../cluster/local-cluster.ts'
import { listPresent } from '../cluster/majority.ts'
import { chooseReplication, listDataBrokers } from '../cluster/settings/size.ts'
import { pollUntil } from '../host/clock.ts'
import { askBroker } from '../inspect/broker-configs.ts'
import { KafkaError } from '../protocol/errors.ts'
import { isOwnTopic, ownReplicasMax } from '../protocol/names.ts'
import { quoteRemedies, readAbsences } from './absences.ts'
import { chooseModel } from './broker-settings.ts'
import { findMoveObstacles } from './move-obstacles.ts'
import { startMoves } from './moves.ts'
import { type PlacedTopic, readPlacements } from './placements.ts'
import { explainCordons, planMoreReplicas } from './replicas.ts'

/** `commands` finish the job once the problem is gone. Each is the words after `jackdaw`. */
export type Warn = (text: string, commands?: readonly (readonly string[])[]) => void

const minInSyncConfig = 'min.insync.replicas'
const waitMaxMs = 30_000
const askTimeoutMs = 10_000
/** Most moves end sooner, even beside a throttle. */
const obstacleCheckMs = 3000
/** Another command may add or remove a broker meanwhile, and a client may create one of these topics. */
const roundsMax = 3

export const countReplicas = ({ partitions }: PlacedTopic): number =>
  Math.min(...partitions.map(({ replicas }) => replicas.length))

export interface Replicating {
  /** How many replicas each topic had before a removal. */
  readonly earlier?: ReadonlyMap<string, number> | undefined
  /** The topics to which an interrupted command has begun to add replicas. */
  readonly begun?: readonly string[]
  /** Awaited before each round of moves, with all topics that get replicas. */
  readonly beforeMoves?: (topics: readonly string[]) => Promise<void>
}

/**
 * Adds the replicas that are missing for the cluster's size, or those of `earlier` that still fit.
 * Returns the topics that it has finished, and warns about the others instead of failing.
 */
export async function replicateOwnTopics(
  local: LocalCluster,
  cluster: Cluster,
  warn: Warn,
  { earlier, begun = [], beforeMoves }: Replicating,
): Promise<string[]> {
  try {
    const raised = new Set(begun)
    let state = await readState(local, cluster, earlier)
    let delay: string | null = null
    if (raised.size > 0 && state.moves.length === 0) {
      delay = await awaitMoves(local, cluster, raised)
      if (delay === null) await awaitFollowers(cluster, raised)
      state = await readState(local, cluster, earlier)
    }
    for (let round = 0; round < roundsMax && state.moves.length > 0 && delay === null; round++) {
      for (const { topic } of state.moves) raised.add(topic)
      await beforeMoves?.([...raised])
      await startMoves(cluster, state.placements, state.moves).catch((error) => {
        if (round === roundsMax - 1 || !(error instanceof ClusterError)) throw error
      })
      delay = await awaitMoves(local, cluster, raised)
      state = await readState(local, cluster, earlier)
    }
    return await finish(cluster, state, { raised, delay, warn })
  } catch (error) {
    if (!(error instanceof KafkaError || error instanceof ClusterError)) throw error
    warn(`the internal topics may lack replicas: ${error.message}`)
    return []
  }
}

async function readState(
  local: LocalCluster,
  cluster: Cluster,
  earlier?: ReadonlyMap<string, number>,
) {
  const placements = await readPlacements(cluster, { absences: readAbsences(local) })
  // In this order, a replica's broker is only missing if it was removed.
  const { nodes } = await describeCluster(cluster, { includeFenced: true })
  const registered = nodes.map(({ id }) => id)
  const stopped = registered.filter((id) => !placements.brokers.some((broker) => broker.id === id))
  const size = listDataBrokers(local).filter((id) => registered.includes(id)).length
  const model = chooseModel(local)
  const replication = chooseReplication(local, model.id, size)
  const topics = placements.topics.filter(({ name }) => isOwnTopic(name))
  const counts = new Map(
    topics.map(({ name }) => {
      const wanted = earlier?.get(name) ?? replication.get(name)?.factor ?? ownReplicasMax
      return [name, Math.min(wanted, size)]
    }),
  )
  return {
    placements,
    topics,
    counts,
    model,
    replication,
    moves: planMoreReplicas(placements, counts, stopped),
  }
}

/** Returns why the moves haven't finished, or null if they have. */
async function awaitMoves(
  local: LocalCluster,
  cluster: Cluster,
  topics: ReadonlySet<string>,
): Promise<string | null> {
  const { clock } = cluster.settings.host
  const listRunning = async () =>
    (await listPartitionReassignments(cluster)).filter(({ topic }) => topics.has(topic))
  const endWithin = (timeoutMs: number) =>
    pollUntil(clock, async () => (await listRunning()).length === 0, { timeoutMs, intervalMs: 50 })
  if (await endWithin(obstacleCheckMs)) return null
  const absences = readAbsences(local)
  const obstacles = await findMoveObstacles(cluster, await listRunning(), absences)
  const awaited = absences.filter(({ id }) =>
    obstacles.some((obstacle) => obstacle.kind === 'absent' && obstacle.brokerId === id),
  )
  const remedies = awaited.length === 0 ? [] : [`run ${quoteRemedies(awaited)}`]
  if (obstacles.length > 0) return [...obstacles.map(({ text }) => text), ...remedies].join('; ')
  return (await endWithin(waitMaxMs - obstacleCheckMs))
    ? null
    : `it takes more than ${waitMaxMs / 1000} s`
}

/** After a cluster's start, the followers take a moment to rejoin the ISR. */
async function awaitFollowers(cluster: Cluster, topics: ReadonlySet<string>): Promise<void> {
  const haveFollowers = async () =>
    [...(await describeTopics(cluster, [...topics])).values()]
      .flatMap((result) => (result.ok ? result.value.partitions : []))
      .every(({ isr, replicas }) => isr.length >= Math.min(2, replicas.length))
  await pollUntil(cluster.settings.host.clock, haveFollowers, {
    timeoutMs: waitMaxMs,
    intervalMs: 50,
  })
}

async function finish(
  cluster: Cluster,
  { placements, topics, counts, model, replication }: Awaited<ReturnType<typeof readState>>,
  { raised, delay, warn }: { raised: ReadonlySet<string>; delay: string | null; warn: Warn },
): Promise<string[]> {
  const short: string[] = []
  const commands: string[][] = []
  for (const topic of topics) {
    const { name, partitions } = topic
    const isShort = countReplicas(topic) < counts.get(name)!
    if (isShort) {
      short.push(name)
      commands.push(['topics', 'alter', name, '-r', String(counts.get(name))])
    }
    if (replication.get(name)?.minInSync !== 2 || !(isShort || raised.has(name))) continue
    // Until the replicas are in sync, a higher minimum would stop the coordinator.
    const isReady = !isShort && partitions.every(({ isr }) => isr.length >= 2)
    if (isReady) await changeMinInSync(cluster, name, { from: 1, to: 2, model, warn })
    else commands.push(['topics', 'alter', name, '--config', `${minInSyncConfig}=2`])
  }
  const problems = [
    ...(short.length > 0
      ? [`${joinWords(short)} couldn't get enough replicas${explainCordons(placements)}`]
      : []),
    ...(delay === null
      ? []
      : [`replicating the internal topics continues in the background: ${delay}`]),
  ]
  if (problems.length === 0 && commands.length === 0) return [...raised]
  warn(problems.join('; ') || 'the internal topics have too few in-sync replicas', commands)
  return []
}

/**
 * A container's broker, which has no overrides file, would create the coordinators' topics for the
 * size at its start. Asking for a coordinator creates them now, so that they follow the size.
 */
export async function createForContainer({ host, home }: LocalCluster): Promise<void> {
  const broker = listPresent(statusOf(host, home)).find(({ hasOverridesFile }) => !hasOverridesFile)
  if (broker === undefined) return
  // A share partition's key has a group, a topic ID and a partition. The others take any text.
  const key = `jackdaw:${'A'.repeat(22)}:0`
  await askBroker(broker, askTimeoutMs, async (cluster) => {
    for (const kind of ['group', 'transaction', 'sharePartition'] as const)
      await findCoordinators(cluster, await cluster.any(), kind, [key])
  })
}

/** Prepares the coordinators' topics for the removal of a broker. */
export async function lowerMinInSync(
  local: LocalCluster,
  cluster: Cluster,
  topics: readonly PlacedTopic[],
  { leaving, warn }: { leaving: number; warn: Warn },
): Promise<void> {
  const size = listDataBrokers(local).filter((id) => id !== leaving).length
  const model = chooseModel(local, leaving)
  const replication = chooseReplication(local, model.id, size)
  for (const [name, { factor, factorConfig, minInSync }] of replication) {
    const exists = topics.some((topic) => topic.name === name)
    if (exists && minInSync === 1)
      await changeMinInSync(cluster, name, { from: 2, to: 1, model, warn })
    if (!exists && factor > size) {
      warn(
        `${name} can't be created on ${plural(size, 'broker')} until you lower ${factorConfig}, which is ${factor}`,
      )
    }
  }
}

/** Any other value than `from` is the user's. */
async function changeMinInSync(
  cluster: Cluster,
  topic: string,
  { from, to, model, warn }: { from: number; to: number; model: BrokerProcess; warn: Warn },
): Promise<void> {
  const resource = { type: 'topic', name: topic } as const
  const described = await askBroker(model, askTimeoutMs, async (asked) =>
    orThrow(await describeResource(asked, resource, { names: [minInSyncConfig] })),
  )
  if (described === null) {
    return warn(`${topic} keeps its ${minInSyncConfig}, because the cluster doesn't describe it`, [
      ['topics', 'alter', topic, '--config', `${minInSyncConfig}=${to}`],
    ])
  }
  if (Number(described[0]?.value) !== from) return
  const change = { operation: 'set', name: minInSyncConfig, value: String(to) } as const
  orThrow((await incrementalAlterConfigs(cluster, new Map([[resource, [change]]]))).get(resource)!)
}
