import type { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import { countOffsets } from '../lag/compute.ts'
import { findDenseTopics } from '../lag/dense-topics.ts'
import { earliest, latest, ledBy, readOffsetsOn } from './read-offsets.ts'
import { type ReplicaSizes, readSizesOn } from './read-sizes.ts'
import { TopicSamples } from './topic-samples.ts'

/** Null stands for a figure that was late or denied. */
export interface Amount {
  readonly records: bigint | null
  readonly bytes: bigint | null
}

export interface TopicAmount extends Amount {
  /** By partition. A partition's size is that of its largest replica; the topic's includes all. */
  readonly partitions: readonly Amount[]
  /** Records are counted by offsets, which also count compacted records and transaction markers. */
  readonly isUpperBound: boolean
  /** Whether `bytes` lacks a replica. */
  readonly isLowerBound: boolean
}

export interface Measurement {
  readonly topics: ReadonlyMap<string, TopicAmount>
  /** The brokers that the metadata lists, but that didn't answer in time. */
  readonly silentBrokers: readonly number[]
}

/** Returns what the brokers have answered in time, for the topics that `cluster.cache` has. */
export async function measureTopics(
  cluster: Cluster,
  names: readonly string[],
  timeoutMs: number,
): Promise<Measurement> {
  const topics = new Map(
    names.flatMap((name) => {
      const metadata = cluster.cache.topics.get(name)
      return metadata === undefined ? [] : [[name, new TopicSamples(metadata)] as const]
    }),
  )
  if (topics.size === 0) return { topics: new Map(), silentBrokers: [] }
  const sizes = new Map<number, ReplicaSizes>()
  const silent = new Set(cluster.cache.brokers.keys())
  let dense: ReadonlySet<string> = new Set()
  const requests = [
    ...[...silent].map((id) => measureBroker(cluster, id, { topics, sizes, silent })),
    findDenseTopics(cluster, [...topics.keys()]).then((found) => {
      dense = found
    }),
  ]
  await within(cluster.settings.host.clock, timeoutMs, Promise.allSettled(requests))
  return {
    topics: new Map(
      [...topics].map(([name, topic]) => [name, summarize(topic, sizes, dense.has(name))]),
    ),
    silentBrokers: [...silent],
  }
}

interface Findings {
  readonly topics: ReadonlyMap<string, TopicSamples>
  readonly sizes: Map<number, ReplicaSizes>
  readonly silent: Set<number>
}

async function measureBroker(
  cluster: Cluster,
  id: number,
  { topics, sizes, silent }: Findings,
): Promise<void> {
  const connection = await cluster.broker(id)
  const led = ledBy(topics.values(), id)
  const wanted = [...topics].map(([topic, { metadata }]) => ({
    topic,
    partitions: metadata.partitions.map(({ partition }) => partition),
  }))
  // A broker answers in order, and the sizes take longest.
  await Promise.allSettled([
    readOffsetsOn(connection, led, earliest).then((found) => {
      for (const [name, starts] of found) topics.get(name)?.setStarts(starts)
      if (led.size > 0) silent.delete(id)
    }),
    readOffsetsOn(connection, led, latest).then((found) => {
      for (const [name, ends] of found) topics.get(name)?.setEnds(0, ends, { isDetailed: false })
    }),
    readSizesOn(connection, wanted).then((found) => {
      if (found !== null) sizes.set(id, found)
      silent.delete(id)
    }),
  ])
}

function summarize(
  topic: TopicSamples,
  sizes: ReadonlyMap<number, ReplicaSizes>,
  isDense: boolean,
): TopicAmount {
  topic.setSizes([...sizes.values()])
  const { name, partitions } = topic.metadata
  const isMeasured = (id: number, partition: number) => sizes.get(id)?.get(name)?.has(partition)
  const amounts: Amount[] = []
  for (const { partition, leaderId } of partitions) {
    const [start, end] = [topic.starts[partition], topic.ends[partition]]
    amounts[partition] = {
      records: start == null || end == null ? null : countOffsets(start, end),
      // A follower may be far behind.
      bytes: isMeasured(leaderId, partition) ? topic.sizes[partition]! : null,
    }
  }
  const { records, bytes } = topic.view()
  return {
    records,
    bytes,
    partitions: amounts,
    isUpperBound: !isDense,
    isLowerBound: partitions.some(({ partition, replicas }) =>
      replicas.some((id) => !isMeasured(id, partition)),
    ),
  }
}
