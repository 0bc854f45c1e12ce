/**
 * All tools, by command name, which is also the name of the folder. The build, `jackdaw <tool>` and
 * the shims use this table. A test compares it with package.json and bin/.
 */
export const tools = {
  topics: () => import('./tools/topics/main.ts'),
  'console-producer': () => import('./tools/console-producer/main.ts'),
  'console-consumer': () => import('./tools/console-consumer/main.ts'),
  'console-share-consumer': () => import('./tools/console-share-consumer/main.ts'),
  'avro-console-producer': () => import('./tools/avro-console-producer/main.ts'),
  'avro-console-consumer': () => import('./tools/avro-console-consumer/main.ts'),
  'protobuf-console-producer': () => import('./tools/protobuf-console-producer/main.ts'),
  'protobuf-console-consumer': () => import('./tools/protobuf-console-consumer/main.ts'),
  'json-schema-console-producer': () => import('./tools/json-schema-console-producer/main.ts'),
  'json-schema-console-consumer': () => import('./tools/json-schema-console-consumer/main.ts'),
  'consumer-groups': () => import('./tools/consumer-groups/main.ts'),
  'share-groups': () => import('./tools/share-groups/main.ts'),
  'streams-groups': () => import('./tools/streams-groups/main.ts'),
  'streams-application-reset': () => import('./tools/streams-application-reset/main.ts'),
  'dump-log': () => import('./tools/dump-log/main.ts'),
  'get-offsets': () => import('./tools/get-offsets/main.ts'),
  configs: () => import('./tools/configs/main.ts'),
  'client-metrics': () => import('./tools/client-metrics/main.ts'),
  groups: () => import('./tools/groups/main.ts'),
  'delete-records': () => import('./tools/delete-records/main.ts'),
  'broker-api-versions': () => import('./tools/broker-api-versions/main.ts'),
  'log-dirs': () => import('./tools/log-dirs/main.ts'),
  cluster: () => import('./tools/cluster/main.ts'),
  acls: () => import('./tools/acls/main.ts'),
  'delegation-tokens': () => import('./tools/delegation-tokens/main.ts'),
  features: () => import('./tools/features/main.ts'),
  'metadata-quorum': () => import('./tools/metadata-quorum/main.ts'),
  'metadata-shell': () => import('./tools/metadata-shell/main.ts'),
  'replica-verification': () => import('./tools/replica-verification/main.ts'),
  'leader-election': () => import('./tools/leader-election/main.ts'),
  'reassign-partitions': () => import('./tools/reassign-partitions/main.ts'),
  transactions: () => import('./tools/transactions/main.ts'),
  'producer-perf-test': () => import('./tools/producer-perf-test/main.ts'),
  'consumer-perf-test': () => import('./tools/consumer-perf-test/main.ts'),
  'share-consumer-perf-test': () => import('./tools/share-consumer-perf-test/main.ts'),
  'e2e-latency': () => import('./tools/e2e-latency/main.ts'),
  'verifiable-producer': () => import('./tools/verifiable-producer/main.ts'),
  'verifiable-consumer': () => import('./tools/verifiable-consumer/main.ts'),
  'verifiable-share-consumer': () => import('./tools/verifiable-share-consumer/main.ts'),
} as const satisfies { readonly [name: string]: () => Promise<unknown> }

export const toolNames: readonly string[] = Object.keys(tools)

/**
 * Loads and runs the tool, which may have the name of Apache's script, such as `kafka-topics.sh`.
 * Undefined if there is no tool of this name.
 */
export function toolNamed(given: string): (() => Promise<unknown>) | undefined {
  const name = given.replace(/^kafka-(.+?)(\.sh)?$/, '$1')
  return Object.hasOwn(tools, name) ? tools[name as keyof typeof tools] : undefined
}
