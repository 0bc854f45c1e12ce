import { defineCommand } from '../../options/command.ts'
import { debugOption } from '../../options/shared-options.ts'

export const completionCommand = defineCommand({
  name: 'completion',
  group: 'Setup',
  summary: 'Print a shell completion script',
  arguments: [
    {
      syntax: '<shell>',
      description: 'bash, zsh, fish or powershell',
      completes: ['bash', 'zsh', 'fish', 'powershell'],
    },
  ],
  shared: [debugOption],
  examples: [
    {
      does: 'Enable completion of commands, options, topics and groups',
      command: 'eval "$(jackdaw completion bash)"',
    },
    {
      does: 'Enable it in PowerShell',
      command: 'jackdaw completion powershell | Out-String | Invoke-Expression',
    },
  ],
  run: async (context, values) =>
    (await import('./scripts.ts')).completion(context.machine, values.shell),
})
