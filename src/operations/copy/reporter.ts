import { bytesText, capitalize, sizeText } from '../../base/format.ts'
import type { Reporter } from '../reporter.ts'

export interface CopyReporter extends Reporter {
  /** Whether a terminal shows the results. Scripts rely on the words and units of a pipe. */
  readonly isLaidOut?: boolean
  /** Starts a progress display. Null if nobody would see it. */
  trackRecords(total: number): { add(records: number, bytes: number): void; clear(): void } | null
  /** The first row is the header. */
  table(rows: readonly (readonly string[])[]): void
}

export type Layout = Pick<CopyReporter, 'isLaidOut'>

export const formatSize = (bytes: number, { isLaidOut }: Layout): string =>
  isLaidOut ? bytesText(bytes) : sizeText(bytes)

/** A terminal gets a sentence. `startsWithName` keeps the first letter of a user's name as it is. */
export function toResult(
  line: string,
  { isLaidOut }: Layout,
  { startsWithName = false } = {},
): string {
  if (!isLaidOut) return line
  return `${startsWithName ? line : capitalize(line)}.`
}
