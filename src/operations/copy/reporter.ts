import { capitalize } from '../../base/format.ts'
import type { Reporter } from '../reporter.ts'

export interface CopyReporter extends Reporter {
  /** Starts a progress display. Null if nobody would see it. */
  trackRecords(total: number): { add(records: number, bytes: number): void; clear(): void } | null
  /** The first row is the header. */
  table(rows: readonly (readonly string[])[]): void
}

/** A sentence. `startsWithName` keeps the first letter of a user's name as it is. */
export const toResult = (line: string, { startsWithName = false } = {}): string =>
  `${startsWithName ? line : capitalize(line)}.`
