import { defineCommand } from '../../options/command.ts'
import { connectOptions, jsonOptions } from '../../options/shared-options.ts'

export const deliveriesCommand = defineCommand({
  parent: 'share-groups',
  name: 'deliveries',
  group: 'Data',
  summary: "Show a share group's acquired and archived records",
  arguments: [{ syntax: '<group>', description: 'Share group', completes: 'group' }],
  options: [...jsonOptions],
  shared: connectOptions,
  examples: [
    {
      does: 'Show the delivery state of each record',
      command: 'jackdaw share-groups deliveries jobs',
    },
  ],
  run: async (context, values) =>
    (await import('./deliveries.ts')).deliveries(context, values.group, values),
})
