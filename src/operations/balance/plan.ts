/**
 * Plans an even spread of replicas and preferred leaders. Every step makes the spread more even,
 * and planning ends when no such step is left, so a second plan is always empty.
 */
import type { Move } from '../replicas.ts'

export interface RackedBroker {
  readonly id: number
  /** As in Kafka's placement, the brokers without a rack count as one rack. */
  readonly rack: string | null
}

export interface AssignedTopic {
  readonly name: string
  readonly partitions: readonly Pick<Move, 'partition' | 'replicas'>[]
}

/** A partition's brokers, which the planner changes in place. The first is the preferred leader. */
type Replicas = number[]

/** What a broker does for a partition, and can hand over to another: storing it, or leading it. */
interface Role {
  listHolders(replicas: Replicas): readonly number[]
  canHandOver(replicas: Replicas, from: number, to: number): boolean
  handOver(replicas: Replicas, from: number, to: number): void
}

/** For how many partitions each broker has a role. */
type Counts = Map<number, number>

interface Partition {
  readonly replicas: Replicas
  readonly topicCounts: Counts
}

/**
 * The moves after which the brokers differ by at most one replica, in each topic and over all of
 * them, unless that would put a partition into fewer racks or on a cordoned broker. Some moves
 * only reorder replicas.
 */
export function planBalance(
  topics: readonly AssignedTopic[],
  brokers: readonly RackedBroker[],
  cordoned: readonly number[] = [],
): Move[] {
  const planned = topics.map(({ partitions }) => partitions.map(({ replicas }) => [...replicas]))
  const ids = brokers.map(({ id }) => id).sort((a, b) => a - b)
  spreadRole(createReplicaRole(brokers, cordoned), planned, ids)
  spreadRole(leaderRole, planned, ids)
  return topics.flatMap(({ name, partitions }, topicIndex) =>
    partitions.flatMap(({ partition, replicas: current }, index) => {
      const replicas = planned[topicIndex]![index]!
      return replicas.join() === current.join() ? [] : [{ topic: name, partition, replicas }]
    }),
  )
}

function createReplicaRole(brokers: readonly RackedBroker[], cordoned: readonly number[]): Role {
  const racks = new Map(brokers.map(({ id, rack }) => [id, rack]))
  const countRacks = (replicas: Replicas) => new Set(replicas.map((id) => racks.get(id))).size
  return {
    listHolders: (replicas) => replicas,
    canHandOver: (replicas, from, to) =>
      replicas.includes(from) &&
      !replicas.includes(to) &&
      !cordoned.includes(to) &&
      countRacks(replicas.with(replicas.indexOf(from), to)) >= countRacks(replicas),
    handOver(replicas, from, to) {
      replicas[replicas.indexOf(from)] = to
    },
  }
}

const leaderRole: Role = {
  listHolders: (replicas) => replicas.slice(0, 1),
  canHandOver: (replicas, from, to) => replicas[0] === from && replicas.includes(to),
  handOver(replicas, from, to) {
    replicas[replicas.indexOf(to)] = from
    replicas[0] = to
  },
}

function spreadRole(role: Role, topics: readonly Replicas[][], brokers: readonly number[]): void {
  const count = (partitions: readonly Replicas[]): Counts => {
    const counts = new Map(brokers.map((id) => [id, 0]))
    for (const id of partitions.flatMap(role.listHolders)) add(counts, id, 1)
    return counts
  }
  const totals = count(topics.flat())
  const scopes = topics.map((partitions) => {
    const counts = count(partitions)
    return { counts, partitions: partitions.map((replicas) => ({ replicas, topicCounts: counts })) }
  })
  scopes.push({ counts: totals, partitions: scopes.flatMap(({ partitions }) => partitions) })
  // A hand-over can enable another one in a scope that was already levelled.
  let handOvers: number
  do {
    handOvers = 0
    for (const scope of scopes) handOvers += levelCounts(role, scope, totals)
  } while (handOvers > 0)
}

/**
 * Hands the role over from busy brokers to idle ones, within one topic or over all of them.
 * Returns the number of hand-overs.
 */
function levelCounts(
  role: Role,
  { counts, partitions }: { readonly counts: Counts; readonly partitions: readonly Partition[] },
  totals: Counts,
): number {
  if (Math.max(...counts.values()) - Math.min(...counts.values()) < 2) return 0
  const brokers = [...counts.keys()]
  // Each pair of brokers goes through the partitions once, which keeps the time linear.
  const pairs = brokers.flatMap((from) => brokers.map((to) => ({ from, to, next: 0 })))
  const measureGap = (within: Counts, { from, to }: { from: number; to: number }) =>
    within.get(from)! - within.get(to)!
  let handOvers = 0
  for (;;) {
    const [pair] = pairs
      .filter((pair) => pair.next < partitions.length && measureGap(counts, pair) >= 2)
      .sort(
        (a, b) =>
          measureGap(counts, b) - measureGap(counts, a) ||
          measureGap(totals, b) - measureGap(totals, a),
      )
    if (pair === undefined) return handOvers
    const { from, to } = pair
    while (pair.next < partitions.length) {
      const { replicas, topicCounts } = partitions[pair.next++]!
      // Levelling the totals must not make a topic less even.
      if (measureGap(topicCounts, pair) < 1 || !role.canHandOver(replicas, from, to)) continue
      role.handOver(replicas, from, to)
      for (const changed of [topicCounts, totals]) {
        add(changed, from, -1)
        add(changed, to, 1)
      }
      handOvers++
      break
    }
  }
}

/** Ignores a broker that isn't registered, which can neither give nor take. */
function add(counts: Counts, id: number, amount: number): void {
  const count = counts.get(id)
  if (count !== undefined) counts.set(id, count + amount)
}
