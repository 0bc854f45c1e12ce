import type { Command } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const checkpointCommand: Command = {
  name: 'checkpoint',
  group: 'Testing',
  summary: 'Save topics, records and offsets for a rollback',
  details: ['"jackdaw rollback" restores this state. A new checkpoint replaces the previous one.'],
  shared: localOptions,
  examples: [{ does: 'Save the current state', command: 'jackdaw checkpoint' }],
  run: async (context) => (await import('./checkpoint.ts')).checkpoint(context),
}

export const rollbackCommand: Command = {
  name: 'rollback',
  group: 'Testing',
  summary: 'Restore the last checkpoint',
  details: ['Clients stay connected.'],
  shared: localOptions,
  examples: [{ does: 'Discard everything since the checkpoint', command: 'jackdaw rollback' }],
  run: async (context) => (await import('./checkpoint.ts')).rollback(context),
}
