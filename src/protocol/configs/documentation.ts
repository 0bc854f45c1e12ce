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
    'Retention policy. "delete" removes old segments by age and size, and "compact" keeps the latest value of each key. You can combine both. An empty list keeps everything.',
  'compression.gzip.level': 'Compression level when compression.type is gzip.',
  'compression.lz4.level': 'Compression level when compression.type is lz4.',
  'compression.type':
    'Codec for stored batches. "producer" keeps the codec that the producer used.',
  'compression.zstd.level': 'Compression level when compression.type is zstd.',
  'delete.retention.ms':
    'How long a compacted topic retains tombstones. A consumer that lags by more than this can miss deletions.',
  'errors.deadletterqueue.group.enable':
    'Whether share groups may use this topic as their dead-letter topic.',
  'file.delete.delay.ms': 'How long to wait before removing the files of a deleted segment.',
  'flush.messages': 'Number of records between fsyncs of the log.',
  'flush.ms': 'Maximum time before written records are fsynced.',
  'follower.replication.throttled.replicas':
    'Replicas to throttle on the follower side, as a list of partition:broker, or * for all.',
  'index.interval.bytes':
    'Bytes of records between entries in the offset index. A smaller interval speeds up lookups and makes the index larger.',
  'leader.replication.throttled.replicas':
    'Replicas to throttle on the leader side, as a list of partition:broker, or * for all.',
  'local.retention.bytes':
    'Bytes per partition to retain locally after they are copied to remote storage. -2 uses retention.bytes.',
  'local.retention.ms':
    'How long to retain records locally after they are copied to remote storage. -2 uses retention.ms.',
  'max.compaction.lag.ms': 'Maximum time that a record remains ineligible for compaction.',
  'max.decompressed.message.bytes': 'Maximum decompressed size of a record in a compressed batch.',
  'max.message.bytes': 'Maximum size of a record batch, after compression.',
  'message.timestamp.after.max.ms':
    "How far in the future a record's timestamp may be before the broker rejects it.",
  'message.timestamp.before.max.ms':
    "How far in the past a record's timestamp may be before the broker rejects it.",
  'message.timestamp.type':
    "Whether records keep the producer's timestamp (CreateTime) or get the broker's (LogAppendTime).",
  'min.cleanable.dirty.ratio':
    'Minimum fraction of the log that must be uncompacted before compaction runs.',
  'min.compaction.lag.ms': 'Minimum time that a record remains uncompacted.',
  'min.insync.replicas': 'Minimum number of in-sync replicas for a write with acks=all to succeed.',
  preallocate: 'Whether to preallocate the file of a new segment.',
  'remote.copy.lag.bytes':
    'Bytes that must follow a segment before it is copied to remote storage.',
  'remote.copy.lag.ms': 'Minimum age of a segment before it is copied to remote storage.',
  'remote.log.copy.disable':
    'Whether to stop copying segments to remote storage. Existing copies remain.',
  'remote.log.delete.on.disable':
    'Whether to delete remote segments when tiered storage is disabled for the topic.',
  'remote.storage.enable': 'Whether to enable tiered storage for the topic.',
  'retention.bytes':
    'Maximum size of a partition before its oldest segments are deleted. -1 means no limit.',
  'retention.ms':
    'How long to retain records before their segment can be deleted. -1 means no limit.',
  'segment.bytes':
    'Maximum size of a segment file. Retention deletes whole segments, so smaller segments make it more precise.',
  'segment.index.bytes': "Maximum size of a segment's offset index.",
  'segment.jitter.ms':
    "Maximum random jitter to subtract from segment.ms, so that partitions don't all roll at the same time.",
  'segment.ms':
    "Maximum time before the log rolls to a new segment, even if the current one isn't full.",
  'unclean.leader.election.enable':
    'Whether an out-of-sync replica may become leader as a last resort. This keeps the partition available, but can lose records.',
}

const group: Texts = {
  'consumer.assignment.interval.ms':
    'Minimum interval between assignment updates for a consumer group.',
  'consumer.heartbeat.interval.ms': 'Heartbeat interval for members of a consumer group.',
  'consumer.session.timeout.ms':
    'How long a consumer can go without a heartbeat before it is removed from its group.',
  'errors.deadletterqueue.copy.record.enable':
    'Whether a dead-letter record includes the original key and value, or only headers that identify the original.',
  'errors.deadletterqueue.topic.name':
    'Dead-letter topic for records that a share group rejects or fails to process. Empty disables it.',
  'share.assignment.interval.ms': 'Minimum interval between assignment updates for a share group.',
  'share.auto.offset.reset':
    "Where a share group starts in a partition that it hasn't consumed yet: earliest, latest or by_duration.",
  'share.delivery.count.limit':
    'Maximum number of delivery attempts for a record in a share group.',
  'share.heartbeat.interval.ms': 'Heartbeat interval for members of a share group.',
  'share.isolation.level':
    'Whether a share group also reads records of open and aborted transactions.',
  'share.partition.max.record.locks':
    'Maximum number of in-flight records per partition for a share group.',
  'share.record.lock.duration.ms':
    'How long a share consumer holds the lock on a record before the record is redelivered.',
  'share.renew.acknowledge.enable': 'Whether share consumers may renew the lock on a record.',
  'share.session.timeout.ms':
    'How long a share consumer can go without a heartbeat before it is removed from its group.',
  'streams.assignment.interval.ms':
    'Minimum interval between task assignment updates for a streams group.',
  'streams.assignor.name': 'Task assignor for a streams group.',
  'streams.heartbeat.interval.ms': 'Heartbeat interval for members of a streams group.',
  'streams.initial.rebalance.delay.ms':
    'How long a new streams group waits for more members before it assigns tasks.',
  'streams.num.standby.replicas':
    'Number of standby replicas per stateful task, for faster failover.',
  'streams.rack.aware.assignment.tags':
    'Client tags for rack-aware task assignment. Every member of the streams group should set them.',
  'streams.session.timeout.ms':
    'How long a member can go without a heartbeat before it is removed from its streams group.',
}

const clientMetrics: Texts = {
  'interval.ms': 'How often clients push metrics.',
  match:
    'Selectors for the clients that push metrics, as name=pattern. By default, all clients match.',
  metrics: 'Name prefixes of the metrics to push, or * for all metrics.',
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
  return `${side === 'min' ? 'Minimum' : 'Maximum'} value that a group may set for ${config}.`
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
  return `Default ${found.name} for ${things}. ${texts[kind][found.name]}`
}
