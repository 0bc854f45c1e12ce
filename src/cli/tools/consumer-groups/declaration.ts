import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  outputOption,
  ownOptions,
} from '../../options/common.ts'
import type { Declarations, ToolDeclaration } from '../../options/declare.ts'

const lagOptions = [
  {
    name: 'watch',
    description: 'Refresh the lag until Ctrl-C, with rates and the estimated time to catch up.',
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'interval',
    description: 'Polling interval for --watch and --until-lag, such as 500ms, 2s or 1m.',
    argument: { type: 'String', name: 'duration' },
    default: '1s',
    availableIf: ['watch', 'until-lag'],
    ours: true,
  },
  {
    name: 'top',
    description: 'Number of partitions that --watch shows, highest lag first.',
    argument: { type: 'Integer', name: 'count' },
    default: '20',
    availableIf: ['watch'],
    ours: true,
  },
  {
    name: 'until-lag',
    description:
      'Wait until the total lag of every group is at most this. Exits with code 1 if --timeout expires first.',
    argument: { type: 'Long', name: 'records' },
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'max-lag',
    description: 'Exit with code 1 if the total lag of any group exceeds this.',
    argument: { type: 'Long', name: 'records' },
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'max-time-lag',
    description:
      'Exit with code 1 if a group has an unread record older than this, such as 30s or 5m.',
    argument: { type: 'String', name: 'duration' },
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'since',
    description:
      'Show the lag (or, with --history, the events) over this period, such as 5m or 1h. Requires Jackdaw brokers, which keep about an hour.',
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
    availableIf: ['describe'],
    ours: true,
  },
  {
    name: 'wait',
    description: 'Wait for the group’s members to leave before --reset-offsets resets it.',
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
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'list', description: 'List the groups.' },
    {
      name: 'describe',
      description: 'Show offsets and lag, members, or the state of groups.',
    },
    { name: 'delete', description: 'Delete groups that have no members, with their offsets.' },
    {
      name: 'delete-offsets',
      description: 'Delete the committed offsets of a group for some topics.',
    },
    {
      name: 'reset-offsets',
      description:
        'Change the committed offsets of a group without members. Choose the partitions (--topic, --all-topics) and the new offsets (--to-…, --shift-by, --by-duration, --from-file). Without --execute the plan is only shown.',
    },
    {
      name: 'validate-regex',
      description: 'Check whether a regular expression is valid RE2 syntax. Needs no broker.',
      argument: { type: 'String', name: 'regex' },
    },
    {
      name: 'group',
      description: 'The group; may be repeated.',
      argument: { type: 'String', name: 'consumer group', completes: 'group' },
    },
    { name: 'all-groups', description: 'All groups.' },
    {
      name: 'topic',
      description: 'A topic, or some of its partitions: orders:0,2. May be repeated.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'all-topics',
      description: 'All partitions for which the group has committed offsets.',
    },
    {
      name: 'offsets',
      description: 'Describe offsets and lag. This is the default.',
      availableIf: ['describe'],
    },
    { name: 'members', description: 'Describe the members.', availableIf: ['describe'] },
    {
      name: 'state',
      description:
        'Describe the state. With --list: show it, or list only groups in these states, separated by commas.',
      argument: { type: 'String', optional: true },
      availableIf: listOrDescribe,
    },
    {
      name: 'type',
      description:
        'With --list: show the type, or list only groups of these types, separated by commas.',
      argument: { type: 'String', optional: true },
      availableIf: ['list'],
    },
    { name: 'verbose', description: 'Describe with more columns.', availableIf: ['describe'] },
    {
      name: 'timeout',
      description: 'How long to wait for a response, in milliseconds.',
      argument: { type: 'Long', name: 'timeout (ms)' },
      default: '30000',
    },
    { name: 'dry-run', description: 'Only show what --reset-offsets would do.' },
    { name: 'execute', description: 'Commit the new offsets of --reset-offsets.' },
    { name: 'export', description: 'Print the plan as CSV, for --from-file.' },
    {
      name: 'to-offset',
      description: 'Continue at this offset.',
      argument: { type: 'Long', name: 'offset' },
    },
    {
      name: 'to-datetime',
      description:
        'Continue at the first record at or after this time: YYYY-MM-DDThh:mm:ss.sss, yesterday, 2026-11-25 09:00.',
      argument: { type: 'String', name: 'datetime' },
    },
    {
      name: 'by-duration',
      description: 'Continue at the records of this long ago: PnDTnHnMnS, 15m, 2h30m, 1d.',
      argument: { type: 'String', name: 'duration' },
    },
    { name: 'to-earliest', description: 'Continue at the oldest record.' },
    { name: 'to-latest', description: 'Continue after the last record.' },
    { name: 'to-current', description: 'Keep the committed offsets.' },
    {
      name: 'shift-by',
      description: 'Move the offset forward by this number, or back if it is negative.',
      argument: { type: 'Long', name: 'number-of-offsets' },
    },
    {
      name: 'from-file',
      description: 'Continue at the offsets in this CSV file.',
      argument: { type: 'String', name: 'path to CSV file', completes: 'file' },
    },
    ...helpAndVersion,
    {
      ...outputOption[0],
      description:
        'The output format: table, plain (the text of Kafka’s tool), json, or with --describe prometheus (OpenMetrics).',
      argument: {
        type: 'String',
        name: 'form',
        oneOf: ['table', 'plain', 'json', 'prometheus'],
      },
    },
    ...lagOptions,
    ...ownOptions,
  ],
  examples: [
    { does: 'lag of a group', command: 'consumer-groups --describe --group billing' },
    {
      does: 'read a topic again from the beginning',
      command:
        'consumer-groups --reset-offsets --group billing --topic orders --to-earliest --execute',
    },
    { does: 'watch lag', command: 'consumer-groups --describe --group billing --watch' },
    {
      does: 'wait in a script until everything has been read',
      command: 'consumer-groups --describe --group billing --until-lag 0 --timeout 60000',
    },
    {
      does: 'why partitions moved in the last hour',
      command: 'consumer-groups --history --group billing --since 1h',
    },
    { does: 'groups without members', command: 'consumer-groups --list --state empty' },
  ],
} as const satisfies ToolDeclaration
