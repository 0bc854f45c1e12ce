import { groupBy } from '../../base/group-by.ts'
import type { SearchOutage, SearchProgress, TopicChange } from './types.ts'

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
    reason === 'leaderless' ? `the replicas are on broker ${brokers.join(', ')}` : message
  const sentences = [...groupBy(outages, explain)].map(([text, alike]) => {
    const numbers = alike.map(({ partition }) => partition)
    const more = numbers.length > partitionsMax ? ` and ${numbers.length - partitionsMax} more` : ''
    const [noun, has, was] =
      numbers.length === 1 ? ['partition', 'has', 'was'] : ['partitions', 'have', 'were']
    const state = alike[0]!.reason === 'leaderless' ? `${has} no leader and ${was}` : was
    return `${noun} ${numbers.slice(0, partitionsMax).join(', ')}${more} ${state} skipped; ${text}`
  })
  if (unreadable === 1) sentences.push('1 corrupt batch could not be read')
  else if (unreadable > 1) sentences.push(`${unreadable} corrupt batches could not be read`)
  return sentences
}

export const topicChangeTexts: Readonly<Record<TopicChange, string>> = {
  deleted: 'the topic was deleted; waiting for it to be recreated',
  recreated: 'the topic was recreated',
  returned: 'the topic is back',
}
