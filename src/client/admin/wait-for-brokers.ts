import { pollUntil } from '../../host/clock.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'

const intervalMs = 20

/**
 * Waits until each broker has seen a change. Brokers apply metadata at different times, and a
 * client may ask any of them first. Resolves with the first broker that is still behind when the
 * time runs out, or with null.
 */
export async function waitForBrokers(
  cluster: Cluster,
  hasSeen: (broker: Connection) => Promise<boolean>,
  { brokers, timeoutMs }: { readonly brokers: readonly number[]; readonly timeoutMs: number },
): Promise<number | null> {
  const { clock } = cluster.settings.host
  const deadline = clock.monotonic() + timeoutMs
  for (const id of brokers) {
    const check = async () => hasSeen(await cluster.broker(id))
    const leftMs = deadline - clock.monotonic()
    if (!(await pollUntil(clock, check, { timeoutMs: leftMs, intervalMs }))) return id
  }
  return null
}
