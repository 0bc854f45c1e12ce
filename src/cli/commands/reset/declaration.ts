import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const resetCommand = defineCommand({
  name: 'reset',
  group: 'Cluster',
  summary: 'Stop the local cluster and delete its data',
  details: ['This also releases its ports, which are recorded in ~/.local/state/jackdaw.'],
  options: [{ flags: '--yes', description: "Don't ask for confirmation", aliases: ['-y'] }],
  shared: localOptions,
  examples: [{ does: 'Delete everything, after confirmation', command: 'jackdaw reset' }],
  run: async (context, values) => (await import('./reset.ts')).reset(context, values),
})
