import { boolean, from, int, internal, list, long, low, string, table } from '../configs.ts'
import { atLeast, distinct, oneOf, shareOffsetReset } from './validators.ts'

/** The configurations of a group (KIP-848, KIP-932, KIP-1071, KIP-1191). */
export const groupConfigs = table({
  'consumer.session.timeout.ms': int(45_000, atLeast(1), from('group.consumer.session.timeout.ms')),
  'consumer.heartbeat.interval.ms': int(
    5000,
    atLeast(1),
    from('group.consumer.heartbeat.interval.ms'),
  ),
  'consumer.assignment.interval.ms': int(
    1000,
    atLeast(0),
    from('group.consumer.assignment.interval.ms'),
  ),
  'share.session.timeout.ms': int(45_000, atLeast(1), from('group.share.session.timeout.ms')),
  'share.heartbeat.interval.ms': int(5000, atLeast(1), from('group.share.heartbeat.interval.ms')),
  'share.record.lock.duration.ms': int(
    30_000,
    atLeast(1000),
    from('group.share.record.lock.duration.ms'),
  ),
  'share.delivery.count.limit': int(5, atLeast(2), from('group.share.delivery.count.limit')),
  'share.partition.max.record.locks': int(
    2000,
    atLeast(100),
    from('group.share.partition.max.record.locks'),
  ),
  'share.auto.offset.reset': string('latest', shareOffsetReset),
  'share.isolation.level': string('read_uncommitted', oneOf('read_committed', 'read_uncommitted')),
  'share.renew.acknowledge.enable': boolean(true),
  'share.assignment.interval.ms': int(1000, atLeast(0), from('group.share.assignment.interval.ms')),
  'streams.session.timeout.ms': int(45_000, atLeast(1), from('group.streams.session.timeout.ms')),
  'streams.heartbeat.interval.ms': int(
    5000,
    atLeast(1),
    from('group.streams.heartbeat.interval.ms'),
  ),
  'streams.num.standby.replicas': int(0, atLeast(0), from('group.streams.num.standby.replicas')),
  'streams.initial.rebalance.delay.ms': int(
    3000,
    atLeast(0),
    from('group.streams.initial.rebalance.delay.ms'),
  ),
  'streams.assignment.interval.ms': int(
    1000,
    atLeast(0),
    from('group.streams.assignment.interval.ms'),
  ),
  'consumer.assignor.offload.enable': boolean(
    true,
    internal,
    from('group.consumer.assignor.offload.enable'),
  ),
  'share.assignor.offload.enable': boolean(
    true,
    internal,
    from('group.share.assignor.offload.enable'),
  ),
  'streams.assignor.offload.enable': boolean(
    true,
    internal,
    from('group.streams.assignor.offload.enable'),
  ),
  'streams.task.offset.interval.ms': int(
    60_000,
    internal,
    atLeast(1),
    from('group.streams.task.offset.interval.ms'),
  ),
  'streams.num.warmup.replicas': int(
    2,
    internal,
    atLeast(0),
    from('group.streams.num.warmup.replicas'),
  ),
  'streams.rack.aware.assignment.tags': list(
    [],
    low,
    distinct,
    from('group.streams.rack.aware.assignment.tags'),
  ),
  'streams.acceptable.recovery.lag': long(
    10_000n,
    internal,
    atLeast(0),
    from('group.streams.acceptable.recovery.lag'),
  ),
  'streams.assignor.name': string(null, from('group.streams.assignors')),
  'errors.deadletterqueue.topic.name': string(''),
  'errors.deadletterqueue.copy.record.enable': boolean(false),
})
