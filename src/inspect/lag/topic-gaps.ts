/** Whether a count of offsets may include some that have no record. */
import { joinWords } from '../../base/format.ts'
import { type ConfigEntry, describeConfigs } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Result } from '../../client/result.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'
import { Denials } from '../denials.ts'
import type { LagSource } from './offsets.ts'

export interface TopicGaps {
  /** Null if the topic's config was late or denied. */
  readonly isCompacted: boolean | null
  /** False only if the cluster is known never to have had a transaction, in any topic. */
  readonly mayHaveMarkers: boolean
}

export const unknownGaps: TopicGaps = { isCompacted: null, mayHaveMarkers: true }

/** Whether every offset is known to be a record. */
export const isDense = ({ isCompacted, mayHaveMarkers }: TopicGaps): boolean =>
  isCompacted === false && !mayHaveMarkers

/** The cluster's first transaction creates it. */
const transactionsTopic = '__transaction_state'

/** A request that fails leaves its part unknown. */
export async function readTopicGaps(
  cluster: Cluster,
  names: readonly string[],
  denials = new Denials(cluster.settings.host.clock),
): Promise<Map<string, TopicGaps>> {
  if (names.length === 0) return new Map()
  const [mayHaveMarkers, policies] = await Promise.all([
    mayHaveHadTransactions(cluster, denials),
    denials.ask('configs', names, (some) =>
      readTopicConfigs({ cluster }, some, ['cleanup.policy']),
    ),
  ])
  return new Map(
    names.map((name) => {
      const found = policies.get(name)
      const policy = found?.ok ? found.value[0]?.value : null
      return [name, { isCompacted: policy?.includes('compact') ?? null, mayHaveMarkers }]
    }),
  )
}

export async function readTopicConfigs(
  { cluster, timeoutMs }: LagSource,
  topics: readonly string[],
  names: readonly string[],
): Promise<Map<string, Result<readonly ConfigEntry[]>>> {
  const resources = topics.map((name) => ({ type: 'topic' as const, name }))
  const configs = await describeConfigs(cluster, resources, { timeoutMs, names })
  return new Map([...configs].map(([{ name }, result]) => [name, result]))
}

async function mayHaveHadTransactions(cluster: Cluster, denials: Denials): Promise<boolean> {
  if (denials.find('metadata', transactionsTopic) !== null) return true
  try {
    const error = errorName((await cluster.metadata([transactionsTopic])).topics[0]?.errorCode ?? 0)
    if (error !== 'NONE') denials.note(new KafkaError(error), 'metadata', transactionsTopic)
    return error !== 'UNKNOWN_TOPIC_OR_PARTITION'
  } catch (error) {
    if (error instanceof KafkaError) return true
    throw error
  }
}

/**
 * What figures without a `≤` may count although it holds nothing to read, such as `transaction
 * markers`. Null if they are exact.
 */
export function listPossibleGaps(unmarked: readonly TopicGaps[]): string | null {
  const causes = [
    ...(unmarked.some(({ isCompacted }) => isCompacted === null) ? ['compacted records'] : []),
    ...(unmarked.some(({ mayHaveMarkers }) => mayHaveMarkers) ? ['transaction markers'] : []),
  ]
  return causes.length === 0 ? null : joinWords(causes)
}
