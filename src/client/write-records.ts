/** Writes records and waits for the result, for callers that don't stream. */

import type { Header } from '../protocol/batch/headers.ts'
import type { Cluster } from './cluster.ts'
import type { Delivery, DeliveryFailure, ProducerOptions } from './producer/settings.ts'
import { Producer } from './producer.ts'
import type { ClientOptions } from './settings.ts'
import { MissingPartition } from './unavailable.ts'

export type OutgoingRecord = {
  /** By default, the partitioner chooses. */
  readonly partition?: number | null | undefined
  readonly key: Uint8Array | null
  /** Null writes a tombstone. */
  readonly value: Uint8Array | null
  readonly headers?: readonly Header[] | undefined
  /** In milliseconds. The current time by default. */
  readonly timestamp?: number | null | undefined
}

export type TopicRecords = {
  readonly topic: string
  readonly records: Iterable<OutgoingRecord>
  /** The partitions that the records name. If one is missing, none of the records is written. */
  readonly partitions?: Iterable<number>
}

export type Written = {
  readonly partition: number
  /** Null if the batch was retried, and the broker acknowledged it as a duplicate. */
  readonly offset: bigint | null
}

type WriterOptions = ProducerOptions & {
  /** Creates the error to throw. By default it's the failure's own error. */
  readonly toError?: (failure: DeliveryFailure) => Error
}

/** Large enough that only the broker's own limit applies. */
const recordBytesMax = 1024 * 1024 * 1024

/**
 * The batches have sequence numbers, so a broker recognises a batch that is sent again after a lost
 * response.
 */
export const producerOptions: ProducerOptions = {
  acks: -1,
  maxRequestSize: recordBytesMax,
  bufferMemory: recordBytesMax,
}

export class RecordWriter {
  readonly #producer: Producer
  readonly #deliveries: Delivery[] = []
  #error: Error | null = null

  constructor(
    client: ClientOptions | Cluster,
    { toError = ({ error }) => error, ...options }: WriterOptions = {},
  ) {
    this.#producer = new Producer(client, {
      ...options,
      onDelivered: (delivery) => {
        this.#deliveries.push(delivery)
        options.onDelivered?.(delivery)
      },
      onFailure: (failure) => {
        this.#error ??= toError(failure)
        options.onFailure?.(failure)
      },
    })
  }

  get cluster(): Cluster {
    return this.#producer.cluster
  }

  /**
   * Resolves with the place of each record, in the order given, or throws the writer's first
   * failure. Calls must not overlap.
   */
  async write(topics: Iterable<TopicRecords>): Promise<Written[]> {
    const producer = this.#producer
    const { clock } = this.cluster.settings.host
    const firstNumber = producer.recordCount
    for (const { topic, records, partitions = [] } of topics) {
      const target = await producer.topic(topic)
      for (const partition of partitions) {
        const count = target.partitionCount
        const exists = Number.isInteger(partition) && partition >= 0 && partition < count
        if (!exists) throw new MissingPartition({ topic, partition }, count)
      }
      for (const { key, value, headers, partition, timestamp } of records) {
        const hasRoom = target.append(timestamp ?? clock.now(), key, value, headers, partition)
        if (!hasRoom) await producer.room()
      }
    }
    await producer.flush()
    if (this.#error !== null) throw this.#error
    const written = new Array<Written>(producer.recordCount - firstNumber)
    for (const { partition, baseOffset, ranges } of this.#deliveries.splice(0)) {
      let offset = baseOffset
      for (const { first, count } of ranges) {
        for (let number = first; number < first + count; number++) {
          written[number - firstNumber] = { partition, offset: baseOffset < 0n ? null : offset++ }
        }
      }
    }
    return written
  }

  close(): Promise<void> {
    return this.#producer.close()
  }
}

/** `RecordWriter.write`, with a producer of its own. */
export async function writeRecords(
  client: ClientOptions | Cluster,
  topics: Iterable<TopicRecords>,
  options?: WriterOptions,
): Promise<Written[]> {
  const writer = new RecordWriter(client, options)
  try {
    return await writer.write(topics)
  } finally {
    await writer.close()
  }
}
