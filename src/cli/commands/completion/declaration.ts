import type { Command } from '../../options/command.ts'
import { debugOption } from '../../options/shared-options.ts'

export const completionCommand: Command = {
  name: 'completion',
  group: 'Setup',
  summary: 'Print a shell completion script',
  arguments: [
    { syntax: '<shell>', description: 'bash, zsh or fish', completes: ['bash', 'zsh', 'fish'] },
  ],
  shared: [debugOption],
  examples: [
    {
      does: 'Enable completion of commands, options, topics and groups',
      command: 'eval "$(jackdaw completion bash)"',
    },
  ],
  run: async (context, values) =>
    (await import('./scripts.ts')).completion(context.machine, values.shell),
}
