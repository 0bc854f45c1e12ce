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
      description:
        'Comma-separated files to dump: segments, indexes, snapshots or checkpoints. Required without --topic.',
      argument: { type: 'String', name: 'file1, file2, ...', isList: true, completes: 'file' },
    },
    {
      name: 'topic',
      description: 'Dump the segments of this topic of the local cluster, instead of --files.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
      ours: true,
    },
    {
      name: 'partition',
      description: 'With --topic, dump only this partition.',
      argument: { type: 'Integer', name: 'partition' },
      ours: true,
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
    {
      name: 'home',
      description: 'Directory of the local cluster, for --topic (or set JACKDAW_HOME).',
      argument: { type: 'String', name: 'directory', completes: 'file' },
      ours: true,
    },
    { name: 'debug', description: 'Print stack traces for errors.', ours: true },
  ],
  main: {
    '--topic': 'Topic of the local cluster, running or stopped',
    '--partition': 'Only this partition',
    '--files': 'Segments, indexes or snapshots, instead of --topic',
    '--print-data-log': 'Print each record, with its key and value',
    '--offsets-decoder': 'Decode the records of __consumer_offsets',
    '--output': "table, plain (Kafka's text) or json",
  },
  examples: [
    { does: 'Show the segments and their batches', command: 'dump-log --topic orders' },
    {
      does: 'Print the records of a partition',
      command: 'dump-log --topic orders --partition 0 --print-data-log',
    },
    {
      does: 'Print the metadata log as JSON',
      command: 'dump-log --topic __cluster_metadata --cluster-metadata-decoder --output json',
    },
  ],
} as const satisfies ToolDeclaration

export type DumpLogOption = OptionName<typeof dumpLogDeclaration>
