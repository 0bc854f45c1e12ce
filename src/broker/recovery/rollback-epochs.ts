/** Tells from leader epochs which records a rollback has removed. */

import type { Disk } from '../../host/disk.ts'
import { readChecked } from '../../log/directories/checked-json.ts'
import { earlierRollbacksFile } from '../../log/directories/names.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { PartitionImage, PartitionRollback } from '../../metadata/image.ts'

export interface LogEnd {
  /** The epoch of the last record, or −1. */
  readonly lastEpoch: number
  readonly endOffset: bigint
}

export const findLogEnd = ({ epochs, logEndOffset }: PartitionLog): LogEnd => ({
  lastEpoch: epochs.epochAt(logEndOffset - 1n),
  endOffset: logEndOffset,
})

/** The rollback that has removed the most records from a log with this end. */
export function findMissedRollback(
  { rollbacks }: Pick<PartitionImage, 'rollbacks'>,
  { lastEpoch, endOffset }: LogEnd,
): PartitionRollback | undefined {
  if (lastEpoch < 0) return undefined
  return rollbacks?.find(
    (rollback) => lastEpoch < rollback.leaderEpoch && endOffset > rollback.endOffset,
  )
}

/**
 * The latest rollback, if this broker took no part in it. A log that hasn't grown can't show that
 * by itself: it looks the same if its records were deleted after the rollback.
 */
export function findRollbackWithout(
  { rollbacks }: Pick<PartitionImage, 'rollbacks'>,
  brokerId: number,
): PartitionRollback | undefined {
  const latest = rollbacks?.at(-1)
  return latest?.missedBy?.includes(brokerId) ? latest : undefined
}

export const restoredReason = 'a rollback has restored records that it had deleted'

type Rollbacks = Record<string, { topicId: string; endOffset: string; leaderEpoch: number }>

/** Earlier releases noted their rollbacks in this file, and not in the metadata. */
export class EarlierRollbacks {
  readonly #read: () => Rollbacks
  #logs: Rollbacks | null = null

  constructor(disk: Disk, directory: string) {
    const path = `${directory}/${earlierRollbacksFile}`
    this.#read = () => readChecked<{ logs?: Rollbacks }>(disk, path)?.logs ?? {}
  }

  /** The epoch of the rollback that has left the log with this end, or −1. */
  find({ name, topicId }: PartitionLog, endOffset: bigint): number {
    this.#logs ??= this.#read()
    const found = this.#logs[name]
    const isMeant = found?.topicId === topicId && found.endOffset === String(endOffset)
    return isMeant ? found.leaderEpoch : -1
  }
}
