/** Tests the records of fetched batches. */
import { larger } from '../../base/bigint.ts'
import type { AbortedTransactions } from '../../client/consumer/aborted-transactions.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import { decodeHeaders } from '../../protocol/batch/headers.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { KafkaError } from '../../protocol/errors.ts'
import {
  forFilter,
  hasUndecodedValue,
  type RecordDecoder,
  type RecordView,
} from '../../record-json/record-view.ts'
import type { RecordFilter } from './filter.ts'
import type { Message } from './message-view.ts'
import { type UnsearchedRecord, withCause } from './unsearched.ts'

export type Batches = {
  readonly topic: string
  readonly partition: number
  readonly bytes: Uint8Array
  /** Null to read the records of all transactions. */
  readonly aborted: AbortedTransactions | null
}

/** A matching record. Only its position in the bytes is kept, until somebody wants to see it. */
export type Match = {
  readonly partition: number
  readonly leaderEpoch: number
  readonly offset: bigint
  readonly timestamp: bigint
  readonly isAppendTime: boolean
  readonly isTransactional: boolean
  readonly bytes: Uint8Array
  readonly keyStart: number
  readonly keyEnd: number
  readonly valueStart: number
  readonly valueEnd: number
  readonly headerCount: number
  readonly headersStart: number
  readonly headersEnd: number
}

export type Scanned = {
  /** The offset at which the first batch begins. It may be before the requested offset. */
  from: bigint | null
  /** The offset after the last record that was tested or skipped. */
  next: bigint
  /** The number of tested records. */
  tested: number
  unreadable: number
  /** The records for which the filter has no reliable answer, sorted by offset. */
  readonly unsearched: UnsearchedRecord[]
  /** The timestamps of the first and the last batch. */
  firstTime: number | null
  lastTime: number | null
}

type ScanOptions = {
  /** Skip records before this offset. */
  readonly from: bigint
  /** Stop before this offset. */
  readonly to: bigint
  readonly filter: RecordFilter | null
  /** Returns true to end the scan. */
  readonly onMatch: (match: Match) => boolean
}

/** Calls `onMatch` for the matching records, sorted by offset. */
export async function scan(
  batches: Batches,
  { from, to, filter, onMatch }: ScanOptions,
): Promise<Scanned> {
  const { topic, partition, bytes, aborted } = batches
  const scanned: Scanned = {
    from: null,
    next: from,
    tested: 0,
    unreadable: 0,
    unsearched: [],
    firstTime: null,
    lastTime: null,
  }
  const cursor = new RecordCursor()
  const record = { topic, partition, leaderEpoch: -1, isTransactional: false, cursor }
  const decoded = filter?.decoded
  const findCause = () => decoded?.decoder.problemOf(record, 'value') ?? null
  for (const at of layout.batches(bytes)) {
    const isOld = layout.magicOf(bytes, at) < 2
    const lastOffset = isOld ? layout.baseOffsetOf(bytes, at) : layout.lastOffsetOf(bytes, at)
    const baseOffset = layout.baseOffsetOf(bytes, at)
    if (!isOld && baseOffset >= to) break
    scanned.from ??= baseOffset
    if (!isOld && isHidden(bytes, at, { lastOffset, aborted, cursor })) {
      scanned.next = larger(scanned.next, lastOffset + 1n)
      continue
    }
    if (lastOffset < from) continue
    const isWhole = !isOld && baseOffset >= from && lastOffset < to
    const isPlain = !isOld && layout.codecIdOf(bytes, at) === 0
    const time = isOld ? null : timesOf(bytes, at)
    try {
      if (!isPlain) cursor.open(bytes, at)
      const mayMatch =
        filter === null ||
        (isPlain
          ? filter.mayMatch(bytes, at + layout.headerSize, at + layout.sizeOf(bytes, at))
          : filter.mayMatch(cursor.bytes, cursor.position, cursor.end))
      if (isPlain && (mayMatch || !isWhole || decoded !== undefined)) cursor.open(bytes, at)
      if (isWhole && !mayMatch && !(decoded && hasSchemas(cursor, decoded.decoder))) {
        scanned.tested += layout.countOf(bytes, at)
      } else {
        record.leaderEpoch = isOld ? -1 : layout.leaderEpochOf(bytes, at)
        record.isTransactional = !isOld && layout.isTransactional(bytes, at)
        while (cursor.next()) {
          const offset = cursor.offset()
          if (offset < from) continue
          if (offset >= to) break
          // A compressed batch in an old format only has the offset of its last record.
          if (isOld && offset < scanned.from) scanned.from = offset
          scanned.tested++
          const asked = decoded === undefined ? record : decoded.decoder.decode(record, forFilter)
          const shown = asked instanceof Promise ? await asked : asked
          const failure = decoded === undefined ? null : decoded.findFailure(shown)
          const tested =
            shown === record
              ? (mayMatch || hasUndecodedValue(record)) && (filter?.matches(record) ?? true)
              : decoded!.matches(shown)
          const answer = tested instanceof Promise ? await tested : tested
          if (answer === null) return { ...scanned, tested: scanned.tested - 1, next: offset }
          const obstacle =
            failure ?? (typeof answer === 'boolean' ? null : withCause(answer, findCause))
          if (obstacle !== null) scanned.unsearched.push({ topic, partition, offset, obstacle })
          if (answer !== true) continue
          if (onMatch(matchOf(record, offset))) return { ...scanned, next: offset + 1n }
        }
      }
    } catch (error) {
      // A corrupt batch does not end the search, because the records after it may be valid.
      if (!(error instanceof KafkaError)) throw error
      scanned.unreadable++
    }
    scanned.firstTime ??= time?.first ?? null
    scanned.lastTime = time?.last ?? scanned.lastTime
    scanned.next = larger(scanned.next, lastOffset + 1n < to ? lastOffset + 1n : to)
  }
  return scanned
}

/** Whether a record of the open batch may have a schema. */
function hasSchemas(cursor: RecordCursor, decoder: RecordDecoder): boolean {
  while (cursor.next()) {
    if (!decoder.mayHaveSchema(cursor)) continue
    cursor.rewind()
    return true
  }
  return false
}

/** Whether to skip the batch: it is a control batch, or its transaction was aborted. */
export function isHidden(
  bytes: Uint8Array,
  at: number,
  {
    lastOffset,
    aborted,
    cursor,
  }: { lastOffset: bigint; aborted: AbortedTransactions | null; cursor: RecordCursor },
): boolean {
  const producerId = layout.producerIdOf(bytes, at)
  const isTransactional = layout.isTransactional(bytes, at)
  const isAborted = aborted?.includes({ lastOffset, producerId, isTransactional }) ?? false
  if (!layout.isControl(bytes, at)) return isAborted
  aborted?.endAt(producerId, cursor.open(bytes, at))
  return true
}

function timesOf(bytes: Uint8Array, at: number): { first: number; last: number } {
  const last = Number(layout.maxTimestampOf(bytes, at))
  const isBaseATime =
    layout.deleteHorizonMsOf(bytes, at) === null &&
    layout.timestampTypeOf(bytes, at) === 'CreateTime'
  return { first: isBaseATime ? Number(layout.baseTimestampOf(bytes, at)) : last, last }
}

type OpenRecord = {
  readonly partition: number
  readonly leaderEpoch: number
  readonly isTransactional: boolean
  readonly cursor: RecordCursor
}

function matchOf(
  { partition, leaderEpoch, isTransactional, cursor }: OpenRecord,
  offset: bigint,
): Match {
  return {
    partition,
    leaderEpoch,
    offset,
    timestamp: cursor.timestamp(),
    isAppendTime: cursor.appendTime !== null,
    isTransactional,
    bytes: cursor.bytes,
    keyStart: cursor.keyStart,
    keyEnd: cursor.keyEnd,
    valueStart: cursor.valueStart,
    valueEnd: cursor.valueEnd,
    headerCount: cursor.headerCount,
    headersStart: cursor.headersStart,
    headersEnd: cursor.headersEnd,
  }
}

/** The record as views of its bytes. */
export function messageOf(topic: string, match: Match): Message {
  const { partition, offset, leaderEpoch, isAppendTime, bytes, headerCount } = match
  const part = (start: number, end: number) => (start < 0 ? null : bytes.subarray(start, end))
  const headers = { bytes, position: match.headersStart, end: match.headersEnd }
  return {
    topic,
    partition,
    offset,
    timestamp: match.timestamp,
    isAppendTime,
    leaderEpoch,
    key: part(match.keyStart, match.keyEnd),
    value: part(match.valueStart, match.valueEnd),
    headers: headerCount === 0 ? [] : decodeHeaders(headers, headerCount),
  }
}

/** The record for filters and decoders. Rest and spread would make a search three times slower. */
export function recordOf(topic: string, match: Match): RecordView {
  const { partition, leaderEpoch, offset, timestamp } = match
  const cursor = {
    bytes: match.bytes,
    keyStart: match.keyStart,
    keyEnd: match.keyEnd,
    valueStart: match.valueStart,
    valueEnd: match.valueEnd,
    headerCount: match.headerCount,
    headersStart: match.headersStart,
    headersEnd: match.headersEnd,
    appendTime: match.isAppendTime ? timestamp : null,
    offset: () => offset,
    timestamp: () => timestamp,
  }
  return { topic, partition, leaderEpoch, cursor }
}
