import type { Group } from '../../../record-input/groups.ts'

/** The input that has been read, and that the producer hasn't got yet: usually a chunk or two. */
export class Backlog {
  /** The records that the checks have parsed already, in reverse order. They precede the chunks. */
  readonly #held: Group[]
  readonly #chunks: Uint8Array[] = []

  /** Empties `held` as it goes, so that each group is freed once it has been sent. */
  constructor(held: Group[] = []) {
    this.#held = held.reverse()
  }

  get isEmpty(): boolean {
    return this.#held.length + this.#chunks.length === 0
  }

  add(chunk: Uint8Array): void {
    this.#chunks.push(chunk)
  }

  /** Removes the next group or chunk. Null if there is none. */
  take(): Group | Uint8Array | null {
    return this.#held.pop() ?? this.#chunks.shift() ?? null
  }
}
