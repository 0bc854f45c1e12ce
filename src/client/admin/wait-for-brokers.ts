import { pollUntil } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { Unavailable } from '../unavailable.ts'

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
  const check = async (id: number) => {
    try {
      return await hasSeen(await cluster.requireBroker(id))
    } catch (error) {
      if (!(error instanceof KafkaError) || error.fate === 'final') throw error
      // No client gets an outdated answer from a broker that is out.
      return error instanceof Unavailable
    }
  }
  const seen = await Promise.all(
    brokers.map((id) => pollUntil(clock, () => check(id), { timeoutMs, intervalMs })),
  )
  return brokers[seen.indexOf(false)] ?? null
}
