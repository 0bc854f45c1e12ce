/**
 * A cluster that Jackdaw didn't start, for running the same tests against Apache Kafka. Nothing is
 * ever deleted there. Instead of rolling back, reads skip the records of earlier tests.
 */

import { plural } from '../base/format.ts'
import { describeCluster } from '../client/admin/cluster.ts'
import { describeTopics, type TopicDescription } from '../client/admin/describe-topics.ts'
import { listOffsets } from '../client/admin/offsets.ts'
import { splitIfTooLarge } from '../client/admin/split-batches.ts'
import { createTopics, listTopics, type NewTopic } from '../client/admin/topics.ts'
import { addressText, parseBootstrap } from '../client/bootstrap.ts'
import { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import { type ClientOptions, systemHost } from '../client/settings.ts'
import { partitionKey } from '../client/topic-partition.ts'
import { ClusterError } from '../cluster/brokers.ts'
import { describeError } from '../protocol/describe-error.ts'
import { KafkaError } from '../protocol/errors.ts'
import { listNewTopics } from './new-topics.ts'
import { createDecoderFactory, type OffsetRange, type ReadRecord, readTopic } from './read.ts'
import type { KafkaOptions, NewRecord, ReadOptions } from './types.ts'
import { writeTopic } from './write.ts'

const connectTimeoutMs = 10_000

/** A topic that is deleted and created again starts at offset 0, so its ID identifies it. */
const identifyPartition = ({ name, topicId }: TopicDescription, partition: number): string =>
  partitionKey(topicId ?? name, partition)

export class ExistingKafka {
  readonly bootstrapServers: string
  readonly registryUrl: string | null
  brokers: readonly { readonly id: number; readonly address: string }[] = []
  readonly #options: ClientOptions
  readonly #hidden = new Map<string, OffsetRange[]>()
  /** The end offsets at the last call of `keepRecords` or `hideRecords`. */
  #marks = new Map<string, bigint>()

  /** The records that the cluster already has are hidden. */
  static async connect(bootstrapServers: string, registryUrl: string | null) {
    try {
      const kafka = new ExistingKafka(bootstrapServers, registryUrl)
      const { nodes } = await kafka.#withCluster((cluster) =>
        describeCluster(cluster, { timeoutMs: connectTimeoutMs }),
      )
      kafka.brokers = nodes.map((node) => ({ id: node.id, address: addressText(node) }))
      await kafka.hideRecords()
      return kafka
    } catch (error) {
      throw new ClusterError(
        `can't use the existing cluster at ${bootstrapServers}: ${describeError(error)}\n` +
          'Check that it is running, and that this is the address of a plaintext listener.',
      )
    }
  }

  private constructor(bootstrapServers: string, registryUrl: string | null) {
    this.bootstrapServers = bootstrapServers
    this.registryUrl = registryUrl
    this.#options = { bootstrap: parseBootstrap(bootstrapServers), clientId: 'jackdaw-test' }
  }

  /** A topic from an earlier run is reused, unless it has a different number of partitions. */
  createTopics(topics: NonNullable<KafkaOptions['topics']>): Promise<void> {
    const wanted = listNewTopics(topics)
    return this.#withCluster(async (cluster) => {
      const results = await splitIfTooLarge(wanted, (some) => createTopics(cluster, some))
      for (const topic of wanted) {
        const result = results.get(topic.name)!
        if (result.ok || result.error.error !== 'TOPIC_ALREADY_EXISTS') orThrow(result)
        else await ensureSamePartitions(cluster, topic)
      }
    })
  }

  produce(topic: string, records: readonly (string | NewRecord)[]): Promise<void> {
    return writeTopic(this.#options, topic, records)
  }

  records(topic: string, options: ReadOptions): Promise<ReadRecord[]> {
    return readTopic(this.#options, topic, options, {
      newDecoder: createDecoderFactory(this.registryUrl, systemHost.clock),
      findHidden: (described, partition) =>
        this.#hidden.get(identifyPartition(described, partition)) ?? [],
    })
  }

  /** Exempts the records that were written so far from the next `hideRecords`. */
  async keepRecords(): Promise<void> {
    this.#marks = await this.#withCluster(fetchEndOffsets)
  }

  async hideRecords(): Promise<void> {
    const ends = await this.#withCluster(fetchEndOffsets)
    for (const [partition, end] of ends) {
      const start = this.#marks.get(partition) ?? 0n
      if (end <= start) continue
      const ranges = this.#hidden.get(partition) ?? []
      const previous = ranges.at(-1)?.end === start ? ranges.pop() : undefined
      this.#hidden.set(partition, [...ranges, { start: previous?.start ?? start, end }])
    }
    this.#marks = ends
  }

  async #withCluster<T>(work: (cluster: Cluster) => Promise<T>): Promise<T> {
    const cluster = new Cluster(this.#options)
    try {
      return await work(cluster)
    } finally {
      cluster.close()
    }
  }
}

async function ensureSamePartitions(cluster: Cluster, { name, partitions }: NewTopic) {
  if (partitions === undefined) return
  const actual = orThrow((await describeTopics(cluster, [name])).get(name)!).partitions.length
  if (actual === partitions) return
  throw new KafkaError(
    'TOPIC_ALREADY_EXISTS',
    `the test needs topic ${name} with ${plural(partitions, 'partition')}, but the existing cluster has it ` +
      `with ${actual}. Delete the topic there, or use another name.`,
  )
}

async function fetchEndOffsets(cluster: Cluster): Promise<Map<string, bigint>> {
  const names = (await listTopics(cluster)).flatMap(({ name, isInternal }) =>
    isInternal ? [] : name,
  )
  // Somebody else may delete a topic meanwhile.
  const topics = [...(await describeTopics(cluster, names)).values()].flatMap((result) =>
    result.ok || result.error.error !== 'UNKNOWN_TOPIC_OR_PARTITION' ? orThrow(result) : [],
  )
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map(({ partition }) => ({
      ...{ topic: topic.name, partition, spec: 'latest' as const },
      key: identifyPartition(topic, partition),
    })),
  )
  const ends = await listOffsets(cluster, partitions)
  return new Map([...ends].map(([{ key }, result]) => [key, orThrow(result).offset]))
}
