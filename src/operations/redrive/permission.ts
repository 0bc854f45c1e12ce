import type { Cluster } from '../../client/cluster.ts'
import { aclOperations } from '../../protocol/acls.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { code, KafkaError } from '../../protocol/errors.ts'

export const isDenied = (error: unknown): error is KafkaError =>
  error instanceof KafkaError && error.error === 'TOPIC_AUTHORIZATION_FAILED'

/** Kafka's text for a denied topic doesn't name it. `need` is such as `READ on orders`. */
export async function requiring<T>(need: string, request: Promise<T>): Promise<T> {
  try {
    return await request
  } catch (cause) {
    if (!isDenied(cause)) throw cause
    throw new KafkaError(cause.error, `not authorized: you need ${need}`, { cause })
  }
}

export const refuseWrite = (topic: string): KafkaError =>
  new KafkaError('TOPIC_AUTHORIZATION_FAILED', `not authorized: you need WRITE on ${topic}`)

/** Brokers list a user's operations from this version on (KIP-430). */
const operationsSince = 8

/** True only if the broker says so. The topic needn't exist. */
export function isWriteDenied(cluster: Cluster, name: string): Promise<boolean> {
  return cluster.atAny({ callName: 'describeTopics' }, async (connection) => {
    if ((connection.version(metadata) ?? 0) < operationsSince) return false
    const { topics } = await connection.call(metadata, {
      topics: [{ name }],
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: true,
    })
    const { errorCode, topicAuthorizedOperations: granted } = topics[0]!
    if (errorCode === code('TOPIC_AUTHORIZATION_FAILED')) return true
    const has = (operation: number) => (granted & (1 << operation)) !== 0
    // The topic was just described, so a list without DESCRIBE hasn't been filled in.
    return has(aclOperations.DESCRIBE) && !has(aclOperations.WRITE)
  })
}
