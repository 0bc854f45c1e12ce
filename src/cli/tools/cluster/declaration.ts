import { outputOption, ownOptions } from '../../options/common.ts'
import type { Alternatives, Declarations, ToolDeclaration } from '../../options/declare.ts'

const connection = [
  {
    name: 'bootstrap-server',
    short: 'b',
    description:
      'Addresses of brokers, separated by commas: host:port, or the path of a Unix socket.',
    argument: { type: 'String', name: 'BOOTSTRAP_SERVER' },
  },
  {
    name: 'bootstrap-controller',
    short: 'C',
    description: 'Addresses of controllers, to use instead of brokers.',
    argument: { type: 'String', name: 'BOOTSTRAP_CONTROLLER' },
  },
  {
    name: 'config',
    description: 'File with configurations of the admin client.',
    argument: { type: 'String', name: 'CONFIG', completes: 'file' },
    deprecated: 'command-config',
  },
  {
    name: 'command-config',
    short: 'c',
    description: 'File with configurations of the admin client.',
    argument: { type: 'String', name: 'COMMAND_CONFIG', completes: 'file' },
  },
] as const satisfies Declarations

const alternatives: readonly Alternatives[] = [
  { names: ['bootstrap-server', 'bootstrap-controller'], required: false },
]

export const clusterDeclaration = {
  name: 'cluster',
  kafkaName: 'kafka-cluster',
  summary: 'The Kafka cluster tool.',
  options: [...outputOption, ...ownOptions],
  commands: [
    {
      name: 'cluster-id',
      summary: 'Get information about the ID of a cluster.',
      options: connection,
      alternatives,
    },
    {
      name: 'unregister',
      summary: 'Unregister a broker.',
      options: [
        ...connection,
        {
          name: 'id',
          short: 'i',
          description: 'The id of a broker that has been removed permanently.',
          argument: { type: 'Integer', name: 'ID' },
          required: true,
        },
      ],
      alternatives,
    },
    {
      name: 'unregister-controller',
      summary: 'Unregister a controller.',
      options: [
        ...connection,
        {
          name: 'id',
          short: 'i',
          description: 'The id of a controller that has left the quorum.',
          argument: { type: 'Integer', name: 'ID' },
          required: true,
        },
      ],
      alternatives,
    },
    {
      name: 'list-endpoints',
      summary: 'List endpoints',
      options: [
        ...connection,
        { name: 'include-fenced-brokers', description: 'Also show fenced brokers.' },
      ],
      alternatives,
    },
    {
      name: 'api-versions',
      summary: 'Get information about the api versions of the brokers or controllers.',
      options: connection,
      alternatives,
    },
  ],
  examples: [
    { does: 'which cluster this is', command: 'cluster cluster-id' },
    {
      does: 'the brokers of the cluster',
      command: 'cluster list-endpoints --include-fenced-brokers',
    },
  ],
} as const satisfies ToolDeclaration
