import {
  bootstrapOption,
  commandConfigOption,
  outputOptionFor,
  ownOptions,
  versionOption,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

const topic = {
  name: 'topic',
  description: 'Topic name.',
  argument: { type: 'String', name: 'TOPIC', completes: 'topic' },
} as const
const partition = {
  name: 'partition',
  description: 'Partition number.',
  argument: { type: 'Integer', name: 'PARTITION' },
} as const
const brokerId = {
  name: 'broker-id',
  argument: { type: 'Integer', name: 'BROKER_ID' },
} as const

export const transactionsDeclaration = {
  name: 'transactions',
  kafkaName: 'kafka-transactions',
  program: 'kafka-transactions.sh',
  summary:
    'This tool is used to analyze the transactional state of producers in the cluster. It can be used to detect and recover from hanging transactions.',
  options: [
    { ...versionOption, short: 'v' },
    ...bootstrapOption('host:port'),
    ...commandConfigOption('FILE'),
    outputOptionFor('list', 'describe', 'describe-producers', 'find-hanging'),
    ...ownOptions,
  ],
  commands: [
    {
      name: 'list',
      summary: 'List transactions.',
      options: [
        {
          name: 'duration-filter',
          description:
            'List only transactions that have been running for more than this many milliseconds.',
          argument: { type: 'Long', name: 'DURATION_FILTER' },
        },
        {
          name: 'transactional-id-pattern',
          description: 'List only transactional IDs that match this RE2 regular expression.',
          argument: { type: 'String', name: 'TRANSACTIONAL_ID_PATTERN' },
        },
      ],
    },
    {
      name: 'describe',
      summary: 'Describe the state of an active transactional-id.',
      options: [
        {
          name: 'transactional-id',
          description: 'Transactional ID.',
          argument: { type: 'String', name: 'TRANSACTIONAL_ID' },
          required: true,
        },
      ],
    },
    {
      name: 'describe-producers',
      summary: 'Describe the states of active producers for a topic partition.',
      options: [
        { ...brokerId, description: 'Broker to query instead of the leader.' },
        { ...topic, required: true },
        { ...partition, required: true },
      ],
    },
    {
      name: 'abort',
      summary: 'Abort a hanging transaction.',
      options: [
        { ...topic, required: true },
        { ...partition, required: true },
        {
          name: 'start-offset',
          description: 'First offset of the transaction.',
          argument: { type: 'Long', name: 'START_OFFSET' },
        },
        {
          name: 'producer-id',
          description:
            "Producer ID. Use this with brokers older than 3.0, which don't report start offsets.",
          argument: { type: 'Long', name: 'PRODUCER_ID' },
        },
        {
          name: 'producer-epoch',
          description: 'Producer epoch, for use with --producer-id.',
          argument: { type: 'Integer', name: 'PRODUCER_EPOCH' },
        },
        {
          name: 'coordinator-epoch',
          description: 'Coordinator epoch, for use with --producer-id.',
          argument: { type: 'Integer', name: 'COORDINATOR_EPOCH' },
        },
      ],
    },
    {
      name: 'find-hanging',
      summary: 'Find hanging transactions, which no coordinator knows about.',
      options: [
        { ...brokerId, description: 'Search only partitions that have a replica on this broker.' },
        {
          name: 'max-transaction-timeout',
          description: 'Ignore transactions that are younger than this many minutes (default: 15).',
          argument: { type: 'Integer', name: 'MAX_TRANSACTION_TIMEOUT' },
        },
        topic,
        partition,
      ],
    },
    {
      name: 'forceTerminateTransaction',
      summary: 'Force abort an ongoing transaction on transactionalId.',
      options: [
        {
          name: 'transactionalId',
          description: 'Transactional ID.',
          argument: { type: 'String', name: 'TRANSACTIONALID' },
          required: true,
        },
      ],
    },
  ],
  examples: [
    { does: 'List all transactional IDs and their states', command: 'transactions list' },
    {
      does: 'Describe a producer’s transaction',
      command: 'transactions describe --transactional-id payments',
    },
    {
      does: 'Find transactions that block read_committed consumers',
      command: 'transactions find-hanging --topic orders',
    },
  ],
} as const satisfies ToolDeclaration

export type TransactionsOption = OptionName<typeof transactionsDeclaration>
