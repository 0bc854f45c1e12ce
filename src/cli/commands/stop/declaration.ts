import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const stopCommand = defineCommand({
  name: 'stop',
  group: 'Cluster',
  summary: 'Stop the local cluster gracefully',
  arguments: [
    { syntax: '[ids...]', description: 'Brokers to stop (default: all)', completes: 'broker' },
  ],
  shared: localOptions,
  examples: [
    { does: 'Stop all brokers', command: 'jackdaw stop' },
    { does: 'Stop one broker', command: 'jackdaw stop 2' },
  ],
  run: async (context, values) => (await import('./stop.ts')).stop(context, values.ids),
})

export const restartCommand = defineCommand({
  name: 'restart',
  group: 'Cluster',
  summary: 'Restart the brokers that are running',
  shared: localOptions,
  examples: [{ does: 'Restart the local cluster', command: 'jackdaw restart' }],
  run: async (context) => (await import('./restart.ts')).restart(context),
})
