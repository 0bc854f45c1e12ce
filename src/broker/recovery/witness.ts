/** The file that records how far the metadata log was flushed, and in which epoch. */

import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from '../../log/directories/checked-json.ts'
import { witnessFile } from '../../log/directories/names.ts'

export interface Witness {
  readonly directoryId?: string | undefined
  readonly flushedTo: string
  /** The high watermark at that time. Absent in files of earlier releases. */
  readonly committedTo?: string
  /** The epoch of the last flushed record. */
  readonly lastEpoch: number
  /** These two are as in `quorum-state`. */
  readonly epoch: number
  readonly leaderId: number
  readonly otherVoters: number
  readonly isObserver?: true
  /** The node has given up its log or its epoch, so no other file shows that it must not vote. */
  readonly isRejoining: boolean
}

/** The file is padded, so that one write in place replaces it, even on a full disk. */
const witnessBytes = 256

export const readWitness = (disk: Disk, directory: string): Witness | null =>
  readChecked<Witness>(disk, `${directory}/${witnessFile}`)

export const formatWitness = (witness: Witness): Buffer =>
  Buffer.from(formatChecked(witness).toString().padEnd(witnessBytes))
