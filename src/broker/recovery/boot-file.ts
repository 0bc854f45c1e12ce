/**
 * Records in which boot of the machine a broker has last started. After an unclean stop, that tells
 * a crash of the machine, which takes the page cache, from one of the process, which doesn't.
 */
import { dirname } from 'node:path'
import { type Boot, hasRestarted } from '../../host/boot.ts'
import type { Disk } from '../../host/disk.ts'
import { formatChecked, readChecked } from '../../log/directories/checked-json.ts'

interface Content {
  readonly boot: Boot
  /** The machine has crashed under the broker, and no command has told the user yet. */
  readonly hasUntoldCrash: boolean
}

export const lastWritesNote = 'the last writes may be missing (about 30 seconds, unless flushed)'

export class BootFile {
  readonly #disk: Disk
  readonly #path: string

  /** `historyPath` is `jackdaw.history.file`, or any path beside which the file may be. */
  constructor(disk: Disk, historyPath: string) {
    this.#disk = disk
    this.#path = `${historyPath}.boot`
  }

  /**
   * Returns whether the machine has crashed under the broker. It only writes at the first start
   * after a boot, and must do so before the broker takes any record.
   */
  noteStart(boot: Boot, { wasStoppedCleanly }: { wasStoppedCleanly: boolean }): boolean {
    const earlier = this.#read()
    if (earlier !== null && !hasRestarted(earlier.boot, boot)) return false
    const hasCrashed = earlier !== null && !wasStoppedCleanly
    this.#write({ boot, hasUntoldCrash: hasCrashed || earlier?.hasUntoldCrash === true })
    return hasCrashed
  }

  /** Returns true once after each crash that `noteStart` has found. */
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
