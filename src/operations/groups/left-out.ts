/** The partitions that a reset of a group's committed offsets doesn't reach. */
import { exactText, joinWords } from '../../base/format.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'

const namesMax = 6

/** `orders-1 and orders-2 are left out, because billing has no commit there.` */
export function describeLeftOut(group: string, partitions: readonly TopicPartition[]): string {
  const more = partitions.length - namesMax
  const names = [
    ...partitions.slice(0, namesMax).map(keyOf),
    ...(more > 0 ? [`${exactText(more)} more`] : []),
  ]
  const verb = partitions.length === 1 ? 'is' : 'are'
  return `${joinWords(names)} ${verb} left out, because ${group} has no commit there.`
}
