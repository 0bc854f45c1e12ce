import { helpAndVersion, outputOption } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

const stringDecoder = 'org.apache.kafka.tools.api.StringDecoder'

export const dumpLogDeclaration = {
  name: 'dump-log',
  kafkaName: 'kafka-dump-log',
  summary:
    'This tool helps to parse a log file and dump its contents to the console, useful for debugging a seemingly corrupt log segment.',
  options: [
    {
      name: 'files',
      description: 'Comma-separated files to dump: segments, indexes, snapshots or checkpoints.',
      argument: { type: 'String', name: 'file1, file2, ...', isList: true, completes: 'file' },
      required: true,
    },
    {
      name: 'print-data-log',
      description: 'Print keys and values. Any decoder option implies this.',
    },
    {
      name: 'deep-iteration',
      description: 'Print individual records as well as batches. --print-data-log implies this.',
    },
    {
      name: 'verify-index-only',
      description: 'Verify an index against its log, and print only mismatches.',
    },
    {
      name: 'index-sanity-check',
      description: 'Run only the index checks that a broker runs at startup.',
    },
    {
      name: 'max-message-size',
      description: 'Maximum size of a batch that an index points to, in bytes.',
      argument: { type: 'Integer', name: 'size' },
      default: '5242880',
    },
    {
      name: 'max-bytes',
      description: 'Read at most this many bytes of a .log file.',
      argument: { type: 'Integer', name: 'size' },
      default: '2147483647',
    },
    {
      name: 'value-decoder-class',
      description: 'Class that decodes values.',
      argument: { type: 'String', optional: true },
      default: stringDecoder,
    },
    {
      name: 'key-decoder-class',
      description: 'Class that decodes keys.',
      argument: { type: 'String', optional: true },
      default: stringDecoder,
    },
    { name: 'offsets-decoder', description: 'Decode records of __consumer_offsets.' },
    {
      name: 'transaction-log-decoder',
      description: 'Decode records of __transaction_state.',
    },
    {
      name: 'cluster-metadata-decoder',
      description: 'Decode records of the metadata log.',
    },
    {
      name: 'remote-log-metadata-decoder',
      description: "Decode tiered storage records. Jackdaw doesn't support tiered storage.",
    },
    {
      name: 'share-group-state-decoder',
      description: 'Decode records of __share_group_state.',
    },
    {
      name: 'skip-record-metadata',
      description: 'Print only keys and values, and skip control records.',
    },
    ...helpAndVersion,
    ...outputOption,
    { name: 'debug', description: 'Print stack traces for errors.', ours: true },
  ],
  examples: [
    {
      does: 'Print the records in a segment',
      command: 'dump-log --files orders-0/00000000000000000000.log --print-data-log',
    },
    {
      does: 'Print a cluster’s metadata log as JSON',
      command:
        'dump-log --files __cluster_metadata-0/00000000000000000000.log --cluster-metadata-decoder --output json',
    },
  ],
} as const satisfies ToolDeclaration

export type DumpLogOption = OptionName<typeof dumpLogDeclaration>
