/**
 * The events of a group and the outcomes of its requests. The broker's handlers translate requests
 * into events, and outcomes into responses.
 */
import type { ErrorName } from '../protocol/errors.ts'
import type { PartitionSet } from './consumer/assign/assignor.ts'
import type { TopicPartitions } from './consumer/partitions.ts'
import type { ShareOutcomes, ShareRequestEvent } from './share/events.ts'
import type { StreamsOutcomes, StreamsRequestEvent } from './streams/events.ts'
import type { TopicViewer } from './world.ts'

/** Identifies a request that waits for its outcome. `K` is the kind of the request. */
export type RequestId<K extends keyof Outcomes = keyof Outcomes> = number & { readonly of?: K }

export interface Client {
  readonly clientId: string
  /** As Kafka shows it: `/127.0.0.1`. */
  readonly clientHost: string
}

export interface Protocol {
  readonly name: string
  readonly metadata: Uint8Array
}

export interface JoinEvent extends TopicViewer {
  readonly kind: 'join'
  /** Several rules of JoinGroup depend on the version that the client speaks. */
  readonly apiVersion: number
  readonly client: Client
  readonly memberId: string
  readonly instanceId: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly protocolType: string
  readonly protocols: readonly Protocol[]
  readonly reason: string | null
  /** Becomes part of the member id if the request has none. */
  readonly uuid: string
}

export interface SyncEvent {
  readonly kind: 'sync'
  readonly memberId: string
  readonly instanceId: string | null
  readonly generation: number
  /** Null in requests below version 5. */
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly assignments: readonly { memberId: string; assignment: Uint8Array }[]
}

export interface HeartbeatEvent {
  readonly kind: 'heartbeat'
  readonly memberId: string
  readonly instanceId: string | null
  readonly generation: number
}

export interface LeavingMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly reason: string | null
}

export interface LeaveEvent {
  readonly kind: 'leave'
  readonly members: readonly LeavingMember[]
}

/** A topic as a request names it: by name, or (from version 10 of the offset APIs) by id. */
export type TopicRef = { readonly name: string } | { readonly topicId: string }

export interface Producer {
  readonly producerId: bigint
  readonly producerEpoch: number
}

export interface CommitEvent {
  readonly kind: 'commit'
  readonly apiVersion: number
  readonly memberId: string
  readonly instanceId: string | null
  readonly generation: number
  /** Clients up to 2.0 can set the retention. -1: the broker's offsets.retention.minutes. */
  readonly retentionMs: bigint
  /** Set for TxnOffsetCommit. The offsets take effect when the producer's transaction commits. */
  readonly producer?: Producer
  readonly topics: readonly {
    readonly topic: TopicRef
    readonly partitions: readonly {
      readonly partition: number
      readonly offset: bigint
      readonly leaderEpoch: number
      readonly metadata: string | null
      /** The commit succeeds and changes nothing: a rollback has removed the records before it. */
      readonly isIgnored?: boolean
    }[]
  }[]
}

export interface FetchOffsetsEvent {
  readonly kind: 'fetch-offsets'
  readonly memberId: string | null
  readonly memberEpoch: number
  /** Null: all committed offsets of the group. */
  readonly topics:
    | readonly { readonly topic: TopicRef; readonly partitions: readonly number[] }[]
    | null
  /** Whether the response names topics by id (from version 10). Only used if `topics` is null. */
  readonly byId: boolean
  readonly requireStable: boolean
}

export interface DeleteOffsetsEvent {
  readonly kind: 'delete-offsets'
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[]
}

/** ConsumerGroupHeartbeat (KIP-848): a member joins, stays, changes its subscription or leaves. */
export interface ConsumerHeartbeatEvent extends TopicViewer {
  readonly kind: 'consumer-heartbeat'
  readonly apiVersion: number
  readonly client: Client
  readonly memberId: string
  /** 0: the member joins. -1: it leaves. -2: a static member leaves and may come back. */
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly rackId: string | null
  /** -1: unchanged. In the fields below, null means unchanged. */
  readonly rebalanceTimeoutMs: number
  readonly topicNames: readonly string[] | null
  readonly regex: string | null
  readonly serverAssignor: string | null
  /** The partitions that the member owns. */
  readonly reported: PartitionSet | null
  /** The member id for a request without one. */
  readonly uuid: string
}

/** A committed offset in a checkpoint. */
export interface SavedOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  readonly leaderEpoch: number
  readonly metadata: string
}

export type RequestEvent =
  | ConsumerHeartbeatEvent
  | JoinEvent
  | SyncEvent
  | HeartbeatEvent
  | LeaveEvent
  | CommitEvent
  | FetchOffsetsEvent
  | DeleteOffsetsEvent
  | { readonly kind: 'describe-classic' }
  | { readonly kind: 'describe-consumer' }
  /** The second request names the topics whose share state is deleted. */
  | { readonly kind: 'delete-group'; readonly deletedTopicIds?: readonly string[] }
  | ShareRequestEvent
  | StreamsRequestEvent

/** A request with the id that its reply needs. */
export type GroupRequest<K extends keyof Outcomes> = Extract<RequestEvent, { readonly kind: K }> & {
  readonly requestId: RequestId<K>
}

export type GroupEvent =
  | (RequestEvent & { readonly requestId: RequestId })
  | { readonly kind: 'timeout'; readonly timer: string }
  /** The program of the member has ended, and the member has not left. */
  | { readonly kind: 'disconnected'; readonly memberId: string }
  /** The records of the group's partition have been replayed. */
  | { readonly kind: 'loaded' }
  /** Periodic: deletes expired offsets, and the group once it is empty. */
  | { readonly kind: 'clean-up' }
  /** The transaction's marker has been written to the group's partition. */
  | {
      readonly kind: 'transaction-ended'
      readonly producerId: bigint
      readonly committed: boolean
    }
  /** The names of the deleted topics. Null: any topic may have been deleted. */
  | { readonly kind: 'topics-deleted'; readonly topics: ReadonlySet<string> | null }
  /** A rollback to a checkpoint. Null: the checkpoint does not have the group. */
  | { readonly kind: 'rolled-back'; readonly offsets: readonly SavedOffset[] | null }

export interface JoinOutcome {
  readonly error: ErrorName
  readonly memberId: string
  readonly generation: number
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly leader: string
  readonly skipAssignment: boolean
  readonly members: readonly {
    readonly memberId: string
    readonly instanceId: string | null
    readonly metadata: Uint8Array
  }[]
}

export interface SyncOutcome {
  readonly error: ErrorName
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly assignment: Uint8Array
}

export interface LeaveOutcome {
  readonly error: ErrorName
  readonly members: readonly {
    readonly memberId: string
    readonly instanceId: string | null
    readonly error: ErrorName
  }[]
}

/**
 * Has the topic's name and id, as far as both are known. The response uses what its version has.
 */
export interface TopicOutcome<P> {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly P[]
}

export interface PartitionError {
  readonly partition: number
  readonly error: ErrorName
}

export interface FetchedOffset extends PartitionError {
  readonly offset: bigint
  readonly leaderEpoch: number
  readonly metadata: string | null
}

export interface DescribeClassicOutcome {
  readonly error: ErrorName
  readonly message: string | null
  readonly state: string
  readonly protocolType: string
  readonly protocol: string
  readonly members: readonly {
    readonly memberId: string
    readonly instanceId: string | null
    readonly clientId: string
    readonly clientHost: string
    readonly metadata: Uint8Array
    readonly assignment: Uint8Array
  }[]
}

export interface ConsumerHeartbeatOutcome {
  readonly error: ErrorName
  readonly message: string | null
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** Null: unchanged. */
  readonly assignment: readonly TopicPartitions[] | null
}

export interface DescribedAssignment extends TopicPartitions {
  readonly topicName: string
}

export interface DescribeConsumerOutcome {
  readonly error: ErrorName
  readonly message: string | null
  readonly state: string
  readonly epoch: number
  readonly targetEpoch: number
  readonly assignor: string
  readonly members: readonly {
    readonly memberId: string
    readonly instanceId: string | null
    readonly rackId: string | null
    readonly memberEpoch: number
    readonly clientId: string
    readonly clientHost: string
    readonly topicNames: readonly string[]
    readonly regex: string
    readonly assigned: readonly DescribedAssignment[]
    readonly target: readonly DescribedAssignment[]
    readonly isClassic: boolean
  }[]
}

export interface ErrorOutcome {
  readonly error: ErrorName
}

/**
 * The outcome of each kind of request. The top-level `error` is about the whole request; errors of
 * single members, topics or partitions are in their entries.
 */
export interface Outcomes extends ShareOutcomes, StreamsOutcomes {
  join: JoinOutcome
  sync: SyncOutcome
  heartbeat: ErrorOutcome
  leave: LeaveOutcome
  commit: ErrorOutcome & { readonly topics: readonly TopicOutcome<PartitionError>[] }
  'fetch-offsets': ErrorOutcome & { readonly topics: readonly TopicOutcome<FetchedOffset>[] }
  'delete-offsets': ErrorOutcome & {
    readonly topics: readonly {
      readonly name: string
      readonly partitions: readonly PartitionError[]
    }[]
  }
  'describe-classic': DescribeClassicOutcome
  'describe-consumer': DescribeConsumerOutcome
  'consumer-heartbeat': ConsumerHeartbeatOutcome
  /** Present: the share state that must be deleted before the group. */
  'delete-group': ErrorOutcome & { readonly deleting?: readonly TopicPartitions[] }
}

export type OutcomeOf<E extends RequestEvent> = Outcomes[E['kind']]
