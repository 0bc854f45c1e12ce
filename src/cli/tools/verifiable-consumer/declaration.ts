import { bootstrapOption, commandConfigOption, ownOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const verifiableConsumerDeclaration = {
  name: 'verifiable-consumer',
  kafkaName: 'kafka-verifiable-consumer',
  program: 'verifiable-consumer',
  summary:
    'This tool consumes messages from a specific topic and emits consumer events (e.g. group rebalances, received messages, and offsets committed) as JSON objects to STDOUT.',
  options: [
    {
      name: 'topic',
      description: 'Topic to consume.',
      argument: { type: 'String', name: 'TOPIC', completes: 'topic' },
      required: true,
    },
    {
      name: 'group-protocol',
      description: 'Group protocol: classic (the default) or consumer (KIP-848).',
      argument: { type: 'String', name: 'GROUP-PROTOCOL' },
    },
    {
      name: 'group-remote-assignor',
      description: 'Server-side assignor, for the consumer protocol.',
      argument: { type: 'String', name: 'GROUP-REMOTE-ASSIGNOR' },
    },
    {
      name: 'group-id',
      description: 'Consumer group to join.',
      argument: { type: 'String', name: 'GROUP-ID', completes: 'group' },
      required: true,
    },
    {
      name: 'group-instance-id',
      description: 'Instance ID for static membership.',
      argument: { type: 'String', name: 'GROUP-INSTANCE-ID' },
    },
    {
      name: 'max-messages',
      description: 'Number of records to consume, or -1 for no limit.',
      argument: { type: 'Integer', name: 'MAX-MESSAGES' },
    },
    {
      name: 'session-timeout',
      description: 'Session timeout for the classic protocol, in milliseconds (default: 30000).',
      argument: { type: 'Integer', name: 'TIMEOUT-MS' },
    },
    { name: 'verbose', description: 'Print every record.' },
    {
      name: 'enable-autocommit',
      description: 'Commit periodically instead of after each batch.',
    },
    {
      name: 'reset-policy',
      description: 'Where to start without a committed offset: earliest, latest or none.',
      argument: { type: 'String', name: 'RESET-POLICY' },
    },
    {
      name: 'assignment-strategy',
      description: 'Assignor class, for the classic protocol.',
      argument: { type: 'String', name: 'ASSIGNMENT-STRATEGY' },
    },
    {
      name: 'close-timeout',
      description: 'How long to wait for the consumer to close, in milliseconds (default: 30000).',
      argument: { type: 'Integer', name: 'CLOSE-TIMEOUT-MS' },
    },
    {
      name: 'consumer.config',
      description: 'Properties file for the consumer.',
      argument: { type: 'String', name: 'CONFIG-FILE', completes: 'file' },
      deprecated: 'command-config',
    },
    ...commandConfigOption('CONFIG-FILE', 'consumer'),
    ...bootstrapOption('HOST1:PORT1[,HOST2:PORT2[...]]'),
    ...ownOptions,
  ],
  examples: [
    {
      does: 'Print records and group events as JSON',
      command: 'verifiable-consumer --topic orders --group-id audit --verbose',
    },
  ],
} as const satisfies ToolDeclaration

export type VerifiableConsumerOption = OptionName<typeof verifiableConsumerDeclaration>
