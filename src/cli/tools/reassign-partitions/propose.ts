import { groupBy } from '../../../base/group-by.ts'
import { javaError } from '../../../compat/exceptions.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { operation } from './plan-file.ts'

export type Place = { readonly id: number; readonly rack: string | null }

/**
 * The racks of the brokers, or null for each of them if racks do not matter. Throws if only some
 * brokers have a rack.
 */
export function placesOf(
  brokers: readonly Place[],
  { isRackAware }: { isRackAware: boolean },
): Place[] {
  if (!isRackAware) return brokers.map(({ id }) => ({ id, rack: null }))
  const rackless = brokers.filter(({ rack }) => rack === null).length
  if (rackless > 0 && rackless < brokers.length) {
    throw javaError(
      operation,
      'Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack information.',
    )
  }
  return brokers.map(({ id, rack }) => ({ id, rack }))
}

/**
 * Chooses the replicas of each partition. The brokers take turns as preferred leader, beginning at
 * `start`. No rack gets a second replica of a partition before every rack has one.
 */
export function propose(
  brokers: readonly Place[],
  { partitions, replicas, start }: { partitions: number; replicas: number; start: number },
): number[][] {
  if (brokers.length === 0) {
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      'All brokers are currently fenced, or have all their log directories cordoned.',
    )
  }
  if (replicas > brokers.length) {
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      `The target replication factor of ${replicas} cannot be reached because only ${brokers.length} broker(s) are registered or some brokers have all their log directories cordoned.`,
    )
  }
  const turn = byRacksInTurn(brokers)
  return Array.from({ length: partitions }, (_, partition) => {
    const first = (start + partition) % turn.length
    return spread([...turn.slice(first), ...turn.slice(0, first)], replicas)
  })
}

/** Chooses the first broker, then each time the next one in a rack with the fewest replicas. */
function spread(brokers: readonly Place[], replicas: number): number[] {
  const left = [...brokers]
  const inRack = new Map(brokers.map(({ rack }) => [rack, 0]))
  return Array.from({ length: replicas }, () => {
    const fewest = Math.min(...left.map(({ rack }) => inRack.get(rack)!))
    const index = left.findIndex(({ rack }) => inRack.get(rack) === fewest)
    const [{ id, rack }] = left.splice(index, 1) as [Place]
    inRack.set(rack, fewest + 1)
    return id
  })
}

function byRacksInTurn(brokers: readonly Place[]): Place[] {
  const sorted = [...brokers].sort((a, b) => a.id - b.id)
  const columns = [...groupBy(sorted, ({ rack }) => rack).values()]
  const longest = Math.max(...columns.map(({ length }) => length))
  return Array.from({ length: longest }, (_, i) =>
    columns.flatMap((column) => column[i] ?? []),
  ).flat()
}
