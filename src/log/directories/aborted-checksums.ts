/**
 * The checksums of a log directory's `.txnindex` files. A segment without aborted transactions has
 * no such file, so nothing else shows that one is missing or has lost entries.
 *
 * A mismatch only rebuilds the index, so outdated checksums do no harm.
 */

import type { Disk } from '../../host/disk.ts'
import type { PartitionLog } from '../partition-log.ts'
import { formatChecked, readChecked } from './checked-json.ts'
import { abortedChecksumsFile } from './names.ts'

/** By the base offset of the segment. */
export type IndexChecksums = Readonly<Record<string, number>>
type Content = { readonly logs: Record<string, IndexChecksums> }

export class AbortedChecksums {
  readonly #disk: Disk
  readonly #path: string
  #logs: Content['logs'] = {}

  constructor(disk: Disk, directory: string) {
    this.#disk = disk
    this.#path = `${directory}/${abortedChecksumsFile}`
  }

  read(): void {
    this.#logs = readChecked<Content>(this.#disk, this.#path)?.logs ?? {}
  }

  find(logName: string): IndexChecksums {
    return this.#logs[logName] ?? {}
  }

  /** Call this before the recovery points are written, because recovery skips what they cover. */
  write(held: Iterable<PartitionLog>): void {
    const logs: Content['logs'] = {}
    for (const { name, store } of held) {
      const checksums = [...store.segments].flatMap(({ baseOffset, transactionIndex: index }) => {
        const saved = this.find(name)[String(baseOffset)]
        const checksum = !index.isLoaded ? saved : index.count > 0 ? index.checksum : undefined
        return checksum === undefined ? [] : [[baseOffset, checksum]]
      })
      if (checksums.length > 0) logs[name] = Object.fromEntries(checksums)
    }
    if (JSON.stringify(logs) === JSON.stringify(this.#logs)) return
    this.#disk.replaceFile(this.#path, formatChecked({ logs }))
    this.#logs = logs
  }
}
