import type { TimeoutOption } from '../../src/client/admin/topics.ts'
import type { Cluster } from '../../src/client/cluster.ts'
import { type Result, resultOf } from '../../src/client/result.ts'
import { deleteTopics as deleteTopicsApi } from '../../src/protocol/apis/delete-topics.ts'
import { KafkaError } from '../../src/protocol/errors.ts'

/** Since Kafka 2.8 (KIP-516). */
export async function deleteTopicsById(
  cluster: Cluster,
  ids: readonly string[],
  { timeoutMs }: TimeoutOption = {},
): Promise<Map<string, Result<null>>> {
  const call = { callName: 'deleteTopics', timeoutMs, retriable: ['controllerChange'] as const }
  return cluster.requestEach(call, ids, async (left, attempt) => {
    const connection = await cluster.controller()
    attempt.begin()
    if ((connection.version(deleteTopicsApi) ?? 0) < 6) {
      throw new KafkaError('UNSUPPORTED_VERSION', 'the broker does not delete topics by id')
    }
    const response = await connection.call(deleteTopicsApi, {
      topics: left.map((topicId) => ({ name: null, topicId })),
      timeoutMs: Math.ceil(attempt.leftMs),
    })
    return new Map(
      response.responses.map((each) => [
        each.topicId,
        resultOf(each.errorCode, each.errorMessage, () => null),
      ]),
    )
  })
}
