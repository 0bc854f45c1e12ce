/** Reads single records with all their bytes. */
import type { Cluster } from '../../client/cluster.ts'
import { type Answer, TopicReader } from '../../client/topic-reader.ts'
import type { RecordDecoder, RecordView } from '../../record-json/record-view.ts'
import { findExistingTopic, refuseMissingPartitions } from './existing-topic.ts'
import type { RecordFilter } from './filter.ts'
import type { Message } from './message-view.ts'
import { type Match, messageOf, recordOf, scan } from './scan.ts'
import type { Positions } from './types.ts'
import { nextOffset } from './windows.ts'

const bytesMax = 64 * 1024

type Place = {
  readonly topic: string
  readonly topicId?: string | undefined
  readonly partition: number
  readonly offset: bigint
}

/** The record at this offset. Null if it no longer exists. */
export async function readMessage(cluster: Cluster, place: Place): Promise<Message | null> {
  const match = await readMatch(cluster, place)
  return match && messageOf(place.topic, match)
}

export interface DecodedMessage {
  readonly message: Message
  /** With JSON in place of the parts that have a schema. */
  readonly decoded: RecordView
  /** Why a part that names a schema is not decoded. */
  readonly problem: string | null
  readonly isTransactional: boolean
}

export async function readDecoded(
  cluster: Cluster,
  place: Place,
  decoder: RecordDecoder,
): Promise<DecodedMessage | null> {
  const match = await readMatch(cluster, place)
  if (match === null) return null
  const record = recordOf(place.topic, match)
  decoder.refresh()
  const decoded = await decoder.decode(record)
  return {
    message: messageOf(place.topic, match),
    decoded,
    problem: decoder.problemOf(record),
    isTransactional: match.isTransactional,
  }
}

async function readMatch(
  cluster: Cluster,
  { topic, topicId, partition, offset }: Place,
): Promise<Match | null> {
  const found: Match[] = []
  await readRecords(
    cluster,
    topic,
    [{ partition, offset }],
    (matches) => {
      found.push(...matches)
      return true
    },
    topicId,
  )
  return found[0] ?? null
}

type Chosen = {
  readonly partition: number
  /** The offsets that are still to be read, in order. */
  left: bigint[]
}

/**
 * Passes the chosen records that exist to `onMatches`, for each partition in order. Several records
 * of one batch are fetched together. Ends early if `onMatches` returns false, and then returns the
 * records that were not read.
 */
export async function readRecords(
  cluster: Cluster,
  topic: string,
  places: Positions,
  onMatches: (matches: readonly Match[]) => Promise<boolean> | boolean,
  ofTopicId?: string,
): Promise<Positions> {
  if (places.length === 0) return []
  const { topicId } = await findExistingTopic(cluster, topic, ofTopicId)
  const reader = new TopicReader(cluster, topic, { topicId, isCommittedOnly: false })
  let chosen = byPartition(places)
  await refuseMissingPartitions(
    cluster,
    chosen.map(({ partition }) => ({ topic, partition })),
  )
  while (chosen.length > 0) {
    const wanted = chosen.map(({ partition, left }) => ({ partition, offset: left[0]!, bytesMax }))
    const answers = await reader.fetch(wanted)
    const matches: Match[] = []
    for (const each of chosen) {
      matches.push(...(await take(topic, each, answers.get(each.partition))))
    }
    const goesOn = matches.length === 0 || (await onMatches(matches))
    const isEmpty = (each: Chosen) => {
      const answer = answers.get(each.partition)
      return typeof answer === 'object' && answer.bytes.length === 0
    }
    // A huge batch leaves no room for other partitions in a response. Those come first in the next
    // request.
    const rest = chosen.filter(({ left }) => left.length > 0)
    if (!goesOn) {
      return rest.flatMap(({ partition, left }) => left.map((offset) => ({ partition, offset })))
    }
    chosen = [...rest.filter(isEmpty), ...rest.filter((each) => !isEmpty(each))]
  }
  return []
}

function byPartition(places: Positions): Chosen[] {
  const offsets = new Map<number, Set<bigint>>()
  for (const { partition, offset } of places) {
    offsets.set(partition, (offsets.get(partition) ?? new Set()).add(offset))
  }
  return [...offsets].map(([partition, some]) => ({
    partition,
    left: [...some].sort((one, other) => Number(one - other)),
  }))
}

async function take(topic: string, chosen: Chosen, answer: Answer | undefined): Promise<Match[]> {
  const { partition, left } = chosen
  if (answer === undefined) return []
  if (answer === 'moved') {
    // This record no longer exists. The next request shows whether the others do.
    chosen.left = left.slice(1)
    return []
  }
  if (answer.bytes.length === 0) {
    if (answer.isFirst) chosen.left = []
    return []
  }
  const wanted = new Set(left)
  const filter: RecordFilter = {
    mayMatch: () => true,
    matches: ({ cursor }) => wanted.has(cursor.offset()),
  }
  const matches: Match[] = []
  const onMatch = (match: Match) => {
    matches.push(match)
    return false
  }
  const to = nextOffset(answer.bytes)
  const range = { from: left[0]!, to, filter, onMatch }
  await scan({ ...answer, topic, partition, aborted: null }, range)
  chosen.left = left.filter((offset) => offset >= to)
  return matches
}
