/** A compacted topic refuses a record without a key, together with the rest of its batch. */

import { readCleanupPolicy } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'
import { readRecords } from '../../inspect/messages/records-at.ts'
import type { Match } from '../../inspect/messages/scan.ts'
import type { Positions } from '../../inspect/messages/types.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { UncommittedRecords } from './uncommitted.ts'

const lookupMsMax = 5000

interface Portion {
  readonly topic: string
  readonly topicId?: string | undefined
  readonly records: Positions
}

/**
 * A sentence that names a record which `target` would refuse for its missing key, or null. Unless
 * it finds one, `onRecord` gets every committed record.
 */
export async function findMissingKey(
  cluster: Cluster,
  portions: Iterable<Portion>,
  target: string,
  onRecord?: (topic: string, match: Match) => void,
): Promise<string | null> {
  let needsKeys: boolean | undefined
  for (const { topic, topicId, records } of portions) {
    const uncommitted = new UncommittedRecords(cluster, { topic, topicId })
    let keyless: Match | undefined
    const check = async (matches: readonly Match[]) => {
      const committed = await uncommitted.leaveOut(matches)
      for (const match of committed) onRecord?.(topic, match)
      keyless ??= committed.find(({ keyStart }) => keyStart < 0)
      if (keyless !== undefined) needsKeys ??= await isKnownToCompact(cluster, target)
      return !needsKeys
    }
    await readRecords(cluster, topic, records, check, topicId)
    if (keyless === undefined || !needsKeys) continue
    return `Record ${keyless.partition}:${keyless.offset} of ${topic} has no key, which the compacted topic ${target} requires.`
  }
  return null
}

export const refuseMissingKey = (problem: string): KafkaError =>
  new KafkaError('INVALID_RECORD', `${problem} Nothing was sent.`)

/** A user may be allowed to write to a topic, but not to read its configs. */
async function isKnownToCompact(cluster: Cluster, name: string): Promise<boolean> {
  const policy = await readCleanupPolicy(cluster, name, { timeoutMs: lookupMsMax })
  return policy?.includes('compact') ?? false
}
