/** The entry to the search: for the bytes of records, or for a console's views of them. */
import type { Cluster } from '../../client/cluster.ts'
import { AbortedRecords, markOutcome } from './aborted.ts'
import { isFollowing } from './coverage.ts'
import { type MatchEvents, searchMatches } from './matches.ts'
import { decodedView } from './message-view.ts'
import { searchEverywhere } from './passes.ts'
import { type Match, messageOf, recordOf } from './scan.ts'
import type { MessageQuery, MessageView, SearchResult } from './types.ts'

export { type MatchEvents, searchEverywhere, searchMatches }

export type SearchEvents = Omit<MatchEvents, 'onMatches' | 'allowsGaps'> & {
  /** As `MatchEvents.onMatches`. */
  readonly onFound: (messages: readonly MessageView[], more: { readonly skipped: number }) => void
}

/** Throws a ConditionError for an invalid filter, and a KafkaError if the topic does not exist. */
export function searchMessages(
  cluster: Cluster,
  query: MessageQuery,
  { onFound, ...events }: SearchEvents,
): Promise<SearchResult> {
  const { topic, partBytesMax } = query
  const { decoder } = events
  decoder?.refresh()
  const aborted = new AbortedRecords(cluster)
  async function onMatches(matches: readonly Match[], skipped: number, topicId: string) {
    const messages: MessageView[] = []
    for (const match of matches) {
      const message = messageOf(topic, match)
      const record = recordOf(topic, match)
      const asked = decoder?.decode(record) ?? record
      const decoded = asked instanceof Promise ? await asked : asked
      const view = { ...decodedView(message, decoded, partBytesMax), topicId }
      const outcome = match.isTransactional
        ? await aborted.findOutcome(view, match.offset)
        : 'committed'
      messages.push(markOutcome(view, outcome))
    }
    onFound(messages, { skipped })
  }
  if (isFollowing(query)) {
    return searchMatches(cluster, query, { ...events, allowsGaps: true, onMatches })
  }
  return searchEverywhere(cluster, query, {
    ...events,
    async onMatches(matches, topicId) {
      await onMatches(matches, 0, topicId)
      return matches.length
    },
  })
}
