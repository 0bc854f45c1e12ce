/** Acquires records from the partitions of a share session, and waits if there are too few. */
import type { Clock } from '../../../host/clock.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type { Refusal } from '../../../shares/partition/acknowledge.ts'
import { type Delivery, LedPartition, noDelivery } from './led-partition.ts'
import { finalEpoch, type SessionPartition, type ShareSession } from './session.ts'

export interface Fetched {
  readonly target: SessionPartition
  /** A refusal if the partition cannot be read. */
  source: LedPartition | Refusal
  delivery: Delivery
}

export interface Wanted {
  readonly session: ShareSession
  readonly recordsMax: number
  readonly batchSize: number
  readonly isExact: boolean
  readonly minBytes: number
  readonly bytesMax: number
  readonly room: (size: number) => Buffer
}

export interface Wait {
  readonly clock: Clock
  readonly maxWaitMs: number
  readonly disconnected: AbortSignal
}

export const refusalOf = ({ source }: Fetched): Refusal | null =>
  source instanceof LedPartition ? source.failure : source

/** Sets `delivery` of the partitions. Earlier ones in the list are served first. */
export function acquireRecords(
  partitions: readonly Fetched[],
  wanted: Wanted,
  wait: Wait,
): Promise<void> | void {
  const attempt = (isLast: boolean): boolean => {
    // Nobody would get the records, and each of them would have used up a delivery.
    if (wanted.session.epoch === finalEpoch || wait.disconnected.aborted) return true
    const isUrgent = isLast || hasUrgentErrors(partitions)
    const readable = partitions.filter(isReadable)
    if (readable.length === 0 || !(isUrgent || hasMinBytes(readable, wanted))) return isUrgent
    deliver(readable, wanted)
    // If records are still readable, they lie behind many aborted ones. The member asks again.
    return isUrgent || readable.some((each) => each.delivery !== noDelivery || hasMore(each))
  }
  if (attempt(wait.maxWaitMs <= 0)) return
  const led = partitions.flatMap(({ source }) => (source instanceof LedPartition ? source : []))
  return waitFor(wait, led, attempt)
}

/** Resolves when `attempt` returns true, which it must when it is called for the last time. */
export function waitFor(
  { clock, maxWaitMs, disconnected }: Wait,
  partitions: readonly Pick<LedPartition, 'waiting'>[],
  attempt: (isLast: boolean) => boolean,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = () => {
      for (const { waiting } of partitions) waiting.delete(wake)
      cancel()
      disconnected.removeEventListener('abort', end)
    }
    const run = (isLast: boolean) => {
      try {
        if (!attempt(isLast)) return
        resolve()
      } catch (error) {
        reject(error)
      }
      stop()
    }
    const wake = () => run(false)
    const end = () => run(true)
    for (const { waiting } of partitions) waiting.add(wake)
    const cancel = clock.schedule(maxWaitMs, end)
    disconnected.addEventListener('abort', end)
    if (disconnected.aborted) end()
  })
}

const isReadable = ({ source }: Fetched): boolean =>
  source instanceof LedPartition && source.nextOffset() !== null

const hasMore = (each: Fetched): boolean => refusalOf(each) !== null || isReadable(each)

/** An error that the member knows does not end the wait, or it would fetch without a pause. */
function hasUrgentErrors(partitions: readonly Fetched[]): boolean {
  let failed = 0
  for (const each of partitions) {
    const refusal = refusalOf(each)
    if (refusal === null) continue
    if (refusal.error !== each.target.lastError) return true
    failed++
  }
  return failed === partitions.length
}

function hasMinBytes(readable: readonly Fetched[], wanted: Wanted): boolean {
  let missing = Math.min(wanted.minBytes, wanted.bytesMax)
  if (missing <= 1) return true
  for (const each of readable) {
    missing -= reading(each, (led) => led.readableBytes(missing)) ?? missing
    if (missing <= 0) return true
  }
  return false
}

function deliver(readable: readonly Fetched[], wanted: Wanted): void {
  const { session, batchSize, isExact, room, bytesMax } = wanted
  let { recordsMax } = wanted
  let bytes = 0
  for (const [index, each] of readable.entries()) {
    const request = {
      memberId: session.memberId,
      recordsMax,
      batchSize,
      isExact,
      bytesMax: Math.max(0, Math.floor((bytesMax - bytes) / (readable.length - index))),
      atLeastOneBatch: bytes === 0,
      room,
    }
    each.delivery = reading(each, (led) => led.deliver(request)) ?? noDelivery
    bytes += each.delivery.records.length
    for (const { firstOffset, lastOffset } of each.delivery.acquired) {
      recordsMax -= Number(lastOffset - firstOffset) + 1
    }
    if (recordsMax <= 0) return
  }
}

/** A disk error fails this partition only. */
function reading<T>(fetched: Fetched, read: (led: LedPartition) => T): T | null {
  if (!(fetched.source instanceof LedPartition)) return null
  try {
    return read(fetched.source)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    fetched.source = { error: error.error, message: null }
    return null
  }
}
