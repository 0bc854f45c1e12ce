/** Reads dead letters in chunks, and turns each into the record to send. */

import { larger, smaller } from '../../base/bigint.ts'
import type { Cluster } from '../../client/cluster.ts'
import { readOffsets, readRange } from '../../client/read-committed.ts'
import type { PartitionRange, RecordVisitor } from '../../client/read-range.ts'
import {
  type Failure,
  findHeaderText,
  parseFailure,
} from '../../inspect/messages/dead-letter-formats.ts'
import { findExistingTopic } from '../../inspect/messages/existing-topic.ts'
import type { Positions } from '../../inspect/messages/types.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import { encodeBatch } from '../../protocol/batch/encode.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { recordHeaders, recordKey, recordValue } from '../../protocol/batch/reader.ts'
import type { RecordView } from '../../record-json/record-view.ts'

/** The dead letter that a record was restored from, as `TOPIC:PARTITION:OFFSET`. */
export const sourceHeader = 'jackdaw.redrive.source'
/** How often the record has been sent back, including this time. */
export const countHeader = 'jackdaw.redrive.count'

export type Content = {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly Header[]
}

export type Letter = Content & {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  readonly timestamp: number
  readonly failure: Failure | null
  /** With an original, `key` and `value` are its own. `headers` are always the letter's. */
  readonly original: Original | NoOriginal
}

type Original = {
  readonly headers: readonly Header[]
  /** Whether the letter had another key or value. */
  readonly differs: boolean
}

/** Why a letter is sent in place of its original. */
export type NoOriginal = 'no-offset' | 'gone' | 'other-record' | 'denied'

/** A chunk is one transaction, and readers with `read_uncommitted` see it even if it's aborted. */
export const chunkRecordsMax = 500
const chunkBytesMax = 1024 * 1024
/** Chosen offsets that are further apart than this are fetched separately. */
const gapMax = 1000n
/** How far the clock of a record's producer may be ahead of that of its dead letter's writer. */
export const clockSkewMsMax = 1000

/** The offsets that the topic has now, or those around the chosen records. */
export async function findRanges(
  cluster: Cluster,
  topic: string,
  chosen?: Positions,
  ofTopicId?: string,
): Promise<PartitionRange[]> {
  const { topicId, partitions: all } = await findExistingTopic(cluster, topic, ofTopicId)
  const partitions = all
    .map(({ partition }) => partition)
    .filter((partition) => chosen?.some((place) => place.partition === partition) ?? true)
  const starts = await readOffsets(cluster, { topic, partitions }, 'earliest')
  const ends = await readOffsets(cluster, { topic, partitions }, 'latest', 'read_committed')
  return partitions.flatMap((partition) => {
    const whole = { start: starts.get(partition)!, end: ends.get(partition)! }
    const offsets = chosen?.flatMap((place) => (place.partition === partition ? place.offset : []))
    return (offsets === undefined ? [whole] : coverOffsets(offsets))
      .map(({ start, end }) => ({
        topic,
        topicId,
        partition,
        start: larger(start, whole.start),
        end: smaller(end, whole.end),
      }))
      .filter(({ start, end }) => start < end)
  })
}

/** The offsets from each partition's first open transaction on, which `findRanges` leaves out. */
export async function findHiddenRanges(cluster: Cluster, topic: string): Promise<PartitionRange[]> {
  const partitions = await listPartitions(cluster, topic)
  // In this order, records that arrive between the two requests don't count as hidden.
  const ends = await readOffsets(cluster, { topic, partitions }, 'latest', 'read_uncommitted')
  const starts = await readOffsets(cluster, { topic, partitions }, 'latest', 'read_committed')
  return partitions
    .map((partition) => ({
      topic,
      partition,
      start: starts.get(partition)!,
      end: ends.get(partition)!,
    }))
    .filter(({ start, end }) => start < end)
}

export async function listPartitions(cluster: Cluster, topic: string): Promise<number[]> {
  const { partitions } = await findExistingTopic(cluster, topic)
  return partitions.map(({ partition }) => partition).sort((a, b) => a - b)
}

function coverOffsets(offsets: bigint[]): { start: bigint; end: bigint }[] {
  const ranges: { start: bigint; end: bigint }[] = []
  for (const offset of offsets.sort((a, b) => Number(a - b))) {
    const last = ranges.at(-1)
    if (last !== undefined && offset - last.end < gapMax) last.end = offset + 1n
    else ranges.push({ start: offset, end: offset + 1n })
  }
  return ranges
}

/** Each chunk has committed records of one partition. `visit` returns false to stop. */
export async function readLetters(
  cluster: Cluster,
  ranges: readonly PartitionRange[],
  visit: (letters: Letter[]) => Promise<boolean>,
  onDeleted?: (part: PartitionRange) => void,
): Promise<void> {
  for (const range of ranges) {
    const { topic, partition } = range
    const chunk: Letter[] = []
    let bytes = 0
    let goesOn = true
    const flush = async () => {
      bytes = 0
      goesOn = await visit(chunk.splice(0))
      return goesOn
    }
    const collect: RecordVisitor = ({ cursor }, offset) => {
      const headers = recordHeaders(cursor)
      const content = copyContent({ key: recordKey(cursor), value: recordValue(cursor), headers })
      const timestamp = Number(cursor.timestamp())
      chunk.push({
        topic,
        partition,
        offset,
        timestamp,
        failure: parseFailure(headers),
        original: 'no-offset',
        ...content,
      })
      bytes += measureContent(content)
      return (chunk.length < chunkRecordsMax && bytes < chunkBytesMax) || flush()
    }
    await readRange(cluster, range, collect, onDeleted)
    if (chunk.length > 0) await flush()
    if (!goesOn) return
  }
}

const copyBytes = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes)

/** A consumer reuses its buffers. */
export const copyContent = ({ key, value, headers }: Content): Content => ({
  key: copyBytes(key),
  value: copyBytes(value),
  headers: headers.map((header) => ({ key: header.key, value: copyBytes(header.value) })),
})

/** An upper bound for the bytes of a record's lengths and deltas, and for those of a header. */
const recordOverheadBytes = 32
const headerOverheadBytes = 10

export const measureContent = ({ key, value, headers }: Content): number =>
  headers.reduce(
    (sum, header) =>
      sum + Buffer.byteLength(header.key) + (header.value?.length ?? 0) + headerOverheadBytes,
    (key?.length ?? 0) + (value?.length ?? 0) + recordOverheadBytes,
  )

type Source = Positions[number] & { readonly topic: string }

export function parseSource(header: Header | undefined): Source | null {
  const text = Buffer.from(header?.value ?? []).toString()
  const [, topic, partition, offset] = /^(.*):(\d+):(\d+)$/.exec(text) ?? []
  if (topic === undefined) return null
  return { topic, partition: Number(partition), offset: BigInt(offset!) }
}

export const formatPlace = ({ partition, offset }: Positions[number]): string =>
  `${partition}:${offset}`

/**
 * Splits the headers into those that earlier redrives of this dead-letter topic have added, and
 * the rest. A count belongs to the source before it, because a service's output may inherit both.
 */
function splitHeaders({ topic, headers, original }: Letter): [ours: Header[], others: Header[]] {
  const [ours, others]: [Header[], Header[]] = [[], []]
  const all = typeof original === 'object' ? original.headers : headers
  const isSource = ({ key }: Header) => key.toLowerCase() === sourceHeader
  // A framework that keeps headers in a map may have put the count first.
  let source = all.find(isSource)
  for (const header of all) {
    if (isSource(header)) source = header
    const isAdded = isSource(header) || header.key.toLowerCase() === countHeader
    const isOurs = isAdded && (parseSource(source)?.topic ?? topic) === topic
    ;(isOurs ? ours : others).push(header)
  }
  return [ours, others]
}

export function countRedrives(letter: Letter): number {
  const text = findHeaderText(splitHeaders(letter)[0], countHeader) ?? ''
  return /^\d{1,9}$/.test(text) ? Number(text) : 0
}

/** The record to send: the user's headers in their order, followed by our two. */
export function restoreRecord(letter: Letter, topicHeader: string | undefined): Content {
  const { topic, key, value, failure } = letter
  const headers = splitHeaders(letter)[1].filter(
    (header) =>
      header.key.toLowerCase() !== topicHeader?.toLowerCase() &&
      !failure?.format.added.test(header.key),
  )
  headers.push(
    { key: sourceHeader, value: Buffer.from(`${topic}:${formatPlace(letter)}`) },
    { key: countHeader, value: Buffer.from(String(countRedrives(letter) + 1)) },
  )
  return { key, value, headers }
}

/** For conditions, which see the original with the headers that the letter adds to it. */
export function viewLetter(letter: Letter): RecordView {
  const { topic, partition, offset, timestamp, key, value, original } = letter
  const first = typeof original === 'object' ? original.headers : []
  const isAdded = (header: Header) =>
    letter.failure?.format.added.test(header.key) || first.every((own) => own.key !== header.key)
  const headers = [...first, ...letter.headers.filter(isAdded)]
  const fields = { baseOffset: offset, baseTimestamp: BigInt(timestamp) }
  const cursor = new RecordCursor()
  cursor.open(encodeBatch(fields, [{ key, value, headers }]), 0)
  cursor.next()
  return { topic, partition, leaderEpoch: -1, cursor }
}
