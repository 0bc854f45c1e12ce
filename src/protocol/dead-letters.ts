/** Dead-letter topics of share groups (KIP-1191). */

/** The headers of a dead letter, in their order. Every value is text. */
export const deadLetterHeaders = {
  topic: '__dlq.errors.topic',
  partition: '__dlq.errors.partition',
  offset: '__dlq.errors.offset',
  group: '__dlq.errors.group',
  deliveryCount: '__dlq.errors.delivery.count',
  message: '__dlq.errors.message',
} as const

export interface DeadLetterSettings {
  readonly topic: string
  /** The topic's `errors.deadletterqueue.group.enable`. Null if the topic doesn't exist. */
  readonly isEnabled: boolean | null
  /** The broker's `errors.deadletterqueue.topic.name.prefix`. */
  readonly prefix: string
  /** The broker's `errors.deadletterqueue.auto.create.topics.enable`. */
  readonly createsTopic: boolean
}

/** Why a broker writes no dead letters to the topic, or null. */
export function findDeadLetterFault({
  topic,
  isEnabled,
  prefix,
  createsTopic,
}: DeadLetterSettings): string | null {
  if (!topic.startsWith(prefix)) {
    return `its name doesn't start with "${prefix}" (errors.deadletterqueue.topic.name.prefix)`
  }
  if (isEnabled === false) return "it doesn't have errors.deadletterqueue.group.enable=true"
  if (isEnabled === null && !createsTopic) return "it doesn't exist"
  return null
}
