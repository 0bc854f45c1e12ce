/**
 * The leader epochs in which this broker's logs were rolled back. A rollback writes no records, so
 * without these a replica that has missed it would seem to have the better log.
 */
import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from '../../log/directories/checked-json.ts'
import type { PartitionLog } from '../../log/partition-log.ts'

type Rollbacks = Record<string, { topicId: string; endOffset: string; leaderEpoch: number }>

export class RollbackEpochs {
  readonly #disk: Disk
  readonly #path: string
  #logs: Rollbacks | null = null
  #isSaving = false

  constructor(disk: Disk, directory: string) {
    this.#disk = disk
    this.#path = `${directory}/.jackdaw_rollbacks`
  }

  /** −1 unless a rollback has left the log with this end. */
  find({ name, topicId }: PartitionLog, endOffset: bigint): number {
    const found = this.#load()[name]
    const isMeant = found?.topicId === topicId && found.endOffset === String(endOffset)
    return isMeant ? found.leaderEpoch : -1
  }

  /** Like the rollback itself, this doesn't wait for the disk. */
  add({ name, topicId, logEndOffset }: PartitionLog, leaderEpoch: number): void {
    this.#load()[name] = { topicId, endOffset: String(logEndOffset), leaderEpoch }
    if (this.#isSaving) return
    this.#isSaving = true
    queueMicrotask(() => {
      this.#isSaving = false
      try {
        this.#disk.writeFile(this.#path, formatChecked({ logs: this.#logs }))
      } catch {
        // The logs report a disk that fails.
      }
    })
  }

  #load(): Rollbacks {
    this.#logs ??= readChecked<{ logs?: Rollbacks }>(this.#disk, this.#path)?.logs ?? {}
    return this.#logs
  }
}
