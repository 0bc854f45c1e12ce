/**
 * A share group (KIP-932). Several members may have the same partition, so a member never waits for
 * another one: it has its target assignment at once.
 *
 *   group epoch       increases when members, their topics or the assignable partitions change
 *     target epoch      set to the group epoch when a new target assignment is computed
 *       member epochs     each set to the target epoch with the member's next heartbeat
 *
 * Only partitions whose share state is initialized are assigned:
 *
 *   unknown ──► initializing ──► initialized ──► deleting ──► unknown
 */
import type { PartitionSet } from '../consumer/assign/assignor.ts'

export interface ShareMember {
  readonly id: string
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Sorted. */
  readonly topicNames: readonly string[]
  readonly epoch: number
  readonly previousEpoch: number
  readonly assigned: PartitionSet
}

export interface SharedTopic {
  readonly name: string
  readonly partitions: ReadonlySet<number>
}

/** Topic id → the partitions whose share state is initialized, or is about to be. */
export type SharedTopics = ReadonlyMap<string, SharedTopic>

export interface ShareGroup {
  readonly id: string
  epoch: number
  metadataHash: bigint
  targetEpoch: number
  /** When the target assignment was computed. */
  targetSince: number
  readonly members: Map<string, ShareMember>
  readonly targets: Map<string, PartitionSet>
  initializing: SharedTopics
  initialized: SharedTopics
  /** Topic id → name. */
  deleting: ReadonlyMap<string, string>
  // The rest is not in the log.
  /** Topic id → the last call that initializes share state of the topic. */
  readonly calls: Map<string, { readonly stateEpoch: number; readonly since: number }>
  /** Since when heartbeats have found share state that is being initialized. */
  initializingSince: number | null
  /** The `version` of the topics when `metadataHash` was last computed. */
  seenTopicsVersion: number
  /** The `initialized` that the target assignment has been compared with. */
  seenInitialized: SharedTopics | null
}

export function newShareGroup(id: string): ShareGroup {
  return {
    id,
    // A member's epoch is 0 until it has joined, so a group starts at 1.
    epoch: 1,
    metadataHash: 0n,
    targetEpoch: 1,
    targetSince: 0,
    members: new Map(),
    targets: new Map(),
    initializing: new Map(),
    initialized: new Map(),
    deleting: new Map(),
    calls: new Map(),
    initializingSince: null,
    seenTopicsVersion: -1,
    seenInitialized: null,
  }
}

export function newShareMember(id: string): ShareMember {
  return {
    id,
    rackId: null,
    clientId: '',
    clientHost: '',
    topicNames: [],
    epoch: 0,
    previousEpoch: 0,
    assigned: new Map(),
  }
}

export const shareStateOf = ({ members }: ShareGroup): 'Empty' | 'Stable' =>
  members.size === 0 ? 'Empty' : 'Stable'
