import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const leaderElectionDeclaration = {
  name: 'leader-election',
  kafkaName: 'kafka-leader-election',
  summary:
    'This tool attempts to elect a new leader for a set of topic partitions. The type of elections supported are preferred replicas and unclean replicas.',
  options: [
    ...bootstrapOption('host:port'),
    ...commandConfigOption('Config file'),
    {
      name: 'admin.config',
      description: 'Properties file for the admin client.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
      deprecated: 'command-config',
    },
    {
      name: 'election-type',
      description:
        'With preferred, elect each partition’s first replica. With unclean, elect any live replica for a partition without a leader, even if that loses records.',
      argument: { type: 'String', name: 'election type', oneOf: ['preferred', 'unclean'] },
    },
    {
      name: 'topic',
      description: 'Topic name. Requires --partition.',
      argument: { type: 'String', name: 'topic name', completes: 'topic' },
    },
    {
      name: 'partition',
      description: 'Partition number. Requires --topic.',
      argument: { type: 'Integer', name: 'partition id' },
    },
    { name: 'all-topic-partitions', description: 'Run the election for all eligible partitions.' },
    {
      name: 'path-to-json-file',
      description:
        'JSON file with the partitions: {"partitions": [{"topic": "orders", "partition": 0}]}.',
      argument: { type: 'String', name: 'Path to JSON file', completes: 'file' },
    },
    ...usualOptions,
  ],
  main: {
    '--election-type': 'preferred, or unclean (can lose records)',
    '--all-topic-partitions': 'Hold elections for all partitions',
    '--topic': 'Only this topic, with --partition',
    '--partition': 'Only this partition, with --topic',
    '--path-to-json-file': 'Only the partitions in this file',
  },
  examples: [
    {
      does: 'Return leadership to brokers that were down',
      command: 'leader-election --election-type preferred --all-topic-partitions',
    },
    {
      does: 'Let the first replica of one partition lead it',
      command: 'leader-election --election-type preferred --topic orders --partition 0',
    },
  ],
} as const satisfies ToolDeclaration

export type LeaderElectionOption = OptionName<typeof leaderElectionDeclaration>
