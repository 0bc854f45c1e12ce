import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const killCommand = defineCommand({
  name: 'kill',
  group: 'Testing',
  summary: 'Stop brokers, or crash them with --hard',
  arguments: [{ syntax: '<ids...>', description: 'Brokers to stop', completes: 'broker' }],
  options: [{ flags: '--hard', description: 'Send SIGKILL instead of shutting down gracefully' }],
  shared: localOptions,
  examples: [{ does: 'Crash broker 2', command: 'jackdaw kill 2 --hard' }],
  run: async (context, values) => (await import('./signals.ts')).kill(context, values.ids, values),
})

export const pauseCommand = defineCommand({
  name: 'pause',
  group: 'Testing',
  summary: 'Freeze brokers with SIGSTOP',
  details: ['A paused broker keeps its connections open, but stops responding.'],
  arguments: [{ syntax: '<ids...>', description: 'Brokers to pause', completes: 'broker' }],
  shared: localOptions,
  examples: [{ does: 'Simulate a long garbage collection pause', command: 'jackdaw pause 2' }],
  run: async (context, values) => (await import('./signals.ts')).pauseBrokers(context, values.ids),
})

export const resumeCommand = defineCommand({
  name: 'resume',
  group: 'Testing',
  summary: 'Resume paused brokers',
  arguments: [{ syntax: '<ids...>', description: 'Brokers to resume', completes: 'broker' }],
  shared: localOptions,
  examples: [{ does: 'Resume broker 2', command: 'jackdaw resume 2' }],
  run: async (context, values) => (await import('./signals.ts')).resumeBrokers(context, values.ids),
})

export const watchPausedCommand = defineCommand({
  name: 'watch-paused',
  summary: 'Resume paused brokers when their owner exits',
  arguments: [{ syntax: '<processes>', description: 'The processes, as JSON' }],
  examples: [],
  run: async (context, values) =>
    (await import('../../../cluster/pause.ts')).watchPaused(
      context.host,
      JSON.parse(values.processes),
    ),
})
