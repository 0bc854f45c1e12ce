import type { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { countOffsets } from '../lag/compute.ts'
import { readTopicGaps, type TopicGaps, unknownGaps } from '../lag/topic-gaps.ts'
import { isRefusedConnection } from '../refused-connection.ts'
import { type Contact, Unknown } from '../tally.ts'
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
  readonly gaps: TopicGaps
  /** Whether `bytes` lacks a replica. */
  readonly isLowerBound: boolean
}

export interface Measurement {
  readonly topics: ReadonlyMap<string, TopicAmount>
  /** For each broker that the metadata lists, or that has a replica. */
  readonly contacts: ReadonlyMap<number, Contact>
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
  if (topics.size === 0) return { topics: new Map(), contacts: new Map() }
  const sizes = new Map<number, ReplicaSizes>()
  const ids = [...cluster.cache.brokers.keys()]
  const contacts = new Map<number, Contact>(ids.map((id) => [id, new Unknown('late')]))
  for (const { metadata } of topics.values()) {
    for (const id of metadata.partitions.flatMap(({ replicas }) => replicas))
      if (!contacts.has(id)) contacts.set(id, new Unknown('unasked'))
  }
  let gaps: ReadonlyMap<string, TopicGaps> = new Map()
  const requests = [
    ...ids.map((id) => measureBroker(cluster, id, { topics, sizes, contacts })),
    readTopicGaps(cluster, [...topics.keys()]).then((found) => {
      gaps = found
    }),
  ]
  await within(cluster.settings.host.clock, timeoutMs, Promise.allSettled(requests))
  return {
    topics: new Map(
      [...topics].map(([name, topic]) => [
        name,
        summarize(topic, sizes, gaps.get(name) ?? unknownGaps),
      ]),
    ),
    contacts: new Map(contacts),
  }
}

interface Findings {
  readonly topics: ReadonlyMap<string, TopicSamples>
  readonly sizes: Map<number, ReplicaSizes>
  readonly contacts: Map<number, Contact>
}

async function measureBroker(
  cluster: Cluster,
  id: number,
  { topics, sizes, contacts }: Findings,
): Promise<void> {
  const noteFailure = (error: unknown) => {
    if (!(error instanceof KafkaError)) throw error
    if (contacts.get(id) !== 'answered')
      contacts.set(
        id,
        isRefusedConnection(error) || cluster.outages.findAbsence(id)
          ? 'unreachable'
          : Unknown.from(error),
      )
    return null
  }
  const connection = await cluster.broker(id).catch(noteFailure)
  if (connection === null) return
  const led = ledBy(topics.values(), id)
  const wanted = [...topics].map(([topic, { metadata }]) => ({
    topic,
    partitions: metadata.partitions.map(({ partition }) => partition),
  }))
  // A broker answers in order, and the sizes take longest.
  const requests = [
    readOffsetsOn(connection, led, earliest).then((found) => {
      for (const [name, starts] of found) topics.get(name)?.setStarts(starts)
      if (led.size > 0) contacts.set(id, 'answered')
    }),
    readOffsetsOn(connection, led, latest).then((found) => {
      for (const [name, ends] of found) topics.get(name)?.setEnds(0, ends, { isDetailed: false })
    }),
    readSizesOn(connection, wanted).then((found) => {
      if (found !== null) sizes.set(id, found.sizes)
      contacts.set(id, 'answered')
    }),
  ]
  await Promise.all(requests.map((request) => request.catch(noteFailure)))
}

function summarize(
  topic: TopicSamples,
  sizes: ReadonlyMap<number, ReplicaSizes>,
  gaps: TopicGaps,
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
    gaps,
    isLowerBound: partitions.some(({ partition, replicas }) =>
      replicas.some((id) => !isMeasured(id, partition)),
    ),
  }
}
