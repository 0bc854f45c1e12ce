/**
 * A sentence or two about each configuration of topics and groups, for consoles that request the
 * documentation with DescribeConfigs (KIP-569). A broker's configuration has a text if it sets the
 * default or a limit for topics or groups. Only the broker loads these texts.
 */
import type { Config } from '../configs.ts'
import { groupConfigs } from './group.ts'
import type { ResourceType } from './resource-types.ts'
import { topicConfigs } from './topic.ts'

export type DocumentedType = Exclude<ResourceType, 'brokerLogger'>

type Texts = { readonly [name: string]: string }

const topic: Texts = {
  'cleanup.policy':
    'What happens to old records. "delete" removes segments by age and size, "compact" keeps the last value of each key. With both, it does both. An empty list keeps everything.',
  'compression.gzip.level': 'The gzip level if the broker compresses.',
  'compression.lz4.level': 'The LZ4 level if the broker compresses.',
  'compression.type':
    'How batches are stored: compressed with this codec, uncompressed, or as the producer sent them (producer).',
  'compression.zstd.level': 'The zstd level if the broker compresses.',
  'delete.retention.ms':
    'How long a compacted topic keeps tombstones. Slow readers need them to see that a key was deleted.',
  'errors.deadletterqueue.group.enable':
    'Whether share groups may use this topic as their dead-letter topic.',
  'file.delete.delay.ms': 'How long the files of a deleted segment stay on the disk.',
  'flush.messages': 'The number of records after which the log is forced to the disk.',
  'flush.ms': 'The time after which written records are forced to the disk.',
  'follower.replication.throttled.replicas':
    'The replicas whose copying is limited at the follower, as partition:broker, or * for all.',
  'index.interval.bytes':
    'The number of record bytes between two entries of the offset index. More entries find an offset faster and need more space.',
  'leader.replication.throttled.replicas':
    'The replicas whose copying is limited at the leader, as partition:broker, or * for all.',
  'local.retention.bytes':
    'The number of bytes of a partition that stay on the broker after they were copied to remote storage. -2 stands for retention.bytes.',
  'local.retention.ms':
    'How long records stay on the broker after they were copied to remote storage. -2 stands for retention.ms.',
  'max.compaction.lag.ms': 'The longest time before a record is compacted.',
  'max.decompressed.message.bytes':
    'The largest size of a record in a compressed batch, after decompression.',
  'max.message.bytes': 'The size of the largest batch that the topic accepts, after compression.',
  'message.timestamp.after.max.ms':
    'How far in the future the timestamp of a record may be. Later records are refused.',
  'message.timestamp.before.max.ms':
    'How far in the past the timestamp of a record may be. Earlier records are refused.',
  'message.timestamp.type':
    "Whether records keep the producer's timestamp (CreateTime) or get the broker's (LogAppendTime).",
  'min.cleanable.dirty.ratio':
    'The share of a log that must be new since the last compaction before it is compacted again.',
  'min.compaction.lag.ms': 'The shortest time before a record may be compacted.',
  'min.insync.replicas':
    'The number of in-sync replicas that a write with acks=all needs. With fewer, the producer gets an error.',
  preallocate: 'Whether a new segment gets its full size on the disk immediately.',
  'remote.copy.lag.bytes':
    'How far the log must have grown past a segment before it is copied to remote storage.',
  'remote.copy.lag.ms': 'How old a segment must be before it is copied to remote storage.',
  'remote.log.copy.disable':
    'Whether nothing more is copied to remote storage. Copied records stay there.',
  'remote.log.delete.on.disable':
    'Whether the records in remote storage are deleted when the topic stops using it.',
  'remote.storage.enable': 'Whether old segments are moved to remote storage.',
  'retention.bytes':
    'The size of a partition above which its oldest segments are deleted. -1 means no limit.',
  'retention.ms':
    'How long records are kept. After that their segment may be deleted. -1 keeps them forever.',
  'segment.bytes':
    'The largest size of a segment file. Old records are deleted by segment, so smaller segments are deleted earlier.',
  'segment.index.bytes': 'The largest size of the offset index of a segment.',
  'segment.jitter.ms':
    'The largest random part of segment.ms that is left out, so that many partitions do not start new segments at the same time.',
  'segment.ms': 'The time after which a new segment starts, even if the old one is not full.',
  'unclean.leader.election.enable':
    'Whether a replica that is not in sync may become the leader if no other is left. The partition stays available but may lose records.',
}

const group: Texts = {
  'consumer.assignment.interval.ms': 'The shortest time between two assignments of partitions.',
  'consumer.heartbeat.interval.ms': 'The time between two heartbeats of a member.',
  'consumer.session.timeout.ms':
    'The time without a heartbeat after which a member loses its partitions.',
  'errors.deadletterqueue.copy.record.enable':
    'Whether a dead letter has the key and value of the original record, or only headers that point to it.',
  'errors.deadletterqueue.topic.name':
    'The topic that receives the records that a share group rejects or fails to process. Empty means none.',
  'share.assignment.interval.ms':
    'The shortest time between two assignments of partitions to a share group.',
  'share.auto.offset.reset':
    'Where a share group starts if it has not read anything yet: earliest, latest or by_duration.',
  'share.delivery.count.limit':
    'How many times a record is delivered if no member of a share group accepts it.',
  'share.heartbeat.interval.ms': 'The time between two heartbeats of a member of a share group.',
  'share.isolation.level':
    'Whether a share group also reads records of open and aborted transactions.',
  'share.partition.max.record.locks':
    'The number of records of a partition that a share group may process at the same time.',
  'share.record.lock.duration.ms':
    'How long a member of a share group may keep a record before another member gets it.',
  'share.renew.acknowledge.enable':
    'Whether members of a share group may ask for more time for a record.',
  'share.session.timeout.ms':
    'The time without a heartbeat after which a member leaves a share group.',
  'streams.assignment.interval.ms':
    'The shortest time between two assignments of tasks to a streams group.',
  'streams.assignor.name': 'The task assignor of a streams group.',
  'streams.heartbeat.interval.ms':
    'The time between two heartbeats of a member of a streams group.',
  'streams.initial.rebalance.delay.ms':
    'How long a new streams group waits for more members before it assigns tasks.',
  'streams.num.standby.replicas':
    'The number of copies that a streams group keeps of its state, to recover faster from a failure.',
  'streams.rack.aware.assignment.tags':
    'The client tags that every member of a streams group should set.',
  'streams.session.timeout.ms':
    'The time without a heartbeat after which a member leaves a streams group.',
}

const clientMetrics: Texts = {
  'interval.ms': 'The time between two reports of a client.',
  match: 'The clients that report, as name=pattern. The default is all clients.',
  metrics: 'The prefixes of the metrics that are reported. * stands for all.',
}

const texts = { topic, group, clientMetrics, broker: {} as Texts } satisfies {
  readonly [K in DocumentedType]: Texts
}

/** Null for a configuration without a text. */
export function documentationOf(kind: DocumentedType, name: string): string | null {
  if (Object.hasOwn(texts[kind], name)) return texts[kind][name]!
  return kind === 'broker' ? (textOfLimit(name) ?? textOfDefault(name)) : null
}

/**
 * `group.consumer.max.session.timeout.ms` is the maximum of a group's consumer.session.timeout.ms.
 */
function textOfLimit(name: string): string | null {
  const [, kind, side, limited] =
    /^group\.(consumer|share|streams)\.(min|max)\.(.+)$/.exec(name) ?? []
  const config = `${kind}.${limited}`
  if (!Object.hasOwn(group, config)) return null
  return `The ${side === 'min' ? 'lowest' : 'highest'} value that a group may have for ${config}.`
}

/** `log.retention.hours` is the default of the topics' retention.ms. */
function textOfDefault(name: string): string | null {
  const found = [...Object.values(topicConfigs), ...Object.values(groupConfigs)].find((config) =>
    (config as Config).brokerSynonyms?.some((synonym) => synonym.name === name),
  )
  if (found === undefined) return null
  const [kind, things] = Object.hasOwn(topic, found.name)
    ? (['topic', 'topics'] as const)
    : (['group', 'groups'] as const)
  return `The default of ${found.name} for ${things}. ${texts[kind][found.name]}`
}
