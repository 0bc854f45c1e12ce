import { defineCommand } from '../../options/command.ts'
import { localOptions, noStartOption } from '../../options/shared-options.ts'

export const graduateCommand = defineCommand({
  name: 'graduate',
  group: 'Migration',
  summary: 'Migrate the running cluster to Apache Kafka',
  details: [
    'Clients keep running during the migration. You can press Ctrl-C at any time, and resume with "jackdaw graduate". The exit code is 2 if only the last step remains, which needs --yes.',
  ],
  options: [
    {
      flags: '--to <files...>',
      description: 'Properties file of each new node',
      completes: 'file',
    },
    { flags: '--from', description: 'Migrate a cluster that has left back to this machine' },
    { flags: '--back', description: 'Undo an unfinished migration' },
    { flags: '--host <address>', description: 'Address at which other machines reach this one' },
    { flags: '--port <number>', description: 'First of the ports to open for the new nodes' },
    {
      flags: '--secure',
      description: 'Use TLS between the nodes, as a secured cluster always does',
    },
    {
      flags: '--throttle <size>',
      description: 'Limit replication per broker and second, for example to 50MB',
    },
    {
      flags: '--replication-factor <count>',
      description: 'Give every partition at least this many replicas',
    },
    {
      flags: '--yes',
      description: "Don't ask for confirmation before the last step",
      aliases: ['-y'],
    },
  ],
  shared: [noStartOption, ...localOptions],
  main: {
    '--to': 'Properties file of each new node',
    '--from': 'Migrate a cluster back to this machine',
    '--back': 'Undo an unfinished migration',
    '--host': 'Address at which other machines reach this one',
    '--throttle': 'Limit replication, such as to 50MB a second',
    '--yes': "Don't ask before the last step",
  },
  examples: [
    {
      does: 'Migrate to one node on this machine',
      command: 'jackdaw graduate --to node2.properties',
    },
    {
      does: 'Migrate to three nodes on other machines',
      command: 'jackdaw graduate --to n4.properties n5.properties n6.properties --host 10.0.0.5',
    },
  ],
  run: async (context, values) => (await import('./graduate.ts')).graduate(context, values),
})
