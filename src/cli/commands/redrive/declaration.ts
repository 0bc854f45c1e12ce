import { defineCommand } from '../../options/command.ts'
import { connectOptions, jsonOptions, timeRangeOptions } from '../../options/shared-options.ts'

export const redriveCommand = defineCommand({
  name: 'redrive',
  group: 'Data',
  summary: 'Send dead letters back to their original topics',
  details: [
    'Without --execute, it only shows why the records failed and what would be sent. Each dead letter ' +
      'is sent once, but consumers with isolation.level=read_uncommitted can also see an aborted attempt.',
    "The exit code is 1 if a selected record can't be sent.",
  ],
  arguments: [{ syntax: '<topic>', description: 'Dead-letter topic', completes: 'topic' }],
  options: [
    { flags: '--execute', description: 'Send the records' },
    {
      flags: '--reason <text>',
      description: 'Only records whose exception or error message contains this text',
    },
    {
      flags: '--where <condition>',
      description: 'Only records that meet this condition',
      repeatable: true,
    },
    { flags: '--registry <url>', description: 'Schema registry to decode records with' },
    ...timeRangeOptions,
    {
      flags: '--send-to <topic>',
      description: 'Send all records to this topic, whatever their headers say',
      completes: 'topic',
    },
    {
      flags: '--topic-header <name>',
      description: "Header that names each record's original topic",
      conflicts: ['--send-to'],
    },
    {
      flags: '--max-attempts <count>',
      description: 'Skip records that have already been sent back this many times',
      default: '3',
    },
    { flags: '--rate <records>', description: 'Send at most this many records per second' },
    {
      flags: '--no-transactions',
      description:
        'Write without transactions, for a cluster that rejects them. A failure can then cause duplicates.',
    },
    ...jsonOptions,
  ],
  shared: connectOptions,
  main: {
    '--execute': 'Send the records, instead of previewing them',
    '--reason': 'Only records whose error contains this text',
    '--where': 'Only records that meet this condition',
    '--from': 'From this time, such as 15m (ago) or 2026-11-25',
    '--to': 'Only records before this time',
    '--send-to': 'Send all records to this topic',
    '--rate': 'Send at most this many records per second',
  },
  sections: {
    Filters: '--reason --where --from --to --max-attempts --registry',
    Sending: '--execute --send-to --topic-header --rate --no-transactions',
    Output: '--json --output',
  },
  examples: [
    { does: 'See why records failed', command: 'jackdaw redrive orders-dlt' },
    {
      does: 'Send back those that timed out, 50 per second',
      command: 'jackdaw redrive orders-dlt --reason Timeout --rate 50 --execute',
    },
    {
      does: 'Send back dead letters that your own code wrote',
      command: 'jackdaw redrive failed --topic-header source-topic --execute',
    },
  ],
  run: async (context, values) =>
    (await import('./redrive.ts')).runRedrive(context, values.topic, values),
})
