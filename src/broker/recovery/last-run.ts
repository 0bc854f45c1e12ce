/**
 * Where this broker's logs ended when it last shut down. A copy of that lies outside the log
 * directories, so it's still known if one of them is deleted or replaced by an older copy.
 */

import { dirname } from 'node:path'
import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from '../../log/directories/checked-json.ts'
import { parseEpochs } from '../../log/leader-epochs.ts'
import type { LogManager } from '../../log/log-manager.ts'
import { formatLogKey } from '../../metadata/controller-state.ts'
import type { BrokerImage } from '../../metadata/image.ts'
import { logEndsPath } from '../history-files.ts'
import type { ReplicaId } from './incidents.ts'
import { findLogEnd, type LogEnd } from './rollback-epochs.ts'

export interface LastRun {
  /** The log directory is a copy from before that run. */
  readonly isOutdated: boolean
  /** The metadata is a copy from before that run. */
  readonly isForgotten: boolean
  /** Undefined after a crash. */
  readonly findEnd: (replica: ReplicaId) => (LogEnd & { startOffset?: bigint }) | undefined
}

interface Content {
  readonly brokerEpoch: string
  readonly logs: Record<
    string,
    readonly [lastEpoch: number, endOffset: string, startOffset: string]
  >
}

export class LogEndsFile {
  readonly #disk: Disk
  readonly #logs: LogManager
  readonly #path: string | null

  constructor(disk: Disk, logs: LogManager, historyPath: string | null) {
    this.#disk = disk
    this.#logs = logs
    this.#path = historyPath && logEndsPath(historyPath)
  }

  read(registration: BrokerImage | undefined): LastRun {
    const markedEpoch = this.#logs.previousBrokerEpoch ?? -1n
    const brokerEpoch = registration?.uncleanEpoch ?? markedEpoch
    const isOutdated = markedEpoch >= 0n && markedEpoch < brokerEpoch
    const content = this.#path === null ? null : readChecked<Content>(this.#disk, this.#path)
    const ends = content?.brokerEpoch === String(brokerEpoch) ? content.logs : undefined
    const isForgotten =
      content !== null && 0n <= brokerEpoch && brokerEpoch < BigInt(content.brokerEpoch)
    const findEnd = ({ topic, topicId, partition }: ReplicaId) => {
      const end = ends?.[formatLogKey(topicId, partition)]
      if (end !== undefined)
        return { lastEpoch: end[0], endOffset: BigInt(end[1]), startOffset: BigInt(end[2]) }
      const closed = isOutdated ? null : this.#logs.findLastStop(`${topic}-${partition}`)
      if (closed?.topicId !== topicId) return undefined
      const lastEpoch = parseEpochs(closed.leaderEpochs, topic).at(-1)?.epoch ?? -1
      return { lastEpoch, endOffset: BigInt(closed.logEndOffset) }
    }
    return { isOutdated, isForgotten, findEnd }
  }

  /** After a restore of all log directories, a later registration could get the same epoch. */
  remove(): void {
    if (this.#path === null || this.#disk.stat(this.#path) === null) return
    this.#disk.remove(this.#path)
    this.#disk.syncDirectory(dirname(this.#path))
  }

  /** Doesn't wait for the disk. Without the file, a lost directory only has an unknown end. */
  write(brokerEpoch: bigint): void {
    if (this.#path === null) return
    const ends = [...this.#logs.all()].map((log) => {
      const end = [findLogEnd(log).lastEpoch, String(log.logEndOffset), String(log.logStartOffset)]
      return [formatLogKey(log.topicId, log.partition), end]
    })
    const content = { brokerEpoch: String(brokerEpoch), logs: Object.fromEntries(ends) }
    try {
      this.#disk.writeFile(this.#path, formatChecked(content))
    } catch {
      // The logs report a disk that fails.
    }
  }
}
