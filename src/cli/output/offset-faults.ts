import { partitionKey, type TopicPartition } from '../../client/topic-partition.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { isKafkaScript } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'
import { adminEvent } from './log.ts'

/**
 * Logs a failed offset lookup as Kafka's admin client does. Only a script for Kafka gets the
 * event.
 */
export function logOffsetFault(
  { topic, partition }: TopicPartition,
  error: KafkaError,
  { machine, clientId }: { machine: Machine; clientId?: string },
): void {
  if (!isKafkaScript(machine)) return
  // If the broker's version is too old, Kafka's client sends no request and logs no error.
  const wasAnswered =
    error.error !== 'UNSUPPORTED_VERSION' || error.message === errorTexts.UNSUPPORTED_VERSION
  if (error.fate !== 'final' || !wasAnswered) return
  const text = `ListOffsets request for topic partition ${partitionKey(topic, partition)} failed due to an unexpected error ${error.error}`
  machine.stderr.write(adminEvent(machine.clock, text, { of: 'ListOffsetsHandler', clientId }))
}
