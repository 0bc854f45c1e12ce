import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  outputOptionFor,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const topicsDeclaration = {
  name: 'topics',
  kafkaName: 'kafka-topics',
  summary: 'Create, delete, describe, or change a topic.',
  helpSummary: 'This tool helps to create, delete, describe, or change a topic.',
  actions: ['create', 'list', 'describe', 'alter', 'delete'],
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'create', description: 'Create a topic.' },
    { name: 'list', description: 'List topics.' },
    { name: 'describe', description: 'Show the partitions, replicas and configs of topics.' },
    { name: 'alter', description: 'Add partitions to topics.' },
    { name: 'delete', description: 'Delete topics.' },
    {
      name: 'topic',
      description:
        'Topic name. Except with --create, also a regular expression or a comma-separated list. In a terminal, --alter and --delete treat an existing topic’s name literally.',
      actions: 'all',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'topic-id',
      description: 'Describe the topic with this ID.',
      actions: ['describe'],
      mistakenWith: ['alter', 'delete'],
      argument: { type: 'String', name: 'topic-id' },
    },
    // Kafka's tool checks the conflicts of these options in this order.
    {
      name: 'config',
      description:
        'Topic config, such as cleanup.policy=compact. Repeatable. With --alter, it only works in a terminal and as "jackdaw topics alter".',
      actions: ['create', 'alter'],
      isRefusedElsewhere: true,
      argument: { type: 'String', name: 'name=value' },
    },
    {
      name: 'partitions',
      description: 'Number of partitions. With --alter, the new total.',
      actions: ['create', 'alter'],
      isRefusedElsewhere: true,
      argument: { type: 'Integer', name: '# of partitions' },
    },
    {
      name: 'replication-factor',
      description:
        'Number of replicas per partition. "jackdaw topics alter" moves replicas to reach it.',
      actions: ['create', 'alter'],
      isRefusedElsewhere: true,
      argument: { type: 'Integer', name: 'replication factor' },
    },
    {
      name: 'replica-assignment',
      description:
        'Brokers for each partition. For example, 1:2,2:3 creates two partitions with two replicas each.',
      actions: ['create', 'alter'],
      isRefusedElsewhere: true,
      argument: {
        type: 'String',
        name: 'broker_id_for_part1_replica1 : broker_id_for_part1_replica2 , broker_id_for_part2_replica1 : broker_id_for_part2_replica2 , ...',
      },
    },
    {
      name: 'under-replicated-partitions',
      description: 'Describe only partitions that have out-of-sync replicas.',
      actions: ['describe'],
      isRefusedElsewhere: true,
      conflicts: ['topics-with-overrides'],
    },
    {
      name: 'under-min-isr-partitions',
      description: 'Describe only partitions with fewer in-sync replicas than min.insync.replicas.',
      actions: ['describe'],
      isRefusedElsewhere: true,
      conflicts: ['topics-with-overrides'],
    },
    {
      name: 'at-min-isr-partitions',
      description: 'Describe only partitions with exactly min.insync.replicas in-sync replicas.',
      actions: ['describe'],
      isRefusedElsewhere: true,
      conflicts: ['topics-with-overrides'],
    },
    {
      name: 'unavailable-partitions',
      description: 'Describe only partitions without a leader.',
      actions: ['describe'],
      isRefusedElsewhere: true,
      conflicts: ['topics-with-overrides'],
    },
    {
      name: 'topics-with-overrides',
      description: 'Describe only topics that override a default config.',
      actions: ['describe'],
      isRefusedElsewhere: true,
    },
    {
      name: 'if-exists',
      description: "With --alter, --delete or --describe, succeed even if the topic doesn't exist.",
      actions: ['describe', 'alter', 'delete'],
      isRefusedElsewhere: true,
    },
    {
      name: 'if-not-exists',
      description: 'With --create, succeed even if the topic already exists.',
      actions: ['create'],
      isRefusedElsewhere: true,
    },
    {
      name: 'exclude-internal',
      description: 'Exclude Kafka’s internal topics.',
      actions: ['list', 'describe'],
      isRefusedElsewhere: true,
    },
    {
      name: 'delete-config',
      description:
        'Config to reset to its default, with "jackdaw topics alter" or in a terminal. Repeatable. Otherwise it’s ignored, as in Kafka 4.',
      actions: ['alter'],
      unsafeWith: ['delete'],
      argument: { type: 'String', name: 'name' },
      deprecated: true,
    },
    {
      name: 'partition-size-limit-per-response',
      description: 'Maximum number of partitions per response.',
      actions: ['describe'],
      argument: { type: 'Integer', name: 'maximum number of partitions per response' },
      default: '2000',
    },
    ...helpAndVersion,
    outputOptionFor('list', 'describe'),
    {
      name: 'key',
      description:
        'Name the partition to which "jackdaw produce" would write this key, and its leader. The key is UTF-8 text.',
      actions: ['describe'],
      isRefusedElsewhere: true,
      conflicts: [
        'topic-id',
        'under-replicated-partitions',
        'under-min-isr-partitions',
        'at-min-isr-partitions',
        'unavailable-partitions',
        'topics-with-overrides',
      ],
      argument: { type: 'String', name: 'key' },
      ours: true,
    },
    {
      name: 'yes',
      description:
        'Skip the confirmation when --alter or --delete matches topics by regular expression, or affects an internal topic.',
      actions: ['alter', 'delete'],
      ours: true,
    },
    ...ownOptions,
  ],
  examples: [
    {
      does: 'Create a topic with three partitions',
      command: 'topics --create --topic orders --partitions 3 --replication-factor 1',
    },
    { does: 'List the topics, except internal ones', command: 'topics --list --exclude-internal' },
    {
      does: 'Find under-replicated partitions in another cluster',
      command: 'topics --bootstrap-server host:9092 --describe --under-replicated-partitions',
    },
  ],
} as const satisfies ToolDeclaration

export type TopicsOption = OptionName<typeof topicsDeclaration>
