/** Finds what keeps running reassignments from finishing: absent brokers and throttles (KIP-73). */
import { bytesText, plural } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import { describeCluster, type Reassignment } from '../client/admin/cluster.ts'
import { type ConfigEntry, describeConfigs } from '../client/admin/configs.ts'
import { describeTopics } from '../client/admin/describe-topics.ts'
import type { Cluster } from '../client/cluster.ts'
import { keyOf, partitionKey, type TopicPartition } from '../client/topic-partition.ts'
import type { Absence } from '../cluster/majority.ts'
import { isThrottledReplica } from '../protocol/configs/throttled-replicas.ts'
import { KafkaError } from '../protocol/errors.ts'

export type MoveObstacle =
  | { readonly kind: 'absent'; readonly brokerId: number; readonly text: string }
  | {
      readonly kind: 'throttle'
      readonly text: string
      /** The words of the command that lifts it. Null if a properties file sets it. */
      readonly remedy: readonly string[] | null
    }

const sides = ['leader', 'follower'] as const

/** A move that still needs this broker: as its leader, or to catch up. */
type Need = TopicPartition & { readonly side: (typeof sides)[number]; readonly brokerId: number }

const timeoutMs = 3000

/**
 * This only explains a wait, so it leaves out what the cluster doesn't tell in time. `absences` are
 * those of a local cluster, whose controller can't tell a cut-off broker from a stopped one.
 */
export async function findMoveObstacles(
  cluster: Cluster,
  running: readonly Reassignment[],
  absences: readonly Absence[] = [],
): Promise<MoveObstacle[]> {
  try {
    const { nodes } = await describeCluster(cluster, { timeoutMs })
    const findState = (brokerId: number) => absences.find(({ id }) => id === brokerId)?.state
    // An absent leader that is still listed is about to be replaced, so it needs no remedy yet.
    const isRunning = ({ brokerId, side }: Need) =>
      nodes.some(({ id }) => id === brokerId) &&
      (side === 'leader' || findState(brokerId) === undefined)
    const needs = await listNeeds(cluster, running)
    const absent = groupBy(
      needs.filter((need) => !isRunning(need)),
      ({ brokerId }) => brokerId,
    )
    return [
      ...[...absent].map(([brokerId, { length }]) => {
        const subject = `${plural(length, 'move')} ${length === 1 ? 'waits' : 'wait'}`
        const state = findState(brokerId) === 'cut off' ? 'is cut off' : "isn't running"
        const text = `${subject} for broker ${brokerId}, which ${state}`
        return { kind: 'absent', brokerId, text } as const
      }),
      ...(await findThrottles(cluster, needs.filter(isRunning))),
    ]
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}

async function listNeeds(cluster: Cluster, running: readonly Reassignment[]): Promise<Need[]> {
  const moves = new Map(running.map((move) => [keyOf(move), move]))
  const names = [...new Set(running.map(({ topic }) => topic))]
  return [...(await describeTopics(cluster, names, { timeoutMs }))].flatMap(([topic, result]) =>
    (result.ok ? result.value.partitions : []).flatMap(({ partition, leader, isr }): Need[] => {
      const move = moves.get(partitionKey(topic, partition))
      if (move === undefined) return []
      const { replicas, addingReplicas, removingReplicas } = move
      // Without a leader, any replica may have the records. A move that lowers the replication
      // factor waits for all remaining ones.
      const isLowering = addingReplicas.length < removingReplicas.length
      const remaining = replicas.filter((id) => !removingReplicas.includes(id))
      const awaited = leader === null ? replicas : isLowering ? remaining : addingReplicas
      return [
        ...(leader === null
          ? []
          : [{ topic, partition, side: 'leader', brokerId: leader } as const]),
        ...awaited
          .filter((id) => leader === null || !isr.includes(id))
          .map((brokerId) => ({ topic, partition, side: 'follower', brokerId }) as const),
      ]
    }),
  )
}

/** A throttle takes two settings: a rate on the broker, and a list of replicas on the topic. */
async function findThrottles(cluster: Cluster, needs: readonly Need[]): Promise<MoveObstacle[]> {
  const read = async (type: 'topic' | 'broker', suffix: string, all: readonly string[]) => {
    const names = sides.map((side) => `${side}.replication.throttled.${suffix}`)
    const resources = [...new Set(all)].map((name) => ({ type, name }))
    const results = await describeConfigs(cluster, resources, { names, timeoutMs })
    const entries = new Map([...results].map(([{ name }, got]) => [name, got.ok ? got.value : []]))
    return (resource: string, side: Need['side']): ConfigEntry | undefined =>
      entries.get(resource)?.find(({ name }) => name === names[sides.indexOf(side)])
  }
  const topics = needs.map(({ topic }) => topic)
  const findList = await read('topic', 'replicas', topics)
  const listed = needs.filter((need) =>
    isThrottledReplica(findList(need.topic, need.side)?.value?.split(',') ?? [], need),
  )
  const brokers = listed.map(({ brokerId }) => String(brokerId))
  const findRate = await read('broker', 'rate', brokers)
  const throttles = listed.flatMap(({ brokerId, side }) => {
    const rate = findRate(String(brokerId), side)
    return rate === undefined || rate.source === 'DEFAULT_CONFIG'
      ? []
      : describeThrottle(rate, brokerId)
  })
  return [...new Map(throttles.map((throttle) => [throttle.text, throttle])).values()]
}

function describeThrottle({ name, value, source }: ConfigEntry, brokerId: number): MoveObstacle {
  const isShared = source === 'DYNAMIC_DEFAULT_BROKER_CONFIG'
  const rate = value === null ? '' : ` to ${bytesText(Number(value))}/s`
  const entity = isShared ? ['--broker-defaults'] : ['--broker', String(brokerId)]
  return {
    kind: 'throttle',
    text: `${name} on ${isShared ? 'all brokers' : `broker ${brokerId}`} limits the moves${rate}`,
    remedy:
      source === 'STATIC_BROKER_CONFIG'
        ? null
        : ['configs', '--alter', ...entity, '--delete-config', name],
  }
}
