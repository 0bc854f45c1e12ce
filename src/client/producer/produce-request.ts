/** Builds Produce requests, and interprets their responses for each batch and its records. */
import { zeroUuid } from '../../base/uuid.ts'
import { produce } from '../../protocol/apis/produce.ts'
import { RecordCursor } from '../../protocol/batch/cursor.ts'
import { headerSize } from '../../protocol/batch/layout.ts'
import { diskFullText, errorTexts, quotaSpentText } from '../../protocol/error-texts.ts'
import { type ErrorName, fateOf, KafkaError } from '../../protocol/errors.ts'
import type { RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Cluster } from '../cluster.ts'
import { partitionKey } from '../topic-partition.ts'
import type { PartitionBatch } from './partition-queue.ts'
import type { FailedRecord, ProducerSettings } from './settings.ts'
import { beforeVersion2 } from './transaction.ts'

export type ProduceRequest = RequestOf<typeof produce>
export type ProduceResponse = ResponseOf<typeof produce>
export type PartitionResponse = ProduceResponse['responses'][number]['partitionResponses'][number]

/** `max.request.size` also counts the names and lengths around a batch. */
const overheadPerBatch = 64 + headerSize

export function sizeInRequest({ bytes }: PartitionBatch): number {
  return bytes.length + overheadPerBatch
}

export function produceRequest(
  cluster: Cluster,
  batches: readonly PartitionBatch[],
  { transactionalId, acks, requestTimeoutMs }: ProducerSettings,
): { request: ProduceRequest; highest: number } {
  const topics = new Map<string, ProduceRequest['topicData'][number]>()
  let everyTopicHasId = true
  for (const { queue, bytes } of batches) {
    let topic = topics.get(queue.topic)
    if (topic === undefined) {
      const topicId = cluster.cache.topics.get(queue.topic)?.topicId ?? zeroUuid
      if (topicId === zeroUuid) everyTopicHasId = false
      topic = { name: queue.topic, topicId, partitionData: [] }
      topics.set(queue.topic, topic)
    }
    topic.partitionData.push({ index: queue.partition, records: bytes })
  }
  const topicData = [...topics.values()]
  const request = { transactionalId, acks, timeoutMs: requestTimeoutMs, topicData }
  if (batches[0]?.identity?.isBeforeVersion2) return { request, highest: beforeVersion2.produce }
  // From version 13 on a request names topics by their ids alone (KIP-516).
  return { request, highest: everyTopicHasId ? produce.stable : 12 }
}

/**
 * The response for each partition, by `partitionKey`. The request names the topics, because the
 * cache forgets a new topic if a broker hasn't heard of it yet.
 */
export function responsesByPartition(
  { topicData }: ProduceRequest,
  { responses }: ProduceResponse,
): Map<string, PartitionResponse> {
  const names = new Map(topicData.map(({ topicId, name }) => [topicId, name]))
  const byPartition = new Map<string, PartitionResponse>()
  for (const { name, topicId, partitionResponses } of responses) {
    const topic = name || (names.get(topicId) ?? '')
    for (const each of partitionResponses) byPartition.set(partitionKey(topic, each.index), each)
  }
  return byPartition
}

export type Outcome =
  | 'delivered'
  | 'retry'
  /** After a gap in the sequences: retry with a new epoch and sequences from 0 (KIP-360). */
  | 'retry-with-new-epoch'
  | 'split'
  | 'failed'

/** What Kafka's producer does with a batch after this response. */
export function outcomeOf(
  error: ErrorName,
  batch: {
    count: number
    isIdempotent: boolean
    isTransactional: boolean
    /** Every earlier batch of the partition has its response. */
    isFirst: boolean
  },
): Outcome {
  // Only the coordinator may raise the epoch of a transaction, and a fenced producer must stop.
  const afterGap = batch.isTransactional ? 'failed' : 'retry-with-new-epoch'
  switch (error) {
    case 'NONE':
    case 'DUPLICATE_SEQUENCE_NUMBER':
      return 'delivered'
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
      return batch.count > 1 ? 'split' : 'failed'
    case 'OUT_OF_ORDER_SEQUENCE_NUMBER':
      if (!batch.isIdempotent) return 'failed'
      // After an earlier batch that is still to be retried, this error is only a consequence.
      return batch.isFirst ? afterGap : 'retry'
    case 'UNKNOWN_PRODUCER_ID':
    case 'INVALID_PRODUCER_EPOCH':
      return batch.isIdempotent ? afterGap : 'failed'
    default:
      return fateOf(error) === 'final' ? 'failed' : 'retry'
  }
}

/** With these errors, a broker may have appended the batch, or may still do so. */
const inconclusiveErrors: readonly ErrorName[] = [
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'NETWORK_EXCEPTION',
  'KAFKA_STORAGE_ERROR',
  'UNKNOWN_SERVER_ERROR',
]

/** Whether a response with this error leaves it open if the batch is stored. */
export function isInconclusive(error: ErrorName, response: PartitionResponse): boolean {
  if (inconclusiveErrors.includes(error))
    return ![diskFullText, quotaSpentText].includes(response.errorMessage ?? '')
  // A leader that loses the partition while it waits for its followers still reports the offset.
  return fateOf(error) === 'refresh' && response.baseOffset >= 0n
}

type RecordError = Pick<FailedRecord, 'error' | 'isBystander'>

/** The records of a failed batch, each with its own error. */
export function* failedRecords(
  { bytes, numbers }: PartitionBatch,
  errorOf: (batchIndex: number) => RecordError,
): Generator<FailedRecord> {
  let batchIndex = 0
  const cursor = new RecordCursor().open(bytes)
  for (const { first, count } of numbers.listRanges()) {
    for (let number = first; number < first + count && cursor.next(); number++) {
      yield {
        number,
        keySize: cursor.keyStart < 0 ? -1 : cursor.keyEnd - cursor.keyStart,
        valueSize: cursor.valueStart < 0 ? -1 : cursor.valueEnd - cursor.valueStart,
        ...errorOf(batchIndex++),
      }
    }
  }
}

const bystanderText =
  'Failed to append record because it was part of a batch which had one more more invalid records'

/**
 * The error of each record by its index in the batch (KIP-467). The broker names the records that
 * it rejects; the others failed only because they are in the same batch. The texts and the choice
 * of the error are those of `failBatch` in Kafka's `Sender`.
 */
export function recordErrors(
  error: ErrorName,
  { errorMessage, recordErrors }: PartitionResponse,
): (batchIndex: number) => RecordError {
  if (recordErrors.length === 0) {
    const ofBatch = { error: new KafkaError(error, errorMessage), isBystander: false }
    return () => ofBatch
  }
  // The partition's error belongs to a single named record. Of several, each has only a text.
  const name = recordErrors.length === 1 ? error : 'INVALID_RECORD'
  const named = new Map(
    recordErrors.map(({ batchIndex, batchIndexErrorMessage }) => {
      const text = batchIndexErrorMessage ?? errorMessage ?? errorTexts[error]
      return [batchIndex, { error: new KafkaError(name, text), isBystander: false }] as const
    }),
  )
  const bystander = { error: new KafkaError('INVALID_RECORD', bystanderText), isBystander: true }
  return (batchIndex) => named.get(batchIndex) ?? bystander
}
