import type { Command } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const checkpointCommand: Command = {
  name: 'checkpoint',
  group: 'Testing',
  summary: 'Save topics, records and offsets for a rollback',
  details: ['"jackdaw rollback" restores this state. A new checkpoint replaces the previous one.'],
  options: [{ flags: '--delete', description: 'Delete the checkpoint instead of saving one' }],
  shared: localOptions,
  examples: [{ does: 'Save the current state', command: 'jackdaw checkpoint' }],
  run: async (context, values) => (await import('./checkpoint.ts')).checkpoint(context, values),
}

export const rollbackCommand: Command = {
  name: 'rollback',
  group: 'Testing',
  summary: 'Restore the last checkpoint',
  details: [
    'Clients stay connected. At a terminal, you are asked for confirmation if the checkpoint is more than 10 minutes old.',
  ],
  options: [{ flags: '--yes', aliases: ['-y'], description: "Don't ask for confirmation" }],
  shared: localOptions,
  examples: [{ does: 'Discard everything since the checkpoint', command: 'jackdaw rollback' }],
  run: async (context, values) => (await import('./checkpoint.ts')).rollback(context, values),
}
