import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import { type OptionName, optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { consoleConsumerDeclaration } from '../console-consumer/declaration.ts'

const asInConsoleConsumer = optionsOf(consoleConsumerDeclaration)

export const consumerPerfTestDeclaration = {
  name: 'consumer-perf-test',
  kafkaName: 'kafka-consumer-perf-test',
  summary: 'This tool is used to verify the consumer performance.',
  options: [
    ...bootstrapOption('server to connect to'),
    ...asInConsoleConsumer('topic', 'include'),
    {
      name: 'num-records',
      description: 'Number of records to consume.',
      argument: { type: 'Long', name: 'count' },
    },
    {
      name: 'messages',
      description: 'Number of records to consume.',
      argument: { type: 'Long', name: 'count' },
      deprecated: 'num-records',
    },
    {
      name: 'group',
      description: 'Consumer group (default: a new group).',
      argument: { type: 'String', name: 'gid', completes: 'group' },
    },
    {
      name: 'fetch-size',
      description: 'Maximum bytes to fetch per partition in one request.',
      argument: { type: 'Integer', name: 'size' },
      default: '1048576',
    },
    {
      name: 'from-latest',
      description: 'Start at the latest offset if the group has no committed offset.',
    },
    {
      name: 'socket-buffer-size',
      description: 'Size of the TCP receive buffer, in bytes.',
      argument: { type: 'Integer', name: 'size' },
      default: '2097152',
    },
    {
      name: 'command-property',
      description: 'Consumer property (name=value), which overrides --command-config. Repeatable.',
      argument: { type: 'String', name: 'prop1=val1' },
    },
    ...commandConfigOption('config file', 'consumer'),
    ...asInConsoleConsumer('consumer.config'),
    {
      name: 'print-metrics',
      description:
        'Also print the record count of each partition, or in a pipe, totals in the format of Kafka’s metrics.',
    },
    {
      name: 'show-detailed-stats',
      description: 'Print statistics at every reporting interval instead of one summary.',
    },
    {
      name: 'timeout',
      description: 'How long to wait for a record, in milliseconds.',
      argument: { type: 'Long', name: 'milliseconds', optional: true },
      default: '10000',
    },
    {
      name: 'reporting-interval',
      description: 'Interval for --show-detailed-stats, in milliseconds.',
      argument: { type: 'Long', name: 'interval_ms' },
      default: '5000',
    },
    {
      name: 'date-format',
      description: 'Timestamp format, as a Java SimpleDateFormat pattern.',
      argument: { type: 'String', name: 'date format' },
      default: 'yyyy-MM-dd HH:mm:ss:SSS',
    },
    { name: 'hide-header', description: "Don't print the header line." },
    ...usualOptions,
  ],
  examples: [
    {
      does: 'Measure the throughput of consuming a million records',
      command: 'consumer-perf-test --topic orders --num-records 1000000',
    },
  ],
} as const satisfies ToolDeclaration

export type ConsumerPerfTestOption = OptionName<typeof consumerPerfTestDeclaration>
