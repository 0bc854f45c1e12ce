/**
 * Writes records, and in the same transaction the journal's note of them. All redrives of a topic
 * have the same transactional ID, so a new run fences the one before and aborts its transaction.
 */

import { UserError } from '../../base/user-error.ts'
import type { Cluster } from '../../client/cluster.ts'
import { Producer } from '../../client/producer.ts'
import { producerOptions } from '../../client/write-records.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { redriveJournalTopic } from '../journal-topic.ts'
import type { RedriveJournal } from './journal.ts'
import type { Shipment } from './router.ts'

/** A killed run holds up the target's `read_committed` readers for this long. */
export const transactionTimeoutMs = 30_000
const maxBlockMs = 30_000
const batchSize = 256 * 1024

export class RedriveWriter {
  readonly #producer: Producer
  readonly #isTransactional: boolean
  #failure: KafkaError | null = null

  constructor(cluster: Cluster, topic: string, isTransactional: boolean) {
    this.#isTransactional = isTransactional
    this.#producer = new Producer(cluster, {
      ...producerOptions,
      ...{ transactionTimeoutMs, maxBlockMs, batchSize },
      transactionalId: isTransactional ? `jackdaw-redrive-${topic}` : null,
      addsPartitions: true,
      onFailure: ({ error }) => {
        this.#failure ??= error
      },
    })
  }

  /** Afterwards no earlier run can commit, so call this before reading the journal. */
  async fence(): Promise<void> {
    if (!this.#isTransactional) return
    try {
      await this.#producer.initTransactions()
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      throw new UserError(
        `can't start a transaction as ${this.#producer.settings.transactionalId}: ${error.message}\n` +
          'To send without transactions, run "jackdaw redrive" with --no-transactions. A failure ' +
          'can then cause duplicates.',
      )
    }
  }

  /** Don't call this again after it has thrown. */
  async commit(shipments: readonly Shipment[], journal: RedriveJournal): Promise<void> {
    const producer = this.#producer
    const { clock } = producer.cluster.settings.host
    let unflushedBytes = 0
    for (const { target, partition, record, bytes } of shipments) {
      // No batch may grow beyond the target's limit.
      if (unflushedBytes + bytes > target.batchBytesMax) {
        await this.#flush()
        unflushedBytes = 0
      }
      unflushedBytes += bytes
      const topic = await this.#open(target.topic, partition)
      topic.useCompression(partition, bytes > target.batchBytesMax ? 'gzip' : 'none')
      topic.append(clock.now(), record.key, record.value, record.headers, partition)
      if (bytes > target.batchBytesMax) await this.#flush()
    }
    // Without a transaction, a note that came before its records could lose them.
    await this.#flush()
    const topic = await this.#open(redriveJournalTopic, 0)
    for (const { key, value } of journal.add(shipments.map(({ letter }) => letter))) {
      topic.append(clock.now(), key, value, [], 0)
    }
    await this.#flush()
    if (this.#isTransactional) await producer.endTransaction({ committed: true })
  }

  /** Aborts what isn't committed. */
  async close(): Promise<void> {
    try {
      if (this.#isTransactional) await this.#producer.endTransaction({ committed: false })
    } catch (error) {
      // The next run or the timeout aborts the transaction.
      if (!(error instanceof KafkaError)) throw error
    } finally {
      await this.#producer.close()
    }
  }

  async #open(name: string, partition: number) {
    const topic = await this.#producer.topic(name)
    await this.#producer.addToTransaction({ topic: name, partition })
    return topic
  }

  async #flush(): Promise<void> {
    await this.#producer.flush()
    if (this.#failure !== null) throw this.#failure
  }
}
