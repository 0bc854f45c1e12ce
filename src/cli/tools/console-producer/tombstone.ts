/** Looks up the key of a tombstone that is given on the command line. */
import type { Tombstone, TombstoneRoute } from '../../../operations/messages/tombstone.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { readPart } from '../../../record-input/stages.ts'
import type { Job } from './open.ts'
import type { Signals } from './signals.ts'
import type { Source } from './source.ts'

/** Null unless the one record is a tombstone without a partition. */
export function findTombstone(
  { plan: { topic, partition, input }, wait: { cluster } }: Job,
  { held }: Source,
): Tombstone | null {
  const slices = held?.[0]?.slices
  if (input.origin !== 'argument' || partition !== undefined || slices === undefined) return null
  const key = readPart(slices, 0, 'key')
  // The checks have read the topic's metadata.
  const known = cluster.cache.topics.get(topic)
  if (key === null || readPart(slices, 0, 'value') !== null || known === undefined) return null
  return { topic, topicId: known.topicId, partitionCount: known.partitions.length, key }
}

/** Null unless the topic needs a lookup. */
export async function findTombstoneRoute(
  { wait: { cluster } }: Job,
  tombstone: Tombstone,
  signals: Signals,
): Promise<TombstoneRoute | null> {
  const { routeTombstone } = await import('../../../operations/messages/tombstone.ts')
  const routing = routeTombstone(cluster, tombstone)
  // `race` takes a result of null for a signal.
  await signals.race(routing.then(() => true))
  return routing
}

/**
 * Warns if the key keeps a value, or may. Resolves with true if the tombstone may have deleted
 * nothing: its key had no value, or a compacted topic with one partition needed no lookup.
 */
export async function reportTombstone(
  { ledger, invocation, readRules }: Job,
  { partitionCount }: Tombstone,
  route: TombstoneRoute | null,
): Promise<boolean> {
  if (ledger.lastPartition === null) return false
  if (route === null) {
    const rules = partitionCount === 1 ? await readRules().catch(ignoreKafkaError) : null
    return rules?.needsKey ?? false
  }
  const { problem, keptIn, isAbsent } = await route.report(ledger.lastPartition)
  const advice =
    keptIn.length === 0
      ? 'If you know its partition, repeat the command with --partition.'
      : `To delete it there too, repeat the command with --partition ${keptIn[0]}${keptIn.length > 1 ? ', and for each of the others' : ''}.`
  if (problem !== null) invocation.presentation.warn(problem, advice)
  return isAbsent
}
