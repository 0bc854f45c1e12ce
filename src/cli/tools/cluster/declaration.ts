import { outputOptionFor, ownOptions } from '../../options/common.ts'
import type {
  Alternatives,
  Declarations,
  OptionName,
  ToolDeclaration,
} from '../../options/declare.ts'

const connection = [
  {
    name: 'bootstrap-server',
    short: 'b',
    description: 'Comma-separated broker addresses: host:port, or the path of a Unix socket.',
    argument: { type: 'String', name: 'BOOTSTRAP_SERVER', isList: true },
  },
  {
    name: 'bootstrap-controller',
    short: 'C',
    description: 'Comma-separated controller addresses, to connect to instead of brokers.',
    argument: { type: 'String', name: 'BOOTSTRAP_CONTROLLER', isList: true },
  },
  {
    name: 'config',
    description: 'Properties file for the admin client.',
    argument: { type: 'String', name: 'CONFIG', completes: 'file' },
    deprecated: 'command-config',
  },
  {
    name: 'command-config',
    short: 'c',
    description: 'Properties file for the admin client.',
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
  options: [outputOptionFor('cluster-id', 'list-endpoints', 'api-versions'), ...ownOptions],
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
          description: 'ID of a broker that has been permanently removed.',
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
          description: 'ID of a controller that has left the quorum.',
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
        { name: 'include-fenced-brokers', description: 'Include fenced brokers.' },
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
    { does: 'Print the cluster ID', command: 'cluster cluster-id' },
    {
      does: 'List all brokers, including fenced ones',
      command: 'cluster list-endpoints --include-fenced-brokers',
    },
  ],
} as const satisfies ToolDeclaration

export type ClusterOption = OptionName<typeof clusterDeclaration>
