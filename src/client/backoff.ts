import type { ClientSettings } from './settings.ts'

export const jitter = 0.2

/**
 * How long to wait before attempt number `attempts` + 1 (KIP-580). The time doubles up to a limit.
 * The jitter keeps many clients from coming back at the same moment.
 */
export function backoffMs(
  attempts: number,
  { firstMs, maxMs, chance }: { firstMs: number; maxMs: number; chance: number },
): number {
  if (firstMs >= maxMs) return maxMs
  const exponential = firstMs * 2 ** Math.min(attempts, 30)
  return Math.min(maxMs, exponential) * (1 - jitter + 2 * jitter * chance)
}

/** The back-off by `retry.backoff.ms` and `retry.backoff.max.ms`. */
export function retryWaitMs(
  { retryBackoffMs, retryBackoffMaxMs, host }: ClientSettings,
  attempts: number,
): number {
  const chance = host.random.number()
  return backoffMs(attempts, { firstMs: retryBackoffMs, maxMs: retryBackoffMaxMs, chance })
}
