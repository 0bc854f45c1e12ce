import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const defaultFormatter = 'org.apache.kafka.tools.consumer.DefaultMessageFormatter'

export const consoleConsumerDeclaration = {
  name: 'console-consumer',
  kafkaName: 'kafka-console-consumer',
  summary: 'This tool helps to read data from Kafka topics and outputs it to standard output.',
  options: [
    {
      name: 'topic',
      description: 'Topic to consume.',
      argument: { type: 'String', name: 'topic', completes: 'topic' },
    },
    {
      name: 'include',
      description: 'Consume all topics whose full name matches this regular expression.',
      argument: { type: 'String', name: 'Java regex (String)' },
    },
    ...bootstrapOption('server to connect to'),
    {
      name: 'partition',
      description: 'Consume only this partition, or a list such as 0,1, without a consumer group.',
      argument: { type: 'Integer', name: 'partition' },
    },
    {
      name: 'offset',
      description:
        'Start offset in each partition: a number, earliest, latest, or -N for the last N records.',
      argument: { type: 'String', name: 'consume offset' },
      default: 'latest',
    },
    {
      name: 'from-beginning',
      description: 'Start at the earliest offset if the group has no committed offset.',
    },
    {
      name: 'group',
      description: 'Join this consumer group and commit offsets.',
      argument: { type: 'String', name: 'consumer group id', completes: 'group' },
    },
    {
      name: 'max-messages',
      description: 'Exit after this many records.',
      argument: { type: 'Integer', name: 'num_messages' },
    },
    {
      name: 'timeout-ms',
      description: 'Exit if no record arrives for this many milliseconds.',
      argument: { type: 'Long', name: 'timeout_ms' },
    },
    {
      name: 'isolation-level',
      description:
        'With read_committed, skip the records of open and aborted transactions. "jackdaw consume" defaults to that, except with --output pretty and no group.',
      argument: { type: 'String', oneOf: ['read_committed', 'read_uncommitted'] },
      default: 'read_uncommitted',
    },
    {
      name: 'skip-message-on-error',
      description: "Skip records that can't be formatted, instead of exiting.",
    },
    {
      name: 'formatter',
      description: 'Class that formats the records.',
      argument: { type: 'String', name: 'class' },
      default: defaultFormatter,
    },
    {
      name: 'formatter-property',
      description:
        'Formatter property (name=value): print.timestamp, print.partition, print.offset, print.epoch, print.headers, print.key, print.value, key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer or headers.deserializer. Repeatable.',
      argument: { type: 'String', name: 'prop' },
    },
    {
      name: 'property',
      description: 'Formatter property (name=value).',
      argument: { type: 'String', name: 'prop' },
      deprecated: 'formatter-property',
    },
    {
      name: 'formatter-config',
      description: 'Properties file for the formatter.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
    },
    {
      name: 'key-deserializer',
      description: 'Key deserializer: a class in Kafka’s serialization package.',
      argument: { type: 'String', name: 'deserializer for keys' },
    },
    {
      name: 'value-deserializer',
      description: 'Value deserializer: a class in Kafka’s serialization package.',
      argument: { type: 'String', name: 'deserializer for values' },
    },
    {
      name: 'enable-systest-events',
      description: 'Print shutdown_complete on exit, for Kafka’s system tests.',
    },
    {
      name: 'command-property',
      description: 'Consumer property (name=value). Repeatable.',
      argument: { type: 'String', name: 'consumer_prop' },
    },
    {
      name: 'consumer-property',
      description: 'Consumer property (name=value).',
      argument: { type: 'String', name: 'consumer_prop' },
      deprecated: 'command-property',
    },
    ...commandConfigOption('config file', 'consumer'),
    {
      name: 'consumer.config',
      description: 'Properties file for the consumer.',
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
        name: 'format',
        oneOf: ['plain', 'json', 'jsonl', 'objects', 'pretty'],
      },
      ours: true,
    },
    {
      name: 'format',
      description:
        'Print each record with a format string, as kcat does: %k key, %s or %v value, %h headers, %t topic, %p partition, %o offset, %T timestamp, %K and %S sizes, and %R the value’s size as four bytes. No newline is added.',
      argument: { type: 'String', name: 'format' },
      ours: true,
    },
    {
      name: 'quiet',
      description: 'Print only warnings and errors to stderr, without the count and the notes.',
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
        'Read this many records from the end of each partition, without a consumer group. They are sorted by time unless you add --follow. With --from or --to, only records of that period count.',
      argument: { type: 'Integer', name: 'records' },
      ours: true,
    },
    {
      name: 'follow',
      description: 'Keep waiting for new records when using --from or --tail.',
      ours: true,
    },
    {
      name: 'timeout',
      description:
        'Stop after this long, such as 30s or 30000. The exit code is 1 if --max-messages or the end of the range wasn’t reached.',
      argument: { type: 'String', name: 'duration' },
      ours: true,
    },
    {
      name: 'rate',
      description:
        'Print at most this many records per second, evenly spaced, such as 10 or 0.5. A group commits only what has been printed.',
      argument: { type: 'String', name: 'records' },
      ours: true,
    },
    {
      name: 'latest-per-key',
      description:
        'Read to the current end, and print only the last committed record of each key, without deleted keys. Filters apply afterwards.',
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
      description:
        'Decode values as string, long, int, short, double, float, boolean, uuid or hex, or with a schema file (.avsc, .proto, .json).',
      argument: { type: 'String', name: 'format', completes: 'file' },
      ours: true,
    },
    {
      name: 'message',
      description: 'Protobuf message type of the values (default: the first one in the file).',
      argument: { type: 'String', name: 'name' },
      ours: true,
    },
    {
      name: 'key-message',
      description: 'Protobuf message type of the keys (default: the first one in the file).',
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
        'Only print records that match this condition: key=a, header.trace!=b, value~^E, $.user.age>=18. Combine comparisons with and, or and parentheses. Repeatable; all conditions must match.',
      argument: { type: 'String', name: 'condition' },
      ours: true,
    },
    {
      name: 'sample',
      description: 'Print a random sample of the records, such as 0.01 or 1%.',
      argument: { type: 'String', name: 'fraction' },
      ours: true,
    },
  ],
  examples: [
    {
      does: 'Print the first five records',
      command: 'console-consumer --topic orders --from-beginning --max-messages 5',
    },
    {
      does: 'Print keys as well as values',
      command: 'console-consumer --topic orders --formatter-property print.key=true',
    },
    {
      does: 'Print the errors of the last 15 minutes',
      command: "console-consumer --topic orders --from 15m --where '$.status >= 500'",
    },
    {
      does: 'Print the last ten records of each partition, then follow',
      command: 'console-consumer --topic orders --tail 10 --follow',
    },
    {
      does: 'Print complete records as JSON Lines',
      command: 'console-consumer --topic orders --from-beginning --output jsonl',
    },
    {
      does: 'Query JSON values with jq',
      command:
        "console-consumer --topic orders --from-beginning --timeout-ms 3000 --output objects | jq '.value.status'",
    },
    {
      does: 'Pretty-print the last ten records of each partition',
      command: 'console-consumer --topic orders --tail 10 --output pretty',
    },
  ],
} as const satisfies ToolDeclaration

/** What `jackdaw consume` parses. */
export const consumeDeclaration = {
  ...consoleConsumerDeclaration,
  options: [
    ...consoleConsumerDeclaration.options,
    {
      name: 'exec',
      description:
        'Read to the end, run this program with the records as its standard input, and commit only if it exits with 0. It requires --group, and takes all remaining words.',
      argument: { type: 'String', name: 'program', takesRest: true },
      ours: true,
    },
  ],
} as const satisfies ToolDeclaration

export type ConsoleConsumerOption = OptionName<typeof consumeDeclaration>
