/** The verbs of the short forms, such as `create` in `jackdaw topics create orders`. */
import type { HelpLayout } from '../options/command.ts'
import { hasOption } from '../options/words.ts'

export interface Verb extends HelpLayout {
  /** The command that does the job, if it isn't the one that the user typed. */
  readonly command?: string
  /** The option that selects the action. */
  readonly flag?: string
  /** The option that receives the name after the verb. */
  readonly subject?: string
  /** Set if several names may follow: the option receives them as a list, or is repeated. */
  readonly takesSeveral?: 'list' | 'repeated'
  readonly aliases?: { readonly [alias: string]: string }
  /** Options that the verb adds, given the user's own. */
  readonly presets?: (words: readonly string[]) => string[]
  /** The verb is one of Jackdaw's own commands, which declares the tool as its `parent`. */
  readonly nested?: string
  /** One line without a full stop. */
  readonly summary?: string
  /** The arguments, as the usage shows them. */
  readonly operands?: string
  /** What each example does, and its words after the verb. The first one stands for the verb. */
  readonly examples?: readonly (readonly [does: string, words?: string])[]
}

const topicVerb = {
  subject: '--topic',
  aliases: {
    '-p': '--partitions',
    '-r': '--replication-factor',
    '--replicas': '--replication-factor',
    '-c': '--config',
    '-y': '--yes',
  },
} as const satisfies Verb

const ifExists = "Succeed even if the topic doesn't exist"
const confirmsPattern = "Don't ask for confirmation when a pattern matches topics"
const outputFormats = 'Output format: table, plain or json'

const topicVerbs: { readonly [verb: string]: Verb } = {
  create: {
    ...topicVerb,
    flag: '--create',
    takesSeveral: 'list',
    summary: 'Create topics',
    operands: '<topic>...',
    examples: [
      ['Create it with 3 partitions', 'orders -p 3'],
      ['Keep records for a week', 'events -c retention.ms=7d'],
      ['Keep only the latest value of each key', 'users -c cleanup.policy=compact'],
    ],
    main: {
      '--partitions': 'Number of partitions',
      '--replication-factor': 'Number of replicas per partition',
      '--config': 'Topic config. Repeatable',
      '--if-not-exists': 'Succeed even if the topic exists',
    },
    descriptions: {
      '--partitions': 'Number of partitions',
      '--replication-factor': 'Number of replicas per partition',
      '--config': 'Topic config, such as cleanup.policy=compact or retention.ms=7d. Repeatable',
      '--if-not-exists': 'Succeed even if the topic already exists',
    },
  },
  list: {
    ...topicVerb,
    flag: '--list',
    summary: 'List topics, with their records and size',
    operands: '[pattern]',
    examples: [['List all topics'], ['List the topics that match', "'orders.*'"]],
    main: { '--exclude-internal': 'Leave out internal topics', '--json': 'Print JSON' },
    descriptions: { '--exclude-internal': 'Leave out internal topics', '--output': outputFormats },
  },
  describe: {
    ...topicVerb,
    flag: '--describe',
    summary: 'Show the partitions, records, configs and health of topics',
    operands: '[topic|pattern]',
    examples: [
      ['Show partitions, records and configs', 'orders'],
      ['Describe all topics'],
      ['Find the partition of a key', 'orders --key user-7'],
    ],
    main: {
      '--key': 'Name the partition and leader of this key',
      '--under-replicated-partitions': 'Only partitions with out-of-sync replicas',
      '--unavailable-partitions': 'Only partitions without a leader',
      '--topics-with-overrides': 'Only topics that override a config',
      '--json': 'Print JSON',
    },
    sections: {
      Filters:
        '--under-replicated-partitions --under-min-isr-partitions --at-min-isr-partitions ' +
        '--unavailable-partitions --topics-with-overrides --exclude-internal --topic-id',
    },
    descriptions: {
      '--if-exists': ifExists,
      '--exclude-internal': 'Leave out internal topics',
      '--output': outputFormats,
    },
  },
  alter: {
    ...topicVerb,
    flag: '--alter',
    summary: 'Change the partitions, replicas or configs of a topic',
    operands: '<topic|pattern>',
    examples: [
      ['Change partitions and replicas', 'orders -p 6 -r 3'],
      ['Keep records for a day', 'orders -c retention.ms=1d'],
      ['Reset a config to its default', 'orders --delete-config retention.ms'],
    ],
    main: {
      '--partitions': 'New total, which can only grow',
      '--replication-factor': 'New number of replicas per partition',
      '--config': 'Set a topic config. Repeatable',
      '--delete-config': 'Reset a config to its default. Repeatable',
    },
    descriptions: {
      '--partitions': 'New total of partitions, which can only grow',
      '--replication-factor': 'New number of replicas per partition. Replicas move to reach it',
      '--replica-assignment':
        'Brokers for each partition, including those that exist. For example, 1:2,2:3 is two partitions with two replicas each',
      '--config': 'Set a topic config, such as retention.ms=7d. Repeatable',
      '--delete-config': 'Reset a topic config to its default. Repeatable',
      '--if-exists': ifExists,
      '--yes': confirmsPattern,
    },
  },
  delete: {
    ...topicVerb,
    flag: '--delete',
    takesSeveral: 'list',
    summary: 'Delete topics and their records',
    operands: '<topic|pattern>...',
    examples: [
      ['Delete a topic', 'orders'],
      ['List the matches, then ask', "'test-.*'"],
    ],
    main: { '--if-exists': ifExists, '--yes': confirmsPattern },
    descriptions: { '--if-exists': ifExists, '--yes': confirmsPattern },
  },
}

const groupVerbs: { readonly [verb: string]: Verb } = {
  list: {
    flag: '--list',
    summary: 'List groups, with their members and lag',
    examples: [['List all groups'], ['List those without members', '--state empty']],
    main: {
      '--state': 'Only groups in these states, such as stable,empty',
      '--json': 'Print JSON',
    },
    descriptions: {
      '--state':
        'Only groups in these states, such as stable,empty. Without a value, all groups with their states',
      '--type':
        'Only groups of these types: classic or consumer. Without a value, all groups with their types',
      '--output': outputFormats,
    },
  },
  describe: {
    command: 'lag',
    summary: 'Show the lag and the members of a group',
    operands: '[group|topic]',
    examples: [['Show a group’s lag', 'billing']],
  },
  reset: {
    command: 'consumer-groups',
    flag: '--reset-offsets',
    subject: '--group',
    aliases: { '--yes': '--execute', '-y': '--execute' },
    presets: (words) =>
      ['topic', 'all-topics', 'from-file'].some((name) => hasOption(words, name))
        ? []
        : ['--all-topics'],
    summary: 'Preview or apply new offsets for a group without members',
    operands: '<group>',
    examples: [
      ['Preview a replay', 'billing --to-earliest'],
      ['Skip the backlog', 'billing --to-latest --execute'],
      ['Preview going back 10 records in one partition', 'billing --topic orders:0 --shift-by -10'],
    ],
    main: {
      '--to-earliest': 'To the oldest record',
      '--to-latest': 'To the end, skipping all unread records',
      '--to-offset': 'To this offset',
      '--to-datetime': 'To this time, such as 2026-11-25T09:00',
      '--by-duration': 'To this long ago, such as 15m',
      '--shift-by': 'Forward by this many, or back if negative',
      '--from-file': 'To the offsets in this CSV file',
      '--topic': 'Only this topic, or partitions as in orders:0,2',
      '--execute': 'Apply the reset, instead of previewing it',
      '--export': 'Print the new offsets as CSV',
      '--wait': 'Wait for the members to leave first',
    },
    sections: {
      'New offsets':
        '--to-earliest --to-latest --to-offset --to-datetime --by-duration --shift-by --to-current --from-file',
      Scope: '--topic --all-topics --all-groups',
      Applying: '--execute --dry-run --wait',
      Output: '--export --output --json',
    },
    descriptions: {
      '--all-topics':
        'All partitions in which the group has committed offsets. This is the default',
      '--all-groups': 'Reset all consumer groups',
      '--to-datetime':
        'Reset to the first record at or after this time, such as 2026-11-25 09:00 or yesterday. Without a zone, it’s local time',
      '--execute': 'Apply the reset',
      '--dry-run': 'Only preview the reset. This is the default',
      '--wait': 'Wait for the group’s members to leave first',
      '--export': 'Print the new offsets as CSV, for --from-file',
      '--output': outputFormats,
    },
  },
  delete: {
    command: 'consumer-groups',
    flag: '--delete',
    subject: '--group',
    takesSeveral: 'repeated',
    summary: 'Delete groups without members, and their offsets',
    operands: '<group>...',
    examples: [['Delete an inactive group', 'billing']],
    main: { '--all-groups': 'Delete all consumer groups' },
    descriptions: { '--all-groups': 'Delete all consumer groups', '--output': outputFormats },
  },
}

export const verbsByTool: { readonly [tool: string]: { readonly [verb: string]: Verb } } = {
  topics: topicVerbs,
  groups: groupVerbs,
  'consumer-groups': groupVerbs,
  'share-groups': { deliveries: { nested: 'deliveries' }, archived: { nested: 'archived' } },
}
