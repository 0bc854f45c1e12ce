import { joinSome } from '../base/format.ts'
import { nearest } from '../base/nearest.ts'
import { describeTopics, type TopicDescription } from '../client/admin/describe-topics.ts'
import { listTopics, noSuchTopic } from '../client/admin/topics.ts'
import { Cluster } from '../client/cluster.ts'
import type { RecordRun } from '../client/consumer/record-run.ts'
import { Consumer } from '../client/consumer.ts'
import { TopicDeleted } from '../client/deleted-topic.ts'
import { orThrow } from '../client/result.ts'
import type { ClientOptions } from '../client/settings.ts'
import { keyOf, type TopicPartition } from '../client/topic-partition.ts'
import { type Clock, pause } from '../host/clock.ts'
import { recordHeaders, recordKey, recordValue } from '../protocol/batch/reader.ts'
import { KafkaError } from '../protocol/errors.ts'
import { mayHaveSchema, type RecordDecoder, type RecordView } from '../record-json/record-view.ts'
import type { KafkaRecord, ReadOptions } from './types.ts'
import { warnOnce } from './warnings.ts'

/** Called for the first record that may have a schema. Null: there is no registry. */
export type NewDecoder = () => Promise<RecordDecoder | null>

/** A decoder remembers that an ID is unknown, so each read gets its own. */
export const createDecoderFactory =
  (registryUrl: string | null, clock: Clock, getOwnerToken?: () => string | null): NewDecoder =>
  async () => {
    if (registryUrl === null) return null
    const { createDecoder } = await import('../registry/client/record-schemas.ts')
    return createDecoder(registryUrl, clock, getOwnerToken)
  }

/** `end` is exclusive. */
export interface OffsetRange {
  readonly start: bigint
  readonly end: bigint
}

export interface ReadRecord extends KafkaRecord {
  /** All headers in their stored order. An object drops repeated names and moves numeric ones. */
  readonly headerList: readonly (readonly [string, Buffer | null])[]
}

interface ReadSettings {
  readonly newDecoder?: NewDecoder
  /** The offsets to leave out, in ascending order. */
  readonly findHidden?: (topic: TopicDescription, partition: number) => readonly OffsetRange[]
}

/** With a count, fetches wait for new records. Otherwise the broker answers at once. */
const waiting = { pollMs: 1000, fetchMaxWaitMs: 500 }
const hurrying = { pollMs: 5, fetchMaxWaitMs: 0 }
const topicPollMs = 20
/** A shorter timeout only limits the wait for new records, not the reading of the stored ones. */
const storedTimeoutMs = 10_000

/**
 * Without a count, reads each partition up to the end offset that its first fetch returns. With
 * one, goes on in a recreated topic, whose records come last. With `newDecoder`,
 * keys and values with a schema are JSON.
 */
export async function readTopic(
  options: ClientOptions,
  topic: string,
  { count, timeoutMs = 10_000, committedOnly = false }: ReadOptions,
  { newDecoder, findHidden = () => [] }: ReadSettings = {},
): Promise<ReadRecord[]> {
  const cluster = new Cluster(options)
  const isolationLevel = committedOnly ? 'read_committed' : 'read_uncommitted'
  const { pollMs, fetchMaxWaitMs } = count === undefined ? hurrying : waiting
  const consumer = new Consumer(cluster, {
    autoOffsetReset: 'earliest',
    isolationLevel,
    fetchMaxWaitMs: Math.max(0, Math.min(fetchMaxWaitMs, Math.floor(timeoutMs))),
    // After a rollback, a reader that still waits must not create its topic again.
    allowAutoCreateTopics: false,
    onDeletion: count === undefined ? 'stay' : 'drain',
  })
  const { clock } = cluster.settings.host
  const deadline = clock.monotonic() + timeoutMs
  const storedDeadline = clock.monotonic() + storedTimeoutMs
  const records: ReadRecord[] = []
  const byTopicId = new Map<string | null, ReadRecord[]>()
  let decoder: RecordDecoder | null = null
  let failure = null as string | null
  const onFailure = (error: string) => {
    failure ??= error
  }
  try {
    const described = await findTopic(cluster, topic, count ? deadline : null)
    if (described === null) return []
    const all = described.partitions.map(({ partition }) => ({ topic, partition }))
    consumer.bind(topic, described.topicId)
    consumer.assign(all)
    for (const at of all) {
      const [first] = findHidden(described, at.partition)
      if (first?.start === 0n) consumer.seek(at, first.end)
    }
    if (count !== undefined) consumer.follow({ topics: [topic] })
    const isRead = (at: TopicPartition) => {
      const position = consumer.position(at)
      const end = consumer.endOffset(at)
      return position !== null && end !== null && position >= end
    }
    const isEnough = () => (count === undefined ? all.every(isRead) : records.length >= count)
    let unread = all
    while (!isEnough()) {
      const isGone = consumer.isDeleted(topic) || consumer.isRecreated(topic)
      unread = isGone && count !== undefined ? [] : unread.filter((at) => !isRead(at))
      const now = clock.monotonic()
      if (now >= deadline && (unread.length === 0 || now >= storedDeadline)) {
        throw tooFew(isGone ? `${topic} (deleted during the read)` : topic, records, {
          count,
          timeoutMs,
        })
      }
      const run = await consumer.poll(Math.max(hurrying.pollMs, Math.min(deadline - now, pollMs)))
      if (run === null && isGone && count === undefined)
        throw explainDeletion(
          consumer,
          all.filter((at) => !isRead(at)),
        )
      if (run === null) continue
      const hidden = consumer.isRecreated(topic) ? [] : findHidden(described, run.partition)
      const ofTopic = byTopicId.get(run.topicId) ?? []
      byTopicId.set(run.topicId, ofTopic)
      while (run.next()) {
        if (hidden.some(({ start, end }) => run.offset() >= start && run.offset() < end)) continue
        const isSimple = newDecoder === undefined || !mayHaveSchema(run.cursor)
        decoder ??= isSimple ? null : await newDecoder()
        records.push(await recordOf(run, isSimple ? null : decoder, onFailure))
        ofTopic.push(records.at(-1)!)
      }
    }
  } finally {
    // Not an error, because a binary value may merely look as if it had a schema.
    if (failure) warnOnce([describeRegistryFailure(topic, failure)])
    await consumer.close()
    cluster.close()
  }
  return [...byTopicId.values()].flatMap((ofTopic) =>
    ofTopic.sort((a, b) => a.partition - b.partition || a.offset - b.offset),
  )
}

const describeRegistryFailure = (topic: string, failure: string): string =>
  `records of ${topic} weren't decoded, because the schema registry failed: ${failure}\n` +
  'If the test uses an HTTP mock, such as nock or msw, let requests to the registry through.'

function explainDeletion(consumer: Consumer, unread: readonly TopicPartition[]): TopicDeleted {
  const { topic } = unread[0]!
  const rest = unread.map((at) => `${keyOf(at)} from offset ${consumer.position(at) ?? 0}`)
  return new TopicDeleted(
    topic,
    `${topic} was deleted during the read; not read: ${joinSome(rest)}`,
  )
}

/**
 * Waits for a missing topic until the deadline, because the tested program may create it. Without a
 * deadline, a missing topic is null, unless its name looks like a typo.
 */
async function findTopic(cluster: Cluster, topic: string, deadline: number | null) {
  const { clock } = cluster.settings.host
  for (;;) {
    const described = (await describeTopics(cluster, [topic])).get(topic)!
    const isMissing = !described.ok && described.error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
    if (!isMissing) return orThrow(described)
    if (deadline === null) {
      const names = (await listTopics(cluster)).map(({ name }) => name)
      if (nearest(topic, names) === null) return null
    }
    if (deadline === null || clock.monotonic() > deadline) {
      throw new KafkaError(described.error.error, await noSuchTopic(cluster, topic))
    }
    await pause(clock, topicPollMs)
  }
}

export async function recordOf(
  run: RecordRun,
  decoder: RecordDecoder | null,
  onFailure?: (registryError: string) => void,
): Promise<ReadRecord> {
  const { cursor, topic, partition } = run
  const keyBytes = copied(recordKey(cursor))
  const valueBytes = copied(recordValue(cursor))
  const headers = recordHeaders(cursor).map(({ key, value }) => [key, copied(value)] as const)
  const decoded: RecordView = decoder === null ? run : await decoder.decode(run)
  const isDecoded = decoded !== run
  const record = {
    topic,
    partition,
    offset: Number(run.offset()),
    timestamp: Number(run.timestamp()),
    key: textOf(isDecoded ? copied(recordKey(decoded.cursor)) : keyBytes),
    value: textOf(isDecoded ? copied(recordValue(decoded.cursor)) : valueBytes),
    headers: Object.fromEntries(headers.map(([name, bytes]) => [name, textOf(bytes)])),
    keyBytes,
    valueBytes,
    ...(decoded.schema !== undefined && { schema: decoded.schema.title }),
  }
  const failure = decoder?.findFailure?.(decoded)
  if (failure) onFailure?.(failure)
  // Not enumerable, so that tests can compare a record with a plain object.
  const json = () => parseValue(record, decoded.schema === undefined ? failure : null)
  const hidden = {
    json: { value: json },
    headerBytes: { value: Object.fromEntries(headers) },
    headerList: { value: headers },
  }
  return Object.defineProperties(record, hidden) as ReadRecord
}

function parseValue(
  { topic, value }: Pick<KafkaRecord, 'topic' | 'value'>,
  registryFailure: string | null | undefined,
): unknown {
  try {
    return JSON.parse(value ?? 'null')
  } catch (cause) {
    if (!registryFailure) throw cause
    const reason = describeRegistryFailure(topic, registryFailure)
    throw new SyntaxError(`the value is not valid JSON, and ${reason}`, { cause })
  }
}

/** The consumer reuses its buffers, so the bytes must be copied. */
const copied = (bytes: Uint8Array | null): Buffer | null => bytes && Buffer.from(bytes)

const textOf = (bytes: Buffer | null): string | null => bytes?.toString() ?? null

const shownMax = 10

function tooFew(
  topic: string,
  records: readonly KafkaRecord[],
  { count, timeoutMs }: { count: number | undefined; timeoutMs: number },
): Error {
  const wanted = count === undefined ? 'the end' : `${count} record${count === 1 ? '' : 's'}`
  const shown = records.slice(-shownMax).map(({ key, value }) => `${key}: ${value}`)
  const came = records.length === 0 ? 'none arrived' : `${records.length} arrived, ending with:`
  const lines = [`${topic}: ${wanted} not reached within ${timeoutMs} ms; ${came}`, ...shown]
  return new KafkaError('REQUEST_TIMED_OUT', lines.join('\n  '))
}
