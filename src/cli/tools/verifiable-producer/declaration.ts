import { bootstrapOption, commandConfigOption, ownOptions } from '../../options/common.ts'
import { type OptionName, optionsOf, type ToolDeclaration } from '../../options/declare.ts'
import { producerPerfTestDeclaration } from '../producer-perf-test/declaration.ts'

const asInProducerPerfTest = optionsOf(producerPerfTestDeclaration)

export const verifiableProducerDeclaration = {
  name: 'verifiable-producer',
  kafkaName: 'kafka-verifiable-producer',
  program: 'verifiable-producer',
  summary:
    'This tool produces increasing integers to the specified topic and prints JSON metadata to stdout on each "send" request, making externally visible which messages have been acked and which have not.',
  options: [
    ...asInProducerPerfTest('topic'),
    {
      name: 'max-messages',
      description: 'Number of records to produce, or -1 for no limit.',
      argument: { type: 'Integer', name: 'MAX-MESSAGES' },
    },
    {
      name: 'throughput',
      description: 'Maximum records per second, or -1 for no limit.',
      argument: { type: 'Integer', name: 'THROUGHPUT' },
    },
    {
      name: 'acks',
      description:
        'Required acknowledgements: 0 for none, 1 for the leader, or -1 for all in-sync replicas.',
      argument: { type: 'Integer', name: 'ACKS', oneOf: ['0', '1', '-1'] },
    },
    ...asInProducerPerfTest('producer.config'),
    {
      name: 'message-create-time',
      description:
        'Timestamp of the first record, in epoch milliseconds. Later timestamps advance with the clock.',
      argument: { type: 'Long', name: 'CREATE-TIME' },
    },
    {
      name: 'value-prefix',
      description: 'Integer to prefix each value with, followed by a period.',
      argument: { type: 'Integer', name: 'VALUE-PREFIX' },
    },
    {
      name: 'repeating-keys',
      description: 'Cycle through this many keys, counting from 0.',
      argument: { type: 'Integer', name: 'REPEATING-KEYS' },
    },
    ...commandConfigOption('CONFIG-FILE', 'producer'),
    ...bootstrapOption('HOST1:PORT1[,HOST2:PORT2[...]]'),
    ...ownOptions,
  ],
  // A group of a single option, as in Kafka's tool, which has another error message if the option
  // is missing.
  alternatives: [{ names: ['bootstrap-server'], required: false }],
  examples: [
    {
      does: 'Produce 100 numbers and print each one’s offset',
      command: 'verifiable-producer --topic orders --max-messages 100',
    },
  ],
} as const satisfies ToolDeclaration

export type VerifiableProducerOption = OptionName<typeof verifiableProducerDeclaration>
