/**
 * The features that this software supports (KIP-584), and the meaning of each metadata.version.
 * Source: Apache Kafka 4.4.0.
 */

import { rangesLevel } from '../protocol/acl-hosts.ts'
import { KafkaError } from '../protocol/errors.ts'
import {
  metadataVersion,
  metadataVersionDefault,
  metadataVersionMax,
  metadataVersionMin,
  metadataVersions,
} from '../protocol/features.ts'
import type { MetadataImage, SupportedFeature } from './image.ts'
import { type MetadataRecord, record } from './records.ts'

/**
 * In the order in which the bootstrap records of a new cluster name them. `initial` is the level in
 * a new cluster.
 */
export const features = [
  {
    name: 'metadata.version',
    lowest: metadataVersionMin,
    highest: metadataVersionMax,
    initial: metadataVersionDefault,
  },
  { name: 'eligible.leader.replicas.version', lowest: 0, highest: 1, initial: 1 },
  { name: 'group.version', lowest: 0, highest: 1, initial: 1 },
  { name: 'share.version', lowest: 0, highest: 2, initial: 1 },
  { name: 'streams.version', lowest: 0, highest: 1, initial: 1 },
  { name: 'transaction.version', lowest: 0, highest: 2, initial: 2 },
  // The quorum writes this level. It is never in a FeatureLevelRecord.
  { name: 'kraft.version', lowest: 0, highest: 1, initial: 0 },
] as const

export const supportedFeatures: readonly SupportedFeature[] = features.map(
  ({ name, lowest, highest }) => ({
    name,
    minSupportedVersion: lowest,
    maxSupportedVersion: highest,
  }),
)

/**
 * Applies a feature record. Throws for a level of a newer Kafka, because the meaning of its records
 * is unknown here.
 */
export function setFeature(
  { features: levels }: MetadataImage,
  { name, featureLevel }: { name: string; featureLevel: number },
): void {
  const known = features.find((each) => each.name === name)
  if (featureLevel > (known?.highest ?? 0)) {
    const supported = known === undefined ? "doesn't support it" : `supports up to ${known.highest}`
    throw new KafkaError(
      'UNSUPPORTED_VERSION',
      `this log directory has ${name} at level ${featureLevel}, but Jackdaw ${supported}: upgrade Jackdaw, run the directory with the Kafka release that wrote it, or set log.dirs to another directory`,
    )
  }
  if (featureLevel === 0) levels.delete(name)
  else levels.set(name, featureLevel)
}

export interface RecordVersions {
  readonly level: number
  readonly registerBroker: number
  readonly partition: number
  /** RegisterControllerRecord exists (KIP-919). */
  readonly controllers: boolean
  /** Records name the directories of replicas (KIP-858). */
  readonly directories: boolean
  /** Whether log directories can be cordoned (KIP-1066). */
  readonly cordons: boolean
  /**
   * A smaller in-sync set starts a new leader epoch. Brokers before 3.6 need that (KAFKA-15021).
   */
  readonly epochBumpOnShrink: boolean
  /** The host of an ACL can be an address range (KIP-1276). */
  readonly aclHostRanges: boolean
  /** UnregisterControllerRecord exists (KIP-1312). */
  readonly controllerUnregistration: boolean
}

/** The record versions that every member of the cluster can read. */
export function recordVersions(image: MetadataImage): RecordVersions {
  const level = image.features.get('metadata.version') ?? 7
  const { registerBrokerRecord, partitionRecord } = metadataVersion(level)!
  return {
    level,
    registerBroker: registerBrokerRecord,
    partition: partitionRecord,
    controllers: level >= 15,
    directories: level >= 17,
    cordons: registerBrokerRecord >= 4,
    epochBumpOnShrink: level < 12,
    aclHostRanges: level >= rangesLevel,
    controllerUnregistration: level >= 33,
  }
}

/** Whether share groups can have dead-letter topics (KIP-1191). */
export const hasDeadLetterTopics = (image: MetadataImage): boolean =>
  (image.features.get('share.version') ?? 0) >= 2

/** Whether a downgrade between these levels would lose information in newer records. */
export function metadataChangesBetween(lower: number, higher: number): boolean {
  return metadataVersions.some(
    ({ level, metadataChanged }) => metadataChanged && level > lower && level <= higher,
  )
}

/** Says which feature lacks another one that it depends on. Null if none does. */
export function dependencyFault(levels: ReadonlyMap<string, number>): string | null {
  const level = levels.get('eligible.leader.replicas.version') ?? 0
  const metadataVersion = levels.get('metadata.version') ?? 7
  if (level > 0 && metadataVersion < 23) {
    return `eligible.leader.replicas.version could not be set to ${level} because it depends on metadata.version level 23`
  }
  return null
}

/** What `storage format` of Kafka 4.3 writes into bootstrap.checkpoint. */
export function initialRecords(): MetadataRecord[] {
  return features
    .filter(({ name, initial }) => initial > 0 && name !== 'kraft.version')
    .map(({ name, initial }) => record('featureLevel', 0, { name, featureLevel: initial }))
}
