import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  outputOption,
  ownOptions,
} from '../../options/common.ts'
import type { Declarations, OptionName, ToolDeclaration } from '../../options/declare.ts'

const lagOptions = [
  {
    name: 'watch',
    description: 'Refresh the lag until Ctrl-C, with rates and the estimated time to catch up.',
    actions: ['describe'],
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'interval',
    description: 'Polling interval for --watch and --until-lag, such as 500ms, 2s or 1m.',
    actions: ['describe'],
    argument: { type: 'String', name: 'duration' },
    default: '1s',
    availableIf: ['watch', 'until-lag'],
    ours: true,
  },
  {
    name: 'top',
    description: 'Number of partitions that --watch shows, highest lag first.',
    actions: ['describe'],
    argument: { type: 'Integer', name: 'count' },
    default: '20',
    availableIf: ['watch'],
    ours: true,
  },
  {
    name: 'until-lag',
    description:
      'Wait until the total lag of every group is at most this. Exits with code 1 if --timeout expires first.',
    actions: ['describe'],
    argument: { type: 'Long', name: 'records' },
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'max-lag',
    description: 'Exit with code 1 if the total lag of any group exceeds this.',
    actions: ['describe'],
    argument: { type: 'Long', name: 'records' },
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'max-time-lag',
    description:
      'Exit with code 1 if the next unread record of any partition is older than this, such as 30s or 5m.',
    actions: ['describe'],
    argument: { type: 'String', name: 'duration' },
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'since',
    description:
      'Show the lag (or, with --history, the events) over this period, such as 5m or 1h. Requires Jackdaw brokers, which keep about an hour.',
    actions: ['describe', 'history'],
    argument: { type: 'String', name: 'duration' },
    availableIf: ['describe', 'history'],
    ours: true,
  },
  {
    name: 'history',
    description:
      'Show the group’s events: which members joined, left, timed out or were fenced, and when and why partitions moved. Requires Jackdaw brokers.',
    ours: true,
  },
  {
    name: 'any-type',
    description:
      'Also describe share groups and streams groups. The other lag and history options imply this.',
    actions: ['describe'],
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'wait',
    description: 'Wait for the group’s members to leave before --reset-offsets resets it.',
    actions: ['reset-offsets'],
    availableIf: ['reset-offsets'],
    ours: true,
  },
] as const satisfies Declarations

const listOrDescribe = ['list', 'describe'] as const

export const consumerGroupsDeclaration = {
  name: 'consumer-groups',
  kafkaName: 'kafka-consumer-groups',
  summary:
    'This tool helps to list all consumer groups, describe a consumer group, delete consumer group info, or reset consumer group offsets.',
  actions: [
    'list',
    'describe',
    'delete',
    'delete-offsets',
    'reset-offsets',
    'validate-regex',
    'history',
  ],
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'list', description: 'List consumer groups.' },
    {
      name: 'describe',
      description: 'Show a group’s offsets and lag, members or state.',
    },
    { name: 'delete', description: 'Delete inactive groups and their offsets.' },
    {
      name: 'delete-offsets',
      description: 'Delete a group’s committed offsets for the given topics.',
    },
    {
      name: 'reset-offsets',
      description:
        'Reset an inactive group’s offsets. Select the partitions (--topic or --all-topics) and the new offsets (--to-…, --shift-by, --by-duration or --from-file). Without --execute, this only prints the plan.',
    },
    {
      name: 'validate-regex',
      description:
        'Check that a regular expression is valid RE2 syntax, without contacting a broker.',
      argument: { type: 'String', name: 'regex' },
    },
    {
      name: 'group',
      description: 'Consumer group. Repeatable.',
      actions: ['describe', 'delete', 'delete-offsets', 'reset-offsets', 'history'],
      argument: { type: 'String', name: 'consumer group', completes: 'group' },
    },
    {
      name: 'all-groups',
      description: 'Apply to all consumer groups.',
      actions: ['describe', 'delete', 'reset-offsets', 'history'],
    },
    {
      name: 'topic',
      description: 'Topic, optionally with partitions, such as orders:0,2. Repeatable.',
      actions: ['reset-offsets', 'delete-offsets', 'describe'],
      overriddenBy: ['all-topics', 'from-file'],
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'all-topics',
      description: 'Apply to all partitions in which the group has committed offsets.',
      actions: ['reset-offsets'],
    },
    {
      name: 'offsets',
      description: 'Show offsets and lag. This is the default.',
      actions: ['describe'],
      availableIf: ['describe'],
    },
    {
      name: 'members',
      description: 'Show the group’s members.',
      actions: ['describe'],
      availableIf: ['describe'],
    },
    {
      name: 'state',
      description:
        'Show the group’s state. With --list, add a state column, or filter by a comma-separated list of states.',
      actions: listOrDescribe,
      argument: { type: 'String', isList: true, optional: true },
      availableIf: listOrDescribe,
    },
    {
      name: 'type',
      description: 'With --list, add a type column, or filter by a comma-separated list of types.',
      actions: ['list'],
      argument: { type: 'String', isList: true, optional: true },
      availableIf: ['list'],
    },
    {
      name: 'verbose',
      description: 'Show additional columns.',
      actions: ['describe'],
      availableIf: ['describe'],
    },
    {
      name: 'timeout',
      description: 'How long to wait for a response, in milliseconds.',
      actions: 'all',
      argument: { type: 'Long', name: 'timeout (ms)' },
      default: '30000',
    },
    {
      name: 'dry-run',
      description: 'Print the plan of --reset-offsets without applying it.',
      actions: ['reset-offsets'],
      unsafeWith: ['delete', 'delete-offsets'],
    },
    {
      name: 'execute',
      description: 'Apply the plan of --reset-offsets.',
      actions: ['reset-offsets'],
    },
    {
      name: 'export',
      description: 'Print the plan as CSV, for --from-file.',
      actions: ['reset-offsets'],
      mistakenWith: ['delete'],
    },
    {
      name: 'to-offset',
      description: 'Reset to this offset.',
      actions: ['reset-offsets'],
      argument: { type: 'Long', name: 'offset' },
    },
    {
      name: 'to-datetime',
      description:
        'Reset to the first record at or after this time, such as 2026-11-25T09:00:00.000 (UTC), 2026-11-25 09:00 (local) or yesterday.',
      actions: ['reset-offsets'],
      argument: { type: 'String', name: 'datetime' },
    },
    {
      name: 'by-duration',
      description: 'Reset to the first record of this period, such as 15m or PT15M.',
      actions: ['reset-offsets'],
      argument: { type: 'String', name: 'duration' },
    },
    {
      name: 'to-earliest',
      description: 'Reset to the earliest offset.',
      actions: ['reset-offsets'],
    },
    { name: 'to-latest', description: 'Reset to the latest offset.', actions: ['reset-offsets'] },
    {
      name: 'to-current',
      description: 'Reset to the current committed offset.',
      actions: ['reset-offsets'],
    },
    {
      name: 'shift-by',
      description:
        'Move the offset forward by this many records, or back if the number is negative.',
      actions: ['reset-offsets'],
      argument: { type: 'Long', name: 'number-of-offsets' },
    },
    {
      name: 'from-file',
      description: 'Reset to the offsets in this CSV file.',
      actions: ['reset-offsets'],
      mistakenWith: ['delete'],
      argument: { type: 'String', name: 'path to CSV file', completes: 'file' },
    },
    ...helpAndVersion,
    {
      ...outputOption[0],
      actions: ['list', 'describe', 'history', 'delete', 'delete-offsets', 'reset-offsets'],
      description:
        'Output format: table, plain (the same text as Kafka’s tool), json, or prometheus (OpenMetrics, with --describe).',
      argument: {
        type: 'String',
        name: 'format',
        oneOf: ['table', 'plain', 'json', 'prometheus'],
      },
    },
    ...lagOptions,
    ...ownOptions,
  ],
  examples: [
    { does: 'Show a group’s lag', command: 'consumer-groups --describe --group billing' },
    {
      does: 'Reprocess a topic from the beginning',
      command:
        'consumer-groups --reset-offsets --group billing --topic orders --to-earliest --execute',
    },
    { does: 'Watch the lag', command: 'consumer-groups --describe --group billing --watch' },
    {
      does: 'Wait in a script until the group has caught up',
      command: 'consumer-groups --describe --group billing --until-lag 0 --timeout 60000',
    },
    {
      does: 'Show why partitions moved in the last hour',
      command: 'consumer-groups --history --group billing --since 1h',
    },
    {
      does: 'List the groups that have no members',
      command: 'consumer-groups --list --state empty',
    },
  ],
} as const satisfies ToolDeclaration

export type ConsumerGroupsOption = OptionName<typeof consumerGroupsDeclaration>
