import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  ownOptions,
} from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

export const defaultFormatter = 'org.apache.kafka.tools.consumer.DefaultMessageFormatter'

export const consoleConsumerDeclaration = {
  name: 'console-consumer',
  kafkaName: 'kafka-console-consumer',
  summary: 'This tool helps to read data from Kafka topics and outputs it to standard output.',
  options: [
    {
      name: 'topic',
      description: 'The topic to read.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'include',
      description: 'Read all topics whose whole name matches this regular expression.',
      argument: { type: 'String', name: 'Java regex (String)' },
    },
    ...bootstrapOption('server to connect to'),
    {
      name: 'partition',
      description: 'Read only this partition, or a list such as 0,1, without a group.',
      argument: { type: 'Integer', name: 'partition' },
    },
    {
      name: 'offset',
      description:
        'Where to start in each partition: an offset, earliest, latest, or -N for the last N records.',
      argument: { type: 'String', name: 'consume offset' },
      default: 'latest',
    },
    {
      name: 'from-beginning',
      description: 'Start with the oldest record if the group has no committed offset.',
    },
    {
      name: 'group',
      description: 'Read as a member of this group, and commit offsets.',
      argument: { type: 'String', name: 'consumer group id', completes: 'group' },
    },
    {
      name: 'max-messages',
      description: 'Stop after this number of records.',
      argument: { type: 'Integer', name: 'num_messages' },
    },
    {
      name: 'timeout-ms',
      description: 'Stop if no record arrives for this time.',
      argument: { type: 'Long', name: 'timeout_ms' },
    },
    {
      name: 'isolation-level',
      description: 'read_committed leaves out the records of open and aborted transactions.',
      argument: { type: 'String', oneOf: ['read_committed', 'read_uncommitted'] },
      default: 'read_uncommitted',
    },
    {
      name: 'skip-message-on-error',
      description: 'Skip records that cannot be printed.',
    },
    {
      name: 'formatter',
      description: 'The class that formats records.',
      argument: { type: 'String', name: 'class' },
      default: defaultFormatter,
    },
    {
      name: 'formatter-property',
      description:
        'A property of the formatter; may be repeated: print.timestamp, print.partition, print.offset, print.epoch, print.headers, print.key, print.value, key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer, headers.deserializer.',
      argument: { type: 'String', name: 'prop' },
    },
    {
      name: 'property',
      description: 'The old name.',
      argument: { type: 'String', name: 'prop' },
      deprecated: 'formatter-property',
    },
    {
      name: 'formatter-config',
      description: 'File with properties of the formatter.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
    },
    {
      name: 'key-deserializer',
      description: 'The deserializer for keys, a class of Kafka’s serialization package.',
      argument: { type: 'String', name: 'deserializer for keys' },
    },
    {
      name: 'value-deserializer',
      description: 'The deserializer for values.',
      argument: { type: 'String', name: 'deserializer for values' },
    },
    {
      name: 'enable-systest-events',
      description: 'Print shutdown_complete at the end.',
    },
    {
      name: 'command-property',
      description: 'A configuration of the consumer, name=value; may be repeated.',
      argument: { type: 'String', name: 'consumer_prop' },
    },
    {
      name: 'consumer-property',
      description: 'The old name.',
      argument: { type: 'String', name: 'consumer_prop' },
      deprecated: 'command-property',
    },
    ...commandConfigOption('config file', 'consumer'),
    {
      name: 'consumer.config',
      description: 'The old name.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
      deprecated: 'command-config',
    },
    ...helpAndVersion,
    ...ownOptions,
    {
      name: 'output',
      description:
        'Output format: plain (uses the formatter), jsonl (one JSON object per record), objects (like jsonl, but JSON keys and values stay JSON) or pretty (human-readable).',
      argument: {
        type: 'String',
        name: 'form',
        oneOf: ['plain', 'json', 'jsonl', 'objects', 'pretty'],
      },
      ours: true,
    },
    {
      name: 'registry',
      description:
        'Schema registry URL (or set SCHEMA_REGISTRY_URL). With it, --output jsonl and objects also decode records, as pretty always does.',
      argument: { type: 'String', name: 'url' },
      ours: true,
    },
    {
      name: 'from',
      description:
        'Start at the beginning, or at this time: 2026-11-25T09:00, yesterday, or a duration ago (15m, 2h30m, 1d). Reads up to the current end, without a consumer group.',
      argument: { type: 'String', name: 'time' },
      ours: true,
    },
    {
      name: 'to',
      description:
        'Stop at the current end of the log (end or now), or at this time: 2026-11-25T09:00, yesterday, or a duration ago (15m). Starts at the beginning unless you pass --from.',
      argument: { type: 'String', name: 'time' },
      ours: true,
    },
    {
      name: 'tail',
      description:
        'Read this many records from the end of each partition, without a consumer group.',
      argument: { type: 'Integer', name: 'records' },
      ours: true,
    },
    {
      name: 'follow',
      description: 'Keep waiting for new records when using --from or --tail.',
      ours: true,
    },
    {
      name: 'key',
      description: 'Only print records with exactly this key. Repeatable.',
      argument: { type: 'String', name: 'key' },
      ours: true,
    },
    {
      name: 'key-format',
      description:
        'Decode keys as string, long, int, short, double, float, boolean, uuid or hex, or with a schema file (.avsc, .proto, .json).',
      argument: { type: 'String', name: 'format', completes: 'file' },
      ours: true,
    },
    {
      name: 'value-format',
      description: 'Decode values with one of the formats of --key-format.',
      argument: { type: 'String', name: 'format', completes: 'file' },
      ours: true,
    },
    {
      name: 'message',
      description: 'The Protobuf message of the values (default: the first one in the file).',
      argument: { type: 'String', name: 'name' },
      ours: true,
    },
    {
      name: 'key-message',
      description: 'The Protobuf message of the keys.',
      argument: { type: 'String', name: 'name' },
      ours: true,
    },
    {
      name: 'grep',
      description: 'Only print records whose key or value matches this regular expression.',
      argument: { type: 'String', name: 'regex' },
      ours: true,
    },
    {
      name: 'where',
      description:
        'Only print records that match this condition: key=a, header.trace!=b, value~^E, $.user.age>=18. Repeatable; all conditions must match.',
      argument: { type: 'String', name: 'condition' },
      ours: true,
    },
    {
      name: 'sample',
      description: 'Print a random sample of the records, such as 0.01 or 1%.',
      argument: { type: 'String', name: 'share' },
      ours: true,
    },
  ],
  examples: [
    {
      does: 'the first five records',
      command: 'console-consumer --topic orders --from-beginning --max-messages 5',
    },
    {
      does: 'print keys, too',
      command: 'console-consumer --topic orders --formatter-property print.key=true',
    },
    {
      does: 'errors of the last 15 minutes',
      command: "console-consumer --topic orders --from 15m --where '$.status >= 500'",
    },
    {
      does: 'the last ten records of each partition, and new ones',
      command: 'console-consumer --topic orders --tail 10 --follow',
    },
    {
      does: 'complete records, for a program',
      command: 'console-consumer --topic orders --from-beginning --output jsonl',
    },
    {
      does: 'the same for jq, which reads JSON values as objects',
      command:
        "console-consumer --topic orders --from-beginning --timeout-ms 3000 --output objects | jq '.value.status'",
    },
    {
      does: 'the last ten records of each partition, for people',
      command: 'console-consumer --topic orders --tail 10 --output pretty',
    },
  ],
} as const satisfies ToolDeclaration
