/**
 * Rules for several configurations together, with the messages of Kafka's LogConfig and GroupConfig
 * (INVALID_CONFIG).
 */
import { resolve } from 'node:path'
import { type Configs, own, parseConfig } from '../configs.ts'
import type { BrokerConfigs, Properties } from './effective.ts'
import { groupConfigs } from './group.ts'
import { topicConfigs } from './topic.ts'

/** Kafka's message for invalid overrides of a topic, or null. */
export function topicConfigsFault(broker: BrokerConfigs, overrides: Properties): string | null {
  const fault = eachFault('topic', topicConfigs, overrides)
  if (fault !== null) return fault
  const topic = broker.topic(overrides)
  const conflict = compactionLagFault(
    topic.get('min.compaction.lag.ms'),
    topic.get('max.compaction.lag.ms'),
  )
  if (conflict !== null) return conflict
  if (topic.get('remote.storage.enable')) {
    return (
      'Tiered Storage functionality is disabled in the broker. ' +
      'Topic cannot be configured with remote log storage.'
    )
  }
  return null
}

/**
 * Kafka's message if the minimum compaction lag exceeds the maximum, or null. The tools use it,
 * too.
 */
export function compactionLagFault(least: bigint, most: bigint): string | null {
  return least > most
    ? `conflict topic config setting min.compaction.lag.ms (${least}) > max.compaction.lag.ms (${most})`
    : null
}

/** Kafka's first message for contradictory values in a properties file, or null. */
export function brokerConfigsFault(broker: BrokerConfigs): string | null {
  const topic = broker.topic()
  const retentionMs = topic.get('retention.ms')
  const waitMs = broker.get('replica.fetch.wait.max.ms')
  const dedupeBytes = broker.get('log.cleaner.dedupe.buffer.size')
  const [nodeId, brokerId] = [broker.get('node.id'), broker.get('broker.id')]
  const rules: readonly (readonly [holds: boolean, message: string])[] = [
    [
      brokerId === -1 || nodeId === brokerId,
      'You must set `node.id` to the same value as `broker.id`.',
    ],
    [
      broker.get('max.connections.per.ip') > 0 ||
        broker.get('max.connections.per.ip.overrides') !== '',
      'max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set.',
    ],
    [topic.get('segment.ms') >= 1n, 'log.roll.ms must be greater than or equal to 1'],
    [topic.get('segment.jitter.ms') >= 0n, 'log.roll.jitter.ms must be greater than or equal to 0'],
    [
      retentionMs >= 1n || retentionMs === -1n,
      'log.retention.ms must be unlimited (-1) or, greater than or equal to 1',
    ],
    [
      dedupeBytes / BigInt(Math.max(broker.get('log.cleaner.threads'), 1)) > dedupeBytesMin,
      'log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
    ],
    [
      waitMs <= broker.get('replica.socket.timeout.ms'),
      'replica.socket.timeout.ms should always be at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts',
    ],
    [
      BigInt(waitMs) <= broker.get('replica.lag.time.max.ms'),
      'replica.fetch.wait.max.ms should always be less than or equal to replica.lag.time.max.ms to prevent frequent changes in ISR',
    ],
    [
      broker.get('group.coordinator.rebalance.protocols').includes('classic'),
      "Disabling the 'classic' protocol is not supported.",
    ],
    ...(['consumer', 'share', 'streams'] as const).flatMap((kind) => groupRules(broker, kind)),
  ]
  return rules.find(([holds]) => !holds)?.[1] ?? findCordonFault(broker)
}

/** Kafka's message if `cordoned.log.dirs` names anything but log directories, or null. */
export function findCordonFault(broker: BrokerConfigs): string | null {
  const cordoned = broker.get('cordoned.log.dirs')
  if (cordoned.includes('*')) {
    if (cordoned.length === 1) return null
    return 'When cordoned.log.dirs is set to *, it must not contain other values'
  }
  const known = (broker.get('log.dirs') ?? broker.get('log.dir')).map((path) => resolve(path))
  const missing = cordoned.filter((path) => !known.includes(resolve(path)))
  if (missing.length === 0) return null
  return `All entries in cordoned.log.dirs must be present in log.dirs or log.dir. Missing entries : ${missing.join(', ')}`
}

const dedupeBytesMin = 1024n * 1024n

/** The rules for a broker's limits of one kind of group. */
function groupRules(
  broker: BrokerConfigs,
  kind: 'consumer' | 'share' | 'streams',
): (readonly [holds: boolean, message: string])[] {
  const limits = (['heartbeat.interval.ms', 'session.timeout.ms'] as const).flatMap((name) => {
    const own = `group.${kind}.${name}` as const
    const min = `group.${kind}.min.${name}` as const
    const max = `group.${kind}.max.${name}` as const
    return [
      [broker.get(max) >= broker.get(min), `${max} must be greater than or equal to ${min}`],
      [broker.get(own) >= broker.get(min), `${own} must be greater than or equal to ${min}`],
      [broker.get(own) <= broker.get(max), `${own} must be less than or equal to ${max}`],
    ] as const
  })
  const heartbeat = `group.${kind}.heartbeat.interval.ms` as const
  const session = `group.${kind}.session.timeout.ms` as const
  const isBelow = broker.get(heartbeat) < broker.get(session)
  return [...limits, [isBelow, `${heartbeat} must be less than ${session}`]]
}

/**
 * Kafka's message for invalid overrides of a group, or null. The broker's configurations limit most
 * of them.
 */
export function groupConfigsFault(broker: BrokerConfigs, overrides: Properties): string | null {
  const fault = eachFault('group', groupConfigs, overrides)
  if (fault !== null) return fault
  const group = broker.group(overrides)
  for (const [name, lower, upper] of bounds) {
    const [value, max] = [group.get(name), broker.get(upper)]
    if (lower === null) {
      if (value > max) return `${name} must be less than or equal to ${max}`
    } else if (value < broker.get(lower) || value > max) {
      return `${name} must be in the range ${broker.get(lower)} to ${max} inclusive.`
    }
  }
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const session = `${kind}.session.timeout.ms` as const
    const heartbeat = `${kind}.heartbeat.interval.ms` as const
    if (group.get(session) <= group.get(heartbeat)) {
      return `${session} must be greater than ${heartbeat}`
    }
  }
  const interval = 'streams.task.offset.interval.ms'
  const intervalMin = broker.get('group.streams.min.task.offset.interval.ms')
  if (overrides.has(interval) && group.get(interval) < intervalMin) {
    return `${interval} must be greater than or equal to ${intervalMin}`
  }
  const warmupsMax = broker.get('group.streams.max.warmup.replicas')
  if (
    overrides.has('streams.num.warmup.replicas') &&
    group.get('streams.num.warmup.replicas') > warmupsMax
  ) {
    return `streams.num.warmup.replicas must be less than or equal to ${warmupsMax}`
  }
  const tagsName = 'streams.rack.aware.assignment.tags'
  const tags =
    overrides
      .get(tagsName)
      ?.split(',')
      .map((tag) => tag.trim()) ?? []
  if (new Set(tags).size < tags.length) return `${tagsName} must not contain duplicate tag keys.`
  const assignor = overrides.get('streams.assignor.name')?.trim() ?? 'sticky'
  if (assignor !== 'sticky') {
    return `streams.assignor.name '${assignor}' is not a registered task assignor. Registered assignors are: [sticky].`
  }
  if (group.get('errors.deadletterqueue.topic.name').startsWith('__')) {
    return "errors.deadletterqueue.topic.name: DLQ topic name must not start with '__'"
  }
  return null
}

const bounds = [
  range('consumer', 'heartbeat.interval.ms'),
  range('consumer', 'session.timeout.ms'),
  range('share', 'heartbeat.interval.ms'),
  range('share', 'session.timeout.ms'),
  range('share', 'record.lock.duration.ms'),
  range('share', 'delivery.count.limit'),
  range('share', 'partition.max.record.locks'),
  range('streams', 'heartbeat.interval.ms'),
  range('streams', 'session.timeout.ms'),
  ['streams.num.standby.replicas', null, 'group.streams.max.standby.replicas'],
] as const

function range<K extends string, N extends string>(kind: K, name: N) {
  return [`${kind}.${name}`, `group.${kind}.min.${name}`, `group.${kind}.max.${name}`] as const
}

function eachFault(kind: string, table: Configs, overrides: Properties): string | null {
  for (const name of overrides.keys()) {
    if (own(table, name) === undefined) return `Unknown ${kind} config name: ${name}`
  }
  return valuesFault(table, overrides)
}

/** Kafka's message for the first invalid value in the order of the table, or null. */
export function valuesFault(table: Configs, overrides: Properties): string | null {
  for (const config of Object.values(table)) {
    const text = overrides.get(config.name)
    const parsed = text === undefined ? undefined : parseConfig(config, text)
    if (parsed?.ok === false) return parsed.message
  }
  return null
}
