/**
 * Judges the offsets for `--topic`. Kafka's tool expects each file to start at 0 and to skip no
 * offset, which a healthy log doesn't promise. Only an offset that doesn't grow is a fault here.
 */
import { basename, dirname } from 'node:path'
import { plural } from '../../../base/format.ts'
import type { Entry } from './entries.ts'

export class OffsetGaps {
  #count = 0
  #first: string | null = null;

  /** Replaces the faults about offsets in the entries of whole segments. */
  *judge(entries: Iterable<Entry>): Generator<Entry> {
    let path = ''
    let previous = -1n
    for (const entry of entries) {
      if (entry.kind === 'fault' && entry.fault === 'gap') continue
      if (entry.kind === 'file') path = entry.file
      if (entry.kind === 'segment') previous = entry.baseOffset - 1n
      if (entry.kind === 'record') {
        const { offset } = entry
        if (offset <= previous) {
          yield { kind: 'fault', fault: 'gap', path, expected: previous, found: offset }
        } else if (offset > previous + 1n) {
          this.#count++
          this.#first ??= `before offset ${offset} of ${basename(dirname(path))}`
        }
        previous = offset
      }
      yield entry
    }
  }

  /** One sentence about all the gaps so far. Null if there were none. */
  describe(): string | null {
    if (this.#first === null) return null
    const where = this.#count === 1 ? this.#first : `the first ${this.#first}`
    return `The offsets have ${plural(this.#count, 'gap')}, ${where}. That is normal after compaction or a revert.`
  }
}
