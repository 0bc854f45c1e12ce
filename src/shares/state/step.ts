/**
 * The core of the share coordinator. `step` decides on one request for one share partition. The
 * broker applies the record, writes it, and answers when it is replicated.
 */
import { unreachable } from '../../base/assert.ts'
import { type ErrorName, errorTexts } from '../../protocol/error-texts.ts'
import { mergeBatches, type StateBatch } from './batches.ts'
import type { ShareStateRecord, Snapshot } from './records.ts'
import { type ShareState, startOffsetAfter, unchanged } from './state.ts'

/** The fields are those of the requests. An epoch of −1 is never too old. */
export type ShareStateEvent =
  | { readonly kind: 'initialize'; readonly stateEpoch: number; readonly startOffset: bigint }
  | { readonly kind: 'read'; readonly leaderEpoch: number }
  | ({ readonly kind: 'write' } & Change)
  | { readonly kind: 'delete' }
  | { readonly kind: 'summary' }

interface Change {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: bigint
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
}

export interface World {
  readonly now: number
  readonly partition: number
  /** That of the topic; 0 for an unknown topic. */
  readonly partitionCount: number
  readonly updatesPerSnapshot: number
}

export interface Decision {
  readonly error: ErrorName
  readonly message: string | null
  /** Null: there is nothing to write. */
  readonly record: ShareStateRecord | null
}

export function step(state: ShareState | null, event: ShareStateEvent, world: World): Decision {
  return (
    refusal(state, event, world) ?? {
      error: 'NONE',
      message: null,
      record: recordOf(state, event, world),
    }
  )
}

function refusal(
  state: ShareState | null,
  event: ShareStateEvent,
  { partition, partitionCount }: World,
): Decision | null {
  const { kind } = event
  if (partition < 0) {
    return refuse('INVALID_REQUEST', 'The partition id cannot be a negative number.')
  }
  if (state === null && (kind === 'read' || kind === 'write')) {
    const operation = kind === 'read' ? 'Read' : 'Write'
    const text = `${operation} operation on uninitialized share partition not allowed.`
    return refuse('INVALID_REQUEST', text)
  }
  if (state !== null) {
    const isOld = (epoch: number, known: number) => epoch !== unchanged && epoch < known
    if ('leaderEpoch' in event && isOld(event.leaderEpoch, state.minLeaderEpoch)) {
      return refuse('FENCED_LEADER_EPOCH')
    }
    if ('stateEpoch' in event && isOld(event.stateEpoch, state.stateEpoch)) {
      return refuse('FENCED_STATE_EPOCH')
    }
  }
  return partition < partitionCount ? null : refuse('UNKNOWN_TOPIC_OR_PARTITION')
}

export const refuse = (error: ErrorName, message: string = errorTexts[error]): Decision => ({
  error,
  message,
  record: null,
})

function recordOf(
  state: ShareState | null,
  event: ShareStateEvent,
  world: World,
): ShareStateRecord | null {
  switch (event.kind) {
    case 'initialize':
      // A late copy of the first request would discard what the group has acknowledged since.
      if (event.stateEpoch === state?.stateEpoch && event.startOffset < 0n) return null
      return { kind: 'snapshot', value: initialSnapshot(state, event, world) }
    case 'read': {
      const { leaderEpoch } = event
      // The new epoch must be durable before its leader goes on, so that older ones stay refused.
      const isNew = leaderEpoch > state!.minLeaderEpoch
      return isNew ? change(state!, { ...state!, leaderEpoch, stateBatches: [] }, world) : null
    }
    case 'write':
      return change(
        state!,
        { ...withoutRegress(state!, event), leaderEpoch: state!.leaderEpoch },
        world,
      )
    case 'delete':
      return state && { kind: 'snapshot', value: null }
    case 'summary':
      return null
    default:
      return unreachable(event)
  }
}

/**
 * A write that has timed out can arrive after later ones. It mustn't move the start offset back,
 * because the batches that were acknowledged before the present one are no longer stored.
 */
function withoutRegress({ startOffset, deliveryCompleteCount }: ShareState, write: Change): Change {
  const isLate =
    write.startOffset === startOffset
      ? write.deliveryCompleteCount < deliveryCompleteCount
      : write.startOffset >= 0n && write.startOffset < startOffset
  return isLate ? { ...write, startOffset, deliveryCompleteCount } : write
}

function initialSnapshot(
  state: ShareState | null,
  { stateEpoch, startOffset }: { readonly stateEpoch: number; readonly startOffset: bigint },
  { now }: World,
): Snapshot {
  return {
    snapshotEpoch: state === null ? 0 : state.snapshotEpoch + 1,
    stateEpoch,
    leaderEpoch: 0,
    startOffset,
    // Without a start offset there is no lag yet.
    deliveryCompleteCount: startOffset < 0n ? -1 : 0,
    createTimestamp: BigInt(now),
    writeTimestamp: BigInt(now),
    stateBatches: [],
  }
}

/** An update, or after many of them a snapshot. */
function change(state: ShareState, changed: Change, world: World): ShareStateRecord {
  const { leaderEpoch, deliveryCompleteCount, stateBatches } = changed
  const { snapshotEpoch } = state
  if (state.updates < world.updatesPerSnapshot) {
    const { startOffset } = changed
    const batches = mergeBatches([], stateBatches, startOffset)
    const value = { leaderEpoch, startOffset, deliveryCompleteCount, stateBatches: batches }
    return { kind: 'update', value: { snapshotEpoch, ...value } }
  }
  const startOffset = startOffsetAfter(state, changed)
  return {
    kind: 'snapshot',
    value: {
      snapshotEpoch: snapshotEpoch + 1,
      stateEpoch: state.stateEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      createTimestamp: BigInt(world.now),
      writeTimestamp: BigInt(world.now),
      stateBatches: mergeBatches(state.stateBatches, stateBatches, startOffset),
    },
  }
}

/**
 * New snapshots for share partitions that nobody has used for long, so that the log before them can
 * be deleted. If all are unused, there is nothing new in the log, and so nothing to gain.
 */
export function coldSnapshots<Key>(
  states: ReadonlyMap<Key, ShareState>,
  { now, olderThanMs }: { readonly now: number; readonly olderThanMs: number },
): [Key, ShareStateRecord][] {
  const isCold = (state: ShareState) => state.createTimestamp !== state.writeTimestamp
  if ([...states.values()].every(isCold)) return []
  return [...states]
    .filter(([, { writeTimestamp }]) => BigInt(now) - writeTimestamp >= BigInt(olderThanMs))
    .map(([key, { minLeaderEpoch: _, updates: __, ...state }]) => {
      const snapshotEpoch = state.snapshotEpoch + 1
      const value = { ...state, snapshotEpoch, writeTimestamp: BigInt(now) }
      return [key, { kind: 'snapshot', value }]
    })
}
