import { helpAndVersion, outputOption } from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

const stringDecoder = 'org.apache.kafka.tools.api.StringDecoder'

export const dumpLogDeclaration = {
  name: 'dump-log',
  kafkaName: 'kafka-dump-log',
  summary:
    'This tool helps to parse a log file and dump its contents to the console, useful for debugging a seemingly corrupt log segment.',
  options: [
    {
      name: 'files',
      description:
        'The files to show, separated by commas: segments, indexes, snapshots, checkpoints.',
      argument: { type: 'String', name: 'file1, file2, ...', completes: 'file' },
      required: true,
    },
    {
      name: 'print-data-log',
      description: 'Show keys and values. Each option for a decoder implies it.',
    },
    {
      name: 'deep-iteration',
      description: 'Show records, not only batches. --print-data-log implies it.',
    },
    {
      name: 'verify-index-only',
      description: 'Compare an index with its log, and show only differences.',
    },
    {
      name: 'index-sanity-check',
      description: 'Make only the checks of a broker at startup on an index.',
    },
    {
      name: 'max-message-size',
      description: 'The maximum size of a batch that an index points to, in bytes.',
      argument: { type: 'Integer', name: 'size' },
      default: '5242880',
    },
    {
      name: 'max-bytes',
      description: 'Read only this many bytes of a .log file.',
      argument: { type: 'Integer', name: 'size' },
      default: '2147483647',
    },
    {
      name: 'value-decoder-class',
      description: 'The decoder for values.',
      argument: { type: 'String', optional: true },
      default: stringDecoder,
    },
    {
      name: 'key-decoder-class',
      description: 'The decoder for keys.',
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
      description: 'Decode records of tiered storage, which Jackdaw does not have.',
    },
    {
      name: 'share-group-state-decoder',
      description: 'Decode records of __share_group_state.',
    },
    {
      name: 'skip-record-metadata',
      description: 'Show only the keys and values of records, and no control records.',
    },
    ...helpAndVersion,
    ...outputOption,
    { name: 'debug', description: 'Print stack traces for errors.', ours: true },
  ],
  examples: [
    {
      does: 'the content of a segment',
      command: 'dump-log --files orders-0/00000000000000000000.log --print-data-log',
    },
    {
      does: 'the metadata of a cluster, for jq',
      command:
        'dump-log --files __cluster_metadata-0/00000000000000000000.log --cluster-metadata-decoder --output json',
    },
  ],
} as const satisfies ToolDeclaration
