/**
 * The recorded sessions that CI plays on a simulated cluster, instead of with real processes. The
 * main tools' sessions stay real, and so does at least one of every other tool. Some can't be
 * simulated: they need a name lookup, files, a registry, a Streams application, or other settings.
 */
import { join } from 'node:path'
import { projectRoot } from '../support/project.ts'
import { scenariosIn } from '../support/scenarios.ts'
import { transcriptsFolder } from '../support/transcripts-main.ts'

export const furtherFolder = join(projectRoot, 'test', 'transcripts', 'kafka')

/** `test/cli/simulated/transcripts.test.ts` plays the other sessions of `share-groups`. */
export const realShareSessions = [
  'kafka-share-groups/delete-offsets',
  'kafka-share-groups/describe-active',
]

export const simulatedReference = scenariosIn(transcriptsFolder, [
  'kafka-acls/conveniences',
  'kafka-acls/no-authorizer',
  'kafka-acls/wrong-options',
  'kafka-broker-api-versions/raw',
  'kafka-client-metrics/arguments',
  'kafka-client-metrics/generated-name',
  'kafka-configs/errors',
  'kafka-configs/quotas',
  'kafka-configs/scram-users',
  'kafka-configs/topic-all',
  'kafka-console-share-consumer/acquire-mode',
  'kafka-console-share-consumer/de*',
  'kafka-console-share-consumer/formatter',
  'kafka-console-share-consumer/*latest*',
  'kafka-console-share-consumer/usage-errors',
  'kafka-get-offsets/errors',
  'kafka-get-offsets/max-timestamp',
  'kafka-get-offsets/raw',
  'kafka-leader-election/after-restart',
  'kafka-metadata-shell/errors',
  'kafka-reassign-partitions/errors',
  'kafka-reassign-partitions/generate',
  'kafka-streams-application-reset/errors',
  'kafka-streams-groups/arguments',
  'kafka-streams-groups/describe-errors',
])

export const simulatedFurther = scenariosIn(furtherFolder, [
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
