import { defineCommand } from '../../options/command.ts'
import { connectOptions, jsonOptions } from '../../options/shared-options.ts'

export const whyCommand = defineCommand({
  name: 'why',
  group: 'Monitoring',
  summary: "Diagnose why records aren't arriving",
  details: [
    "The exit code is 0 if nothing is wrong, 1 if a cause was found, and 2 if the diagnosis is incomplete without one. Notes don't affect it.",
  ],
  arguments: [
    {
      syntax: '[topic-or-group]',
      description: 'Topic or group to check (default: the whole cluster)',
      key: 'name',
      completes: 'topic-or-group',
    },
    { syntax: '[partition:offset]', description: 'A record of the topic', key: 'place' },
  ],
  options: [
    {
      flags: '--timeline',
      description: "Print what each of the group's members did: joins, fetches, commits and errors",
      conflicts: ['place'],
    },
    ...jsonOptions,
  ],
  shared: connectOptions,
  main: {
    '--timeline': "Print what each of the group's members did",
    '--json': 'Print JSON',
  },
  examples: [
    { does: 'Check a topic and the groups that consume it', command: 'jackdaw why orders' },
    { does: 'Show what the members of a group did', command: 'jackdaw why billing --timeline' },
    {
      does: 'Show which groups have consumed offset 17 of partition 0',
      command: 'jackdaw why orders 0:17',
    },
  ],
  async run(context, { name, place, timeline, ...options }) {
    if (timeline) return (await import('./timeline.ts')).printTimeline(context, name, options)
    if (name === undefined || place === undefined)
      return (await import('./why.ts')).why(context, name, options)
    return (await import('./record.ts')).whyRecord(context, { name, place }, options)
  },
})
