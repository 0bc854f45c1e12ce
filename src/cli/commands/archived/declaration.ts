import { defineCommand } from '../../options/command.ts'
import {
  connectOptions,
  decodingRegistryOption,
  recordFormatOption,
} from '../../options/shared-options.ts'

export const archivedCommand = defineCommand({
  parent: 'share-groups',
  name: 'archived',
  group: 'Data',
  summary: "Print or redrive a share group's archived records",
  details: [
    'A share group archives a record when a consumer rejects it, or when it reaches the delivery limit.',
  ],
  endsWithReader: true,
  arguments: [
    { syntax: '<group>', description: 'Share group', completes: 'group' },
    {
      syntax: '[partition:offset...]',
      description: 'Records to select (default: all)',
      key: 'places',
    },
  ],
  options: [
    { flags: '--topic <name>', description: 'Only records of this topic', completes: 'topic' },
    {
      flags: '--send-to <topic>',
      description: 'Write the records to this topic, and remove them from the list',
      completes: 'topic',
    },
    {
      flags: '--same-topic',
      description:
        "Allow --send-to to be the records' own topic, which redelivers them to every group",
      needs: ['--send-to'],
    },
    { flags: '--forget', description: 'Remove the records from the list without sending them' },
    recordFormatOption,
    decodingRegistryOption,
    { flags: '--json', description: 'Print the records, or the result of an action, as JSON' },
  ],
  shared: connectOptions,
  main: {
    '--topic': 'Only records of this topic',
    '--send-to': 'Write the records to this topic',
    '--forget': 'Remove the records from the list',
    '--json': 'Print JSON',
  },
  examples: [
    { does: 'Print the archived records', command: 'jackdaw share-groups archived jobs' },
    {
      does: 'Move them to a dead-letter topic',
      command: 'jackdaw share-groups archived jobs --send-to jobs-failed',
    },
    {
      does: 'Remove one from the list',
      command: 'jackdaw share-groups archived jobs 0:17 --forget',
    },
  ],
  run: async (context, values) =>
    (await import('./archived.ts')).handleArchived(context, values, values),
})
