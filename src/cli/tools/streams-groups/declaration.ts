import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName } from '../../options/declare.ts'
import { optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { consumerGroupsDeclaration } from '../consumer-groups/declaration.ts'
import { shareGroupsDeclaration } from '../share-groups/declaration.ts'

const asInConsumerGroups = optionsOf(consumerGroupsDeclaration)
const asInShareGroups = optionsOf(shareGroupsDeclaration)

export const streamsGroupsDeclaration = {
  name: 'streams-groups',
  kafkaName: 'kafka-streams-groups',
  summary: 'This tool helps to list, or describe streams groups.',
  actions: ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'],
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    {
      name: 'list',
      description: 'List streams groups: Kafka Streams applications with group.protocol=streams.',
    },
    { name: 'describe', description: 'Show a group’s offsets and lag, members or state.' },
    { name: 'delete', description: 'Delete inactive groups and their offsets.' },
    { name: 'delete-offsets', description: 'Delete a group’s offsets for its input topics.' },
    {
      name: 'reset-offsets',
      description:
        'Reset an inactive group’s offsets. Select the partitions (--input-topic or --all-input-topics), the new offsets (--to-…, --by-duration, --shift-by or --from-file), and --dry-run or --execute.',
    },
    {
      name: 'group',
      description: 'Streams group, which is the application.id. Repeatable.',
      actions: ['describe', 'delete', 'delete-offsets', 'reset-offsets'],
      argument: { type: 'String', name: 'streams group', completes: 'group' },
    },
    {
      name: 'all-groups',
      description: 'Apply to all streams groups.',
      actions: ['describe', 'delete', 'reset-offsets'],
    },
    {
      name: 'input-topic',
      description: 'Input topic, optionally with partitions, such as orders:0,2. Repeatable.',
      actions: ['reset-offsets', 'delete-offsets'],
      overriddenBy: ['all-input-topics', 'from-file'],
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'all-input-topics',
      description: 'Apply to all input partitions in which the group has committed offsets.',
      actions: ['reset-offsets', 'delete-offsets'],
    },
    {
      name: 'delete-all-internal-topics',
      description:
        'With --delete or --reset-offsets --execute, also delete the repartition and changelog topics. Otherwise the application keeps its state and counts the same input twice.',
      actions: ['delete', 'reset-offsets'],
    },
    {
      name: 'delete-internal-topic',
      description: 'With --reset-offsets --execute, also delete this internal topic. Repeatable.',
      actions: ['reset-offsets'],
      overriddenBy: ['delete-all-internal-topics'],
      argument: { type: 'String', completes: 'topic' },
    },
    {
      name: 'topology',
      description: 'Show the processor topology, if the broker has a plugin that stores it.',
      actions: ['describe'],
      availableIf: ['describe'],
    },
    ...asInShareGroups('offsets', 'members', 'state', 'verbose', 'timeout', 'dry-run', 'execute'),
    ...asInConsumerGroups(
      'export',
      'to-offset',
      'to-datetime',
      'by-duration',
      'to-earliest',
      'to-latest',
      'to-current',
      'shift-by',
      'from-file',
    ),
    ...asInShareGroups('wait'),
    ...usualOptions,
  ],
  examples: [
    { does: 'Show an application’s lag', command: 'streams-groups --describe --group counter' },
    {
      does: 'Show each thread’s tasks',
      command: 'streams-groups --describe --group counter --members',
    },
    {
      does: 'Reprocess from scratch; also delete the application’s state.dir',
      command:
        'streams-groups --reset-offsets --group counter --all-input-topics --to-earliest --delete-all-internal-topics --execute',
    },
  ],
} as const satisfies ToolDeclaration

export type StreamsGroupsOption = OptionName<typeof streamsGroupsDeclaration>
