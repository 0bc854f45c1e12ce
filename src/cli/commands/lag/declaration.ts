import type { Shorthand } from '../../options/command.ts'
import { beginsWithName, hasOption } from '../../options/words.ts'

export const lagCommand: Shorthand = {
  name: 'lag',
  group: 'Monitoring',
  summary: 'Show consumer group lag',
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
    ...['watch', 'until-lag', 'max-lag', 'since', 'members', 'topic'],
    ...['output', 'cluster', 'bootstrap-server'],
  ],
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
  ],
}
