import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  outputOption,
  ownOptions,
} from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

export const topicsDeclaration = {
  name: 'topics',
  kafkaName: 'kafka-topics',
  summary: 'Create, delete, describe, or change a topic.',
  helpSummary: 'This tool helps to create, delete, describe, or change a topic.',
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'create', description: 'Create a topic.' },
    { name: 'list', description: 'List the topics.' },
    { name: 'describe', description: 'Show partitions, replicas and configurations of topics.' },
    { name: 'alter', description: 'Add partitions to topics.' },
    { name: 'delete', description: 'Delete topics.' },
    {
      name: 'topic',
      description:
        'The topic. To create, a name; otherwise a regular expression that matches whole names, or several by comma. At a terminal, --alter and --delete take the name of an existing topic as it is.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'topic-id',
      description: 'Describe the topic with this id.',
      argument: { type: 'String', name: 'topic-id' },
    },
    {
      name: 'partitions',
      description: 'The number of partitions, and the new total with --alter.',
      argument: { type: 'Integer', name: '# of partitions' },
    },
    {
      name: 'replication-factor',
      description: 'The number of replicas of each partition.',
      argument: { type: 'Integer', name: 'replication factor' },
    },
    {
      name: 'replica-assignment',
      description:
        'The brokers of each partition. For example, 1:2,2:3 is two partitions with two replicas each.',
      argument: {
        type: 'String',
        name: 'broker_id_for_part1_replica1 : broker_id_for_part1_replica2 , broker_id_for_part2_replica1 : broker_id_for_part2_replica2 , ...',
      },
    },
    {
      name: 'config',
      description: 'A configuration for --create; may be repeated.',
      argument: { type: 'String', name: 'name=value' },
    },
    {
      name: 'delete-config',
      description: 'Ignored since Kafka 4.0. Use kafka-configs to remove configurations.',
      argument: { type: 'String', name: 'name' },
      deprecated: true,
    },
    {
      name: 'if-exists',
      description: 'With --alter, --delete or --describe: no error if the topic does not exist.',
    },
    {
      name: 'if-not-exists',
      description: 'With --create: no error if the topic exists.',
    },
    { name: 'exclude-internal', description: 'Leave out Kafka’s internal topics.' },
    {
      name: 'under-replicated-partitions',
      description: 'Describe only partitions with replicas that are not in sync.',
    },
    { name: 'unavailable-partitions', description: 'Describe only partitions without a leader.' },
    {
      name: 'under-min-isr-partitions',
      description: 'Describe only partitions with fewer in-sync replicas than min.insync.replicas.',
    },
    {
      name: 'at-min-isr-partitions',
      description: 'Describe only partitions with exactly min.insync.replicas in-sync replicas.',
    },
    {
      name: 'topics-with-overrides',
      description: 'Describe only topics with configurations that differ from the defaults.',
    },
    {
      name: 'partition-size-limit-per-response',
      description: 'The maximum number of partitions in one response.',
      argument: { type: 'Integer', name: 'maximum number of partitions per response' },
      default: '2000',
    },
    ...helpAndVersion,
    ...outputOption,
    {
      name: 'yes',
      description:
        'Skip the confirmation when --alter or --delete matches topics by regular expression.',
      ours: true,
    },
    ...ownOptions,
  ],
  examples: [
    {
      does: 'a topic with three partitions',
      command: 'topics --create --topic orders --partitions 3 --replication-factor 1',
    },
    {
      does: 'all topics',
      command: 'topics --list',
    },
    {
      does: 'under-replicated partitions of another cluster',
      command: 'topics --bootstrap-server host:9092 --describe --under-replicated-partitions',
    },
  ],
} as const satisfies ToolDeclaration
