import type { SearchProgress } from './types.ts'

const partitionsMax = 5

/**
 * A sentence for each reason why a search could not read some records. Without them, a record might
 * seem lost.
 */
export function notSearched({
  withoutLeader,
  unreadable,
}: Pick<SearchProgress, 'withoutLeader' | 'unreadable'>): string[] {
  const sentences: string[] = []
  const count = withoutLeader.length
  if (count === 1) sentences.push(`partition ${withoutLeader[0]} has no leader and was skipped`)
  else if (count > 1) {
    const more = count > partitionsMax ? ` and ${count - partitionsMax} more` : ''
    const names = withoutLeader.slice(0, partitionsMax).join(', ')
    sentences.push(`partitions ${names}${more} have no leader and were skipped`)
  }
  if (unreadable === 1) sentences.push('1 corrupt batch could not be read')
  else if (unreadable > 1) sentences.push(`${unreadable} corrupt batches could not be read`)
  return sentences
}
