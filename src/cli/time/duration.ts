import { readDuration } from '../../base/duration.ts'
import { refused } from '../../compat/tool-error.ts'

/** Parses the duration in an option. */
export function durationMs(text: string, option: string): number {
  const ms = readDuration(text)
  if (ms !== null && ms >= 0) return ms
  throw refused(`--${option} must be a duration such as 500ms, 30s, 5m, 2h30m or 1d, not "${text}"`)
}
