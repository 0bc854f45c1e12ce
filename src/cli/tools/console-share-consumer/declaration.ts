import {
  bootstrapOption,
  commandConfigOption,
  helpAndVersion,
  ownOptions,
} from '../../options/common.ts'
import type { OptionName } from '../../options/declare.ts'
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
      description: `Share group to join (default: ${defaultGroup}). Each record goes to one member. A new group starts at the position that share.auto.offset.reset sets, which defaults to latest.`,
      argument: { type: 'String', name: 'share group id', completes: 'group' },
    },
    ...asInConsoleConsumer('max-messages'),
    {
      name: 'timeout-ms',
      description: 'Exit if no record arrives for this many milliseconds.',
      argument: { type: 'Integer', name: 'timeout_ms' },
    },
    {
      name: 'release',
      description: 'Release records after printing them, so that they are redelivered.',
    },
    {
      name: 'reject',
      description: 'Reject records after printing them, so that they are never redelivered.',
    },
    {
      name: 'reject-message-on-error',
      description: "Reject records that can't be formatted, instead of exiting.",
    },
    ...asInConsoleConsumer('formatter'),
    {
      name: 'formatter-property',
      description:
        'Formatter property (name=value): print.delivery (the delivery count), or any property of console-consumer’s formatter. Repeatable.',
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
      description: 'Properties file for the consumer.',
      argument: { type: 'String', name: 'config file', completes: 'file' },
      deprecated: 'command-config',
    },
    ...helpAndVersion,
    ...ownOptions,
    ...asInConsoleConsumer('output', 'registry'),
  ],
  examples: [
    {
      does: 'Consume new records; run it twice to share the work',
      command: 'console-share-consumer --topic jobs --group workers',
    },
    {
      does: 'Inspect one record and release it',
      command:
        'console-share-consumer --topic jobs --group workers --max-messages 1 --release --formatter-property print.delivery=true',
    },
    {
      does: 'Acquire one record at a time, leaving the rest to other members',
      command:
        'console-share-consumer --topic jobs --group workers --command-property share.acquire.mode=record_limit --command-property max.poll.records=1',
    },
  ],
} as const satisfies ToolDeclaration

export type ConsoleShareConsumerOption = OptionName<typeof consoleShareConsumerDeclaration>
