import { usualOptions } from '../../options/common.ts'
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
        'The share group. A new one begins where its share.auto.offset.reset says, by default at the end.',
      argument: { type: 'String', name: 'gid', completes: 'group' },
      default: 'perf-share-consumer',
    },
    {
      name: 'threads',
      description: 'The number of members, up to 1000. They run on one thread.',
      argument: { type: 'Integer', name: 'count' },
      default: '1',
    },
    {
      name: 'fetch-size',
      description: 'The maximum size of a fetch, in bytes.',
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
      description: 'Also print the totals of each member, in the format of Kafka’s metrics.',
    },
    { name: 'show-consumer-stats', description: 'Also print a summary for each member.' },
    {
      name: 'show-detailed-stats',
      description: 'Also print the statistics of each member repeatedly.',
    },
    ...asInConsumerPerfTest('timeout', 'reporting-interval', 'date-format', 'hide-header'),
    ...usualOptions,
  ],
  examples: [
    {
      does: 'let ten members work through a million records',
      command: 'share-consumer-perf-test --topic jobs --num-records 1000000 --threads 10',
    },
  ],
} as const satisfies ToolDeclaration
