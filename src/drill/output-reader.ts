/** Follows topics as a `read_committed` consumer does. */
import { Cluster } from '../client/cluster.ts'
import { Consumer } from '../client/consumer.ts'
import type { ClientOptions } from '../client/settings.ts'
import type { TopicPartition } from '../client/topic-partition.ts'
import { type NewDecoder, type ReadRecord, recordOf } from '../library/read.ts'
import type { CurrentRecord } from '../protocol/batch/cursor.ts'
import { mayHaveSchema, type RecordDecoder } from '../record-json/record-view.ts'
import { toText } from './input.ts'
import { type ExactContent, type Placed, partitionName } from './judge/recording.ts'

const pollMs = 20

export class OutputReader {
  readonly #records: Placed[] = []
  readonly #partitions: readonly TopicPartition[]
  readonly #cluster: Cluster
  readonly #consumer: Consumer
  readonly #reading: Promise<void>
  #snapshot: Placed[] = []
  #isDecoding = false
  #isClosed = false
  #failure: unknown = null

  /** `starts` has the first offsets by `partitionName`. */
  constructor(
    options: ClientOptions,
    partitions: readonly TopicPartition[],
    starts: ReadonlyMap<string, number>,
    newDecoder: NewDecoder,
  ) {
    this.#partitions = partitions.map(({ topic, partition }) => ({ topic, partition }))
    this.#cluster = new Cluster(options)
    this.#consumer = new Consumer(this.#cluster, {
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      allowAutoCreateTopics: false,
    })
    this.#consumer.assign(this.#partitions)
    for (const at of this.#partitions)
      this.#consumer.seek(at, BigInt(starts.get(partitionName(at)) ?? 0))
    this.#reading = this.#read(newDecoder).catch((error) => {
      this.#failure = error
    })
  }

  /** What has arrived so far. */
  get records(): Placed[] {
    if (this.#failure !== null) throw this.#failure
    // The judge caches its work for as long as it gets the same array.
    if (this.#snapshot.length < this.#records.length) this.#snapshot = [...this.#records]
    return this.#snapshot
  }

  hasReached(ends: ReadonlyMap<string, number>): boolean {
    if (this.#failure !== null) throw this.#failure
    const isAtEnd = (at: TopicPartition) =>
      (this.#consumer.position(at) ?? -1) >= ends.get(partitionName(at))!
    return !this.#isDecoding && this.#partitions.every(isAtEnd)
  }

  async #read(newDecoder: NewDecoder): Promise<void> {
    let decoder: RecordDecoder | null = null
    while (!this.#isClosed && this.#partitions.length > 0) {
      const run = await this.#consumer.poll(pollMs)
      this.#isDecoding = true
      while (run?.next()) {
        const hasSchema = mayHaveSchema(run.cursor)
        if (hasSchema) decoder ??= await newDecoder()
        const record = await recordOf(run, hasSchema ? decoder : null)
        const { topic, partition, offset } = record
        const key = chooseText(record.key, record.keyBytes)
        const exact = describeExactly(record)
        const isFramed = exact.hasKeySchema || exact.schema !== null
        const ids = isFramed ? { schemaIds: await readSchemaIds(run.cursor, exact) } : {}
        this.#records.push({
          exact: { ...exact, ...ids },
          topic,
          partition,
          offset,
          key,
          value: chooseText(record.value, record.valueBytes),
        })
      }
      this.#isDecoding = false
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#reading
    await this.#consumer.close()
    this.#cluster.close()
  }
}

const isDecoded = (text: string | null, bytes: Uint8Array | null): boolean =>
  text !== (bytes && Buffer.from(bytes).toString())

function describeExactly(record: ReadRecord): ExactContent {
  const choose = (text: string | null, bytes: Uint8Array | null) =>
    isDecoded(text, bytes) ? Buffer.from(text!) : (bytes as Buffer | null)
  return {
    key: choose(record.key, record.keyBytes),
    value: choose(record.value, record.valueBytes),
    headers: record.headerList,
    hasKeySchema: isDecoded(record.key, record.keyBytes),
    schema: record.schema?.replace(/ v\d+$/, '') ?? null,
  }
}

async function readSchemaIds(cursor: CurrentRecord, { hasKeySchema, schema }: ExactContent) {
  const { framedPartOf } = await import('../registry/client/record-schemas.ts')
  return {
    keySchema: hasKeySchema ? framedPartOf(cursor, 'key')?.schema : undefined,
    schema: schema === null ? undefined : framedPartOf(cursor, 'value')?.schema,
  }
}

/** The decoded JSON if there is a schema, and otherwise a text that keeps all bytes. */
const chooseText = (text: string | null, bytes: Uint8Array | null): string | null =>
  isDecoded(text, bytes) ? text : toText(bytes)
