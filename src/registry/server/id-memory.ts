import { parseJsonOrNull } from '../../base/or-null.ts'
import { registryJournalPath } from '../../cluster/home.ts'
import type { Disk } from '../../host/disk.ts'
import {
  emptyState,
  type HighestIds,
  highestIdsOf,
  type RegistryState,
  type RememberedSchema,
} from '../core/state.ts'

/** A line of the journal. Null forgets the schema. */
type Change = readonly [key: string, schema: RememberedSchema | null]

/**
 * The IDs that clients may know, and their schemas. A rollback can remove them from the topic while
 * no registry runs. The highest IDs are in the file at `path`, and the schemas in a journal beside
 * it, so that a registration only appends a line.
 */
export class IdMemory {
  readonly #disk: Disk
  readonly #path: string
  readonly #journalPath: string
  readonly #saved = new Map<string, RememberedSchema>()
  /** Up to the end of the last complete line. */
  #journalSize = 0

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.#path = path
    this.#journalPath = registryJournalPath(path)
  }

  /** Returns the state of an empty topic. Call this once, before `write`. */
  read(): RegistryState {
    // Neither file is flushed, so a power failure can damage a line.
    const journal = this.#readFile(this.#journalPath)
    this.#journalSize = journal.lastIndexOf('\n') + 1
    for (const line of journal.toString('utf8', 0, this.#journalSize).split('\n')) {
      const change = parseJsonOrNull<Change>(line)
      if (change !== null) this.#apply(change)
    }
    const highestIds: HighestIds = new Map(
      parseJsonOrNull<[string, number][]>(`${this.#readFile(this.#path)}`),
    )
    return emptyState(highestIds, this.#saved)
  }

  write(state: RegistryState): void {
    const temporary = `${this.#path}.tmp`
    this.#disk.writeFile(temporary, Buffer.from(JSON.stringify([...highestIdsOf(state)])))
    this.#disk.rename(temporary, this.#path)
    const changes: Change[] = []
    for (const [key, schema] of state.remembered) {
      if (this.#saved.get(key) !== schema) changes.push([key, schema])
    }
    for (const key of this.#saved.keys()) if (!state.remembered.has(key)) changes.push([key, null])
    if (changes.length > 0) this.#append(changes)
  }

  #append(changes: readonly Change[]): void {
    const lines = Buffer.from(changes.map((change) => `${JSON.stringify(change)}\n`).join(''))
    const file = this.#disk.open(this.#journalPath, 'create')
    try {
      file.write(lines, this.#journalSize)
    } finally {
      file.close()
    }
    this.#journalSize += lines.length
    for (const change of changes) this.#apply(change)
  }

  #apply([key, schema]: Change): void {
    if (schema === null) this.#saved.delete(key)
    else this.#saved.set(key, schema)
  }

  #readFile(path: string): Buffer {
    return Buffer.from(this.#disk.stat(path) === null ? [] : this.#disk.readFile(path))
  }
}
