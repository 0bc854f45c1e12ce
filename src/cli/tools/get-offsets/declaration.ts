import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const getOffsetsDeclaration = {
  name: 'get-offsets',
  kafkaName: 'kafka-get-offsets',
  summary: 'An interactive shell for getting topic-partition offsets.',
  options: [
    ...bootstrapOption('HOST1: PORT1,...,HOST3:PORT3'),
    ...commandConfigOption('config file'),
    {
      name: 'topic',
      description: 'Comma-separated topic names or regular expressions (default: all topics).',
      argument: { type: 'String', name: 'topic', isList: true, completes: 'topic' },
    },
    {
      name: 'partitions',
      description: 'Comma-separated partitions (default: all partitions).',
      argument: { type: 'String', name: 'partition ids', isList: true },
    },
    {
      name: 'topic-partitions',
      description:
        'Comma-separated topics with partitions, such as orders:1, orders:0-3 (excluding 3), orders:5-, orders:-3 or orders. Use this instead of --topic and --partitions.',
      argument: {
        type: 'String',
        name: 'topic1:1, topic2:0-3,topic3,topic4:5-,topic5:-3 ',
        isList: true,
        completes: 'topic',
      },
    },
    {
      name: 'time',
      description:
        'Offset to print: a name such as earliest or latest, or the first offset at or after a time such as 2026-11-25T09:00, 15m, yesterday or epoch milliseconds.',
      argument: {
        type: 'String',
        name: '<timestamp> / -1 or latest / -2 or earliest / -3 or max- timestamp / -4 or earliest-local / -5 or latest-tiered / -6 or earliest- pending-upload',
      },
      default: 'latest',
    },
    {
      name: 'exclude-internal-topics',
      description: 'Exclude Kafka’s internal topics.',
    },
    ...usualOptions,
  ],
  examples: [
    { does: 'Print a topic’s end offsets', command: 'get-offsets --topic orders' },
    {
      does: 'Print the start offsets of two partitions',
      command: 'get-offsets --topic-partitions orders:0-2 --time earliest',
    },
    {
      does: 'Print the first offsets of a given day',
      command: 'get-offsets --topic orders --time 2026-11-25',
    },
  ],
} as const satisfies ToolDeclaration

export type GetOffsetsOption = OptionName<typeof getOffsetsDeclaration>
