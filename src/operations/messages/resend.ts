/** Copies records to a topic without changes, for example dead letters. */

import { listOffsets } from '../../client/admin/offsets.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { findExistingTopic, findShownTopics } from '../../inspect/messages/existing-topic.ts'
import { notSearched } from '../../inspect/messages/not-searched.ts'
import { readRecords } from '../../inspect/messages/records-at.ts'
import { type Match, messageOf } from '../../inspect/messages/scan.ts'
import { searchMatches } from '../../inspect/messages/search.ts'
import type {
  MessageQuery,
  Positions,
  ResendProgress,
  ResendRequest,
  ResendResult,
} from '../../inspect/messages/types.ts'
import { deadLetterHeaders } from '../../protocol/dead-letters.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { originalTopic } from './original-topic.ts'
import { ensureWritable } from './produce.ts'
import { RecordSender } from './sender.ts'

type ResendOptions = {
  readonly onProgress?: (progress: ResendProgress) => void
  readonly signal?: AbortSignal
}

/**
 * Stops at the first record that cannot be read or written. The result then has a request for the
 * rest, so that no record is written twice.
 */
export async function resendMessages(
  cluster: Cluster,
  request: ResendRequest,
  { onProgress, signal }: ResendOptions = {},
): Promise<ResendResult> {
  const { topic, topicId, records = [], to, keepsTime = false, isDryRun = false } = request
  await findShownTopics(cluster, request.targets)
  if (to !== undefined && 'topic' in to) await ensureWritable(cluster, to)
  const matching = request.matching && (await boundAtEnd(cluster, topic, request.matching))
  const sender = new RecordSender(cluster, {
    source: topic,
    topicOf: targetOf(request),
    isSingle: records.length === 1 && matching === undefined,
    keepsTime,
    isDryRun,
  })
  const chosen = new Map(records.map((place) => [idOf(place), place]))
  const chosenCount = chosen.size
  /** The next offset to search in each partition. */
  const reached = new Map<number, bigint>()
  const stop = new AbortController()
  const end = () => stop.abort()
  signal?.addEventListener('abort', end)
  const send = async (matches: readonly Match[]): Promise<boolean> => {
    await sender.send(matches)
    onProgress?.(sender.progress)
    if (sender.error !== null || signal?.aborted === true) end()
    return !stop.signal.aborted
  }
  let missing = 0
  let isSearched = matching === undefined
  let readError: KafkaError | null = null
  const problems: string[] = []
  try {
    const unread = await readRecords(
      cluster,
      topic,
      records,
      (matches) => {
        for (const match of matches) chosen.delete(idOf(match))
        return send(matches)
      },
      topicId,
    )
    missing = chosen.size - unread.length
    chosen.clear()
    for (const place of unread) chosen.set(idOf(place), place)
    if (matching !== undefined && !stop.signal.aborted) {
      const query: MessageQuery = { ...matching, topic, topicId, from: matching.from ?? 'oldest' }
      const { newer, why, progress } = await searchMatches(cluster, query, {
        signal: stop.signal,
        allowsGaps: true,
        onMatches: async (matches) => {
          for (const { partition, offset } of matches) reached.set(partition, offset + 1n)
          await send(matches)
        },
      })
      for (const { partition, offset } of newer) reached.set(partition, offset)
      problems.push(...notSearched(progress))
      isSearched = why === 'end' && progress.withoutLeader.length === 0
    }
  } catch (error) {
    // If records were sent, return a result instead of throwing, because only the result says
    // which.
    const hasSent = chosen.size < chosenCount || reached.size > 0
    if (!(error instanceof KafkaError) || !hasSent) throw error
    readError = error
  } finally {
    signal?.removeEventListener('abort', end)
    await sender.close()
  }
  const left = [...sender.failed, ...chosen.values()]
  const rest = isSearched ? undefined : restOf(cluster, topic, matching!, reached)
  return {
    ...sender.progress,
    problems: [...sender.problems, ...problems],
    ...(sender.placement !== null && { placement: sender.placement }),
    missing,
    error: (sender.error ?? readError)?.message ?? null,
    uncertain: sender.uncertain,
    left: left.length === 0 && rest === undefined ? null : leftOf(request, left, rest),
  }
}

type Matching = NonNullable<ResendRequest['matching']>

/** The same search without the records before `reached`. */
function restOf(
  cluster: Cluster,
  topic: string,
  matching: Matching,
  reached: ReadonlyMap<number, bigint>,
): Matching {
  const partitions = cluster.cache.topics.get(topic)?.partitions ?? []
  const begun =
    matching.from?.newer ?? partitions.map(({ partition }) => ({ partition, offset: 0n }))
  const newer = begun.map(({ partition, offset }) => ({
    partition,
    offset: reached.get(partition) ?? offset,
  }))
  return { ...matching, from: { newer } }
}

function leftOf(
  { records: _, matching: __, ...request }: ResendRequest,
  records: Positions,
  matching: ResendRequest['matching'],
): ResendRequest {
  return { ...request, records, ...(matching === undefined ? {} : { matching }) }
}

/**
 * Limits the search to the current end. Otherwise it would also find the records that it has just
 * sent to the same topic, and never end.
 */
async function boundAtEnd(cluster: Cluster, topic: string, matching: Matching): Promise<Matching> {
  if (matching.before !== undefined) return matching
  const { partitions } = await findExistingTopic(cluster, topic)
  const led = partitions.filter(({ leaderId }) => leaderId >= 0)
  const wanted = led.map(({ partition }) => ({ topic, partition, spec: 'latest' as const }))
  const found = await listOffsets(cluster, wanted)
  const before = [...found].map(([{ partition }, result]) => {
    return { partition, offset: orThrow(result).offset }
  })
  return { ...matching, before }
}

const idOf = ({ partition, offset }: Positions[number]): string => `${partition}:${offset}`

function targetOf({ topic, to }: ResendRequest): (match: Match) => string | null {
  if (to !== undefined && 'topic' in to) return () => to.topic
  const names = to === undefined ? undefined : [to.header]
  return (match) => {
    const { key, value, headers } = messageOf(topic, match)
    // By default, a share group's dead letter only points to its record. Sending it back would
    // write an empty record.
    const isPointer =
      key === null && value === null && originalTopic(headers, [deadLetterHeaders.topic]) !== null
    return isPointer ? null : originalTopic(headers, names)
  }
}
