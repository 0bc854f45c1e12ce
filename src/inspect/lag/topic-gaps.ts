/** Whether a count of offsets may include some that have no record. */
import { joinWords } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'
import { Denials } from '../denials.ts'
import { mayHideNames } from '../hidden.ts'
import { TopicConfigs } from './topic-configs.ts'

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
export const transactionsTopic = '__transaction_state'

/** A request that fails leaves its part unknown. */
export async function readTopicGaps(
  cluster: Cluster,
  names: readonly string[],
  denials = new Denials(cluster.settings.host.clock),
  configs = new TopicConfigs({ cluster }, denials),
): Promise<Map<string, TopicGaps>> {
  if (names.length === 0) return new Map()
  const [mayHaveMarkers, policies] = await Promise.all([
    mayHaveHadTransactions(cluster, denials),
    configs.read(names),
  ])
  return new Map(
    names.map((name) => {
      const found = policies.get(name)
      const policy = found?.ok
        ? found.value.find((entry) => entry.name === 'cleanup.policy')?.value
        : null
      return [name, { isCompacted: policy?.includes('compact') ?? null, mayHaveMarkers }]
    }),
  )
}

async function mayHaveHadTransactions(cluster: Cluster, denials: Denials): Promise<boolean> {
  // Redpanda keeps its transactions elsewhere, and managed services hide their internal topics.
  if (mayHideNames(cluster) && !(await cluster.settings.findLocalCluster?.())) return true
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
