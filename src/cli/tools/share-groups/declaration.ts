import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import { type OptionName, optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { consumerGroupsDeclaration } from '../consumer-groups/declaration.ts'

const asInConsumerGroups = optionsOf(consumerGroupsDeclaration)

export const shareGroupsDeclaration = {
  name: 'share-groups',
  kafkaName: 'kafka-share-groups',
  summary: 'This tool helps to list, describe, reset and delete share groups.',
  actions: ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'],
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'list', description: 'List share groups.' },
    { name: 'describe', description: 'Show a group’s offsets and lag, members or state.' },
    { name: 'delete', description: 'Delete inactive groups and their offsets.' },
    {
      name: 'delete-offsets',
      description:
        'Delete an inactive group’s offsets for the given topics. The group then starts at the position that share.auto.offset.reset sets.',
    },
    {
      name: 'reset-offsets',
      description:
        'Reset an inactive group’s start offsets. Select the partitions (--topic or --all-topics), the new offsets (--to-… or --from-file), and --dry-run or --execute.',
    },
    {
      name: 'group',
      description: 'Share group. Repeatable with --describe and --delete.',
      actions: ['describe', 'delete', 'delete-offsets', 'reset-offsets'],
      argument: { type: 'String', name: 'share group', completes: 'group' },
    },
    {
      name: 'all-groups',
      description: 'Apply to all share groups.',
      actions: ['describe', 'delete'],
    },
    {
      name: 'topic',
      description: 'Topic, optionally with partitions, such as orders:0,2. Repeatable.',
      actions: ['reset-offsets', 'delete-offsets'],
      overriddenBy: ['all-topics'],
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'all-topics',
      description: 'Apply to all partitions that the group has consumed.',
      actions: ['reset-offsets'],
    },
    ...asInConsumerGroups('offsets', 'members'),
    {
      name: 'state',
      description:
        'Show the group’s state. With --list, add a state column, or filter by a comma-separated list of states.',
      actions: ['list', 'describe'],
      argument: { type: 'String', isList: true, optional: true },
      availableIf: ['describe', 'list'],
    },
    ...asInConsumerGroups('verbose', 'timeout', 'dry-run', 'execute'),
    {
      name: 'to-datetime',
      description:
        'Reset to the first record at or after this time, such as 2026-11-25T09:00:00.000, 2026-11-25 09:00 or yesterday.',
      actions: ['reset-offsets'],
      argument: { type: 'String', name: 'datetime' },
    },
    ...asInConsumerGroups('to-earliest', 'to-latest', 'to-offset'),
    {
      name: 'to-current',
      description: 'Reset to the current start offset, discarding later acknowledgements.',
      actions: ['reset-offsets'],
    },
    {
      name: 'from-file',
      description:
        'Reset to the offsets in this CSV file, such as one from consumer-groups --export.',
      actions: ['reset-offsets'],
      argument: { type: 'String', name: 'path to CSV file', completes: 'file' },
    },
    {
      name: 'export',
      description: 'Print the plan as CSV, for --from-file.',
      actions: ['reset-offsets'],
      availableIf: ['reset-offsets'],
    },
    ...asInConsumerGroups('wait'),
    ...usualOptions,
  ],
  examples: [
    {
      does: 'Show the lag of each partition',
      command: 'share-groups --describe --group workers',
    },
    {
      does: 'Show which members are assigned to which partitions',
      command: 'share-groups --describe --group workers --members',
    },
    {
      does: 'Reprocess a topic from the beginning',
      command: 'share-groups --reset-offsets --group workers --topic jobs --to-earliest --execute',
    },
  ],
} as const satisfies ToolDeclaration

export type ShareGroupsOption = OptionName<typeof shareGroupsDeclaration>
