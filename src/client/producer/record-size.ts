/** The size of a record, and the limits that Kafka's producer checks before it appends one. */
import { varintSize } from '../../base/varint.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { headerSize } from '../../protocol/batch/layout.ts'
import { spanWidth } from '../../protocol/batch/spans.ts'
import { KafkaError } from '../../protocol/errors.ts'

/** In bytes; −1 for null. */
export type RecordSizes = { readonly keySize: number; readonly valueSize: number }

/** The length, attributes, timestamp and offset of a record take no more than this. */
const recordOverheadMax = 21

/** No record's `recordSizeMax` is above the size of its chunk and this margin. */
export const sizeMargin = headerSize + recordOverheadMax + 3 * 5

/**
 * An upper bound for a batch with this record alone, as in Kafka's
 * `AbstractRecords.estimateSizeInBytesUpperBound`. `headers.size` is without their count.
 */
export function recordSizeMax(
  { keySize, valueSize }: RecordSizes,
  headers: { count: number; size: number },
): number {
  const overhead = headerSize + recordOverheadMax + varintSize(headers.count)
  return overhead + sizeWithLength(keySize) + sizeWithLength(valueSize) + headers.size
}

/** The exact size of an uncompressed batch with one record, given its `recordSizeMax`. */
export function singleBatchSize(sizeMax: number): number {
  // The attributes, and the deltas of the timestamp and the offset, take one byte each.
  const length = sizeMax - headerSize - recordOverheadMax + 3
  return headerSize + varintSize(length) + length
}

export function headersSize(headers: readonly Header[]): number {
  let size = 0
  for (const { key, value } of headers) {
    size += sizeWithLength(Buffer.byteLength(key))
    size += sizeWithLength(value === null ? -1 : value.length)
  }
  return size
}

const sizeWithLength = (size: number): number => varintSize(size) + Math.max(size, 0)

export function sizesOf(spans: Int32Array, index: number): RecordSizes {
  const at = index * spanWidth
  return {
    keySize: spans[at]! < 0 ? -1 : spans[at + 1]! - spans[at]!,
    valueSize: spans[at + 2]! < 0 ? -1 : spans[at + 3]! - spans[at + 2]!,
  }
}

export function spanSizeMax(spans: Int32Array, index: number): number {
  const at = index * spanWidth
  const headers = { count: spans[at + 4]!, size: spans[at + 6]! - spans[at + 5]! }
  return recordSizeMax(sizesOf(spans, index), headers)
}

/** Why a record of this size cannot be sent, as in `KafkaProducer.ensureValidRecordSize`. */
export function sizeError(
  size: number,
  { maxRequestSize, bufferMemory }: { maxRequestSize: number; bufferMemory: number },
): KafkaError | null {
  if (size > maxRequestSize) {
    return new KafkaError(
      'MESSAGE_TOO_LARGE',
      `The message is ${size} bytes when serialized which is larger than ${maxRequestSize}, which is the value of the max.request.size configuration.`,
    )
  }
  if (size > bufferMemory) {
    return new KafkaError(
      'MESSAGE_TOO_LARGE',
      `The message is ${size} bytes when serialized which is larger than the total memory buffer you have configured with the buffer.memory configuration.`,
    )
  }
  return null
}
