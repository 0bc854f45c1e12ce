import type { MetadataImage } from '../../metadata/image.ts'
import { findCoordinator } from '../../protocol/apis/find-coordinator.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { code, type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { coordinatorPartition, offsetsTopic } from '../../protocol/names.ts'
import type { Broker } from '../broker.ts'
import type { Endpoint } from '../metadata/endpoints.ts'
import { awaitNewLeaders } from '../metadata/failover.ts'
import { shareStateTopic, transactionsTopic } from '../metadata/internal-topics.ts'
import { type Call, handler } from './handler.ts'

/** In the order of their numbers. */
const keyTypes = ['GROUP', 'TRANSACTIONAL_ID', 'SHARE'] as const
const topics = { GROUP: offsetsTopic, TRANSACTIONAL_ID: transactionsTopic, SHARE: shareStateTopic }
const sharePartitionsSince = 6

/** Undefined if this version has no such key type. */
export function findKeyType(keyType: number, apiVersion: number): keyof typeof topics | undefined {
  const type = keyTypes[keyType]
  return type === 'SHARE' && apiVersion < sharePartitionsSince ? undefined : type
}

export default handler(findCoordinator, async (broker, request, call) => {
  const type = findKeyType(request.keyType, call.apiVersion)
  const topic = type && topics[type]
  if (call.apiVersion >= 4) {
    const coordinators = await Promise.all(
      request.coordinatorKeys.map(async (key) => ({
        key,
        ...(await find(broker, topic, key, call)),
      })),
    )
    // From version 4 on, only an unknown key type has a message.
    const errorMessage = topic === undefined ? errorTexts.INVALID_REQUEST : ''
    return { coordinators: coordinators.map((each) => ({ ...each, errorMessage })) }
  }
  return find(broker, topic, request.key, call)
})

/** Creates the coordinator's topic if it is missing. Clients retry until the leader is known. */
async function find(broker: Broker, topic: string | undefined, key: string, call: Call) {
  if (topic === undefined) return noCoordinator('INVALID_REQUEST')
  if (topic === shareStateTopic && !isSharePartition(key)) return noCoordinator('INVALID_REQUEST')
  try {
    await broker.ensureInternalTopic(topic)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    broker.loggers
      .get('requests')
      .warn({ topic, error }, 'cannot create the topic of a coordinator')
    return noCoordinator('COORDINATOR_NOT_AVAILABLE')
  }
  const partitionsOf = ({ topicsByName }: MetadataImage) => {
    const partitions = topicsByName.get(topic)?.partitions ?? []
    const index = coordinatorPartition(key, partitions.length || 1)
    return partitions.slice(index, index + 1)
  }
  await awaitNewLeaders(broker, partitionsOf)
  const leader = partitionsOf(broker.image)[0]?.leader ?? -1
  const endpoint: Endpoint | null = leader < 0 ? null : broker.endpointOf(leader, call.listener)
  if (endpoint === null) return noCoordinator('COORDINATOR_NOT_AVAILABLE')
  const { host, port } = endpoint
  return { errorCode: 0, errorMessage: 'NONE', nodeId: leader, host, port }
}

/** Whether the key has a group id, a topic id and a partition. The group id may have colons. */
function isSharePartition(key: string): boolean {
  const end = /:[\w-]{22}:\d+$/.exec(key)
  return end !== null && key.slice(0, end.index).trim() !== ''
}

/** The response without a coordinator. */
export const noCoordinator = (error: ErrorName) => ({
  errorCode: code(error),
  errorMessage: errorTexts[error],
  nodeId: -1,
  host: '',
  port: -1,
})
