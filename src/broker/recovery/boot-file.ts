/**
 * Records in which boot of the machine a broker has last served. After an unclean stop, that tells
 * a crash of the machine, which takes the page cache, from one of the process, which doesn't.
 */

import { dirname } from 'node:path'
import { type Boot, hasRestarted } from '../../host/boot.ts'
import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from '../../log/directories/checked-json.ts'
import { bootPath } from '../history-files.ts'

interface Content {
  readonly boot: Boot
  /** The machine has crashed under the broker, and no command has told the user yet. */
  readonly hasUntoldCrash: boolean
  /** That run has no writes left to lose. Earlier releases don't write this. */
  readonly isSettled?: boolean
}

export const lastWritesNote = 'the last writes may be missing (about 30 seconds, unless flushed)'

export class BootFile {
  readonly #disk: Disk
  readonly #path: string

  /** `historyPath` is `jackdaw.history.file`, or any path beside which the file may be. */
  constructor(disk: Disk, historyPath: string) {
    this.#disk = disk
    this.#path = bootPath(historyPath)
  }

  /**
   * Returns whether the machine has crashed under the broker. The logs' marks prove a clean stop,
   * but a new directory or a failed start also leaves none.
   */
  findCrash(boot: Boot, { hasCleanMarks }: { hasCleanMarks: boolean }): boolean {
    const earlier = this.#read()
    if (earlier === null || earlier.isSettled) return false
    const hasCrashed = !hasCleanMarks && hasRestarted(earlier.boot, boot)
    if (hasCrashed) this.#write({ ...earlier, isSettled: true, hasUntoldCrash: true })
    else if (hasCleanMarks) this.noteCleanStop()
    return hasCrashed
  }

  /** Call this before the broker takes a client's records. */
  noteServing(boot: Boot): void {
    this.#write({ boot, hasUntoldCrash: this.#read()?.hasUntoldCrash === true })
  }

  noteCleanStop(): void {
    const content = this.#read()
    if (content !== null) this.#write({ ...content, isSettled: true })
  }

  /** Returns true once after each crash that `findCrash` has found. */
  takeUntoldCrash(): boolean {
    const content = this.#read()
    if (content?.hasUntoldCrash !== true) return false
    this.#write({ ...content, hasUntoldCrash: false })
    return true
  }

  remove(): void {
    this.#disk.remove(this.#path)
  }

  #read(): Content | null {
    const content = readChecked<Partial<Content>>(this.#disk, this.#path)
    return content?.boot ? (content as Content) : null
  }

  /** The file only serves a note, so no failure here keeps a broker from starting. */
  #write(content: Content): void {
    const directory = dirname(this.#path)
    try {
      this.#disk.replaceFile(this.#path, formatChecked(content))
      // The directory may be new too.
      this.#disk.syncDirectory(dirname(directory))
    } catch {
      // The logs report a disk that fails.
    }
  }
}
