import { groupBy } from '../../base/group-by.ts'
import type { SearchOutage, SearchProgress } from './types.ts'

const partitionsMax = 5

/**
 * A sentence for each reason why a search could not read some records. Without them, a record might
 * seem lost.
 */
export function notSearched({
  outages = [],
  unreadable,
}: Pick<SearchProgress, 'outages' | 'unreadable'>): string[] {
  const explain = ({ reason, brokers, message }: SearchOutage) =>
    reason === 'leaderless'
      ? `no leader, and the replicas are on broker ${brokers.join(', ')}`
      : message
  const sentences = [...groupBy(outages, explain)].map(([reason, alike]) => {
    const numbers = alike.map(({ partition }) => partition)
    if (numbers.length === 1) return `partition ${numbers[0]} was skipped: ${reason}`
    const more = numbers.length > partitionsMax ? ` and ${numbers.length - partitionsMax} more` : ''
    return `partitions ${numbers.slice(0, partitionsMax).join(', ')}${more} were skipped: ${reason}`
  })
  if (unreadable === 1) sentences.push('1 corrupt batch could not be read')
  else if (unreadable > 1) sentences.push(`${unreadable} corrupt batches could not be read`)
  return sentences
}
