import { defineCommand } from '../../options/command.ts'
import { localOptions, routeOptions } from '../../options/shared-options.ts'

export const doctorCommand = defineCommand({
  name: 'doctor',
  group: 'Setup',
  summary: 'Check whether clients can connect to a cluster',
  arguments: [
    {
      syntax: '[address]',
      description: 'HOST:PORT to check (default: the local cluster)',
    },
  ],
  options: [
    {
      flags: '--bootstrap-server <addresses>',
      aliases: ['-b'],
      description: 'Another way to pass the address',
      conflicts: ['address'],
    },
    {
      flags: '--command-config <file>',
      description: 'Properties file with the credentials and certificates to test',
      completes: 'file',
    },
    {
      flags: '--cluster <name>',
      description: 'Check a profile from "jackdaw clusters"',
      completes: 'cluster',
    },
    ...routeOptions,
  ],
  shared: localOptions,
  main: {
    '--cluster': 'Check a profile from "jackdaw clusters"',
    '--command-config': 'Properties file with the credentials to test',
    '--ssh': 'Connect through this host',
    '--proxy': 'Connect through a SOCKS or HTTP proxy',
  },
  examples: [
    { does: 'Check the local cluster', command: 'jackdaw doctor' },
    {
      does: 'Check another cluster, including TLS and authentication',
      command: 'jackdaw doctor kafka.staging:9093 --command-config staging.properties',
    },
  ],
  run: async (context, values) =>
    (await import('./doctor.ts')).doctor(
      context.machine,
      values.address ?? values.bootstrapServer,
      values,
    ),
})
