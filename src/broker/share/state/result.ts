import { code } from '../../../protocol/errors.ts'
import type { StateBatch } from '../../../shares/state/batches.ts'
import type { ShareStateOutcome } from './shard.ts'

/** What the responses say about a share partition. Each API has some of these fields. */
export interface PartitionResult {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: bigint
  readonly deliveryCompleteCount: number
  readonly stateBatches: StateBatch[]
}

const noState = {
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: -1n,
  deliveryCompleteCount: -1,
  stateBatches: [],
}

export function resultOf({ error, message, state }: ShareStateOutcome): PartitionResult {
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches } =
    state ?? noState
  return {
    errorCode: code(error),
    errorMessage: message,
    ...{ stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches },
  }
}
