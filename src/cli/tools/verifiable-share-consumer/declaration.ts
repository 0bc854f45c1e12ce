import { ownOptions } from '../../options/common.ts'
import type { OptionName } from '../../options/declare.ts'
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
      description: 'Exit after acknowledging this many records, or -1 for no limit.',
      argument: { type: 'Integer', name: 'MAX-MESSAGES' },
    },
    ...asInVerifiableConsumer('verbose'),
    {
      name: 'acknowledgement-mode',
      description:
        'With auto (the default), acknowledgements travel with the next fetch. With sync or async, they use a separate request, and sync waits for the response.',
      argument: { type: 'String', name: 'ACKNOWLEDGEMENT-MODE' },
    },
    {
      name: 'offset-reset-strategy',
      description:
        'Set the group’s share.auto.offset.reset to earliest or latest before consuming.',
      argument: { type: 'String', name: 'OFFSET-RESET-STRATEGY' },
    },
    {
      name: 'ack-pattern',
      description:
        'Comma-separated cycle of accept, release, reject and renew. A record’s offset selects the entry, and a renewed record gets the next one. Requires --acknowledgement-mode sync or async.',
      argument: { type: 'String', name: 'ACK-PATTERN', isList: true },
    },
    ...asInVerifiableConsumer('command-config', 'bootstrap-server'),
    ...ownOptions,
  ],
  examples: [
    {
      does: 'Print records and their acknowledgements as JSON',
      command:
        'verifiable-share-consumer --topic jobs --group-id audit --offset-reset-strategy earliest --verbose',
    },
  ],
} as const satisfies ToolDeclaration

export type VerifiableShareConsumerOption = OptionName<typeof verifiableShareConsumerDeclaration>
