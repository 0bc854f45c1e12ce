import { defineCommand } from '../../options/command.ts'
import { connectOptions } from '../../options/shared-options.ts'

export const applyCommand = defineCommand({
  name: 'apply',
  group: 'Data',
  summary: 'Create or update topics from a YAML or JSON file',
  arguments: [
    { syntax: '<file>', description: 'File that declares the topics', completes: 'file' },
  ],
  options: [
    {
      flags: '--plan',
      description: 'Only print the changes. The exit code is 2 if there are any.',
      aliases: ['--dry-run'],
    },
    {
      flags: '--prune',
      description: 'Delete topics that this file created and no longer declares',
    },
    {
      flags: '--recreate',
      description: 'Delete and recreate topics that have more partitions than declared',
    },
    {
      flags: '--registry <url>',
      description: 'URL of the schema registry',
      default: "the cluster's own registry",
    },
  ],
  shared: connectOptions,
  main: {
    '--plan': 'Only print the changes (also --dry-run)',
    '--prune': 'Delete topics that the file no longer declares',
    '--recreate': 'Recreate topics that have too many partitions',
  },
  examples: [
    { does: 'Preview the changes', command: 'jackdaw apply topics.yaml --dry-run' },
    { does: 'Apply them', command: 'jackdaw apply topics.yaml' },
  ],
  run: async (context, values) => (await import('./apply.ts')).apply(context, values.file, values),
})
