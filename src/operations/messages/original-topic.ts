/** Finds the topic from which a dead letter came. */

import type { Header } from '../../protocol/batch/headers.ts'
import { deadLetterHeaders } from '../../protocol/dead-letters.ts'

/** The headers in which libraries put the name of that topic. */
const originHeaders = [
  // Spring Kafka: DeadLetterPublishingRecoverer, and topics for retries.
  'kafka_dlt-original-topic',
  'kafka_original-topic',
  // The broker, for share groups.
  deadLetterHeaders.topic,
  // Kafka Connect, with errors.deadletterqueue.context.headers.enable.
  '__connect.errors.topic',
  // Kafka Streams (KIP-1034).
  '__streams.errors.topic',
  // Spring Cloud Stream, and many applications.
  'x-original-topic',
] as const

/** The value of the given header, or of the first known header. Null if there is none. */
export function originalTopic(
  headers: readonly Header[],
  names: readonly string[] = originHeaders,
): string | null {
  for (const name of names) {
    const header = headers.findLast(({ key }) => key.toLowerCase() === name.toLowerCase())
    if (header?.value != null && header.value.length > 0)
      return Buffer.from(header.value).toString()
  }
  return null
}
