import { durationText } from '../../base/duration.ts'
import { bytesText } from '../../base/format.ts'

/** Adds what a time or a large size means: `30 (30ms)`, `3600000 (1h)`, `1073741824 (1.0 GiB)`. */
export function formatConfigValue(name: string, value: string): string {
  // Longer numbers stand for "no limit".
  if (!/^(?!0+$)\d{1,15}$/.test(value)) return value
  if (/[.-]ms$/.test(name)) return `${value} (${durationText(Number(value))})`
  return /\.bytes$/.test(name) && Number(value) >= 1024
    ? `${value} (${bytesText(Number(value))})`
    : value
}
