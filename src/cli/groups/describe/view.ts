/** What `--describe` reads about a group, independent of the output format. */
import type { TopicPartition } from '../../../client/topic-partition.ts'
import type { ShareProgress } from '../../../inspect/groups/positions.ts'

export type GroupView = {
  readonly group: string
  readonly type?: string | undefined
  readonly state: string
  /** Only of a share group whose offsets are described. */
  readonly share?: ShareProgress
  readonly coordinator: { readonly host: string; readonly port: number; readonly id: number }
  readonly strategy: string
  /** Null for a group of the classic protocol. */
  readonly groupEpoch: number | null
  readonly targetAssignmentEpoch: number | null
  readonly members: readonly MemberView[]
}

export type MemberView = {
  readonly consumerId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly assignment: readonly TopicPartition[]
  readonly subscription?: readonly string[] | undefined
  readonly target: readonly TopicPartition[] | null
  readonly epoch: number | null
  /**
   * Whether the member of a consumer group uses the consumer protocol. Null if the broker does not
   * say.
   */
  readonly upgraded: boolean | null
}
