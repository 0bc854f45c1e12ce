import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  ownOptions,
} from '../../options/common.ts'
import { optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { consoleConsumerDeclaration } from '../console-consumer/declaration.ts'

export const defaultGroup = 'console-share-consumer'

const asInConsoleConsumer = optionsOf(consoleConsumerDeclaration)

export const consoleShareConsumerDeclaration = {
  name: 'console-share-consumer',
  kafkaName: 'kafka-console-share-consumer',
  summary:
    'This tool helps to read data from Kafka topics using share groups and outputs it to standard output.',
  options: [
    ...asInConsoleConsumer('topic'),
    ...bootstrapOption('server to connect to'),
    {
      name: 'group',
      description: `The share group, by default ${defaultGroup}. Each record goes to one of its members. A new group begins where its share.auto.offset.reset says, by default at the end.`,
      argument: { type: 'String', name: 'share group id', completes: 'group' },
    },
    ...asInConsoleConsumer('max-messages'),
    {
      name: 'timeout-ms',
      description: 'Stop if no record arrives for this time.',
      argument: { type: 'Integer', name: 'timeout_ms' },
    },
    {
      name: 'release',
      description:
        'Release the printed records instead of accepting them, so that they come again.',
    },
    {
      name: 'reject',
      description: 'Reject the printed records instead of accepting them. They do not come again.',
    },
    {
      name: 'reject-message-on-error',
      description: 'Reject records that cannot be printed, and go on.',
    },
    ...asInConsoleConsumer('formatter'),
    {
      name: 'formatter-property',
      description:
        'A property of the formatter; may be repeated: print.delivery (how often the record was delivered), and all those of console-consumer.',
      argument: { type: 'String', name: 'prop' },
    },
    ...asInConsoleConsumer(
      'property',
      'formatter-config',
      'key-deserializer',
      'value-deserializer',
      'enable-systest-events',
      'command-property',
      'consumer-property',
    ),
    ...commandConfigOption('config file', 'consumer'),
    {
      name: 'consumer-config',
      description: 'The old name.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
      deprecated: 'command-config',
    },
    ...helpAndVersion,
    ...ownOptions,
    ...asInConsoleConsumer('output', 'registry'),
  ],
  examples: [
    {
      does: 'work on new records; start it twice, and each record goes to one of the two',
      command: 'console-share-consumer --topic jobs --group workers',
    },
    {
      does: 'look at one record and put it back',
      command:
        'console-share-consumer --topic jobs --group workers --max-messages 1 --release --formatter-property print.delivery=true',
    },
    {
      does: 'take one record at a time, so that other members get the rest',
      command:
        'console-share-consumer --topic jobs --group workers --command-property share.acquire.mode=record_limit --command-property max.poll.records=1',
    },
  ],
} as const satisfies ToolDeclaration
