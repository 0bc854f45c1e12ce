/** The history of a group: which members joined and left, and why partitions moved. */
export interface MemberIdentity {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
}

export interface TopicShare {
  readonly topic: string
  readonly partitions: Iterable<number>
}

export interface AssignmentSummary {
  readonly generation: number
  readonly protocol: string
  /** The number of partitions by member id. −1: the assignment is not a consumer's. */
  readonly partitions: ReadonlyMap<string, number>
  /** The partitions by member id. Empty for an assignment that is not a consumer's. */
  readonly shares: ReadonlyMap<string, readonly TopicShare[]>
}

export type HistoryEvent =
  | { readonly kind: 'joined'; readonly member: MemberIdentity; readonly reason: string }
  | { readonly kind: 'left'; readonly member: MemberIdentity; readonly reason: string }
  /** The member's session timed out, or it exceeded its rebalance timeout. */
  | { readonly kind: 'timed-out'; readonly member: MemberIdentity; readonly reason: string }
  /** A new member took over the instance id of this static member. */
  | { readonly kind: 'fenced'; readonly member: MemberIdentity; readonly by: string }
  /** The member sent a wrong epoch. It must revoke all its partitions and join again. */
  | { readonly kind: 'fenced'; readonly member: MemberIdentity; readonly reason: string }
  | { readonly kind: 'rebalance-began'; readonly reason: string }
  /** The group has a new generation or a new target assignment. */
  | ({ readonly kind: 'assigned' } & AssignmentSummary)
  /** This broker has become the coordinator and found this assignment in the log. */
  | ({ readonly kind: 'taken-over' } & AssignmentSummary)
  | { readonly kind: 'emptied'; readonly generation: number }
  | {
      readonly kind: 'offsets-expired'
      readonly topics: readonly string[]
      readonly reason: string
    }

export const memberIdentity = ({
  id: memberId,
  instanceId,
  clientId,
  clientHost,
}: Omit<MemberIdentity, 'memberId'> & { readonly id: string }): MemberIdentity => ({
  memberId,
  instanceId,
  clientId,
  clientHost,
})
