/** Reads the brokers' log files as they grow and rotate. */
import { logPath, olderLogPath } from '../../cluster/home.ts'
import { colours } from '../output/colours.ts'
import type { Context } from '../run/context.ts'
import { inOrder, type LogLine, LogReader } from './log-lines.ts'

export const logPollMs = 200
const chunkBytes = 1 << 16

export class LogFiles {
  readonly #context: Context
  readonly #isText: boolean
  readonly #positions = new Map<number, number>()
  readonly #readers = new Map<number, LogReader>()

  constructor(context: Context, { isText }: { isText: boolean }) {
    this.#context = context
    this.#isText = isText
  }

  /** Passes over what these brokers have logged so far. */
  skip(ids: readonly number[]): void {
    for (const id of ids) this.#positions.set(id, this.#measure(logPath(this.#context.home, id)))
  }

  /** Returns the new lines as text, sorted by time. Without `isText`, prints them as they are. */
  read(ids: readonly number[]): string {
    const { machine, home } = this.#context
    const lines: LogLine[] = []
    for (const id of ids) {
      const reader = this.#readers.get(id) ?? new LogReader(colours(machine))
      this.#readers.set(id, reader)
      const take = (bytes: Uint8Array) => {
        if (this.#isText) lines.push(...reader.read(bytes))
        else machine.stdout.write(bytes)
      }
      let position = this.#positions.get(id)
      // At first, and after a rotation, the next lines are in the older file.
      if (position === undefined || this.#measure(logPath(home, id)) < position) {
        this.#copy(olderLogPath(home, id), position ?? 0, take)
        position = 0
      }
      this.#positions.set(id, this.#copy(logPath(home, id), position, take))
    }
    return inOrder(lines)
  }

  #measure(path: string): number {
    return this.#context.host.disk.stat(path)?.size ?? 0
  }

  #copy(path: string, from: number, take: (bytes: Uint8Array) => void): number {
    const size = this.#measure(path)
    let position = from
    if (size <= position) return position
    const file = this.#context.host.disk.open(path, 'read')
    try {
      const chunk = Buffer.alloc(chunkBytes)
      for (let read = 1; read > 0 && position < size; position += read) {
        read = file.read(chunk, position)
        take(chunk.subarray(0, read))
      }
    } finally {
      file.close()
    }
    return position
  }
}
