import {
  bootstrapControllerOption,
  bootstrapOption,
  outputOptionFor,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

const dryRun = { name: 'dry-run', description: 'Print the change without applying it.' } as const

export const metadataQuorumDeclaration = {
  name: 'metadata-quorum',
  kafkaName: 'kafka-metadata-quorum',
  summary: 'This tool describes kraft metadata quorum status.',
  options: [
    ...bootstrapOption('BOOTSTRAP_SERVER'),
    ...bootstrapControllerOption('BOOTSTRAP_CONTROLLER'),
    {
      name: 'command-config',
      description:
        'Properties file for the admin client. For add-controller, pass the controller’s own properties file.',
      actions: 'all',
      argument: { type: 'String', name: 'COMMAND_CONFIG', completes: 'file' },
    },
    outputOptionFor('describe'),
    ...ownOptions,
  ],
  alternatives: [{ names: ['bootstrap-server', 'bootstrap-controller'], required: false }],
  commands: [
    {
      name: 'describe',
      summary: 'Describe the metadata quorum info',
      options: [
        { name: 'status', description: 'Show the leader, the voters and the maximum lag.' },
        { name: 'replication', description: 'Show the lag of each controller and broker.' },
        {
          name: 'human-readable',
          description: 'With --replication, show relative times instead of timestamps.',
        },
      ],
    },
    {
      name: 'add-controller',
      summary: 'Add a controller to the KRaft controller cluster',
      options: [dryRun],
    },
    {
      name: 'remove-controller',
      summary: 'Remove a controller from the KRaft controller cluster',
      options: [
        {
          name: 'controller-id',
          short: 'i',
          description: 'Controller ID.',
          argument: { type: 'Integer', name: 'CONTROLLER_ID' },
          required: true,
        },
        {
          name: 'controller-directory-id',
          short: 'd',
          description: 'ID of the controller’s metadata directory.',
          argument: { type: 'String', name: 'CONTROLLER_DIRECTORY_ID' },
          required: true,
        },
        dryRun,
        { name: 'unregister', description: 'Also unregister the controller.' },
      ],
    },
  ],
  examples: [
    { does: 'Show the leader and the voters', command: 'metadata-quorum describe --status' },
    {
      does: 'Show each node’s lag',
      command: 'metadata-quorum describe --replication --human-readable',
    },
  ],
} as const satisfies ToolDeclaration

export type MetadataQuorumOption = OptionName<typeof metadataQuorumDeclaration>
