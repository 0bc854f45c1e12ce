import { electLeaders as electApi } from '../../protocol/apis/elect-leaders.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone, type Result, resultOf } from '../result.ts'
import { listByTopic, type TopicPartition } from '../topic-partition.ts'
import type { TimeoutOption } from './topics.ts'

/** As numbered in ElectLeaders (KIP-460). */
export const electionTypes = { PREFERRED: 0, UNCLEAN: 1 } as const
export type ElectionType = keyof typeof electionTypes

export type Elected = TopicPartition & { readonly result: Result<null> }

/** For these partitions, or for all (null). ELECTION_NOT_NEEDED if the leader is right already. */
export async function electLeaders(
  cluster: Cluster,
  type: ElectionType,
  partitions: readonly TopicPartition[] | null,
  { timeoutMs }: TimeoutOption = {},
): Promise<Elected[]> {
  return cluster.atController(
    { callName: 'electLeaders', timeoutMs },
    async (connection, attempt) => {
      const hasTypes = (connection.version(electApi) ?? 0) >= 1
      if (!hasTypes && type !== 'PREFERRED') {
        throw new KafkaError(
          'UNSUPPORTED_VERSION',
          'the broker only supports preferred leader elections',
        )
      }
      const response = await connection.call(electApi, {
        ...(hasTypes ? { electionType: electionTypes[type] } : {}),
        topicPartitions: partitions === null ? null : listByTopic(partitions),
        timeoutMs: Math.ceil(attempt.leftMs),
      })
      ensureNone(response.errorCode)
      return response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
        partitionResult.map(({ partitionId, errorCode, errorMessage }) => ({
          topic,
          partition: partitionId,
          result: resultOf(errorCode, errorMessage, () => null),
        })),
      )
    },
  )
}
