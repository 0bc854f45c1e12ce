/** Tells whether the machine has restarted since an earlier moment. */
import { uptime } from 'node:os'
import { readText } from './lock-mark.ts'

export interface Boot {
  /** Linux's boot ID. Empty on other systems. */
  readonly id: string
  /** When the machine started, and when this was read, by the wall clock. */
  readonly startedAt: number
  readonly seenAt: number
}

export function findBoot(): Boot {
  const seenAt = Date.now()
  const id = readText('/proc/sys/kernel/random/boot_id').trim()
  return { id, startedAt: Math.round(seenAt - uptime() * 1000), seenAt }
}

/** Only the IDs are certain: without them, a clock that was set forward can look like a restart. */
export const hasRestarted = (earlier: Boot, now: Boot): boolean =>
  earlier.id !== '' && now.id !== '' ? earlier.id !== now.id : now.startedAt > earlier.seenAt
