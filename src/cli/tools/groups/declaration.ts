import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const groupsDeclaration = {
  name: 'groups',
  kafkaName: 'kafka-groups',
  summary: 'This tool helps to list groups of all types.',
  options: [
    ...bootstrapOption('server to connect to'),
    ...commandConfigOption('command config property file'),
    { name: 'list', description: 'List groups.' },
    {
      name: 'group-type',
      description: 'Filter by group type: classic, consumer, share or streams.',
      argument: {
        type: 'String',
        name: 'type',
        oneOf: ['classic', 'consumer', 'share', 'streams'],
      },
    },
    {
      name: 'protocol',
      description: 'Filter by protocol, such as consumer or connect.',
      argument: { type: 'String', name: 'protocol' },
    },
    { name: 'consumer', description: 'List only consumer groups, with either group protocol.' },
    { name: 'share', description: 'List only share groups.' },
    { name: 'streams', description: 'List only streams groups.' },
    {
      name: 'state',
      description: 'Add a state column, or filter by a comma-separated list of states.',
      argument: { type: 'String', isList: true, optional: true },
      ours: true,
    },
    ...usualOptions,
  ],
  examples: [
    { does: 'List all groups', command: 'groups --list' },
    { does: 'List only consumer groups', command: 'groups --list --consumer' },
  ],
} as const satisfies ToolDeclaration

export type GroupsOption = OptionName<typeof groupsDeclaration>
