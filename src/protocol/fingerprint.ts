/** Tells clusters apart that have the same cluster ID, as those of Compose files often do. */

/**
 * A read-only broker config that Jackdaw only describes if a request names it: the log directory IDs
 * of all registered brokers, which are random.
 */
export const directoryIdsConfig = 'jackdaw.cluster.directory.ids'

export interface Fingerprint {
  /** Empty from Apache Kafka and from earlier releases. */
  readonly directoryIds: readonly string[]
}
