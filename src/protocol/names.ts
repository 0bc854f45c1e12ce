export const topicNameLengthMax = 249

/** Where a schema registry stores its schemas. Brokers treat it as an ordinary topic. */
export const schemaTopicName = '_schemas'

export const offsetsTopic = '__consumer_offsets'

export const copyJournalTopic = '_jackdaw_copies'
export const redriveJournalTopic = '_jackdaw_redrives'

/** Jackdaw's own topics have a replica on every broker, up to this many. */
export const ownReplicasMax = 3

export const legalTopicCharacters = /^[a-zA-Z0-9._-]+$/

const internalTopics = new Set([offsetsTopic, '__transaction_state', '__share_group_state'])

/** Kafka's message for an invalid topic name (INVALID_TOPIC_EXCEPTION), or null. */
export function topicNameFault(name: string): string | null {
  if (name === '') return 'Topic name is invalid: the empty string is not allowed'
  if (name === '.' || name === '..') return `Topic name is invalid: '${name}' is not allowed`
  if (name.length > topicNameLengthMax) {
    return `Topic name is invalid: the length of '${name}' is longer than the max allowed length ${topicNameLengthMax}`
  }
  if (!legalTopicCharacters.test(name)) {
    return (
      `Topic name is invalid: '${name}' contains one or more characters other than ` +
      "ASCII alphanumerics, '.', '_' and '-'"
    )
  }
  return null
}

/**
 * The topics of the coordinators, which clients must not write to. As in Kafka, __cluster_metadata
 * is not one of them.
 */
export function isInternalTopic(name: string): boolean {
  return internalTopics.has(name)
}

/** The topics that Jackdaw creates by itself, and whose replicas follow the cluster's size. */
export const isOwnTopic = (name: string): boolean =>
  isInternalTopic(name) || [schemaTopicName, copyJournalTopic, redriveJournalTopic].includes(name)

/** Names of metrics replace '.' by '_', so two topics that differ only there collide. */
export function hasCollisionCharacters(name: string): boolean {
  return name.includes('.') || name.includes('_')
}

/** Two names collide if their keys are equal. */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_')
}

export function topicsCollide(one: string, other: string): boolean {
  return collisionKey(one) === collisionKey(other)
}

/**
 * The partition of a coordinator's topic whose leader coordinates this group, transactional id or
 * share partition.
 */
export function coordinatorPartition(id: string, partitionCount: number): number {
  return absolute(javaHashCode(id)) % partitionCount
}

/** Java's String.hashCode, over UTF-16 code units. */
export function javaHashCode(text: string): number {
  let hash = 0
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0
  return hash
}

// The smallest int32 has no positive counterpart. Kafka uses 0 for it, for example for the group
// "polygenelubricants".
function absolute(hash: number): number {
  return hash === -0x80000000 ? 0 : Math.abs(hash)
}

/** Kafka Streams creates these internal topics itself. */
export const isChangelogOrRepartition = (topic: string): boolean =>
  /-(changelog|repartition)$/.test(topic)

/** Kafka Streams passes records through these internal topics, and purges what it has processed. */
export const isPurgedByStreams = (topic: string): boolean =>
  /-(repartition|subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$/.test(
    topic,
  )
