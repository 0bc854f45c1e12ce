import { defineCommand } from '../../options/command.ts'
import { debugOption, jsonOptions, routeOptions } from '../../options/shared-options.ts'

export const clustersCommand = defineCommand({
  name: 'clusters',
  group: 'Setup',
  summary: 'List, add and remove cluster profiles',
  options: [...jsonOptions],
  shared: [debugOption],
  examples: [
    {
      does: 'List the profiles and local clusters, and check that they respond',
      command: 'jackdaw clusters',
    },
    { does: 'Add a profile', command: 'jackdaw clusters add staging kafka.staging:9092' },
  ],
  subcommands: [
    defineCommand({
      name: 'add',
      summary: "Save a cluster's address and client settings",
      arguments: [
        { syntax: '<name>', description: 'Name to pass to --cluster' },
        {
          syntax: '[addresses]',
          description: 'Brokers as HOST:PORT (default: from the settings)',
        },
      ],
      options: [
        {
          flags: '--config <file>',
          description: 'Properties file with client settings',
          aliases: ['--command-config'],
          completes: 'file',
        },
        {
          flags: '--property <name=value>',
          description: 'A single client setting',
          repeatable: true,
        },
        {
          flags: '--aws-profile <name>',
          description: 'Log in to Amazon MSK with this AWS profile',
        },
        {
          flags: '--password-command <command>',
          description: 'Shell command that prints the SASL password',
        },
        {
          flags: '--token-command <command>',
          description: 'Shell command that prints an OAuth token',
        },
        ...routeOptions,
        {
          flags: '--read-only',
          description: 'Refuse every change, unless a command has --allow-writes',
        },
        { flags: '--replace', description: 'Replace an existing profile with this name' },
      ],
      shared: [debugOption],
      main: {
        '--config': 'Properties file with client settings',
        '--property': 'A single client setting',
        '--aws-profile': 'Log in to Amazon MSK with this AWS profile',
        '--ssh': 'Connect through this host',
        '--read-only': 'Refuse changes without --allow-writes',
        '--replace': 'Replace an existing profile with this name',
      },
      sections: {
        'Settings and login':
          '--config --property --aws-profile --password-command --token-command',
        Route: '--ssh --proxy --connect-to',
        Profile: '--read-only --replace',
      },
      examples: [
        {
          does: 'Add a profile with credentials',
          command: 'jackdaw clusters add staging kafka.staging:9093 --config staging.properties',
        },
      ],
      run: async (context, values) =>
        (await import('./clusters.ts')).addCluster(
          context.machine,
          values.name,
          values.addresses,
          values,
        ),
    }),
    defineCommand({
      name: 'remove',
      summary: 'Remove a profile',
      arguments: [{ syntax: '<name>', description: 'Profile to remove', completes: 'cluster' }],
      shared: [debugOption],
      examples: [
        {
          does: 'Remove a profile and its saved settings',
          command: 'jackdaw clusters remove staging',
        },
      ],
      run: async (context, values) =>
        (await import('./clusters.ts')).removeCluster(context.machine, values.name),
    }),
  ],
  run: async (context, values) => (await import('./clusters.ts')).listClusters(context, values),
})
