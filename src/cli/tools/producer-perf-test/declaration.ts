import {
  bootstrapOption,
  commandConfigOption,
  outputOption,
  ownOptions,
} from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

const pairs = 'PROP-NAME=PROP-VALUE [PROP-NAME=PROP-VALUE ...]'

export const producerPerfTestDeclaration = {
  name: 'producer-perf-test',
  kafkaName: 'kafka-producer-perf-test',
  summary: 'This tool is used to verify the producer performance.',
  options: [
    ...bootstrapOption('BOOTSTRAP-SERVER'),
    {
      name: 'topic',
      description: 'The topic to write to.',
      argument: { type: 'String', name: 'TOPIC', completes: 'topic' },
      required: true,
    },
    {
      name: 'num-records',
      description: 'The number of records.',
      argument: { type: 'Long', name: 'NUM-RECORDS' },
      required: true,
    },
    {
      name: 'payload-delimiter',
      description:
        'The separator between the values in --payload-file, a Java regular expression (default: a line end).',
      argument: { type: 'String', name: 'PAYLOAD-DELIMITER' },
    },
    {
      name: 'throughput',
      description: 'The maximum number of records per second. −1 means no limit.',
      argument: { type: 'Double', name: 'THROUGHPUT' },
      required: true,
    },
    {
      name: 'producer-props',
      description: 'Configurations of the producer, name=value each.',
      argument: { type: 'String', name: pairs, many: true },
      deprecated: 'command-property',
    },
    {
      name: 'command-property',
      description:
        'Configurations of the producer, name=value each, which take precedence over the file.',
      argument: { type: 'String', name: pairs, many: true },
    },
    {
      name: 'producer.config',
      description: 'File with configurations of the producer.',
      argument: { type: 'String', name: 'CONFIG-FILE', completes: 'file' },
      deprecated: 'command-config',
    },
    ...commandConfigOption('CONFIG-FILE', 'producer'),
    {
      name: 'print-metrics',
      description:
        'Also print the number of records of each partition. A pipe gets totals in the format of Kafka’s metrics.',
    },
    {
      name: 'transactional-id',
      description:
        'Write in transactions with this id. With only --transaction-duration-ms, an id is generated.',
      argument: { type: 'String', name: 'TRANSACTIONAL-ID' },
    },
    {
      name: 'transaction-duration-ms',
      description: 'How long each transaction lasts, in milliseconds (3000).',
      argument: { type: 'Long', name: 'TRANSACTION-DURATION' },
    },
    {
      name: 'warmup-records',
      description: 'Print a second summary without this many records at the beginning.',
      argument: { type: 'Long', name: 'WARMUP-RECORDS' },
    },
    {
      name: 'reporting-interval',
      description: 'How often to print statistics, in milliseconds (5000).',
      argument: { type: 'Long', name: 'INTERVAL-MS' },
    },
    {
      name: 'key-distribution',
      description:
        'The keys: none, which is the default, range for one after the other, or random.',
      argument: { type: 'String', name: 'KEY-DISTRIBUTION', oneOf: ['none', 'range', 'random'] },
    },
    {
      name: 'record-key-range',
      description:
        'With --key-distribution, the keys are the numbers from 0 to one less than this.',
      argument: { type: 'Integer', name: 'KEY-RANGE' },
    },
    {
      name: 'random-seed',
      description: 'The seed of random keys and values (0).',
      argument: { type: 'Long', name: 'RANDOM-SEED' },
    },
    {
      name: 'record-size',
      description: 'The size of each value in bytes.',
      argument: { type: 'Integer', name: 'RECORD-SIZE' },
    },
    {
      name: 'payload-file',
      description: 'File with values, which are chosen at random.',
      argument: { type: 'String', name: 'PAYLOAD-FILE', completes: 'file' },
    },
    { name: 'payload-monotonic', description: 'Use the numbers from 0 as values.' },
    ...outputOption,
    ...ownOptions,
  ],
  alternatives: [{ names: ['record-size', 'payload-file', 'payload-monotonic'], required: true }],
  examples: [
    {
      does: 'a million records of 100 bytes, as fast as possible',
      command:
        'producer-perf-test --topic orders --num-records 1000000 --record-size 100 --throughput -1',
    },
  ],
} as const satisfies ToolDeclaration
