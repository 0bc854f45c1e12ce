/** The records of __consumer_offsets. They are written in the versions that Kafka 4.3 uses. */

import * as consumerGroup from '../protocol/records/consumer-group.ts'
import {
  decodeKey,
  decodeVersioned,
  encodeKey,
  encodeVersioned,
} from '../protocol/records/framing.ts'
import { groupMetadata, legacyOffsetCommit, offsetCommit } from '../protocol/records/group.ts'
import { groupRecords } from '../protocol/records/registry.ts'
import * as shareGroup from '../protocol/records/share-group.ts'
import * as streamsGroup from '../protocol/records/streams-group.ts'
import type { RecordSchema, SentOf, ValueOf } from '../protocol/schema.ts'

type Kind = { key: RecordSchema; value: RecordSchema; version: number }

const consumerKinds = {
  groupEpoch: { ...consumerGroup.consumerGroupMetadata, version: 0 },
  // Written by Kafka up to 4.0. Since then, `groupEpoch` has a hash of the topics instead.
  partitionMetadata: { ...consumerGroup.consumerGroupPartitionMetadata, version: 0 },
  member: { ...consumerGroup.consumerGroupMemberMetadata, version: 0 },
  targetEpoch: { ...consumerGroup.consumerGroupTargetAssignmentMetadata, version: 0 },
  target: { ...consumerGroup.consumerGroupTargetAssignmentMember, version: 0 },
  current: { ...consumerGroup.consumerGroupCurrentMemberAssignment, version: 0 },
  regex: { ...consumerGroup.consumerGroupRegularExpression, version: 0 },
} as const satisfies Record<string, Kind>

const shareKinds = {
  shareMember: { ...shareGroup.shareGroupMemberMetadata, version: 0 },
  shareGroupEpoch: { ...shareGroup.shareGroupMetadata, version: 0 },
  shareTargetEpoch: { ...shareGroup.shareGroupTargetAssignmentMetadata, version: 0 },
  shareTarget: { ...shareGroup.shareGroupTargetAssignmentMember, version: 0 },
  shareCurrent: { ...shareGroup.shareGroupCurrentMemberAssignment, version: 0 },
  shareState: { ...shareGroup.shareGroupStatePartitionMetadata, version: 0 },
} as const satisfies Record<string, Kind>

const streamsKinds = {
  streamsGroupEpoch: { ...streamsGroup.streamsGroupMetadata, version: 0 },
  streamsMember: { ...streamsGroup.streamsGroupMemberMetadata, version: 0 },
  streamsTargetEpoch: { ...streamsGroup.streamsGroupTargetAssignmentMetadata, version: 0 },
  streamsTarget: { ...streamsGroup.streamsGroupTargetAssignmentMember, version: 0 },
  streamsCurrent: { ...streamsGroup.streamsGroupCurrentMemberAssignment, version: 0 },
  streamsTopology: { ...streamsGroup.streamsGroupTopology, version: 0 },
} as const satisfies Record<string, Kind>

const kinds = {
  offset: { ...offsetCommit, version: 4 },
  classicGroup: { ...groupMetadata, version: 3 },
  ...consumerKinds,
  ...shareKinds,
  ...streamsKinds,
} as const satisfies Record<string, Kind>

type Kinds = typeof kinds
export type RecordKind = keyof Kinds
export type KeyOf<K extends RecordKind> = ValueOf<Kinds[K]['key']>
export type ContentOf<K extends RecordKind> = ValueOf<Kinds[K]['value']>

export type RecordOf<K extends RecordKind> = {
  readonly kind: K
  readonly key: KeyOf<K>
  /** Null: a tombstone. */
  readonly value: ContentOf<K> | null
}
type AnyRecordOf<K extends RecordKind> = { [Each in K]: RecordOf<Each> }[K]
export type GroupRecord = AnyRecordOf<RecordKind>
export type ConsumerRecord = AnyRecordOf<keyof typeof consumerKinds>
export type ShareRecord = AnyRecordOf<keyof typeof shareKinds>
export type StreamsRecord = AnyRecordOf<keyof typeof streamsKinds>

export const isStreamsRecord = (record: GroupRecord): record is StreamsRecord =>
  record.kind in streamsKinds

export const isShareRecord = (record: GroupRecord): record is ShareRecord =>
  record.kind in shareKinds

const kindByType = new Map<number, RecordKind>([
  [legacyOffsetCommit.key.type, 'offset'],
  ...(Object.keys(kinds) as RecordKind[]).map((kind) => [kinds[kind].key.type, kind] as const),
])

export function encodeRecord(record: GroupRecord): { key: Uint8Array; value: Uint8Array | null } {
  const { key, value, version } = kinds[record.kind]
  return {
    key: encodeKey(key, record.key as SentOf<typeof key>),
    value:
      record.value === null
        ? null
        : encodeVersioned(value, versionOf(record, version), record.value as SentOf<typeof value>),
  }
}

/** Null for a record of a newer Kafka. */
export function decodeRecord(key: Uint8Array, value: Uint8Array | null): GroupRecord | null {
  const decoded = decodeKey(groupRecords, key)
  const kind = decoded && kindByType.get(decoded.schema.type)
  if (decoded === undefined || kind === undefined) return null
  const content = value === null ? null : decodeVersioned(kinds[kind].value, value).value
  return { kind, key: decoded.value, value: content } as GroupRecord
}

export function groupIdOf(record: GroupRecord): string {
  return 'groupId' in record.key ? record.key.groupId : record.key.group
}

// Only version 1 has an expire timestamp. Clients up to 2.0 can set one.
function versionOf(record: GroupRecord, usual: number): number {
  return record.kind === 'offset' && record.value!.expireTimestamp !== -1n ? 1 : usual
}
