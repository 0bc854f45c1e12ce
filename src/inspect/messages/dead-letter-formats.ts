/** The headers in which frameworks say where a dead letter came from, and why it failed. */

import type { Header } from '../../protocol/batch/headers.ts'
import { deadLetterHeaders } from '../../protocol/dead-letters.ts'

export type DeadLetterFormat = {
  readonly framework: string
  readonly topic: string
  readonly partition?: string
  readonly offset?: string
  /** The header with the original's timestamp. */
  readonly timestamp?: string
  readonly group?: string
  /** The headers with the exception's class, the most specific first. */
  readonly exceptions: readonly string[]
  readonly messages: readonly string[]
  /** Set if the other headers only describe a wrapper, and this Java stack trace has the cause. */
  readonly stackTrace?: string
  /** Matches all headers that the framework adds to a record that fails. */
  readonly added: RegExp
  /** If the origin is repeated, the first one is the topic that the application subscribes to. */
  readonly usesFirstOrigin?: true
  /**
   * Set unless the dead letter repeats the original's headers. `partial`: it has none of them.
   * `altered`: the application may have changed them. Either may also lack the key and the value.
   */
  readonly copy?: 'partial' | 'altered'
}

const originHeaders = (prefix: string) => ({
  topic: `${prefix}topic`,
  partition: `${prefix}partition`,
  offset: `${prefix}offset`,
})

function defineSpring(prefix: string): DeadLetterFormat {
  const names = (...endings: string[]) =>
    endings.flatMap((end) => [`${prefix}exception-${end}`, `${prefix}key-exception-${end}`])
  return {
    framework: 'Spring Kafka',
    ...originHeaders(`${prefix}original-`),
    timestamp: `${prefix}original-timestamp`,
    group: 'kafka_dlt-original-consumer-group',
    // `fqcn` is usually the wrapper, ListenerExecutionFailedException.
    exceptions: names('cause-fqcn', 'fqcn'),
    messages: names('message'),
    added:
      /^(kafka_(dlt-)?(original|(key-)?exception)-|retry_topic-|kafka_deliveryAttempt$|springDeserializerException(Key|Value)$)/i,
  }
}

export const deadLetterFormats: readonly DeadLetterFormat[] = [
  // DeadLetterPublishingRecoverer appends another origin after each failure.
  defineSpring('kafka_dlt-'),
  // @RetryableTopic can append one for each retry topic.
  { ...defineSpring('kafka_'), usesFirstOrigin: true },
  {
    framework: 'a share group',
    ...originHeaders('__dlq.errors.'),
    group: deadLetterHeaders.group,
    exceptions: [],
    messages: [deadLetterHeaders.message],
    added: /^__dlq\.errors\./i,
    copy: 'partial',
  },
  {
    framework: 'Kafka Connect',
    ...originHeaders('__connect.errors.'),
    exceptions: ['__connect.errors.exception.class.name'],
    messages: ['__connect.errors.exception.message'],
    added: /^__connect\.errors\./i,
  },
  {
    framework: 'Kafka Streams',
    ...originHeaders('__streams.errors.'),
    exceptions: ['__streams.errors.exception'],
    messages: ['__streams.errors.message'],
    added: /^__streams\.errors\./i,
    copy: 'altered',
  },
  // The remaining prefixes also occur in users' headers, so only whole names count.
  {
    framework: 'Spring Cloud Stream',
    ...originHeaders('x-original-'),
    timestamp: 'x-original-timestamp',
    exceptions: ['x-exception-fqcn'],
    messages: ['x-exception-message'],
    stackTrace: 'x-exception-stacktrace',
    added:
      /^x-(original-(topic|partition|offset|timestamp(-type)?)|exception-(fqcn|message|stacktrace))$/i,
  },
  {
    framework: 'SmallRye',
    ...originHeaders('dead-letter-'),
    exceptions: ['dead-letter-cause-class-name', 'dead-letter-exception-class-name'],
    messages: ['dead-letter-cause', 'dead-letter-reason'],
    added:
      /^(dead-letter-(topic|partition|offset|reason|cause|(exception|cause)-class-name)|deserialization-(failure-(reason|cause|key|topic|data|deserializer|dlq)|(key|value)-failure-data))$/i,
  },
  {
    framework: 'Watermill',
    topic: 'topic_poisoned',
    exceptions: [],
    messages: ['reason_poisoned'],
    added: /^(topic|reason|handler|subscriber)_poisoned$/i,
  },
]

export type Origin = {
  readonly topic: string
  readonly partition: number | null
  readonly offset: bigint | null
  /** The original's timestamp, in milliseconds. */
  readonly timestamp: number | null
}

export type Failure = {
  readonly format: DeadLetterFormat
  /** Null if the header has no value. */
  readonly origin: Origin | null
  readonly group: string | null
  /** The class of the exception, or an empty string. */
  readonly exception: string
  readonly message: string
  /** The innermost cause, if the exception is only a wrapper. */
  readonly cause: { readonly exception: string; readonly message: string } | null
}

const formatsByTopicHeader = new Map(deadLetterFormats.map((format) => [format.topic, format]))
const springWrapperText = /^Listener (failed|method '.*?' threw exception); /

/** Frameworks append their headers, so the last origin belongs to the one that failed last. */
export function parseFailure(headers: readonly Header[]): Failure | null {
  const last = headers.findLast(({ key }) => formatsByTopicHeader.has(key.toLowerCase()))
  if (last === undefined) return null
  const format = formatsByTopicHeader.get(last.key.toLowerCase())!
  const origins = format.usesFirstOrigin ? headers.toReversed() : headers
  const findText = (names: readonly string[]) =>
    names.reduce<string | null>((found, name) => found ?? findHeaderText(headers, name), null)
  const topic = findHeaderText(origins, format.topic)
  const readNumber = (name: string | undefined) => {
    const number = parseNumber(findHeader(origins, name))
    return number === null ? null : Number(number)
  }
  const [partition, timestamp] = [readNumber(format.partition), readNumber(format.timestamp)]
  const offset = parseNumber(findHeader(origins, format.offset))
  return {
    format,
    origin: topic === null ? null : { topic, partition, offset, timestamp },
    group: findHeaderText(headers, format.group),
    exception: findText(format.exceptions) ?? '',
    message: (findText(format.messages) ?? '').replace(springWrapperText, ''),
    cause: findRootCause(findHeaderText(headers, format.stackTrace) ?? ''),
  }
}

function findRootCause(stackTrace: string): Failure['cause'] {
  const last = [...stackTrace.matchAll(/^Caused by: ([\w.$]+)(?:: (.*))?/gm)].at(-1)
  return last === undefined ? null : { exception: last[1]!, message: last[2] ?? '' }
}

function findHeader(headers: readonly Header[], name: string | undefined): Buffer | null {
  if (name === undefined) return null
  const wanted = name.toLowerCase()
  const value = headers.findLast(
    ({ key }) => key.length === wanted.length && key.toLowerCase() === wanted,
  )?.value
  return value?.length ? Buffer.from(value.buffer, value.byteOffset, value.length) : null
}

/** The last value of the header, whatever the case of its name. Null if it's missing or empty. */
export const findHeaderText = (
  headers: readonly Header[],
  name: string | undefined,
): string | null => findHeader(headers, name)?.toString() ?? null

/** Digits, or a big-endian integer. No real partition or offset starts with a printable byte. */
function parseNumber(bytes: Buffer | null): bigint | null {
  if (bytes === null) return null
  if (bytes[0]! >= 0x20) return /^\d{1,18}$/.test(bytes.toString()) ? BigInt(`${bytes}`) : null
  if (bytes.length === 4) return BigInt(bytes.readInt32BE())
  return bytes.length === 8 ? bytes.readBigInt64BE() : null
}
