import type { Shorthand } from '../../options/command.ts'
import { beginsWithName, hasOption } from '../../options/words.ts'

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
    ...(beginsWithName(words) || hasOption(words, 'group') ? [] : ['--all-groups']),
  ],
  featured: [
    'group',
    'topic',
    'members',
    'state',
    'verbose',
    'since',
    'watch',
    'interval',
    'top',
    'max-lag',
    'max-time-lag',
    'until-lag',
    'timeout',
    'output',
    'cluster',
    'bootstrap-server',
    'command-config',
  ],
  descriptions: {
    group: 'Group to show. Repeatable.',
    topic: 'Show only this topic. Repeatable.',
    state: 'Show the state of each group instead of its lag.',
    since:
      'Show how the lag changed over this period, such as 5m or 1h. Requires Jackdaw brokers, which keep about an hour.',
    interval: 'Polling interval for --watch and --until-lag, such as 500ms or 2s (default: 1s).',
    top: 'Number of partitions that --watch shows, highest lag first (default: 20).',
    timeout:
      'How long to wait for --until-lag, or for a broker’s response, such as 1m or 60000 (default: 30s).',
    output: 'Output format: table, plain, json or prometheus (OpenMetrics).',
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
    { does: 'Show the groups that consume a topic', command: 'jackdaw lag orders' },
    { does: 'Follow one group', command: 'jackdaw lag billing --watch' },
    { does: 'Wait until a group has caught up', command: 'jackdaw lag billing --until-lag 0' },
    {
      does: 'Fail if a record has waited for more than 5 minutes',
      command: 'jackdaw lag billing --max-time-lag 5m',
    },
  ],
}
