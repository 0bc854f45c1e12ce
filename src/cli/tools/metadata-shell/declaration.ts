import { ownOptions } from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

export const metadataShellDeclaration = {
  name: 'metadata-shell',
  kafkaName: 'kafka-metadata-shell',
  summary:
    'Shows the metadata of a cluster as folders and files. Give a command (ls, cat, find or tree), or none for a prompt.',
  operands: 'command',
  options: [
    {
      name: 'snapshot',
      short: 's',
      description:
        "A snapshot or a segment of the metadata log, or its folder. At a terminal the default is the local cluster's.",
      argument: { type: 'String', name: 'SNAPSHOT', completes: 'file' },
      required: true,
    },
    ...ownOptions.filter(({ name }) => name === 'home' || name === 'debug'),
  ],
  examples: [
    { does: 'look around in the metadata of the local cluster', command: 'metadata-shell' },
    {
      does: 'the partitions of a topic in a copied metadata log',
      command: 'metadata-shell -s __cluster_metadata-0 tree /image/topics/byName/orders',
    },
  ],
} as const satisfies ToolDeclaration
