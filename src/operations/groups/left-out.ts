/** The partitions that a reset of a group's committed offsets doesn't reach. */
import { joinSome } from '../../base/format.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'

const namesMax = 6

/** `orders-1 and orders-2 are left out, because billing has no commit there.` */
export function describeLeftOut(group: string, partitions: readonly TopicPartition[]): string {
  const names = joinSome(partitions.map(keyOf), namesMax)
  const verb = partitions.length === 1 ? 'is' : 'are'
  return `${names} ${verb} left out, because ${group} has no commit there.`
}
