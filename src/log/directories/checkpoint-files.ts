/** The checkpoint files of one log directory, with a copy of their content in memory. */

import type { Disk } from '../../host/disk.ts'
import type { FlushRounds } from '../flushing/flush-rounds.ts'
import {
  type Checkpoint,
  type CheckpointEntry,
  type CheckpointName,
  formatCheckpoint,
  parseCheckpoint,
} from './checkpoints.ts'
import { checkpointFiles, outdatedStartsFile } from './names.ts'

export class CheckpointFiles {
  readonly #disk: Disk
  readonly #rounds: FlushRounds
  readonly #directory: string
  readonly #texts = new Map<CheckpointName, string>()
  /** Partitions that may have a line in one of the files. */
  readonly #logNames = new Set<string>()
  /** The lines of `log-start-offset-checkpoint`. */
  readonly #starts: Checkpoint = new Map()
  /** The latest background write of each file. */
  readonly #replacing = new Map<CheckpointName, { entries: readonly CheckpointEntry[] }>()

  #hasOutdatedStarts: boolean | undefined

  constructor(
    { disk, rounds }: { readonly disk: Disk; readonly rounds: FlushRounds },
    directory: string,
  ) {
    this.#disk = disk
    this.#rounds = rounds
    this.#directory = directory
  }

  /** Remembers the content that the file had at the start. */
  remember(name: CheckpointName, checkpoint: Checkpoint): void {
    if (checkpoint.size === 0) return
    const entries = entriesOf(checkpoint)
    this.#setContent(name, formatCheckpoint(entries), entries)
  }

  /** Replaces the file if its content has changed. */
  write(name: CheckpointName, entries: readonly CheckpointEntry[]): void {
    this.#replacing.delete(name)
    const text = formatCheckpoint(entries)
    if (this.#texts.get(name) === text) return
    this.#disk.replaceFile(this.#path(name), Buffer.from(text))
    this.#setContent(name, text, entries)
  }

  /**
   * Like `write`, but does not wait for the disk. If the file is written again or loses lines
   * meanwhile, this write has no effect. Its errors still count: they are those of the disk.
   */
  async writeLater(name: CheckpointName, entries: readonly CheckpointEntry[]): Promise<void> {
    const text = formatCheckpoint(entries)
    if (this.#texts.get(name) === text) return
    const replacement = { entries }
    this.#replacing.set(name, replacement)
    const isWanted = () => this.#replacing.get(name) === replacement
    let isReplaced = false
    try {
      await this.#disk.replaceFileLater(this.#path(name), Buffer.from(text), () => {
        isReplaced = isWanted()
        if (isReplaced) this.#setContent(name, text, entries)
        return isReplaced
      })
      if (!isReplaced) return
      await this.#rounds.syncDirectory(() => this.#disk.syncDirectoryLater(this.#directory))
    } catch (error) {
      if (isWanted()) this.#texts.delete(name)
      throw error
    }
  }

  /**
   * Removes the lines of these partitions from all files. `keepsStart`: those that keep their log
   * start.
   *
   * The files know partitions only by name. A line of a deleted topic would count for a new topic
   * with the same name. The new topic's records would then seem to be flushed, or to be below the
   * log start.
   */
  forget(logNames: readonly string[], keepsStart = (_logName: string) => false): void {
    const forgotten = new Set(logNames)
    const known = logNames.filter((each) => this.#logNames.delete(each))
    // A log's start is only written once, so a new topic must not cancel that for the others.
    for (const [name, { entries }] of this.#replacing) {
      const isAffected = entries.some(({ topic, partition }) =>
        forgotten.has(`${topic}-${partition}`),
      )
      if (isAffected) this.#replacing.delete(name)
    }
    if (known.length === 0) return
    for (const [name, text] of this.#texts) {
      const checkpoint = parseCheckpoint(text, checkpointFiles[name])
      const { size } = checkpoint
      for (const each of known) {
        const isKept = name === 'logStart' && checkpoint.has(each) && keepsStart(each)
        if (isKept) this.#logNames.add(each)
        else checkpoint.delete(each)
      }
      if (checkpoint.size < size) this.write(name, entriesOf(checkpoint))
    }
  }

  /** Whether a log that starts later than its checkpoint says may be intact. */
  get hasOutdatedStarts(): boolean {
    this.#hasOutdatedStarts ??= this.#disk.stat(`${this.#directory}/${outdatedStartsFile}`) !== null
    return this.#hasOutdatedStarts
  }

  /** Writes the start offsets of all logs, after which the file is no longer outdated. */
  writeStarts(entries: readonly CheckpointEntry[]): void {
    this.write('logStart', entries)
    if (!this.hasOutdatedStarts) return
    this.#disk.remove(`${this.#directory}/${outdatedStartsFile}`)
    this.#hasOutdatedStarts = false
    this.#disk.syncDirectory(this.#directory)
  }

  markStartsOutdated(): void {
    if (this.hasOutdatedStarts) return
    this.#disk.open(`${this.#directory}/${outdatedStartsFile}`, 'create').close()
    this.#hasOutdatedStarts = true
    this.#disk.syncDirectory(this.#directory)
  }

  hasStart(logName: string): boolean {
    return this.#starts.has(logName)
  }

  removeStart(logName: string): void {
    this.#replacing.delete('logStart')
    if (!this.hasStart(logName)) return
    const checkpoint = new Map(this.#starts)
    checkpoint.delete(logName)
    this.write('logStart', entriesOf(checkpoint))
  }

  #path(name: CheckpointName): string {
    return `${this.#directory}/${checkpointFiles[name]}`
  }

  #setContent(name: CheckpointName, text: string, entries: readonly CheckpointEntry[]): void {
    this.#texts.set(name, text)
    if (name === 'logStart') this.#starts.clear()
    for (const { topic, partition, offset } of entries) {
      this.#logNames.add(`${topic}-${partition}`)
      if (name === 'logStart') this.#starts.set(`${topic}-${partition}`, offset)
    }
  }
}

function entriesOf(checkpoint: Checkpoint): CheckpointEntry[] {
  return [...checkpoint].map(([logName, offset]) => {
    const dash = logName.lastIndexOf('-')
    const partition = Number(logName.slice(dash + 1))
    return { topic: logName.slice(0, dash), partition, offset }
  })
}
