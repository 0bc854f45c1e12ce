import type { Shorthand } from '../../options/command.ts'
import { hasOption } from '../../options/words.ts'

export const lagCommand: Shorthand = {
  name: 'lag',
  group: 'Monitoring',
  summary: 'Show consumer group lag',
  details: [
    'Lag is the number of records that a group has yet to consume. Name a group, or a topic to see the groups that consume it. Without a name, all groups are shown.',
  ],
  usage: '[group|topic] [options]',
  tool: 'consumer-groups',
  load: async () => (await import('../../tools/consumer-groups/consumer-groups.ts')).tool,
  subject: 'group',
  presets: (words) => [
    '--describe',
    '--any-type',
    ...(hasOption(words, 'group') ? [] : ['--all-groups']),
  ],
  main: {
    '--topic': 'Only this topic',
    '--members': 'Show the members and their partitions',
    '--watch': 'Refresh until Ctrl-C, with the time to catch up',
    '--since': 'Show how the lag changed, such as over 5m',
    '--max-lag': 'Exit with code 1 if a group lags by more',
    '--max-time-lag': 'Exit with code 1 if an unread record is older',
    '--until-lag': 'Wait until the lag is at most this',
    '--timeout': 'How long to wait, such as 1m (default: 30s)',
    '--json': 'Print JSON',
  },
  sections: {
    'What to show': '--group --topic --members --state --verbose --since',
    Watching: '--watch --interval --top',
    'Checks for scripts': '--max-lag --max-time-lag --until-lag --timeout',
    Output: '--output --json',
    Connection: '--bootstrap-server --cluster --command-config --allow-writes --home --no-start',
  },
  descriptions: {
    '--group': 'Group to show. Repeatable.',
    '--topic': 'Show only this topic. Repeatable.',
    '--state': 'Show the state of each group instead of its lag.',
    '--since':
      'Show how the lag changed over this period, such as 5m or 1h. Requires Jackdaw brokers, which keep about an hour.',
    '--timeout':
      'How long to wait for --until-lag, or for a broker’s response, such as 1m or 60000 (default: 30s).',
    '--output': 'Output format: table, plain, json or prometheus (OpenMetrics).',
    '--describe': 'Show groups. This is implied.',
    '--any-type': 'Include share groups and streams groups. This is implied.',
    '--all-groups': 'Show all groups, as without a name.',
  },
  inapplicable: [
    ...[
      'list',
      'type',
      'delete',
      'delete-offsets',
      'validate-regex',
      'history',
      'reset-offsets',
      'all-topics',
      'wait',
    ],
    ...['dry-run', 'execute', 'export', 'from-file', 'by-duration', 'shift-by'],
    ...['to-current', 'to-datetime', 'to-earliest', 'to-latest', 'to-offset'],
  ],
  aliases: { '--json': '--output=json', '-g': '--group' },
  examples: [
    { does: 'Show the lag of every group', command: 'jackdaw lag' },
    { does: 'Show the groups of a topic', command: 'jackdaw lag orders' },
    { does: 'Follow one group', command: 'jackdaw lag billing --watch' },
    { does: 'Wait until it has caught up', command: 'jackdaw lag billing --until-lag 0' },
    {
      does: 'Fail if it is 5 minutes behind',
      command: 'jackdaw lag billing --max-time-lag 5m',
    },
  ],
}
