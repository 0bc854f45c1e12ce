import {
  bootstrapControllerOption,
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  outputOptionFor,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

/** In the order in which Kafka's messages name them. */
export const entityTypes = [
  'topics',
  'clients',
  'users',
  'brokers',
  'ips',
  'client-metrics',
  'groups',
  'broker-loggers',
] as const

export const configsDeclaration = {
  name: 'configs',
  kafkaName: 'kafka-configs',
  summary:
    'This tool helps to manipulate and describe entity config for a topic, client, user, broker, ip, client-metrics or group',
  actions: ['describe', 'alter'],
  options: [
    ...bootstrapOption('server to connect to'),
    ...bootstrapControllerOption('controller to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'describe', description: 'Show the configs that are set.' },
    { name: 'alter', description: 'Set or remove configs.' },
    {
      name: 'topic',
      description: 'Topic name.',
      actions: 'all',
      argument: { type: 'String', completes: 'topic' },
    },
    {
      name: 'client',
      description: 'Client ID, for its quotas.',
      actions: 'all',
      argument: { type: 'String' },
    },
    {
      name: 'client-defaults',
      description: 'Select the default quotas for clients.',
      actions: 'all',
    },
    {
      name: 'user',
      description: 'User name, for its quotas and SCRAM credentials.',
      actions: 'all',
      argument: { type: 'String' },
    },
    { name: 'user-defaults', description: 'Select the default quotas for users.', actions: 'all' },
    {
      name: 'broker',
      description: 'Broker ID.',
      actions: 'all',
      argument: { type: 'String' },
    },
    {
      name: 'broker-defaults',
      description: 'Select the cluster-wide defaults for brokers.',
      actions: 'all',
    },
    {
      name: 'broker-logger',
      description: 'Broker ID, for its log levels.',
      actions: 'all',
      argument: { type: 'String' },
    },
    {
      name: 'ip',
      description: 'IP address, for its quotas.',
      actions: 'all',
      argument: { type: 'String' },
    },
    {
      name: 'ip-defaults',
      description: 'Select the default quotas for IP addresses.',
      actions: 'all',
    },
    {
      name: 'client-metrics',
      description: 'Name of a client metrics subscription.',
      actions: 'all',
      argument: { type: 'String' },
    },
    {
      name: 'group',
      description: 'Group ID.',
      actions: 'all',
      argument: { type: 'String', completes: 'group' },
    },
    {
      name: 'entity-type',
      description:
        'Entity type, for use with --entity-name: topics, clients, users, brokers, ips, client-metrics, groups or broker-loggers.',
      actions: 'all',
      argument: {
        type: 'String',
        oneOf: entityTypes,
      },
    },
    {
      name: 'entity-name',
      description: 'Entity name, for use with --entity-type.',
      actions: 'all',
      argument: { type: 'String' },
    },
    {
      name: 'entity-default',
      description: 'Select the default entity of --entity-type clients, users, brokers or ips.',
      actions: 'all',
    },
    {
      name: 'all',
      description: 'Describe all configs, including defaults.',
      actions: ['describe'],
    },
    {
      name: 'add-config',
      description:
        'Comma-separated configs to set (name=value). Put a value that contains commas in brackets: name=[a,b].',
      actions: ['alter'],
      argument: { type: 'String', isList: true },
    },
    {
      name: 'add-config-file',
      description: 'Properties file with the configs to set.',
      actions: ['alter'],
      argument: { type: 'String', completes: 'file' },
    },
    {
      name: 'delete-config',
      description: 'Comma-separated names of the configs to remove.',
      actions: ['alter'],
      argument: { type: 'String', isList: true },
    },
    ...helpAndVersion,
    outputOptionFor('describe'),
    ...ownOptions,
  ],
  examples: [
    {
      does: 'Set a topic’s retention to one day',
      command: 'configs --alter --topic orders --add-config retention.ms=86400000',
    },
    {
      does: 'Show all of a topic’s configs, including defaults',
      command: 'configs --describe --topic orders --all',
    },
    {
      does: 'Reset a config to its default',
      command: 'configs --alter --topic orders --delete-config retention.ms',
    },
  ],
} as const satisfies ToolDeclaration

export type ConfigsOption = OptionName<typeof configsDeclaration>
