import { defineCommand } from '../../options/command.ts'
import { connectOptions } from '../../options/shared-options.ts'

export const exportCommand = defineCommand({
  name: 'export',
  group: 'Data',
  summary: 'Export topics as a file for "jackdaw apply"',
  options: [
    {
      flags: '--all',
      description: 'Also export broker and group configs, quotas, ACLs and user names',
    },
    {
      flags: '--registry <url>',
      description: 'URL of the schema registry',
      default: "the cluster's own registry",
    },
    { flags: '--json', description: 'Print JSON instead of YAML' },
  ],
  shared: connectOptions,
  main: {
    '--all': 'Also export other configs, quotas, ACLs and user names',
    '--json': 'Print JSON instead of YAML',
  },
  examples: [
    {
      does: 'Save the topics, their configs and their schemas',
      command: 'jackdaw export > topics.yaml',
    },
  ],
  run: async (context, values) => (await import('./export.ts')).exportTopics(context, values),
})
