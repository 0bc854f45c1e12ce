import { defineCommand } from '../../options/command.ts'
import {
  connectOptions,
  decodingRegistryOption,
  formatOptions,
  recordFormatOption,
  timeRangeOptions,
} from '../../options/shared-options.ts'

export const findCommand = defineCommand({
  name: 'find',
  group: 'Data',
  summary: 'Search the records of a topic',
  details: [
    'The search starts at the newest record. The exit code is 1 if nothing matches, and 2 after an error, or if the topic couldn’t be searched completely.',
  ],
  endsWithReader: true,
  errorExitCode: () => 2,
  arguments: [
    { syntax: '<topic>', description: 'Topic to search', completes: 'topic' },
    { syntax: '[text]', description: 'A string to look for, or a condition as for --where' },
  ],
  options: [
    { flags: '-k, --key <key>', description: 'Only records with exactly this key' },
    {
      flags: '--partition <partition>',
      description: 'Search only this partition, or a list such as 0,1',
      repeatable: true,
    },
    {
      flags: '--where <condition>',
      description: 'Only records that meet this condition',
      repeatable: true,
    },
    ...timeRangeOptions,
    { flags: '--oldest', description: 'Start at the oldest record' },
    {
      flags: '--limit <count>',
      description: 'Stop after this many matches',
      default: '20',
      aliases: ['--max-messages', '-n'],
    },
    recordFormatOption,
    {
      flags: '--json',
      description: 'Print JSON Lines, like --output jsonl',
      conflicts: ['--output'],
    },
    ...formatOptions,
    decodingRegistryOption,
  ],
  shared: connectOptions,
  main: {
    '--key': 'Only records with exactly this key',
    '--where': 'Only records that meet this condition',
    '--from': 'From this time, such as 15m (ago) or 2026-11-25',
    '--to': 'Only records before this time',
    '--oldest': 'Start at the oldest record',
    '--limit': 'Stop after this many matches',
    '--json': 'Print JSON Lines',
  },
  sections: {
    'What to find': '--key --partition --where --from --to --oldest --limit',
    Output: '--output --json',
    Decoding: '--key-format --value-format --message --key-message --registry',
  },
  examples: [
    {
      does: 'Search keys, values and headers',
      command: 'jackdaw find orders order-17',
    },
    { does: 'Search by a JSON field', command: "jackdaw find orders '$.total >= 100'" },
    {
      does: "Find a key's records of the last day",
      command: 'jackdaw find orders key=anna --from 1d',
    },
  ],
  run: async (context, values) =>
    (await import('./find.ts')).find(context, values, {
      ...(values.json && { output: 'jsonl' }),
      ...values,
    }),
})
