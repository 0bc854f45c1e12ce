/**
 * Kafka's internal topics have at most as many replicas as there were brokers when they were
 * created. After the cluster has grown they can have more. Adding replicas copies data, so this
 * only writes a plan for `reassign-partitions`, and the user decides.
 */
import { join } from 'node:path'
import { shellWord } from '../base/shell-word.ts'
import type { Context } from '../cli/run/context.ts'
import type { TopicDescription } from '../client/admin/describe-topics.ts'

const topicsOfCoordinators = ['__consumer_offsets', '__transaction_state', '__share_group_state']
/** The replication factor that `jackdaw start --brokers 3` gives these topics. */
const copiesMax = 3
const planFile = 'more-copies.json'

/** The new replicas of a partition. */
export interface Move {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
}

/**
 * The replication factor of these topics depends on the number of brokers, so it may shrink when a
 * broker is removed.
 */
export const mayLoseCopy = (topic: string): boolean => topicsOfCoordinators.includes(topic)

/**
 * Adds replicas to the partitions of internal topics that can have more. The brokers with the
 * fewest replicas come first.
 */
export function moreCopies(
  topics: readonly TopicDescription[],
  brokers: readonly number[],
): Move[] {
  const copies = Math.min(copiesMax, brokers.length)
  const load = new Map(brokers.map((each) => [each, 0]))
  const take = (id: number) => load.set(id, (load.get(id) ?? 0) + 1)
  for (const { partitions } of topics) for (const { replicas } of partitions) replicas.forEach(take)
  return topics
    .filter(({ name }) => mayLoseCopy(name))
    .flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partition, replicas }) => {
        if (replicas.length >= copies) return []
        const free = brokers.filter((each) => !replicas.includes(each))
        free.sort((a, b) => load.get(a)! - load.get(b)! || a - b)
        const added = free.slice(0, copies - replicas.length)
        added.forEach(take)
        return [{ topic: name, partition, replicas: [...replicas, ...added] }]
      }),
    )
}

/** Writes the plan and returns a hint for the user. Empty if there is nothing to do. */
export function planCopies({ host, home, machine }: Context, moves: readonly Move[]): string {
  if (moves.length === 0) return ''
  const path = join(home.root, planFile)
  host.disk.replaceFile(path, Buffer.from(`${JSON.stringify({ version: 1, partitions: moves })}\n`))
  const names = [...new Set(moves.map(({ topic }) => topic))].join(' and ')
  const copies = Math.max(...moves.map(({ replicas }) => replicas.length))
  const command = machine.commands.of('reassign-partitions')
  return `${names} can have ${copies} copies now: ${command} --execute --reassignment-json-file ${shellWord(path)}\n`
}
