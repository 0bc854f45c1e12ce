/** Plans reassignments that put replicas on the least loaded brokers. */
import { nameBrokers, plural } from '../base/format.ts'
import type { TopicPartition } from '../client/topic-partition.ts'
import { ClusterError } from '../cluster/brokers.ts'
import { describeBrokerStates } from '../inspect/judgment.ts'
import { isOwnTopic } from '../protocol/names.ts'
import { explainAbsences, quoteRemedies } from './absences.ts'
import type { PlacedPartition, PlacedTopic, Placements } from './placements.ts'

/** The new replicas of a partition. */
export type Move = TopicPartition & { readonly replicas: readonly number[] }

export interface MovePlan {
  readonly moves: readonly Move[]
  /** The running reassignments that already do what the plan wants, and that it waits for. */
  readonly continued: readonly TopicPartition[]
}

/** Counts the replicas of each running broker, including those that it has handed out. */
class BrokerLoad {
  readonly #counts: Map<number, number>
  readonly #cordoned: readonly number[]

  constructor({ brokers, cordoned }: Placements, topics: readonly PlacedTopic[], leaving?: number) {
    this.#counts = new Map(brokers.flatMap(({ id }) => (id === leaving ? [] : [[id, 0]])))
    this.#cordoned = cordoned
    for (const { partitions } of topics) for (const { replicas } of partitions) this.#add(replicas)
  }

  /**
   * Up to `count` further brokers for the partition. Those that a running move would take it from
   * come first, because they have its records. Then come the least loaded.
   */
  choose(count: number, { replicas, move }: PlacedPartition): number[] {
    const hasCopy = (id: number) => move?.removing.includes(id) === true
    const chosen = [...this.#counts]
      .filter(([id]) => !replicas.includes(id) && (hasCopy(id) || !this.#cordoned.includes(id)))
      .sort(
        ([id, load], [otherId, otherLoad]) =>
          Number(hasCopy(otherId)) - Number(hasCopy(id)) || load - otherLoad || id - otherId,
      )
      .slice(0, Math.max(0, count))
      .map(([id]) => id)
    this.#add(chosen)
    return chosen
  }

  #add(replicas: readonly number[]): void {
    for (const id of replicas) {
      const count = this.#counts.get(id)
      if (count !== undefined) this.#counts.set(id, count + 1)
    }
  }
}

/** The brokers for which a running move waits in vain, because they don't run. */
const listStalled = ({ move, isr }: PlacedPartition, { brokers }: Placements): number[] =>
  (move?.adding ?? []).filter(
    (id) => !isr.includes(id) && !brokers.some((broker) => broker.id === id),
  )

/** Such as `, because broker 4 is cordoned`. Empty if none is. */
export function explainCordons({ cordoned }: Pick<Placements, 'cordoned'>): string {
  if (cordoned.length === 0) return ''
  const verb = cordoned.length === 1 ? 'is' : 'are'
  return `, because ${nameBrokers(cordoned)} ${verb} cordoned (cordoned.log.dirs)`
}

/**
 * Why no further broker can take a replica of a partition, with the remedy for the absent ones.
 * Neither a broker that `has` one already nor the `leaving` one would help.
 */
function explainShortage(
  { cordoned, absences = [] }: Placements,
  has: readonly number[],
  leaving?: number,
): string {
  const cordons = explainCordons({ cordoned: cordoned.filter((id) => id !== leaving) })
  const useful = absences.filter(({ id }) => id !== leaving && !has.includes(id))
  if (useful.length === 0) return cordons
  return `${cordons === '' ? ', because' : `${cordons} and`} ${explainAbsences(useful)}`
}

/**
 * Changes the replication factors of topics, balancing each by itself. Out-of-sync replicas are
 * removed first, then the last ones in the list.
 */
export function planReplicationFactors(
  placements: Placements,
  counts: ReadonlyMap<string, number>,
): MovePlan {
  const moves: Move[] = []
  const continued: TopicPartition[] = []
  for (const topic of placements.topics) {
    const count = counts.get(topic.name)!
    const load = new BrokerLoad(placements, [topic])
    for (const placed of topic.partitions) {
      const { partition, replicas, isr, elr, move } = placed
      const at = { topic: topic.name, partition }
      if (replicas.length === count && !isResizing(placed)) continue
      const stalled = listStalled(placed, placements)
      if (replicas.length === count && stalled.length === 0) {
        continued.push(at)
        continue
      }
      const rank = (id: number) => (isr.includes(id) ? 0 : elr?.includes(id) ? 1 : 2)
      const isCopying = (id: number) => move?.adding.includes(id) === true && !isr.includes(id)
      const best = replicas
        .filter((id) => !stalled.includes(id))
        .sort((a, b) => rank(a) - rank(b) || Number(isCopying(a)) - Number(isCopying(b)))
        .slice(0, count)
      const kept = replicas.filter((id) => best.includes(id))
      const target = [...kept, ...load.choose(count - kept.length, placed)]
      if (target.length < count) {
        throw new ClusterError(
          `${topic.name}-${partition} can only have ${plural(target.length, 'replica')}, not ` +
            `${count}${explainShortage(placements, target)}`,
        )
      }
      moves.push({ ...at, replicas: target })
    }
  }
  return { moves, continued }
}

/** Whether a running move changes the partition's replication factor. */
const isResizing = ({ move }: PlacedPartition): boolean =>
  move !== undefined && move.adding.length !== move.removing.length

/**
 * Raises these topics to their counts as far as possible, and only removes the replicas of brokers
 * that are gone. If too few brokers run, it takes `stopped` ones, whose moves finish when they return.
 */
export function planMoreReplicas(
  placements: Placements,
  counts: ReadonlyMap<string, number>,
  stopped: readonly number[] = [],
): Move[] {
  const load = new BrokerLoad(placements, placements.topics)
  const registered = [...placements.brokers.map(({ id }) => id), ...stopped]
  return placements.topics.flatMap(({ name, partitions }) =>
    partitions.flatMap((placed) => {
      const count = counts.get(name)
      const kept = placed.replicas.filter((id) => registered.includes(id))
      if (count === undefined || kept.length === 0) return []
      const running = load.choose(count - kept.length, placed)
      const target = [...new Set([...kept, ...running, ...stopped])].slice(
        0,
        Math.max(count, kept.length),
      )
      return `${target}` === `${placed.replicas}`
        ? []
        : [{ topic: name, partition: placed.partition, replicas: target }]
    }),
  )
}

/**
 * Replaces broker `id` in each of its partitions, and any stopped broker that a running move of
 * theirs waits for. Only Jackdaw's own topics may end up with fewer replicas.
 */
export function planBrokerRemoval(placements: Placements, id: number): MovePlan {
  const load = new BrokerLoad(placements, placements.topics, id)
  const moves: Move[] = []
  const continued: TopicPartition[] = []
  for (const { name, partitions } of placements.topics) {
    for (const placed of partitions) {
      const { partition, leader, replicas, move } = placed
      if (!replicas.includes(id) && move?.removing.includes(id) !== true) continue
      if (leader === null) {
        const problem = `${name}-${partition} has no leader, so its records cannot be moved off broker ${id}`
        const holders = [...replicas, ...(move?.removing ?? [])]
        const absent = (placements.absences ?? []).filter((broker) => holders.includes(broker.id))
        throw new ClusterError(
          absent.length === 0
            ? `${problem}\nStart the broker first, or delete the topic.`
            : `${problem}: ${describeBrokerStates(absent)}\nRun ${quoteRemedies(absent)} first, or delete the topic.`,
        )
      }
      const leaving = [id, ...listStalled(placed, placements)]
      const count = replicas.filter((replica) => leaving.includes(replica)).length
      if (count === 0) {
        continued.push({ topic: name, partition })
        continue
      }
      const replacements = load.choose(count, placed)
      const target = replicas.flatMap((replica) =>
        leaving.includes(replica) ? replacements.splice(0, 1) : replica,
      )
      const mayShrink = isOwnTopic(name) && target.length > 0
      if (target.length < replicas.length && !mayShrink) {
        const cause = explainShortage(placements, target, id)
        const subject =
          cause === '' && move === undefined ? 'has a replica on every broker' : "can't move"
        throw new ClusterError(
          `${name}-${partition} ${subject}: without broker ${id}, there are too few ` +
            `brokers for ${replicas.length} replicas${cause}`,
        )
      }
      moves.push({ topic: name, partition, replicas: target })
    }
  }
  return { moves, continued }
}
