import { bootstrapOption, usualOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const endToEndLatencyDeclaration = {
  name: 'e2e-latency',
  kafkaName: 'kafka-e2e-latency',
  summary:
    'This tool measures end-to-end latency in Kafka by sending messages and timing their reception.',
  options: [
    ...bootstrapOption('bootstrap-server'),
    {
      name: 'topic',
      description: "Topic to produce to and consume from. It's created if it doesn't exist.",
      argument: { type: 'String', name: 'topic-name', completes: 'topic' },
    },
    {
      name: 'num-records',
      description: 'Number of records to send, one at a time.',
      argument: { type: 'Integer', name: 'count' },
    },
    {
      name: 'producer-acks',
      description: 'Required acknowledgements: 1 for the leader, or all for all in-sync replicas.',
      argument: { type: 'String', name: 'producer-acks', oneOf: ['1', 'all'] },
    },
    {
      name: 'record-size',
      description: 'Size of each value, in bytes.',
      argument: { type: 'Integer', name: 'bytes' },
    },
    {
      name: 'record-key-size',
      description: 'Size of each key in bytes, or 0 for no key.',
      argument: { type: 'Integer', name: 'bytes', optional: true },
      default: '0',
    },
    {
      name: 'num-headers',
      description: 'Number of headers per record.',
      argument: { type: 'Integer', name: 'count', optional: true },
      default: '0',
    },
    {
      name: 'record-header-key-size',
      description: 'Size of each header key, in bytes.',
      argument: { type: 'Integer', name: 'bytes', optional: true },
      default: '0',
    },
    {
      name: 'record-header-size',
      description: 'Size of each header value in bytes, or -1 for null.',
      argument: { type: 'Integer', name: 'bytes', optional: true },
      default: '0',
    },
    {
      name: 'command-config',
      description: 'Properties file for the clients.',
      argument: { type: 'String', name: 'config-file', optional: true, completes: 'file' },
    },
    ...usualOptions,
  ],
  examples: [
    {
      does: 'Measure the latency from producer to consumer',
      command:
        'e2e-latency --topic latency --num-records 1000 --producer-acks all --record-size 100',
    },
  ],
} as const satisfies ToolDeclaration

export type EndToEndLatencyOption = OptionName<typeof endToEndLatencyDeclaration>
