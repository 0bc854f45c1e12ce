import { usualOptions } from '../../options/common.ts'
import type { OptionName } from '../../options/declare.ts'
import { optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { consumerPerfTestDeclaration } from '../consumer-perf-test/declaration.ts'

const asInConsumerPerfTest = optionsOf(consumerPerfTestDeclaration)

export const shareConsumerPerfTestDeclaration = {
  name: 'share-consumer-perf-test',
  kafkaName: 'kafka-share-consumer-perf-test',
  summary: 'This tool is used to verify the share consumer performance.',
  options: [
    ...asInConsumerPerfTest('bootstrap-server', 'topic', 'num-records', 'messages'),
    {
      name: 'group',
      description:
        'Share group to join. A new group starts at the position that share.auto.offset.reset sets, which defaults to latest.',
      argument: { type: 'String', name: 'gid', completes: 'group' },
      default: 'perf-share-consumer',
    },
    {
      name: 'threads',
      description: 'Number of share consumers, up to 1000. They all run on one thread.',
      argument: { type: 'Integer', name: 'count' },
      default: '1',
    },
    {
      name: 'fetch-size',
      description: 'Maximum bytes to fetch in one request.',
      argument: { type: 'Integer', name: 'size' },
      default: '1048576',
    },
    ...asInConsumerPerfTest(
      'socket-buffer-size',
      'command-property',
      'command-config',
      'consumer.config',
    ),
    {
      name: 'print-metrics',
      description: 'Also print each consumer’s totals, in the format of Kafka’s metrics.',
    },
    { name: 'show-consumer-stats', description: 'Also print a summary for each consumer.' },
    {
      name: 'show-detailed-stats',
      description: 'Also print each consumer’s statistics at every reporting interval.',
    },
    ...asInConsumerPerfTest('timeout', 'reporting-interval', 'date-format', 'hide-header'),
    ...usualOptions,
  ],
  examples: [
    {
      does: 'Consume a million records with ten share consumers',
      command: 'share-consumer-perf-test --topic jobs --num-records 1000000 --threads 10',
    },
  ],
} as const satisfies ToolDeclaration

export type ShareConsumerPerfTestOption = OptionName<typeof shareConsumerPerfTestDeclaration>
