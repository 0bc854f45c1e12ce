/**
 * The configurations of a share group (KIP-932), limited by the minimum and maximum of the broker.
 * Every broker knows them from the metadata. Getters return current values.
 */
import type { Settings } from '../configs/settings.ts'

export function shareGroupConfig(settings: Settings, groupId: string) {
  return {
    get sessionTimeoutMs() {
      return within(
        settings.group(groupId).get('share.session.timeout.ms'),
        settings.get('group.share.min.session.timeout.ms'),
        settings.get('group.share.max.session.timeout.ms'),
      )
    },
    get heartbeatIntervalMs() {
      return within(
        settings.group(groupId).get('share.heartbeat.interval.ms'),
        settings.get('group.share.min.heartbeat.interval.ms'),
        settings.get('group.share.max.heartbeat.interval.ms'),
      )
    },
    get assignmentIntervalMs() {
      return within(
        settings.group(groupId).get('share.assignment.interval.ms'),
        settings.get('group.share.min.assignment.interval.ms'),
        settings.get('group.share.max.assignment.interval.ms'),
      )
    },
    get recordLockDurationMs() {
      return within(
        settings.group(groupId).get('share.record.lock.duration.ms'),
        settings.get('group.share.min.record.lock.duration.ms'),
        settings.get('group.share.max.record.lock.duration.ms'),
      )
    },
    get deliveryCountLimit() {
      return within(
        settings.group(groupId).get('share.delivery.count.limit'),
        settings.get('group.share.min.delivery.count.limit'),
        settings.get('group.share.max.delivery.count.limit'),
      )
    },
    get partitionMaxRecordLocks() {
      return within(
        settings.group(groupId).get('share.partition.max.record.locks'),
        settings.get('group.share.min.partition.max.record.locks'),
        settings.get('group.share.max.partition.max.record.locks'),
      )
    },
    /** `latest`, `earliest` or `by_duration:` with a duration in ISO 8601. */
    get autoOffsetReset() {
      return settings.group(groupId).get('share.auto.offset.reset')
    },
    get isReadCommitted() {
      return settings.group(groupId).get('share.isolation.level') === 'read_committed'
    },
    /** Empty if the group has none. */
    get deadLetterTopic() {
      return settings.group(groupId).get('errors.deadletterqueue.topic.name')
    },
    get mayRenewLocks() {
      return settings.group(groupId).get('share.renew.acknowledge.enable')
    },
  }
}

/** A group keeps its value when the broker's limits change, but the limits count. */
export const within = (value: number, lowest: number, highest: number): number =>
  Math.min(Math.max(value, lowest), highest)
