/** Tells whether the machine has restarted since an earlier moment. */
import { readText } from './lock-mark.ts'
import { findUptimeMs } from './machine-facts.ts'

export interface Boot {
  /** Linux's boot ID. Empty on other systems. */
  readonly id: string
  /** When the machine started (null if that's unknown), and when this was read, by the wall clock. */
  readonly startedAt: number | null
  readonly seenAt: number
}

export function findBoot(): Boot {
  const seenAt = Date.now()
  const id = readText('/proc/sys/kernel/random/boot_id').trim()
  const uptimeMs = findUptimeMs()
  return { id, startedAt: uptimeMs === null ? null : Math.round(seenAt - uptimeMs), seenAt }
}

/** Only the IDs are certain: without them, a clock that was set forward can look like a restart. */
export const hasRestarted = (earlier: Boot, now: Boot): boolean =>
  earlier.id !== '' && now.id !== ''
    ? earlier.id !== now.id
    : now.startedAt !== null && now.startedAt > earlier.seenAt
