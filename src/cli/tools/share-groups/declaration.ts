import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

export const shareGroupsDeclaration = {
  name: 'share-groups',
  kafkaName: 'kafka-share-groups',
  summary: 'This tool helps to list, describe, reset and delete share groups.',
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'list', description: 'List the share groups.' },
    { name: 'describe', description: 'Show offsets and lag, members, or the state of groups.' },
    { name: 'delete', description: 'Delete groups that have no members, with their offsets.' },
    {
      name: 'delete-offsets',
      description:
        'Forget what a group without members has done of some topics. Its next member begins where the group’s share.auto.offset.reset says.',
    },
    {
      name: 'reset-offsets',
      description:
        'Let a group without members begin at another offset. Choose the partitions (--topic, --all-topics), the offset (--to-…, --from-file), and --dry-run or --execute.',
    },
    {
      name: 'group',
      description: 'The group; may be repeated to describe or delete several.',
      argument: { type: 'String', name: 'share group', completes: 'group' },
    },
    { name: 'all-groups', description: 'All share groups.' },
    {
      name: 'topic',
      description: 'A topic, or some of its partitions: orders:0,2. May be repeated.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    { name: 'all-topics', description: 'All partitions that the group has read.' },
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
      availableIf: ['describe', 'list'],
    },
    { name: 'verbose', description: 'Describe with more columns.', availableIf: ['describe'] },
    {
      name: 'timeout',
      description: 'How long to wait for a response, in milliseconds.',
      argument: { type: 'Long', name: 'timeout (ms)' },
      default: '30000',
    },
    { name: 'dry-run', description: 'Only show what --reset-offsets would do.' },
    { name: 'execute', description: 'Carry out --reset-offsets.' },
    {
      name: 'to-datetime',
      description:
        'Begin at the first record at or after this time: YYYY-MM-DDThh:mm:ss.sss, yesterday, 2026-11-25 09:00.',
      argument: { type: 'String', name: 'datetime' },
    },
    { name: 'to-earliest', description: 'Begin at the oldest record.' },
    { name: 'to-latest', description: 'Begin after the last record.' },
    {
      name: 'to-offset',
      description: 'Begin at this offset.',
      argument: { type: 'Long', name: 'offset' },
    },
    {
      name: 'to-current',
      description: 'Begin at the current start offset, and forget what was done after it.',
    },
    {
      name: 'from-file',
      description:
        'Begin at the offsets in this CSV file, such as one that consumer-groups --export wrote.',
      argument: { type: 'String', name: 'path to CSV file', completes: 'file' },
    },
    {
      name: 'export',
      description: 'Print the plan as CSV, for --from-file.',
      availableIf: ['reset-offsets'],
    },
    {
      name: 'wait',
      description: 'Wait for the group’s members to leave before --reset-offsets resets it.',
      availableIf: ['reset-offsets'],
      ours: true,
    },
    ...usualOptions,
  ],
  examples: [
    {
      does: 'how many records of each partition are not done',
      command: 'share-groups --describe --group workers',
    },
    {
      does: 'which members share which partitions',
      command: 'share-groups --describe --group workers --members',
    },
    {
      does: 'work through a topic again from the beginning',
      command: 'share-groups --reset-offsets --group workers --topic jobs --to-earliest --execute',
    },
  ],
} as const satisfies ToolDeclaration
