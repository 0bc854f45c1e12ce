import { defineCommand } from '../../options/command.ts'
import { localOptions } from '../../options/shared-options.ts'

export const checkpointCommand = defineCommand({
  name: 'checkpoint',
  group: 'Testing',
  summary: 'Save topics, records and offsets for a rollback',
  details: [
    '"jackdaw revert" and "jackdaw rollback" go back to this state. A new checkpoint replaces the previous one.',
  ],
  options: [
    {
      flags: '--delete',
      changes: true,
      description: 'Delete the checkpoint instead of saving one',
    },
  ],
  shared: localOptions,
  examples: [{ does: 'Save the current state', command: 'jackdaw checkpoint' }],
  run: async (context, values) => (await import('./checkpoint.ts')).checkpoint(context, values),
})

export const revertCommand = defineCommand({
  name: 'revert',
  group: 'Testing',
  summary: 'Undo everything since the last checkpoint',
  details: [
    'Offsets keep growing, so clients can stay connected. Topics that were created since are emptied.',
    'At a terminal, you are asked for confirmation if the checkpoint is more than 10 minutes old.',
  ],
  options: [{ flags: '--yes', aliases: ['-y'], description: "Don't ask for confirmation" }],
  shared: localOptions,
  examples: [{ does: 'Clean up after a test', command: 'jackdaw revert' }],
  run: async (context, values) => (await import('./checkpoint.ts')).revert(context, values),
})

export const rollbackCommand = defineCommand({
  name: 'rollback',
  group: 'Testing',
  summary: 'Restore the last checkpoint',
  details: [
    'Offsets move back too, which only some connected clients handle; see "jackdaw revert". At a terminal, you are asked for confirmation if the checkpoint is more than 10 minutes old.',
  ],
  options: [{ flags: '--yes', aliases: ['-y'], description: "Don't ask for confirmation" }],
  shared: localOptions,
  examples: [{ does: 'Discard everything since the checkpoint', command: 'jackdaw rollback' }],
  run: async (context, values) => (await import('./checkpoint.ts')).rollback(context, values),
})
