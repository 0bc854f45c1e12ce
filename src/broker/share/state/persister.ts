/**
 * How other parts of the broker use the state of share partitions (KIP-932). The share coordinator
 * of a key keeps its state in `__share_group_state`. It may be this broker or another one.
 */
import type { StateBatch } from '../../../shares/state/batches.ts'

export interface ShareStateKey {
  readonly groupId: string
  readonly topicId: string
  readonly partition: number
}

export interface ShareStateResult {
  /** 0 is success. */
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Calls that fail for a passing reason are retried inside, for up to about a minute. */
export interface SharePersister {
  /** Forgets what the key had before. The start offset is −1 if it is not decided yet. */
  initialize(
    key: ShareStateKey,
    state: { readonly stateEpoch: number; readonly startOffset: bigint },
  ): Promise<ShareStateResult>
  read(
    key: ShareStateKey,
    leaderEpoch: number,
  ): Promise<
    ShareStateResult & {
      readonly stateEpoch: number
      readonly startOffset: bigint
      readonly batches: readonly StateBatch[]
    }
  >
  /** Merges the batches into those that the key has. */
  write(
    key: ShareStateKey,
    state: {
      readonly stateEpoch: number
      readonly leaderEpoch: number
      readonly startOffset: bigint
      readonly deliveryCompleteCount: number
      readonly batches: readonly StateBatch[]
    },
  ): Promise<ShareStateResult>
  delete(key: ShareStateKey): Promise<ShareStateResult>
  summary(
    key: ShareStateKey,
    leaderEpoch: number,
  ): Promise<
    ShareStateResult & {
      readonly stateEpoch: number
      readonly leaderEpoch: number
      readonly startOffset: bigint
      readonly deliveryCompleteCount: number
    }
  >
}
