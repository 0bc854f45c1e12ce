import type { Lines } from '../protocol/batch/engine/engine.ts'
import type { Slices } from '../protocol/batch/spans.ts'

/** Finds the records in chunks of input. */
export interface Cutter {
  /**
   * Returns the records that end in this chunk, in several steps. Each result is valid until the
   * next step. The chunk may be reused after the last step.
   */
  push(chunk: Uint8Array): Generator<CutLines>
  /** Returns the last record if the input ended without a line end. */
  finish(): CutLines | null
  /** The number of complete lines in the unfinished record. Absent if each line is a record. */
  countOpenLines?(): number
  /** Throws if the unfinished record is certain to exceed this size. It may be endless. */
  ensureFits(recordBytesMax: number): void
  /**
   * A cutter that continues from the same place. Call it between two chunks. It's for input that
   * this one goes on to accept, so it may leave out checks.
   */
  clone(): Cutter
}

export type CutLines = Lines & {
  /** The line on which each record starts. */
  readonly numbers: Int32Array
  /** The indexes of the records that were strings in a JSON array. */
  readonly strings?: ReadonlySet<number>
}

/** Parses the lines that a Cutter has found. */
export interface Parts {
  /**
   * Parses the lines. It may overwrite their bytes, so it must be called only once. The result is
   * valid until the next call.
   */
  take(lines: CutLines): Taken
}

/** Parses lines with the help of others, so that the caller has to wait. */
export interface LateParts {
  readonly isLate: true
  take(lines: CutLines): Promise<Taken>
}

export type Taken = {
  readonly slices: Slices
  /** −1 lets the producer choose the partition. Null lets it choose for all records. */
  readonly partitions: Int32Array | null
  /** The error in the line after these records. */
  readonly fault?: unknown
}
