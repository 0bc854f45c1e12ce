/**
 * One group: its offsets, and its members by one of the protocols. A simple group has only offsets.
 * It is an empty classic group without a GroupMetadata record.
 */
import type { ClassicGroup } from './classic/state.ts'
import type { ConsumerGroup } from './consumer/state.ts'
import type { Offsets } from './offsets/offsets.ts'
import { PendingOffsets } from './offsets/pending.ts'
import type { ShareGroup } from './share/state.ts'
import type { StreamsGroup } from './streams/state.ts'

export interface Group {
  readonly id: string
  readonly offsets: Offsets
  /** Offsets of transactions that have not ended. */
  readonly pending: PendingOffsets
  /** At most one of the following is set. */
  classic: ClassicGroup | null
  consumer: ConsumerGroup | null
  share: ShareGroup | null
  streams: StreamsGroup | null
}

export function newGroup(id: string): Group {
  return {
    id,
    offsets: new Map(),
    pending: new PendingOffsets(),
    classic: null,
    consumer: null,
    share: null,
    streams: null,
  }
}

/** A copy that no step on the original changes. */
export function copyGroup({ pending, ...data }: Group): Group {
  return { ...structuredClone(data), pending: pending.copy() }
}

/** To clients, a vacant group does not exist. */
export function isVacant({ classic, consumer, share, streams }: Group): boolean {
  return classic === null && consumer === null && share === null && streams === null
}
