import { defineCommand } from '../../options/command.ts'
import { jsonOptions, localOptions } from '../../options/shared-options.ts'

export const userCommand = defineCommand({
  name: 'user',
  group: 'Setup',
  summary: 'Manage SASL users of the local cluster',
  details: ['Users can authenticate once the cluster has been started with --secure.'],
  examples: [{ does: 'Create a user with a random password', command: 'jackdaw user add alice' }],
  subcommands: [
    defineCommand({
      name: 'add',
      summary: 'Create a user, or change their password',
      arguments: [{ syntax: '<name>', description: 'User name' }],
      options: [
        {
          flags: '--password <text>',
          description: 'Password to set',
          default: 'a random one, which is printed',
        },
        {
          flags: '--password-file <file>',
          description: 'Read the password from this file',
          completes: 'file',
        },
      ],
      shared: localOptions,
      examples: [
        { does: 'Create a user with a random password', command: 'jackdaw user add alice' },
      ],
      run: async (context, values) =>
        (await import('./users.ts')).addUser(context, values.name, values),
    }),
    defineCommand({
      name: 'list',
      summary: 'List all users',
      options: jsonOptions,
      shared: localOptions,
      examples: [{ does: 'List all users', command: 'jackdaw user list' }],
      run: async (context, values) => (await import('./users.ts')).listUsers(context, values),
    }),
    defineCommand({
      name: 'remove',
      summary: 'Remove a user',
      arguments: [{ syntax: '<name>', description: 'User name' }],
      shared: localOptions,
      examples: [{ does: 'Remove a user', command: 'jackdaw user remove alice' }],
      run: async (context, values) => (await import('./users.ts')).removeUser(context, values.name),
    }),
  ],
})
