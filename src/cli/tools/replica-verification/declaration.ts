import { helpAndVersion, ownOptions } from '../../options/common.ts'
import type { ToolDeclaration } from '../../options/declare.ts'

export const replicaVerificationDeclaration = {
  name: 'replica-verification',
  kafkaName: 'kafka-replica-verification',
  summary: 'Validate that all replicas for a set of topics have the same data.',
  options: [
    {
      name: 'broker-list',
      description: 'Addresses of brokers, separated by commas.',
      argument: { type: 'String', name: 'hostname: port,...,hostname:port' },
    },
    {
      name: 'topics-include',
      description: 'Only topics whose whole name matches this regular expression.',
      argument: { type: 'String', name: 'Java regex (String)', completes: 'topic' },
      default: '.*',
    },
    {
      name: 'time',
      description: 'Where to begin: at a timestamp, at the end (-1) or at the beginning (-2).',
      argument: { type: 'Long', name: 'timestamp/-1(latest)/-2 (earliest)' },
      default: '-1',
    },
    {
      name: 'report-interval-ms',
      description: 'How often to print the partition whose comparison is furthest behind.',
      argument: { type: 'Long', name: 'ms' },
      default: '30000',
    },
    {
      name: 'fetch-size',
      description: 'How many bytes of a partition one request reads.',
      argument: { type: 'Integer', name: 'bytes' },
      default: '1048576',
    },
    {
      name: 'max-wait-ms',
      description: 'How long a request waits for new records.',
      argument: { type: 'Integer', name: 'ms' },
      default: '1000',
    },
    ...helpAndVersion,
    ...ownOptions,
  ],
  examples: [
    {
      does: 'compare all records of the replicas of a topic',
      command: 'replica-verification --topics-include orders --time -2 --report-interval-ms 1000',
    },
  ],
} as const satisfies ToolDeclaration
