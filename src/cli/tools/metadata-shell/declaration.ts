import { ownOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const metadataShellDeclaration = {
  name: 'metadata-shell',
  kafkaName: 'kafka-metadata-shell',
  summary:
    'Browse a cluster’s metadata as directories and files. Pass a command (ls, cat, find or tree), or omit it to get a prompt.',
  operands: 'command',
  options: [
    {
      name: 'snapshot',
      short: 's',
      description:
        'Snapshot, segment or directory of a metadata log. In a terminal, the default is the local cluster’s log.',
      argument: { type: 'String', name: 'SNAPSHOT', completes: 'file' },
      required: true,
    },
    ...ownOptions.filter(({ name }) => name === 'home' || name === 'debug'),
  ],
  examples: [
    { does: 'Browse the local cluster’s metadata', command: 'metadata-shell' },
    {
      does: 'Show a topic’s partitions in a copy of a metadata log',
      command: 'metadata-shell -s __cluster_metadata-0 tree /image/topics/byName/orders',
    },
  ],
} as const satisfies ToolDeclaration

export type MetadataShellOption = OptionName<typeof metadataShellDeclaration>
