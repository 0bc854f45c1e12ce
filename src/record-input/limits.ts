/** How much input a cutter may hold for one record, so that an endless line can't fill memory. */
import type { ToolError } from '../compat/tool-error.ts'
import { rejectWithAdvice } from './input-error.ts'

/** Separators are part of a line, but not of its record. */
export const limitLineBytes = (recordBytesMax: number): number => recordBytesMax + 64 * 1024

/** JSON is longer than its record: an escape has six bytes, and there may be indentation. */
export const limitJsonBytes = (recordBytesMax: number): number =>
  Math.min(16 * Math.max(recordBytesMax, 1024 * 1024), jsonBytesMax)

/** More than any broker accepts. */
const jsonBytesMax = 1024 * 1024 * 1024

/** `what` is such as `Line 3`. */
export const rejectLongInput = (what: string, hint?: string): ToolError =>
  rejectWithAdvice(
    `${what} is too large for one record. Split it, or raise the limit with --command-property max.request.size=BYTES`,
    hint,
  )
