/**
 * A file of limited size with one line for each event. When the file at `<path>` is full, it is
 * renamed to `<path>.1` and replaces the older one.
 *
 * Lines are not flushed to disk. A power failure can lose the last ones, a crash of the process
 * cannot.
 */

import type { Disk, File } from '../../host/disk.ts'
import { olderOf } from '../history-files.ts'
import type { Logger } from '../logger.ts'

export interface LineFileOptions {
  readonly disk: Disk
  readonly path: string
  readonly logger: Logger
  /** The maximum size of each of the two files. */
  readonly bytesMax?: number
}

export interface LineFormat<Line> {
  textOf(line: Line): string
  /** Null: the line is incomplete or invalid. */
  lineOf(text: string): Line | null
}

// About ten thousand events in each file. Reading them takes a few hundredths of a second.
const bytesMaxDefault = 2 << 20

export class LineFile<Line> {
  readonly #options: LineFileOptions
  readonly #format: LineFormat<Line>
  readonly #bytesMax: number
  #file: File | null = null
  #size = 0
  /** A disk failure is logged once. After it, the history is only in memory. */
  #hasFailed = false

  constructor(options: LineFileOptions, format: LineFormat<Line>) {
    this.#options = options
    this.#format = format
    this.#bytesMax = options.bytesMax ?? bytesMaxDefault
  }

  append(...lines: readonly Line[]): void {
    this.#tried(() => {
      const bytes = Buffer.from(lines.map((line) => `${this.#format.textOf(line)}\n`).join(''))
      const file = this.#room(bytes.length)
      file.write(bytes, this.#size)
      this.#size += bytes.length
    })
  }

  /** Oldest first. Null: the files could not be read. */
  read(): Line[] | null {
    const { path, disk } = this.#options
    return this.#tried(() =>
      [olderOf(path), path]
        .filter((each) => disk.stat(each) !== null)
        .flatMap((each) => Buffer.from(disk.readFile(each)).toString().split('\n'))
        .flatMap((text) => this.#format.lineOf(text) ?? []),
    )
  }

  close(): void {
    this.#file?.close()
    this.#file = null
  }

  /** Returns the file for the next line. Switches to a new one if the line does not fit. */
  #room(bytes: number): File {
    const { disk, path } = this.#options
    this.#file ??= this.#open()
    if (this.#size > 0 && this.#size + bytes > this.#bytesMax) {
      this.close()
      disk.rename(path, olderOf(path))
      this.#file = this.#open()
    }
    return this.#file
  }

  #open(): File {
    const file = this.#options.disk.open(this.#options.path, 'create')
    this.#size = file.size()
    // After a crash, the last line may be incomplete. The next one must not continue it.
    const last = Buffer.alloc(1)
    if (this.#size > 0 && file.read(last, this.#size - 1) === 1 && last[0] !== newline) {
      file.write(Buffer.from('\n'), this.#size)
      this.#size++
    }
    return file
  }

  #tried<T>(work: () => T): T | null {
    if (this.#hasFailed) return null
    try {
      return work()
    } catch (error) {
      this.#hasFailed = true
      const { path, logger } = this.#options
      logger.warn({ path, error }, 'cannot store the history of groups; keeping it in memory only')
      return null
    }
  }
}

const newline = 10
