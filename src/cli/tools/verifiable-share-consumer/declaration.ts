import { ownOptions } from '../../options/common.ts'
import { optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { verifiableConsumerDeclaration } from '../verifiable-consumer/declaration.ts'

const asInVerifiableConsumer = optionsOf(verifiableConsumerDeclaration)

export const verifiableShareConsumerDeclaration = {
  name: 'verifiable-share-consumer',
  kafkaName: 'kafka-verifiable-share-consumer',
  program: 'verifiable-share-consumer',
  summary:
    'This tool creates a share group and consumes messages from a specific topic and emits share consumer events (e.g. share consumer startup, received messages, and offsets acknowledged) as JSON objects to STDOUT.',
  options: [
    ...asInVerifiableConsumer('topic', 'group-id'),
    {
      name: 'max-messages',
      description: 'Stop when so many records are acknowledged. −1 means no limit.',
      argument: { type: 'Integer', name: 'MAX-MESSAGES' },
    },
    ...asInVerifiableConsumer('verbose'),
    {
      name: 'acknowledgement-mode',
      description:
        'auto, which is the default, acknowledges with the next fetch. sync and async use a request of their own, and sync waits for the answer.',
      argument: { type: 'String', name: 'ACKNOWLEDGEMENT-MODE' },
    },
    {
      name: 'offset-reset-strategy',
      description: 'First set the group’s share.auto.offset.reset: earliest or latest.',
      argument: { type: 'String', name: 'OFFSET-RESET-STRATEGY' },
    },
    {
      name: 'ack-pattern',
      description:
        'A cycle of accept, release, reject and renew, separated by commas. A record’s offset selects the entry, and a renewed record gets the next one. Requires --acknowledgement-mode sync or async.',
      argument: { type: 'String', name: 'ACK-PATTERN' },
    },
    ...asInVerifiableConsumer('command-config', 'bootstrap-server'),
    ...ownOptions,
  ],
  examples: [
    {
      does: 'records and their acknowledgements as JSON',
      command:
        'verifiable-share-consumer --topic jobs --group-id audit --offset-reset-strategy earliest --verbose',
    },
  ],
} as const satisfies ToolDeclaration
