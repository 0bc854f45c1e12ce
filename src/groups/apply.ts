/**
 * Applies one record to a group. A running coordinator and a replay of the log both use it, so a
 * group that is loaded from the log equals the one that was written.
 */
import { applyClassicGroup } from './classic/apply.ts'
import { newClassicGroup } from './classic/state.ts'
import { applyConsumer } from './consumer/apply.ts'
import { newConsumerGroup } from './consumer/state.ts'
import { type Group, isVacant } from './group.ts'
import { applyOffset } from './offsets/offsets.ts'
import {
  type ConsumerRecord,
  type GroupRecord,
  isShareRecord,
  isStreamsRecord,
  type RecordOf,
  type ShareRecord,
  type StreamsRecord,
} from './records.ts'
import { applyShare } from './share/apply.ts'
import { newShareGroup } from './share/state.ts'
import { applyStreams } from './streams/apply.ts'
import { newStreamsGroup } from './streams/state.ts'

export function apply(group: Group, record: GroupRecord): void {
  switch (record.kind) {
    case 'offset':
      if (record.value !== null) createSimpleGroup(group)
      if (record.value === null) group.pending.delete(record.key)
      else group.pending.supersede(record.key)
      return applyOffset(group.offsets, record.key, record.value)
    case 'classicGroup':
      if (record.value === null) {
        group.classic = null
        return
      }
      group.consumer = null
      group.streams = null
      group.classic ??= newClassicGroup(group.id)
      return applyClassicGroup(group.classic, record.value)
    default:
      if (isStreamsRecord(record)) return applyToStreams(group, record)
      return isShareRecord(record) ? applyToShare(group, record) : applyToConsumer(group, record)
  }
}

/**
 * Applies a record of a transactional batch. Its offset stays pending until the transaction ends.
 */
export function applyPending(group: Group, record: GroupRecord, producerId: bigint): void {
  if (record.kind !== 'offset' || record.value === null) return apply(group, record)
  createSimpleGroup(group)
  group.pending.add(producerId, (record as RecordOf<'offset'>).key, record.value)
}

export function applyTransactionEnd(
  group: Group,
  { producerId, committed }: { producerId: bigint; committed: boolean },
): void {
  group.pending.end(producerId, group.offsets, { committed })
}

/**
 * An offset commit without group management creates a simple group: an empty classic group. It
 * stays when its offsets are deleted.
 */
export function createSimpleGroup(group: Group): void {
  if (isVacant(group)) group.classic = newClassicGroup(group.id)
}

function applyToConsumer(group: Group, record: ConsumerRecord): void {
  if (record.value !== null) {
    group.consumer ??= newConsumerGroup(group.id)
    // The consumer group replaces a simple group and keeps its offsets.
    group.classic = null
    group.streams = null
  }
  if (group.consumer === null) return
  applyConsumer(group.consumer, record)
  if (record.kind === 'groupEpoch' && record.value === null) group.consumer = null
}

function applyToStreams(group: Group, record: StreamsRecord): void {
  if (record.value !== null) {
    group.streams ??= newStreamsGroup(group.id)
    // The streams group replaces a simple group and keeps its offsets.
    group.classic = null
  }
  if (group.streams === null) return
  applyStreams(group.streams, record)
  if (record.kind === 'streamsGroupEpoch' && record.value === null) group.streams = null
}

function applyToShare(group: Group, record: ShareRecord): void {
  if (record.value !== null) group.share ??= newShareGroup(group.id)
  if (group.share === null) return
  applyShare(group.share, record)
  if (record.kind === 'shareGroupEpoch' && record.value === null) group.share = null
}
