import { defineCommand } from '../../options/command.ts'
import { jsonOptions, localOptions } from '../../options/shared-options.ts'

export const statusCommand = defineCommand({
  name: 'status',
  group: 'Cluster',
  summary: "Show the local cluster's health and brokers",
  endsWithReader: true,
  options: [
    { flags: '--watch', description: 'Refresh every second until you press Ctrl-C' },
    {
      flags: '--dismiss-losses',
      changes: true,
      description: 'Stop reporting the data losses found so far',
    },
    ...jsonOptions,
  ],
  shared: localOptions,
  examples: [
    { does: 'Show the brokers and their addresses', command: 'jackdaw status' },
    { does: 'Watch a failover', command: 'jackdaw status --watch' },
  ],
  run: async (context, values) => (await import('./status.ts')).status(context, values),
})
