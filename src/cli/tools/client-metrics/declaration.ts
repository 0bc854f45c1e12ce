import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  outputOptionFor,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const clientMetricsDeclaration = {
  name: 'client-metrics',
  kafkaName: 'kafka-client-metrics',
  summary: 'This tool helps to manipulate and describe client metrics configurations.',
  actions: ['list', 'describe', 'alter', 'delete'],
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'list', description: 'List all subscriptions.' },
    { name: 'describe', description: 'Describe the named subscription, or all subscriptions.' },
    { name: 'alter', description: 'Create a subscription, or change its settings.' },
    { name: 'delete', description: 'Delete a subscription.' },
    {
      name: 'name',
      description: 'Subscription name.',
      actions: ['describe', 'alter', 'delete'],
      argument: { type: 'String', name: 'name' },
    },
    {
      name: 'generate-name',
      description: 'Create a subscription with a random name.',
      actions: ['alter'],
    },
    {
      name: 'metrics',
      description:
        'Comma-separated metric name prefixes, or "*" for all metrics. An empty value removes the setting.',
      actions: ['alter'],
      argument: { type: 'String', name: 'm1,m2', isList: true },
    },
    {
      name: 'interval',
      description:
        'How often clients push metrics, from 100 to 3600000 milliseconds. An empty value restores the default of 300000.',
      actions: ['alter'],
      argument: { type: 'String', name: 'push interval' },
    },
    {
      name: 'match',
      description:
        'Comma-separated client selectors of the form name=regex, such as client_id=app.*. The other names are client_instance_id, client_software_name, client_software_version, client_source_address and client_source_port. An empty value matches all clients.',
      actions: ['alter'],
      argument: { type: 'String', name: 'k1=v1,k2=v2', isList: true },
    },
    ...helpAndVersion,
    outputOptionFor('list', 'describe'),
    ...ownOptions,
  ],
  examples: [
    {
      does: 'Subscribe to the metrics of all producers',
      command: 'client-metrics --alter --name producers --metrics org.apache.kafka.producer.',
    },
    { does: 'Describe all subscriptions', command: 'client-metrics --describe' },
  ],
} as const satisfies ToolDeclaration

export type ClientMetricsOption = OptionName<typeof clientMetricsDeclaration>
