import {
  bootstrapOption,
  commandConfigOption,
  outputOption,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

const pairs = 'PROP-NAME=PROP-VALUE [PROP-NAME=PROP-VALUE ...]'

export const producerPerfTestDeclaration = {
  name: 'producer-perf-test',
  kafkaName: 'kafka-producer-perf-test',
  summary: 'This tool is used to verify the producer performance.',
  options: [
    ...bootstrapOption('BOOTSTRAP-SERVER'),
    {
      name: 'topic',
      description: 'Topic to produce to.',
      argument: { type: 'String', name: 'TOPIC', completes: 'topic' },
      required: true,
    },
    {
      name: 'num-records',
      description: 'Number of records to produce.',
      argument: { type: 'Long', name: 'NUM-RECORDS' },
      required: true,
    },
    {
      name: 'payload-delimiter',
      description:
        'Delimiter between the values in --payload-file, as a Java regular expression (default: a newline).',
      argument: { type: 'String', name: 'PAYLOAD-DELIMITER' },
    },
    {
      name: 'throughput',
      description: 'Maximum records per second, or -1 for no limit.',
      argument: { type: 'Double', name: 'THROUGHPUT' },
      required: true,
    },
    {
      name: 'producer-props',
      description: 'Producer properties (name=value).',
      argument: { type: 'String', name: pairs, many: true },
      deprecated: 'command-property',
    },
    {
      name: 'command-property',
      description: 'Producer properties (name=value), which override --command-config.',
      argument: { type: 'String', name: pairs, many: true },
    },
    {
      name: 'producer.config',
      description: 'Properties file for the producer.',
      argument: { type: 'String', name: 'CONFIG-FILE', completes: 'file' },
      deprecated: 'command-config',
    },
    ...commandConfigOption('CONFIG-FILE', 'producer'),
    {
      name: 'print-metrics',
      description:
        'Also print the record count of each partition, or in a pipe, totals in the format of Kafka’s metrics.',
    },
    {
      name: 'transactional-id',
      description:
        'Produce in transactions with this ID. If you pass only --transaction-duration-ms, an ID is generated.',
      argument: { type: 'String', name: 'TRANSACTIONAL-ID' },
    },
    {
      name: 'transaction-duration-ms',
      description: 'Duration of each transaction, in milliseconds (default: 3000).',
      argument: { type: 'Long', name: 'TRANSACTION-DURATION' },
    },
    {
      name: 'warmup-records',
      description: 'Print a second summary that excludes this many initial records.',
      argument: { type: 'Long', name: 'WARMUP-RECORDS' },
    },
    {
      name: 'reporting-interval',
      description: 'How often to print statistics, in milliseconds (default: 5000).',
      argument: { type: 'Long', name: 'INTERVAL-MS' },
    },
    {
      name: 'key-distribution',
      description: 'How to generate keys: none (the default), range (sequential) or random.',
      argument: { type: 'String', name: 'KEY-DISTRIBUTION', oneOf: ['none', 'range', 'random'] },
    },
    {
      name: 'record-key-range',
      description: 'Number of distinct keys for --key-distribution, counting from 0.',
      argument: { type: 'Integer', name: 'KEY-RANGE' },
    },
    {
      name: 'random-seed',
      description: 'Seed for random keys and values (default: 0).',
      argument: { type: 'Long', name: 'RANDOM-SEED' },
    },
    {
      name: 'record-size',
      description: 'Size of each value, in bytes.',
      argument: { type: 'Integer', name: 'RECORD-SIZE' },
    },
    {
      name: 'payload-file',
      description: 'File from which to pick values at random.',
      argument: { type: 'String', name: 'PAYLOAD-FILE', completes: 'file' },
    },
    { name: 'payload-monotonic', description: 'Use increasing integers as values, starting at 0.' },
    ...outputOption,
    ...ownOptions,
  ],
  alternatives: [{ names: ['record-size', 'payload-file', 'payload-monotonic'], required: true }],
  examples: [
    {
      does: 'Produce a million 100-byte records as fast as possible',
      command:
        'producer-perf-test --topic orders --num-records 1000000 --record-size 100 --throughput -1',
    },
  ],
} as const satisfies ToolDeclaration

export type ProducerPerfTestOption = OptionName<typeof producerPerfTestDeclaration>
