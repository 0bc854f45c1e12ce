import type { Tool } from './run/tool.ts'
import type { ConfluentName } from './tools/confluent.ts'

/**
 * Every Kafka and Confluent tool by its command name. The build generates an entry point from each
 * row, and a test compares the table with package.json and bin/.
 */
export const tools = {
  topics: async () => (await import('./tools/topics/topics.ts')).tool,
  'console-producer': async () =>
    (await import('./tools/console-producer/console-producer.ts')).tool,
  'console-consumer': async () =>
    (await import('./tools/console-consumer/console-consumer.ts')).tool,
  'console-share-consumer': async () =>
    (await import('./tools/console-share-consumer/console-share-consumer.ts')).tool,
  'avro-console-producer': () => loadConfluentTool('avro-console-producer'),
  'avro-console-consumer': () => loadConfluentTool('avro-console-consumer'),
  'protobuf-console-producer': () => loadConfluentTool('protobuf-console-producer'),
  'protobuf-console-consumer': () => loadConfluentTool('protobuf-console-consumer'),
  'json-schema-console-producer': () => loadConfluentTool('json-schema-console-producer'),
  'json-schema-console-consumer': () => loadConfluentTool('json-schema-console-consumer'),
  'consumer-groups': async () => (await import('./tools/consumer-groups/consumer-groups.ts')).tool,
  'share-groups': async () => (await import('./tools/share-groups/share-groups.ts')).tool,
  'streams-groups': async () => (await import('./tools/streams-groups/streams-groups.ts')).tool,
  'streams-application-reset': async () =>
    (await import('./tools/streams-application-reset/streams-application-reset.ts')).tool,
  'dump-log': async () => (await import('./tools/dump-log/dump-log.ts')).tool,
  'get-offsets': async () => (await import('./tools/get-offsets/get-offsets.ts')).tool,
  configs: async () => (await import('./tools/configs/configs.ts')).tool,
  'client-metrics': async () => (await import('./tools/client-metrics/client-metrics.ts')).tool,
  groups: async () => (await import('./tools/groups/groups.ts')).tool,
  'delete-records': async () => (await import('./tools/delete-records/delete-records.ts')).tool,
  'broker-api-versions': async () =>
    (await import('./tools/broker-api-versions/broker-api-versions.ts')).tool,
  'log-dirs': async () => (await import('./tools/log-dirs/log-dirs.ts')).tool,
  cluster: async () => (await import('./tools/cluster/cluster.ts')).tool,
  acls: async () => (await import('./tools/acls/acls.ts')).tool,
  'delegation-tokens': async () =>
    (await import('./tools/delegation-tokens/delegation-tokens.ts')).tool,
  features: async () => (await import('./tools/features/features.ts')).tool,
  'metadata-quorum': async () => (await import('./tools/metadata-quorum/metadata-quorum.ts')).tool,
  'metadata-shell': async () => (await import('./tools/metadata-shell/metadata-shell.ts')).tool,
  'replica-verification': async () =>
    (await import('./tools/replica-verification/replica-verification.ts')).tool,
  'leader-election': async () => (await import('./tools/leader-election/leader-election.ts')).tool,
  'reassign-partitions': async () =>
    (await import('./tools/reassign-partitions/reassign-partitions.ts')).tool,
  transactions: async () => (await import('./tools/transactions/transactions.ts')).tool,
  'producer-perf-test': async () =>
    (await import('./tools/producer-perf-test/producer-perf-test.ts')).tool,
  'consumer-perf-test': async () =>
    (await import('./tools/consumer-perf-test/consumer-perf-test.ts')).tool,
  'share-consumer-perf-test': async () =>
    (await import('./tools/share-consumer-perf-test/share-consumer-perf-test.ts')).tool,
  'e2e-latency': async () => (await import('./tools/e2e-latency/e2e-latency.ts')).tool,
  'verifiable-producer': async () =>
    (await import('./tools/verifiable-producer/verifiable-producer.ts')).tool,
  'verifiable-consumer': async () =>
    (await import('./tools/verifiable-consumer/verifiable-consumer.ts')).tool,
  'verifiable-share-consumer': async () =>
    (await import('./tools/verifiable-share-consumer/verifiable-share-consumer.ts')).tool,
} as const satisfies { readonly [name: string]: () => Promise<Tool> }

export const toolNames: readonly string[] = Object.keys(tools)

async function loadConfluentTool(name: ConfluentName): Promise<Tool> {
  return (await import('./tools/confluent.ts')).confluentTools[name].loadTool()
}

/** Returns a tool's loader. Also accepts Apache's script names, such as `kafka-topics.sh`. */
export function findTool(given: string): (() => Promise<Tool>) | undefined {
  const name = given.replace(/^kafka-(.+?)(\.sh)?$/, '$1')
  return Object.hasOwn(tools, name) ? tools[name as keyof typeof tools] : undefined
}
