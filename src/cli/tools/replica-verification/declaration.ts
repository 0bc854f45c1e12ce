import { helpAndVersion, ownOptions } from '../../options/common.ts'
import type { OptionName, ToolDeclaration } from '../../options/declare.ts'

export const replicaVerificationDeclaration = {
  name: 'replica-verification',
  kafkaName: 'kafka-replica-verification',
  summary: 'Validate that all replicas for a set of topics have the same data.',
  options: [
    {
      name: 'broker-list',
      description: 'Comma-separated broker addresses.',
      argument: { type: 'String', name: 'hostname: port,...,hostname:port', isList: true },
    },
    {
      name: 'topics-include',
      description: 'Verify only topics whose full name matches this regular expression.',
      argument: { type: 'String', name: 'Java regex (String)', completes: 'topic' },
      default: '.*',
    },
    {
      name: 'time',
      description: 'Where to start: a timestamp, -1 for the latest offset, or -2 for the earliest.',
      argument: { type: 'Long', name: 'timestamp/-1(latest)/-2 (earliest)' },
      default: '-1',
    },
    {
      name: 'report-interval-ms',
      description: 'How often to report the partition with the highest lag, in milliseconds.',
      argument: { type: 'Long', name: 'ms' },
      default: '30000',
    },
    {
      name: 'fetch-size',
      description: 'Maximum bytes to fetch per partition in one request.',
      argument: { type: 'Integer', name: 'bytes' },
      default: '1048576',
    },
    {
      name: 'max-wait-ms',
      description: 'How long a fetch waits for new records, in milliseconds.',
      argument: { type: 'Integer', name: 'ms' },
      default: '1000',
    },
    ...helpAndVersion,
    ...ownOptions,
  ],
  examples: [
    {
      does: 'Compare a topic’s replicas from the beginning',
      command: 'replica-verification --topics-include orders --time -2 --report-interval-ms 1000',
    },
  ],
} as const satisfies ToolDeclaration

export type ReplicaVerificationOption = OptionName<typeof replicaVerificationDeclaration>
