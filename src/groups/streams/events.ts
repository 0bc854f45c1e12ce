/** The requests for streams groups, and their outcomes. */
import type { ErrorName } from '../../protocol/errors.ts'
import type { Endpoint, KeyValue, ReportedOffsets, TaskOffset } from './state.ts'
import type { Status } from './status.ts'
import type { Role, TaskIds } from './tasks.ts'
import type { Subtopology, TopicInfo, Topology } from './topology.ts'

/** StreamsGroupHeartbeat (KIP-1071): a member joins, stays, reports its tasks or leaves. */
export interface StreamsHeartbeatEvent {
  readonly kind: 'streams-heartbeat'
  readonly client: { readonly clientId: string; readonly clientHost: string }
  readonly apiVersion: number
  readonly memberId: string
  /** 0: the member joins. -1: it leaves. -2: a static member leaves temporarily. */
  readonly memberEpoch: number
  /** The member knows the partitions of all endpoints as they were at this epoch. */
  readonly endpointEpoch: number
  /** -1: unchanged. In the fields below, null means unchanged. */
  readonly rebalanceTimeoutMs: number
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly topology: Topology | null
  /** The tasks that the member owns. */
  readonly reported: Readonly<Record<Role, readonly TaskIds[] | null>>
  readonly processId: string | null
  readonly endpoint: Endpoint | null
  readonly tags: readonly KeyValue[] | null
  readonly taskOffsets: readonly TaskOffset[] | null
  readonly taskEndOffsets: readonly TaskOffset[] | null
  readonly shutdownApplication: boolean
}

export type StreamsRequestEvent = StreamsHeartbeatEvent | { readonly kind: 'streams-describe' }

export interface StreamsOutcomes {
  'streams-heartbeat': StreamsHeartbeatOutcome
  'streams-describe': DescribeStreamsOutcome
}

/** Sorted. */
export type ListedTasks = Record<`${Role}Tasks`, { subtopologyId: string; partitions: number[] }[]>

export interface EndpointPartitions {
  readonly userEndpoint: Endpoint
  readonly activePartitions: { topic: string; partitions: number[] }[]
  readonly standbyPartitions: { topic: string; partitions: number[] }[]
}

export interface StreamsHeartbeatOutcome {
  readonly error: ErrorName
  readonly message: string | null
  /** Null: the heartbeat was refused. */
  readonly accepted: {
    readonly memberEpoch: number
    readonly heartbeatIntervalMs: number
    readonly statuses: readonly Status[]
    /** Null here and in `endpoints` means unchanged. */
    readonly tasks: ListedTasks | null
    readonly endpointEpoch: number
    readonly endpoints: EndpointPartitions[] | null
    /** The broker creates them on behalf of the member. */
    readonly missingTopics: readonly TopicInfo[]
  } | null
}

export type DescribedSubtopology = Omit<Subtopology, 'sourceTopicRegex' | 'copartitionGroups'>

export interface DescribedMember extends ReportedOffsets {
  readonly memberId: string
  readonly instanceId: string | null
  readonly memberEpoch: number
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly topologyEpoch: number
  readonly processId: string
  readonly userEndpoint: Endpoint | null
  readonly clientTags: KeyValue[]
  readonly assignment: ListedTasks
  readonly targetAssignment: ListedTasks
}

export interface DescribeStreamsOutcome {
  readonly error: ErrorName
  readonly message: string | null
  /** Null with an error. */
  readonly described: {
    readonly state: string
    readonly epoch: number
    readonly targetEpoch: number
    readonly topology: { epoch: number; subtopologies: DescribedSubtopology[] } | null
    readonly members: readonly DescribedMember[]
  } | null
}
