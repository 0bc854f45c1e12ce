/**
 * Searches one leader's logs for the first record at or after many offsets.
 *
 * A fetch names each partition once, so many are in flight, and each response answers for all the
 * offsets in its batches. The responses so far predict how many bytes and offsets the next ones have.
 */
import { larger, smaller } from '../../base/bigint.ts'
import { groupBy } from '../../base/group-by.ts'
import { lastWhere } from '../../base/last-where.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import { baseOffsetOf, findNextOffset, sizeOf } from '../../protocol/batch/layout.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { AbortedTransactions } from '../consumer/aborted-transactions.ts'
import {
  fetchRequest,
  type PartitionResponse,
  responsesByPartition,
} from '../consumer/fetch-request.ts'
import { RecordRun } from '../consumer/record-run.ts'
import { done, errorOf, failed, type Result, type Results } from '../result.ts'
import type { Attempt } from '../retry.ts'
import { keyOf, type TopicPartition } from '../topic-partition.ts'
import { Throttled } from '../unavailable.ts'
import type { IsolationLevel } from './offsets.ts'

export type RecordPosition = TopicPartition & { readonly offset: bigint }

/** Without a record, `timestamp` is null and `offset` is where the search ended. */
export type FirstRecord = {
  readonly offset: bigint
  readonly timestamp: bigint | null
  /** Set if a transaction wrote the record, so that a marker follows it. */
  readonly isTransactional?: boolean
}

/** One batch of each partition is enough, and this is the Java producer's `batch.size`. */
const partitionBytesMin = 16 * 1024
/** A search's limit grows up to this. A larger batch comes as a fetch's first, or once it's predicted. */
const partitionBytesMax = 1024 * 1024
/** For one response, and for all fetches in flight once there are more than `windowMin`. */
const bytesMax = 16 * 1024 * 1024
/** A broker returns a fetch's first batch whatever its size, so only a few go out unpredicted. */
const windowMin = 4
/** Each response allows this many more fetches in flight. */
const windowGrowth = 8
/** Limits the search through a long run of aborted records. */
const passedBytesMax = 64 * 1024 * 1024

interface Leader {
  readonly cluster: Cluster
  readonly connection: Connection
  readonly attempt: Attempt
  readonly brokerId: number
  readonly isolationLevel: IsolationLevel
}

interface Search {
  readonly position: RecordPosition
  /** The next offset to read. */
  offset: bigint
  /** Grows if the batch didn't fit, or had nothing for a consumer. */
  bytesMin: number
  /**
   * The estimated size of the records that it has skipped, for `passedBytesMax`. Searches share
   * responses, so this includes records that were fetched for another one.
   */
  passedBytes: number
  result?: Result<FirstRecord>
}

interface Log {
  readonly topic: string
  /** Those without a result, by offset. */
  readonly searches: Search[]
  /** The offsets of the fetches in flight, in ascending order. */
  readonly requested: bigint[]
}

/** A topic's latest answer: the size of its first batch, and how many offsets it had. */
type Shape = { readonly batchBytes: number; readonly span: bigint }

/** A partition of a fetch. */
type Part = { log: Log; search: Search; fetchOffset: bigint; bytesMax: number }

/** A broker's throttle ends the search, and the positions that are left fail with `Throttled`. */
export async function searchRecords<P extends RecordPosition>(
  positions: readonly P[],
  leader: Leader,
): Promise<Results<P, FirstRecord>> {
  const searches = positions.map(
    (position): Search => ({ position, offset: position.offset, bytesMin: 0, passedBytes: 0 }),
  )
  const logs = [...groupBy(searches, ({ position }) => keyOf(position)).values()].map(
    (own): Log => ({
      topic: own[0]!.position.topic,
      searches: own.sort(compareOffsets),
      requested: [],
    }),
  )
  const shapes = new Map<string, Shape>()
  const inFlight: { parts: Part[]; bytes: number; response: ReturnType<typeof send> }[] = []
  let [window, bytesInFlight, throttleMs] = [windowMin, 0, 0]
  for (; ; window += windowGrowth) {
    while (inFlight.length < window) {
      const parts = logs.flatMap((log) => choosePart(log, shapes.get(log.topic)) ?? [])
      const bytes = Math.min(
        bytesMax,
        parts.reduce((sum, part) => sum + part.bytesMax, 0),
      )
      if (bytes === 0 || (inFlight.length >= windowMin && bytesInFlight + bytes > bytesMax)) break
      for (const { log, fetchOffset } of parts) {
        const { requested } = log
        const before = lastWhere(requested.length, (index) => requested[index]! < fetchOffset)
        requested.splice(before + 1, 0, fetchOffset)
      }
      bytesInFlight += bytes
      inFlight.push({ parts, bytes, response: send(parts, inFlight.length, leader) })
    }
    const next = inFlight.shift()
    if (next === undefined) break
    const response = await next.response
    bytesInFlight -= next.bytes
    // A broker sends no partitions to a client that has exceeded its quota.
    if (response.responses.length === 0) throttleMs = response.throttleTimeMs
    if (throttleMs > 0) break
    const answers = responsesByPartition(leader.cluster, response)
    let hasBatch = false
    for (const part of next.parts) {
      const shape = takeAnswer(part, answers.get(keyOf(part.search.position)), leader)
      if (shape !== null) shapes.set(part.log.topic, shape)
      hasBatch ||= shape !== null
    }
    for (const { log, search, fetchOffset } of next.parts) {
      // A broker returns at least one batch, unless every offset is at the end of its log.
      if (!hasBatch && search.offset === fetchOffset)
        finish(log, search, done({ offset: fetchOffset, timestamp: null }))
    }
  }
  const isComplete = searches.every(({ result }) => result !== undefined)
  leader.cluster.details.noteThrottle(leader.brokerId, isComplete ? 0 : throttleMs)
  const throttled = isComplete ? null : failed(new Throttled(leader.brokerId))
  return new Map(positions.map((at, index) => [at, searches[index]!.result ?? throttled!]))
}

const compareOffsets = (a: Search, b: Search): number => Number(a.offset - b.offset)

/** The index of the first search at or after this offset. */
const findIndex = ({ searches }: Log, start: bigint): number =>
  lastWhere(searches.length, (index) => searches[index]!.offset < start) + 1

function finish({ searches }: Log, search: Search, result: Result<FirstRecord>): void {
  if (search.result !== undefined) return
  search.result = result
  searches.splice(searches.indexOf(search), 1)
}

/** The lowest offset that no fetch in flight is likely to bring. */
function choosePart(
  log: Log,
  { batchBytes, span }: Shape = { batchBytes: 0, span: 1n },
): Part | null {
  const { searches, requested } = log
  let index = 0
  for (const start of requested) {
    if (index === searches.length || searches[index]!.offset < start) break
    const end = start + span
    // Mostly, a fetch brings a single search's offset, and then one step beats a bisection.
    if (searches[index]!.offset < end) index++
    if (index < searches.length && searches[index]!.offset < end) index = findIndex(log, end)
  }
  const search = searches[index]
  if (search === undefined) return null
  const size = Math.max(partitionBytesMin, Math.ceil(1.125 * batchBytes), search.bytesMin)
  return { log, search, fetchOffset: search.offset, bytesMax: size }
}

function send(parts: readonly Part[], aheadCount: number, leader: Leader) {
  const { cluster, connection, attempt, isolationLevel } = leader
  attempt.begin()
  const { request, highest } = fetchRequest(
    cluster,
    parts.map(({ search: { position }, fetchOffset, bytesMax }) => ({
      topic: position.topic,
      partition: position.partition,
      fetchOffset,
      bytesMax,
    })),
    {
      fetchMaxWaitMs: 0,
      fetchMinBytes: 0,
      fetchMaxBytes: bytesMax,
      maxPartitionFetchBytes: partitionBytesMin,
      isolationLevel,
      clientRack: '',
    },
  )
  // A request's timeout runs while the broker answers those ahead of it.
  const timeoutMs = cluster.settings.requestTimeoutMs * Math.ceil((aheadCount + 1) / windowMin)
  const response = connection.call(fetch, request, { highest, timeoutMs })
  // The search may end before it awaits this response.
  response.catch(() => {})
  return response
}

/** Returns null if the partition had no batch. */
function takeAnswer(
  { log, search, fetchOffset, bytesMax }: Part,
  answer: PartitionResponse | undefined,
  { isolationLevel }: Leader,
): Shape | null {
  log.requested.splice(log.requested.indexOf(fetchOffset), 1)
  search.bytesMin = Math.max(bytesMax, Math.min(4 * bytesMax, partitionBytesMax))
  if (answer?.errorCode) finish(log, search, failed(errorOf(answer.errorCode)))
  const bytes = answer?.records
  const end = bytes ? findNextOffset(bytes) : null
  if (!bytes || end === null || end <= fetchOffset) return null
  const start = smaller(fetchOffset, larger(baseOffsetOf(bytes), answer.logStartOffset))
  const first = findIndex(log, start)
  const covered = log.searches.slice(first, findIndex(log, end))
  const isCommitted = isolationLevel === 'read_committed'
  const aborted = isCommitted ? new AbortedTransactions(answer.abortedTransactions ?? []) : null
  const fetched = { ...search.position, bytes, startOffset: start, aborted, checkCrcs: false }
  readRecords(new RecordRun(fetched, new RecordCursor()), covered, {
    end,
    offsetBytes: bytes.length / Number(end - start),
  })
  const unfinished = covered.filter(({ result }) => result === undefined)
  log.searches.splice(first, covered.length - unfinished.length)
  for (const [index, search] of unfinished.entries()) log.searches[first + index] = search
  return { batchBytes: sizeOf(bytes), span: end - start }
}

/**
 * A search that finds nothing for a consumer goes on at `end`, which keeps the log's order. Responses
 * overlap, so it only counts the part that it passes, at `offsetBytes` for each offset.
 */
function readRecords(
  run: RecordRun,
  searches: readonly Search[],
  { end, offsetBytes }: { end: bigint; offsetBytes: number },
): void {
  let hasRecord = searches.length > 0 && run.next()
  for (const search of searches) {
    while (hasRecord && run.offset() < search.offset) hasRecord = run.next()
    if (hasRecord) {
      const { isTransactional } = run
      search.result = done({ timestamp: run.timestamp(), offset: run.offset(), isTransactional })
      continue
    }
    search.passedBytes += offsetBytes * Number(end - search.offset)
    search.offset = end
    if (search.passedBytes > passedBytesMax) search.result = done({ offset: end, timestamp: null })
  }
}
