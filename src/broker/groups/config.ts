/**
 * The configuration of the group coordinator. Getters return current values of dynamic settings.
 */

import { assignors } from '../../groups/consumer/target.ts'
import type { ConsumerConfig, CoordinatorConfig, StreamsConfig } from '../../groups/world.ts'
import { compressionOf } from '../../protocol/batch/compression/codecs.ts'
import { BrokerConfigs, type Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import type { Settings } from '../configs/settings.ts'
import { shareGroupConfig, within } from './share-config.ts'

const minuteMs = 60_000

export function coordinatorConfig(
  settings: Settings,
  keeps?: CoordinatorConfig['keeps'],
): CoordinatorConfig {
  return {
    keeps,
    get groupMinSessionTimeoutMs() {
      return settings.get('group.min.session.timeout.ms')
    },
    get groupMaxSessionTimeoutMs() {
      return settings.get('group.max.session.timeout.ms')
    },
    get groupMaxSize() {
      return settings.get('group.max.size')
    },
    get groupInitialRebalanceDelayMs() {
      return settings.get('group.initial.rebalance.delay.ms')
    },
    get offsetMetadataMaxBytes() {
      return settings.get('offset.metadata.max.bytes')
    },
    get recordMaxBytes() {
      // A large record may fit once it is compressed. Then the log checks the size.
      const isCompressed = compressionOf(settings.get('offsets.topic.compression.codec')) !== 'none'
      return isCompressed ? Number.POSITIVE_INFINITY : settings.log(offsetsTopic).messageBytesMax
    },
    get offsetsRetentionMs() {
      return settings.get('offsets.retention.minutes') * minuteMs
    },
    get groupConsumerMaxSize() {
      return settings.get('group.consumer.max.size')
    },
    get groupConsumerAssignors() {
      return settings.get('group.consumer.assignors').map(assignorName)
    },
    get groupConsumerMigrationPolicy() {
      return migrationPolicy(settings.get('group.consumer.migration.policy'))
    },
    get groupShareMaxSize() {
      return settings.get('group.share.max.size')
    },
    get groupShareInitializeRetryIntervalMs() {
      return settings.get('group.share.initialize.retry.interval.ms')
    },
    get groupStreamsMaxSize() {
      return settings.get('group.streams.max.size')
    },
    streams: (groupId) => streamsConfig(settings, groupId),
    consumer: (groupId) => consumerConfig(settings, groupId),
    share: (groupId) => shareGroupConfig(settings, groupId),
  }
}

// Kafka also accepts class names. These are its two built-in assignors.
const classes = /^org\.apache\.kafka\.coordinator\.group\.assignor\.(Uniform|Range)Assignor$/

const assignorName = (name: string): string => classes.exec(name)?.[1]?.toLowerCase() ?? name

/** Throws INVALID_CONFIG for an assignor that is not built in. Apache Kafka loads other classes. */
export function checkAssignors(properties: Properties): void {
  const configs = new BrokerConfigs({ fixed: properties })
  for (const name of configs.get('group.consumer.assignors')) {
    if (assignors[assignorName(name)] !== undefined) continue
    const known = Object.keys(assignors).join(' and ')
    const message = `group.consumer.assignors: there is no ${name} here, only ${known}`
    throw new KafkaError('INVALID_CONFIG', message)
  }
  const other = configs.get('group.streams.assignors').find((name) => !stickyNames.test(name))
  if (other === undefined) return
  throw new KafkaError(
    'INVALID_CONFIG',
    `group.streams.assignors: only sticky is supported, not ${other}`,
  )
}

const stickyNames = /^(sticky|org\.apache\.kafka\.coordinator\.group\..*\.StickyTaskAssignor)$/

const policies = ['disabled', 'upgrade', 'downgrade', 'bidirectional'] as const

function migrationPolicy(text: string): CoordinatorConfig['groupConsumerMigrationPolicy'] {
  return policies.find((each) => each === text.toLowerCase()) ?? 'bidirectional'
}

/** The configurations of a group, limited by the minimum and maximum of the broker. */
function consumerConfig(settings: Settings, groupId: string): ConsumerConfig {
  const group = settings.group(groupId)
  return {
    get sessionTimeoutMs() {
      return within(
        group.get('consumer.session.timeout.ms'),
        settings.get('group.consumer.min.session.timeout.ms'),
        settings.get('group.consumer.max.session.timeout.ms'),
      )
    },
    get heartbeatIntervalMs() {
      return within(
        group.get('consumer.heartbeat.interval.ms'),
        settings.get('group.consumer.min.heartbeat.interval.ms'),
        settings.get('group.consumer.max.heartbeat.interval.ms'),
      )
    },
    get assignmentIntervalMs() {
      return within(
        group.get('consumer.assignment.interval.ms'),
        settings.get('group.consumer.min.assignment.interval.ms'),
        settings.get('group.consumer.max.assignment.interval.ms'),
      )
    },
  }
}

function streamsConfig(settings: Settings, groupId: string): StreamsConfig {
  const group = settings.group(groupId)
  return {
    sessionTimeoutMs: within(
      group.get('streams.session.timeout.ms'),
      settings.get('group.streams.min.session.timeout.ms'),
      settings.get('group.streams.max.session.timeout.ms'),
    ),
    heartbeatIntervalMs: within(
      group.get('streams.heartbeat.interval.ms'),
      settings.get('group.streams.min.heartbeat.interval.ms'),
      settings.get('group.streams.max.heartbeat.interval.ms'),
    ),
    assignmentIntervalMs: within(
      group.get('streams.assignment.interval.ms'),
      settings.get('group.streams.min.assignment.interval.ms'),
      settings.get('group.streams.max.assignment.interval.ms'),
    ),
    rackAwareTags: group.get('streams.rack.aware.assignment.tags'),
    standbyReplicas: Math.min(
      group.get('streams.num.standby.replicas'),
      settings.get('group.streams.max.standby.replicas'),
    ),
    initialRebalanceDelayMs: group.get('streams.initial.rebalance.delay.ms'),
  }
}
