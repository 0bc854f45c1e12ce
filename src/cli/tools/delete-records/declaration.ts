import { bootstrapOption, commandConfigOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const deleteRecordsDeclaration = {
  name: 'delete-records',
  kafkaName: 'kafka-delete-records',
  summary:
    'This tool helps to delete records of the given partitions down to the specified offset.',
  options: [
    ...bootstrapOption('server(s) to use for bootstrapping'),
    {
      name: 'offset-json-file',
      description:
        'JSON file with the offsets before which to delete records: {"version": 1, "partitions": [{"topic": "orders", "partition": 0, "offset": 100}]}. An offset of -1 means the end of the log.',
      argument: { type: 'String', name: 'Offset json file path', completes: 'file' },
    },
    ...commandConfigOption('command config property file path'),
    ...usualOptions,
    {
      name: 'topic',
      description: 'Delete all records of this topic, instead of using --offset-json-file.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
      ours: true,
    },
    { name: 'yes', description: 'With --topic, skip the confirmation.', ours: true },
  ],
  examples: [
    {
      does: 'Delete the records before the offsets in a file',
      command: 'delete-records --offset-json-file offsets.json',
    },
    { does: 'Empty a topic', command: 'delete-records --topic orders' },
  ],
} as const satisfies ToolDeclaration

export type DeleteRecordsOption = OptionName<typeof deleteRecordsDeclaration>
