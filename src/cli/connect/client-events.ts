/** The errors that Kafka's consumer logs before it throws them. Scripts read them from stderr. */
import type { Consumer } from '../../client/consumer.ts'
import { parsePartitionKey } from '../../client/topic-partition.ts'
import { javaError } from '../../compat/exceptions.ts'
import type { Clock } from '../../host/clock.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { javaHashMapOrder, topicPartitionHash } from '../../protocol/java-hash-map.ts'
import { clientTopicsRefusedEvent, logEvent } from '../output/log.ts'
import type { ConsumerConfigs } from './consumer-options.ts'

const internals = 'org.apache.kafka.clients.consumer.internals.'

const refusedJoins: readonly ErrorName[] = [
  'INCONSISTENT_GROUP_PROTOCOL',
  'INVALID_SESSION_TIMEOUT',
  'GROUP_MAX_SIZE_REACHED',
]

/**
 * `consumer` is the consumer that failed. It must still be open, because the log has its member id.
 */
export function clientEvents(
  error: unknown,
  { consumer, configs }: { consumer: Consumer; configs: ConsumerConfigs },
  clock: Clock,
): string {
  if (!(error instanceof KafkaError)) return ''
  const event = (message: string, logger: string) =>
    logEvent(clock, 'ERROR', `[Consumer ${whoIs(configs)}] ${message}`, { logger })
  const refusedTopics = clientTopicsRefusedEvent(clock, error, `Consumer ${whoIs(configs)}`)
  if (refusedTopics !== '') return refusedTopics
  if (configs.get('group.protocol').toLowerCase() === 'classic') {
    if (!refusedJoins.includes(error.error)) return ''
    const text = `JoinGroup failed due to fatal error: ${error.message}`
    return event(text, `${internals}ConsumerCoordinator`)
  }
  const reason = refusal(error, configs)
  if (reason === null) return ''
  const { memberId, generation } = consumer.member
  const failed = `ConsumerGroupHeartbeatRequest failed due to ${reason}: ${error.message}`
  const fatal = `Member ${memberId} with epoch ${generation} transitioned to fatal state`
  return (
    event(failed, `${internals}ConsumerHeartbeatRequestManager`) +
    event(fatal, `${internals}ConsumerMembershipManager`)
  )
}

const refusedHeartbeats: readonly ErrorName[] = [
  'UNSUPPORTED_ASSIGNOR',
  'INVALID_REQUEST',
  'GROUP_MAX_SIZE_REACHED',
]

/** The reason for a rejected heartbeat. Null for other errors. */
function refusal({ error }: KafkaError, configs: ConsumerConfigs): string | null {
  if (error === 'UNRELEASED_INSTANCE_ID') {
    return `unreleased instance id ${configs.get('group.instance.id')}`
  }
  return refusedHeartbeats.includes(error) ? error : null
}

function whoIs(configs: ConsumerConfigs): string {
  const instance = configs.get('group.instance.id')
  const named = instance === null || instance === undefined ? '' : `instanceId=${instance}, `
  const groupId = configs.get('group.id')
  // Kafka's consumer generates a client id if there is none.
  const clientId = configs.get('client.id') || `consumer-${groupId}-${instance ?? 1}`
  return `${named}clientId=${clientId}, groupId=${groupId}`
}

/** Kafka's consumer has two exceptions where the protocol has one error. */
export function consumerFailure(error: unknown): unknown {
  if (!(error instanceof KafkaError) || error.error !== 'OFFSET_OUT_OF_RANGE') return error
  const isUnplaced = error.message.startsWith('Undefined offset')
  const simple = isUnplaced ? 'NoOffsetForPartitionException' : 'OffsetOutOfRangeException'
  const text = isUnplaced ? error.message.replace(/(?<=\[).*(?=\])/, asSet) : error.message
  const [, offset, partition] =
    /offset=(\d+)\} is out of range for partition (.*)$/.exec(text) ?? []
  const sentence = offset === undefined ? text : `${partition} has no offset ${offset}`
  return javaError(`org.apache.kafka.clients.consumer.${simple}`, text, { sentence })
}

/** Sorts the partitions as a Java HashSet does. */
function asSet(names: string): string {
  const hash = (name: string) => topicPartitionHash(parsePartitionKey(name))
  return javaHashMapOrder(names.split(', '), { hash }).join(', ')
}
