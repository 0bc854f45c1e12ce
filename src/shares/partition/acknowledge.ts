/** What a member says about the records that it has acquired. */
import type { ErrorName } from '../../protocol/errors.ts'
import {
  type RecordState,
  rangeAt,
  recordStates,
  relativeTo,
  type SharePartition,
  splitAt,
} from './share-partition.ts'

export interface AcknowledgementBatch {
  readonly firstOffset: bigint
  readonly lastOffset: bigint
  /** One type for all records, or one for each. */
  readonly acknowledgeTypes: readonly number[]
}

export interface Refusal {
  readonly error: ErrorName
  readonly message: string | null
}

/** `gap` stands for an offset without a record, `renew` for more time with the records. */
const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

const stateAfter = new Map<number, RecordState>([
  [acknowledgeTypes.gap, recordStates.archived],
  [acknowledgeTypes.accept, recordStates.acknowledged],
  [acknowledgeTypes.release, recordStates.available],
  [acknowledgeTypes.reject, recordStates.archived],
])

/** Checks what a request says of one partition, without a look at the partition. */
export function areBatchesValid(
  batches: readonly AcknowledgementBatch[],
  { canRenew }: { canRenew: boolean },
): boolean {
  let end = -1n
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    if (firstOffset > lastOffset || firstOffset <= end || types.length === 0) return false
    if (types.length > 1 && BigInt(types.length) !== lastOffset - firstOffset + 1n) return false
    const isKnown = (type: number) =>
      stateAfter.has(type) || (canRenew && type === acknowledgeTypes.renew)
    if (!types.every(isKnown)) return false
    end = lastOffset
  }
  return true
}

export const hasRenewal = (batches: readonly AcknowledgementBatch[]): boolean =>
  batches.some(({ acknowledgeTypes: types }) => types.includes(acknowledgeTypes.renew))

/**
 * Takes all batches of a request or none. Returns the number of the write that the answer has to
 * wait for, or null if there is nothing to write.
 */
export function acknowledge(
  partition: SharePartition,
  memberId: string,
  batches: readonly AcknowledgementBatch[],
  renewedUntil: number,
  rejectedState: RecordState = recordStates.archived,
): number | Refusal | null {
  for (const batch of batches) {
    const refusal = refusalOf(partition, memberId, batch)
    if (refusal !== null) return refusal
  }
  let hasChanged = false
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    const first = relativeTo(partition, firstOffset)
    const end = relativeTo(partition, lastOffset) + 1
    // Far below the start, numbers are too coarse to count with.
    if (end <= partition.start) continue
    // Records in a row often have the same type.
    for (let from = first; from < end; ) {
      const type = types[from - first] ?? types[0]!
      let to = types.length === 1 ? end : from + 1
      while (to < end && types[to - first] === type) to++
      if (to > partition.start) {
        hasChanged =
          change(partition, { from, to }, type, { renewedUntil, rejectedState }) || hasChanged
      }
      from = to
    }
  }
  if (!hasChanged) return null
  partition.isChanged = true
  return partition.write
}

/** Returns whether there is something to write. */
function change(
  partition: SharePartition,
  { from, to }: { from: number; to: number },
  type: number,
  { renewedUntil, rejectedState }: { renewedUntil: number; rejectedState: RecordState },
): boolean {
  const next = type === acknowledgeTypes.reject ? rejectedState : stateAfter.get(type)
  const start = splitAt(partition, Math.max(from, partition.start))
  const end = splitAt(partition, to)
  for (const range of partition.ranges.slice(start, end)) {
    if (next === undefined) {
      range.lockedUntil = renewedUntil
    } else {
      range.next = next
      range.isRejected = type === acknowledgeTypes.reject
      range.write = partition.write
    }
  }
  return next !== undefined
}

function refusalOf(
  partition: SharePartition,
  memberId: string,
  { firstOffset, lastOffset }: AcknowledgementBatch,
): Refusal | null {
  const { ranges, start, end } = partition
  const first = relativeTo(partition, firstOffset)
  const last = relativeTo(partition, lastOffset)
  if (last < start) return null
  if (ranges.length === 0) {
    return invalidState(
      'Batch record not found. The request batch offsets are not found in the cache.',
    )
  }
  if (first >= end) return pastAcquired('first')
  if (last >= end) return pastAcquired('last')
  for (let index = rangeAt(partition, Math.max(first, start)); ; index++) {
    const range = ranges[index]
    if (range === undefined || range.first > last) return null
    if (range.next !== null) {
      return invalidState(
        'The record state is invalid. The acknowledgement of delivery could not be completed.',
      )
    }
    if (range.state !== recordStates.acquired) {
      return invalidState(
        'The batch cannot be acknowledged. The batch is not in the acquired state.',
      )
    }
    if (range.memberId !== memberId) return invalidState('Member is not the owner of batch record')
  }
}

const invalidState = (message: string): Refusal => ({ error: 'INVALID_RECORD_STATE', message })

const pastAcquired = (which: 'first' | 'last'): Refusal => ({
  error: 'INVALID_REQUEST',
  message: `Batch record not found. The ${which} offset in request is past acquired records.`,
})
