import { formatNames } from '../../../base/format-names.ts'
import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const lineReader = 'org.apache.kafka.tools.LineMessageReader'

export const consoleProducerDeclaration = {
  name: 'console-producer',
  kafkaName: 'kafka-console-producer',
  summary: 'This tool helps to read data from standard input and publish it to Kafka.',
  options: [
    {
      name: 'topic',
      description: 'Topic to produce to.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
      required: true,
    },
    ...bootstrapOption('server to connect to'),
    {
      name: 'sync',
      description: 'Wait for each record to be acknowledged before sending the next.',
    },
    {
      name: 'compression-codec',
      description:
        'Compression codec: none, gzip, snappy, lz4 or zstd. Without a value, gzip is used.',
      argument: {
        type: 'String',
        name: 'compression-codec',
        optional: true,
        oneOf: ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
      },
    },
    {
      name: 'batch-size',
      description: 'Batch size per partition, in bytes.',
      argument: { type: 'Integer', name: 'size' },
      default: '16384',
    },
    {
      name: 'max-partition-memory-bytes',
      description: 'Batch size per partition, in bytes. Overrides --batch-size.',
      argument: { type: 'Integer', name: 'memory in bytes per partition' },
      default: '16384',
      deprecated: 'batch-size',
    },
    {
      name: 'message-send-max-retries',
      description: 'Number of retries after a retriable error.',
      argument: { type: 'Integer' },
      default: '3',
    },
    {
      name: 'retry-backoff-ms',
      description: 'Back-off before a retry, in milliseconds.',
      argument: { type: 'Long' },
      default: '100',
    },
    {
      name: 'timeout',
      description:
        'How long to wait for more records to fill a batch (linger.ms), in milliseconds.',
      argument: { type: 'Long', name: 'timeout_ms' },
      default: '1000',
    },
    {
      name: 'request-required-acks',
      description:
        'Required acknowledgements: 0 for none, 1 for the leader, all or -1 for all in-sync replicas.',
      argument: { type: 'String', name: 'request required acks', oneOf: ['0', '1', 'all', '-1'] },
      default: '-1',
    },
    {
      name: 'request-timeout-ms',
      description: 'How long to wait for a broker’s response, in milliseconds.',
      argument: { type: 'Integer', name: 'request timeout ms' },
      default: '1500',
    },
    {
      name: 'metadata-expiry-ms',
      description: 'How often to refresh metadata, in milliseconds.',
      argument: { type: 'Long', name: 'metadata expiration interval' },
      default: '300000',
    },
    {
      name: 'max-block-ms',
      description: 'How long to wait for the brokers and the topic at first, in milliseconds.',
      argument: { type: 'Long', name: 'max block on send' },
      default: '60000',
    },
    {
      name: 'max-memory-bytes',
      description:
        'Size of the buffer for unsent records, in bytes. By default it has 2 to 6 MiB, and grows to 32 MiB for a pipe during an outage.',
      argument: { type: 'Long', name: 'total memory in bytes' },
    },
    {
      name: 'socket-buffer-size',
      description: 'Size of the TCP send buffer, in bytes.',
      argument: { type: 'Integer', name: 'size' },
      default: '102400',
    },
    {
      name: 'line-reader',
      description: 'Class that reads records from standard input.',
      argument: { type: 'String', name: 'reader_class' },
      default: lineReader,
    },
    {
      name: 'reader-property',
      description:
        'Reader property (name=value): parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, headers.key.separator, ignore.error or null.marker. Repeatable.',
      argument: { type: 'String', name: 'prop' },
    },
    {
      name: 'property',
      description: 'Reader property (name=value).',
      argument: { type: 'String', name: 'prop' },
      deprecated: 'reader-property',
    },
    {
      name: 'reader-config',
      description: 'Properties file for the reader.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
    },
    {
      name: 'command-property',
      description: 'Producer property (name=value). Repeatable.',
      argument: { type: 'String', name: 'producer_prop' },
    },
    {
      name: 'producer-property',
      description: 'Producer property (name=value).',
      argument: { type: 'String', name: 'producer_prop' },
      deprecated: 'command-property',
    },
    ...commandConfigOption('config file', 'producer'),
    {
      name: 'producer.config',
      description: 'Properties file for the producer.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
      deprecated: 'command-config',
    },
    ...helpAndVersion,
    ...ownOptions,
    {
      name: 'input',
      description:
        'Input format: plain (each line is a value), values (each JSON object or array element is a value), csv or tsv (each row is a JSON object), jsonl (records as "jackdaw consume" prints them), kcat (the output of kcat -J), file (the whole input is one value), or auto, which is the default of "jackdaw produce".',
      argument: {
        type: 'String',
        name: 'format',
        oneOf: ['auto', 'plain', 'values', 'csv', 'tsv', 'json', 'jsonl', 'kcat', 'file'],
      },
      ours: true,
    },
    {
      name: 'delimiter',
      description:
        'Delimiter between the columns of CSV, such as ";" or "\\t" (default: detected).',
      argument: { type: 'String', name: 'text' },
      ours: true,
    },
    {
      name: 'columns',
      description: 'Names of the columns, such as id,name, for CSV or TSV that has no header.',
      argument: { type: 'String', name: 'names' },
      ours: true,
    },
    {
      name: 'skip-lines',
      description:
        'Skip this many lines before the header of CSV or TSV, or with --columns before the first row (default: a detected title). It also confirms a header that looks like data.',
      argument: { type: 'String', name: 'count' },
      ours: true,
    },
    {
      name: 'value',
      description: 'Write one record with this value, instead of reading standard input.',
      argument: { type: 'String', name: 'text' },
      ours: true,
    },
    {
      name: 'no-value',
      description:
        'Write one record with a null value: a tombstone, which deletes its key from a compacted topic.',
      ours: true,
    },
    {
      name: 'key',
      description: 'Key of the records.',
      argument: { type: 'String', name: 'text' },
      ours: true,
    },
    {
      name: 'header',
      description: 'Header (name=value) of the records. Repeatable.',
      argument: { type: 'String', name: 'header' },
      ours: true,
    },
    {
      name: 'file',
      description: 'Write this file as one record, instead of reading standard input. Repeatable.',
      argument: { type: 'String', name: 'file', completes: 'file' },
      ours: true,
    },
    {
      name: 'key-separator',
      description:
        'Split each line into key and value at the first occurrence of this text outside JSON.',
      argument: { type: 'String', name: 'text' },
      ours: true,
    },
    {
      name: 'key-field',
      description: 'Take each key from this CSV column or JSON field, such as id or $.user.id.',
      argument: { type: 'String', name: 'field' },
      ours: true,
    },
    {
      name: 'key-format',
      description:
        'Write keys as Kafka’s serializers do: long, int, short, double, float, boolean or uuid. hex takes any bytes as digits.',
      argument: { type: 'String', name: 'format', oneOf: formatNames },
      ours: true,
    },
    {
      name: 'value-format',
      description: 'Write values in this format, as --key-format does for keys.',
      argument: { type: 'String', name: 'format', oneOf: formatNames },
      ours: true,
    },
    {
      name: 'empty-as-null',
      description:
        'Write empty keys and values as null, so that a line with only a key is a tombstone.',
      ours: true,
    },
    {
      name: 'partition',
      description: 'Write to this partition. With -1, the partitions in the input are ignored.',
      argument: { type: 'String', name: 'partition' },
      ours: true,
    },
    {
      name: 'rate',
      description: 'Send at most this many records per second, evenly spaced, such as 10 or 0.5.',
      argument: { type: 'String', name: 'records' },
      ours: true,
    },
    {
      name: 'schema',
      description:
        'Serialize JSON input with this schema: a file (.avsc, .proto or .json) to register for the topic, or "latest" for the topic’s latest version.',
      argument: { type: 'String', name: 'file', completes: 'file' },
      ours: true,
    },
    {
      name: 'key-schema',
      description:
        'Write keys with this schema: a file, which is registered as TOPIC-key, or latest. With --schema, the default is latest if that subject exists.',
      argument: { type: 'String', name: 'file', completes: 'file' },
      ours: true,
    },
    {
      name: 'message',
      description: 'Protobuf message type of the values (default: the first one in the schema).',
      argument: { type: 'String', name: 'name' },
      ours: true,
    },
    {
      name: 'key-message',
      description: 'Protobuf message type of the keys (default: the first one in the schema).',
      argument: { type: 'String', name: 'name' },
      ours: true,
    },
    {
      name: 'registry',
      description: 'Schema registry URL for --schema (or set SCHEMA_REGISTRY_URL).',
      argument: { type: 'String', name: 'url' },
      ours: true,
    },
    {
      name: 'input-encoding',
      description:
        'Encoding of standard input, such as windows-1252, shift_jis or utf-16le, or "bytes" to pass it through unchanged. Defaults to UTF-8, or UTF-16 if the input starts with a byte-order mark.',
      argument: {
        type: 'String',
        name: 'encoding',
        oneOf: ['utf-8', 'utf-16le', 'utf-16be', 'latin1', 'windows-1252', 'bytes'],
      },
      ours: true,
    },
  ],
  examples: [
    {
      does: 'Produce each line as a record',
      command: 'cat access.log | console-producer --topic orders',
    },
    {
      does: 'Split each line into key and value at a colon',
      command:
        'console-producer --topic orders --reader-property parse.key=true --reader-property key.separator=:',
    },
    {
      does: 'Produce one record with a key and a header',
      command: `console-producer --topic orders --key user-1 --header trace=1 --value '{"status": 200}'`,
    },
    {
      does: 'Produce records from JSON Lines',
      command: `echo '{"key": "user-1", "value": {"status": 200}}' | console-producer --topic orders --input jsonl`,
    },
    {
      does: 'Copy a topic, including keys and headers',
      command:
        'console-consumer --topic orders --from-beginning --timeout-ms 3000 --output jsonl | console-producer --topic copy --input jsonl',
    },
  ],
} as const satisfies ToolDeclaration

export type ConsoleProducerOption = OptionName<typeof consoleProducerDeclaration>
