import { exactText, listSome, plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import type { SearchOutage, SearchProgress, TopicChange, UnsearchedCounts } from './types.ts'

const partitionsMax = 5

function namePartitions(numbers: readonly number[]): string {
  return `partition${numbers.length === 1 ? '' : 's'} ${listSome(numbers.map(String), partitionsMax)}`
}

/** A sentence for each reason why a filter had no answer for some records. */
export function describeUnsearched({ undecoded, uncompared }: UnsearchedCounts): string[] {
  const begin = (count: number) =>
    `the search is incomplete, because ${plural(count, 'record')} couldn't be`
  return [
    undecoded && `${begin(undecoded.count)} decoded: ${undecoded.reason.replace(/\.$/, '')}`,
    uncompared && `${begin(uncompared.count)} compared`,
  ].filter((sentence) => sentence !== undefined)
}

/**
 * A sentence for each reason why a search could not read some records. Without them, a record might
 * seem lost.
 */
export function notSearched({
  outages = [],
  unreadable,
  deleted = 0,
  truncated = [],
  joinedByTime = [],
  ...counts
}: UnsearchedCounts &
  Pick<
    SearchProgress,
    'outages' | 'unreadable' | 'deleted' | 'truncated' | 'joinedByTime'
  >): string[] {
  const explain = ({ reason, brokers, message }: SearchOutage) =>
    reason === 'leaderless' ? `the replicas are on broker ${brokers.join(', ')}` : message
  const sentences = [...groupBy(outages, explain)].map(([text, alike]) => {
    const numbers = alike.map(({ partition }) => partition)
    const [has, was] = numbers.length === 1 ? ['has', 'was'] : ['have', 'were']
    const state = alike[0]!.reason === 'leaderless' ? `${has} no leader and ${was}` : was
    return `${namePartitions(numbers)} ${state} skipped; ${text}`
  })
  if (unreadable === 1) sentences.push('1 corrupt batch could not be read')
  else if (unreadable > 1) sentences.push(`${unreadable} corrupt batches could not be read`)
  if (deleted === 1) sentences.push('1 record was deleted before it could be read')
  else if (deleted > 1)
    sentences.push(`up to ${exactText(deleted)} records were deleted before they could be read`)
  if (truncated.length > 0)
    sentences.push(
      `the log was truncated in ${namePartitions(truncated.toSorted((a, b) => a - b))}, so records may be gone or missing`,
    )
  if (joinedByTime.length > 0)
    sentences.push(
      `${namePartitions(joinedByTime)} had no leader at first, so new records with earlier timestamps may be missing`,
    )
  return [...sentences, ...describeUnsearched(counts)]
}

export const topicChangeTexts: Readonly<Record<TopicChange, string>> = {
  deleted: 'the topic was deleted; waiting for it to be recreated',
  recreated: 'the topic was recreated',
  returned: 'the topic is back',
}
