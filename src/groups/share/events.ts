/** The requests for share groups, and their outcomes. */
import type { ErrorName } from '../../protocol/errors.ts'
import type { TopicPartitions } from '../consumer/partitions.ts'

export interface SharePartition {
  readonly topicId: string
  readonly partition: number
}

/** ShareGroupHeartbeat (KIP-932): a member joins, stays, changes its topics or leaves. */
export interface ShareHeartbeatEvent {
  readonly kind: 'share-heartbeat'
  readonly client: { readonly clientId: string; readonly clientHost: string }
  readonly memberId: string | null
  /** 0: the member joins. -1: it leaves. */
  readonly memberEpoch: number
  /** Null here and in `topicNames` means unchanged. */
  readonly rackId: string | null
  readonly topicNames: readonly string[] | null
}

export type ShareRequestEvent =
  | ShareHeartbeatEvent
  | { readonly kind: 'share-describe' }
  /** The share coordinators have answered an initialization. */
  | {
      readonly kind: 'share-initialized'
      readonly stateEpoch: number
      readonly done: readonly SharePartition[]
      readonly failed: readonly SharePartition[]
    }
  | { readonly kind: 'share-offsets' }
  | {
      readonly kind: 'share-alter-offsets'
      readonly topics: readonly {
        readonly name: string
        readonly partitions: readonly { readonly partition: number; readonly startOffset: bigint }[]
      }[]
    }
  | { readonly kind: 'share-delete-offsets'; readonly topicNames: readonly string[] }
  /** The share coordinators have deleted the state of these topics. */
  | { readonly kind: 'share-state-deleted'; readonly topicIds: readonly string[] }
  /** A rollback. These partitions had share state at the checkpoint. */
  | {
      readonly kind: 'share-restore'
      readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[]
    }

export interface ShareOutcomes {
  'share-heartbeat': ShareHeartbeatOutcome
  'share-describe': DescribeShareOutcome
  'share-initialized': FaultOutcome
  'share-offsets': FaultOutcome & { readonly topics: readonly TopicPartitions[] }
  'share-alter-offsets': FaultOutcome & {
    readonly topics: readonly (SharedTopicOutcome & {
      readonly partitions: readonly (FaultOutcome & { readonly partition: number })[]
    })[]
    readonly initialize: Initialization | null
  }
  'share-delete-offsets': FaultOutcome & {
    readonly topics: readonly (SharedTopicOutcome & FaultOutcome)[]
    /** The share state that must be deleted now. */
    readonly deleting: readonly TopicPartitions[]
  }
  'share-state-deleted': FaultOutcome
  'share-restore': FaultOutcome & {
    /** Must be deleted before the initialization. */
    readonly deleting: readonly TopicPartitions[]
    readonly initialize: Initialization | null
    /** The names of the members' topics. */
    readonly subscribed: readonly string[]
  }
}

interface FaultOutcome {
  readonly error: ErrorName
  readonly message: string | null
}

interface SharedTopicOutcome {
  readonly name: string
  readonly topicId: string
}

/** Share state that must be initialized now. */
export interface Initialization {
  /** Share coordinators refuse writes of an older epoch. */
  readonly stateEpoch: number
  readonly partitions: readonly (SharePartition & {
    /** −1: `share.auto.offset.reset` decides when the partition is first read. */
    readonly startOffset: bigint
  })[]
}

export interface ShareHeartbeatOutcome extends FaultOutcome {
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** Null: unchanged. */
  readonly assignment: readonly TopicPartitions[] | null
  readonly initialize: Initialization | null
}

export interface DescribeShareOutcome extends FaultOutcome {
  readonly state: string
  readonly epoch: number
  readonly targetEpoch: number
  readonly assignor: string
  readonly members: readonly {
    readonly memberId: string
    readonly rackId: string | null
    readonly memberEpoch: number
    readonly clientId: string
    readonly clientHost: string
    readonly topicNames: readonly string[]
    readonly assigned: readonly (TopicPartitions & { readonly topicName: string })[]
  }[]
}
