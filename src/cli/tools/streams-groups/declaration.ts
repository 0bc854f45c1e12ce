import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import { optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { consumerGroupsDeclaration } from '../consumer-groups/declaration.ts'
import { shareGroupsDeclaration } from '../share-groups/declaration.ts'

const asInConsumerGroups = optionsOf(consumerGroupsDeclaration)
const asInShareGroups = optionsOf(shareGroupsDeclaration)

export const streamsGroupsDeclaration = {
  name: 'streams-groups',
  kafkaName: 'kafka-streams-groups',
  summary: 'This tool helps to list, or describe streams groups.',
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    {
      name: 'list',
      description: 'List the groups of Kafka Streams applications with group.protocol=streams.',
    },
    { name: 'describe', description: 'Show offsets and lag, members, or the state of groups.' },
    { name: 'delete', description: 'Delete groups that have no members, with their offsets.' },
    { name: 'delete-offsets', description: 'Delete the offsets of a group in its input topics.' },
    {
      name: 'reset-offsets',
      description:
        'Move the offsets of a group without members. Choose the partitions (--input-topic, --all-input-topics), the offset (--to-…, --by-duration, --shift-by, --from-file), and --dry-run or --execute.',
    },
    {
      name: 'group',
      description: 'The group, which is the application.id; may be repeated.',
      argument: { type: 'String', name: 'streams group', completes: 'group' },
    },
    { name: 'all-groups', description: 'All streams groups.' },
    {
      name: 'input-topic',
      description: 'An input topic, or some of its partitions: orders:0,2. May be repeated.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'all-input-topics',
      description: 'All partitions of input topics in which the group has an offset.',
    },
    {
      name: 'delete-all-internal-topics',
      description:
        'With --delete, or --reset-offsets --execute: also delete the repartition and changelog topics. Otherwise the application keeps its state, and counts the same input twice.',
    },
    {
      name: 'delete-internal-topic',
      description: 'With --reset-offsets --execute: also delete this topic. May be repeated.',
      argument: { type: 'String', completes: 'topic' },
    },
    {
      name: 'topology',
      description: 'Describe the processor graph, if the broker has a plugin that stores it.',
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
    { does: 'the lag of an application', command: 'streams-groups --describe --group counter' },
    {
      does: 'which thread has which tasks',
      command: 'streams-groups --describe --group counter --members',
    },
    {
      does: 'let a stopped application begin anew; delete its state.dir, too',
      command:
        'streams-groups --reset-offsets --group counter --all-input-topics --to-earliest --delete-all-internal-topics --execute',
    },
  ],
} as const satisfies ToolDeclaration
