/** For a live view, whose search goes on in the next topic of the same name. */
import type { Cluster } from '../../client/cluster.ts'
import { TopicDeleted } from '../../client/deleted-topic.ts'
import { pause } from '../../host/clock.ts'
import { isFollowing } from './coverage.ts'
import { type SearchEvents, searchMessages } from './search.ts'
import type { MessageQuery, SearchResult, TopicChange } from './types.ts'
import { untilAborted } from './until-aborted.ts'

const lookEveryMs = 500

type Events = SearchEvents & { readonly onTopicChange: (change: TopicChange) => void }

/** Like `searchMessages`, but a search that follows takes a recreated topic from its start. */
export async function followName(
  cluster: Cluster,
  first: MessageQuery,
  { onTopicChange, ...events }: Events,
): Promise<SearchResult> {
  let followedId = first.topicId
  const onProgress: SearchEvents['onProgress'] = (progress) => {
    followedId = progress.topicId
    events.onProgress?.(progress)
  }
  for (let query = first; ; ) {
    try {
      return await searchMessages(cluster, query, { ...events, onProgress })
    } catch (error) {
      if (!(error instanceof TopicDeleted) || !isFollowing(query)) throw error
      onTopicChange('deleted')
      const topicId = await awaitTopic(cluster, query.topic, events.signal)
      if (topicId === null) throw error
      onTopicChange(topicId === followedId ? 'returned' : 'recreated')
      query = { ...query, topicId, from: { newer: [] }, follows: true, offline: undefined }
    }
  }
}

/** Returns the topic's ID, or null after the signal. */
async function awaitTopic(
  cluster: Cluster,
  topic: string,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  while (signal?.aborted !== true) {
    await cluster.metadata([topic])
    const topicId = cluster.cache.idOf(topic)
    if (topicId !== null) return topicId
    await untilAborted(pause(cluster.settings.host.clock, lookEveryMs), signal)
  }
  return null
}
