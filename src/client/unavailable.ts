/** Why a cluster has no answer for a partition, a group or a broker. */

import { describeMissingName } from '../base/missing-name.ts'
import { isErrorIn, KafkaError } from '../protocol/errors.ts'
import type { MetadataCache } from './metadata-cache.ts'
import type { TopicPartition } from './topic-partition.ts'

/** A call has stopped waiting. It isn't retried, but a later call may succeed. */
export class Unavailable extends KafkaError {
  readonly reason: 'unreachable' | 'leaderless'
  /** The brokers that have the answer. */
  readonly brokers: readonly number[]

  constructor(
    reason: Unavailable['reason'],
    brokers: readonly number[],
    message: string,
    options?: ErrorOptions & { javaText?: string },
  ) {
    super('REQUEST_TIMED_OUT', message, options)
    this.reason = reason
    this.brokers = brokers
  }
}

/** A call has stopped waiting for a topic or a partition to appear. */
export class MissingPartition extends KafkaError {
  /** `count` is the number of partitions that the topic has. */
  constructor({ topic, partition }: TopicPartition, count: number) {
    const text =
      count === 0
        ? describeMissingName('topic', topic)
        : `${topic} has no partition ${partition}, only 0 to ${count - 1}`
    super('UNKNOWN_TOPIC_OR_PARTITION', text)
  }
}

/** A broker responds, but holds a request that the command can do without. It isn't retried. */
export class Unanswered extends KafkaError {
  constructor(message: string) {
    super('REQUEST_TIMED_OUT', message)
  }
}

/** A broker has answered a fetch without records, because the client has exceeded its quota. */
export class Throttled extends Unanswered {
  constructor(brokerId: number) {
    super(`broker ${brokerId} throttles this client's fetches because of a quota`)
  }
}

/** A broker has answered, but it's behind. An attempt throws this to be repeated. */
export class NotYet extends KafkaError {
  constructor(message: string) {
    super('REQUEST_TIMED_OUT', message)
  }
}

export interface Gap {
  readonly reason: 'unreachable' | 'leaderless' | 'denied' | 'unsupported' | 'failed'
  /** The brokers that have the answer, if they're known. */
  readonly brokers: readonly number[]
  readonly message: string
}

/** Classifies the error of a `Result`. */
export function toGap(error: KafkaError): Gap {
  const { message } = error
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof Unavailable) {
      return { reason: cause.reason, brokers: cause.brokers, message }
    }
  }
  return { reason: error instanceof Unanswered ? 'failed' : classify(error), brokers: [], message }
}

function classify({ error }: KafkaError): Gap['reason'] {
  if (isErrorIn(error, 'denied')) return 'denied'
  if (error === 'UNSUPPORTED_VERSION') return 'unsupported'
  if (error === 'LEADER_NOT_AVAILABLE' || error === 'COORDINATOR_NOT_AVAILABLE') return 'leaderless'
  return isErrorIn(error, 'noResponse') ? 'unreachable' : 'failed'
}

/** Null unless the cached metadata has the partition without a leader. */
export function explainLeaderless(
  cache: MetadataCache,
  { topic, partition }: TopicPartition,
  options?: ErrorOptions & { javaText?: string },
): Unavailable | null {
  const found = cache.findPartition(topic, partition)
  if (found === undefined || found.leaderId >= 0) return null
  // A broker that has just stopped can still be listed for a moment.
  const down = found.replicas.filter(
    (id) => found.offlineReplicas.includes(id) || !cache.brokers.has(id),
  )
  const lead = `partition ${partition} of ${topic} has no leader`
  const text =
    down.length === 0
      ? `${lead}; its replicas are on broker ${found.replicas.join(', ')}`
      : down.length === 1
        ? `${lead}, because its replica on broker ${down[0]} is offline`
        : `${lead}, because its replicas on brokers ${down.join(', ')} are offline`
  return new Unavailable('leaderless', down.length === 0 ? found.replicas : down, text, options)
}

/** Explains each partition in the cache that has no leader. */
export const listLeaderless = (cache: MetadataCache): Unavailable[] =>
  [...cache.topics.values()].flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partition }) => explainLeaderless(cache, { topic, partition }) ?? []),
  )
