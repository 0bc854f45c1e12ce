/** Reads and compares the fingerprints of clusters. */
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { directoryIdsConfig, type Fingerprint } from '../../protocol/fingerprint.ts'
import type { Cluster } from '../cluster.ts'
import { orThrow } from '../result.ts'
import { within } from '../within.ts'
import { describeResource } from './configs.ts'

/** A write that doesn't need this broker shouldn't wait long for it. */
const timeoutMs = 5000

/** Null if the look-up is denied or late. */
export async function readFingerprint(cluster: Cluster): Promise<Fingerprint | null> {
  const asking = askFirstBroker(cluster).catch(ignoreKafkaError)
  const outcome = await within(cluster.settings.host.clock, timeoutMs, asking)
  return outcome.ended ? outcome.value : null
}

async function askFirstBroker(cluster: Cluster): Promise<Fingerprint | null> {
  await cluster.metadata([])
  const [brokerId] = [...cluster.cache.brokers.keys()].sort((a, b) => a - b)
  if (brokerId === undefined) return null
  const resource = { type: 'broker', name: String(brokerId) } as const
  const result = await describeResource(cluster, resource, {
    names: [directoryIdsConfig],
    timeoutMs,
  })
  const entry = orThrow(result).find(({ name }) => name === directoryIdsConfig)
  return { directoryIds: (entry?.value ?? '').split(',').filter(Boolean) }
}

/** Whether there are two clusters: both fingerprints name directories, and they share none. */
export function proveDifference(one: Fingerprint | null, other: Fingerprint | null): boolean {
  if (one === null || other === null) return false
  const [ours, theirs] = [one.directoryIds, other.directoryIds]
  return ours.length > 0 && theirs.length > 0 && !ours.some((id) => theirs.includes(id))
}
