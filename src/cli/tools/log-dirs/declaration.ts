import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const logDirsDeclaration = {
  name: 'log-dirs',
  kafkaName: 'kafka-log-dirs',
  summary: 'This tool helps to query log directory usage on the specified brokers.',
  options: [
    ...bootstrapOption('The server (s) to use for bootstrapping'),
    ...commandConfigOption('Admin client property file'),
    { name: 'describe', description: 'Show the log directories and their replicas.' },
    {
      name: 'topic-list',
      description: 'Comma-separated topics (default: all topics).',
      argument: { type: 'String', name: 'Topic list', isList: true, completes: 'topic' },
      default: '',
    },
    {
      name: 'broker-list',
      description: 'Comma-separated broker IDs (default: all brokers).',
      argument: { type: 'String', name: 'Broker list', isList: true },
      default: '',
    },
    ...usualOptions,
  ],
  examples: [
    { does: 'Show the size of every replica', command: 'log-dirs --describe --output table' },
    { does: 'Show the size of one topic', command: 'log-dirs --describe --topic-list orders' },
  ],
} as const satisfies ToolDeclaration

export type LogDirsOption = OptionName<typeof logDirsDeclaration>
