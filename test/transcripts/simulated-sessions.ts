/** Which sessions of `kafka` CI plays on a simulated cluster, instead of with real processes. */
import { join } from 'node:path'
import { projectRoot } from '../support/project.ts'
import { scenariosIn } from '../support/scenarios.ts'

export const furtherFolder = join(projectRoot, 'test', 'transcripts', 'kafka')

/**
 * The main tools stay real, and each of these keeps a real session. The others need a name lookup,
 * files, a registry, or settings that the simulated brokers don't have.
 */
export const simulatedSessions = scenariosIn(furtherFolder, [
  'kafka-broker-api-versions/*',
  'kafka-client-metrics/*',
  'kafka-configs/list-values',
  'kafka-configs/*names',
  'kafka-configs/wrong-use',
  'kafka-delete-records/*',
  'kafka-features/*',
  'kafka-get-offsets/odd-addresses',
  'kafka-get-offsets/times-and-partitions',
  'kafka-groups/checks',
  'kafka-leader-election/*',
  'kafka-log-dirs/*',
  'kafka-metadata-quorum/*',
  'kafka-producer-perf-test/*',
  'kafka-reassign-partitions/*',
  'kafka-share-consumer-perf-test/*',
  'kafka-transactions/names',
  'kafka-transactions/open',
  'kafka-transactions/shortened',
  'kafka-verifiable-*',
])
