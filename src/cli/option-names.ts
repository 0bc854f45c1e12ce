import type { AclsOption } from './tools/acls/declaration.ts'
import type { BrokerApiVersionsOption } from './tools/broker-api-versions/declaration.ts'
import type { ClientMetricsOption } from './tools/client-metrics/declaration.ts'
import type { ClusterOption } from './tools/cluster/declaration.ts'
import type { ConfigsOption } from './tools/configs/declaration.ts'
import type { ConsoleConsumerOption } from './tools/console-consumer/declaration.ts'
import type { ConsoleProducerOption } from './tools/console-producer/declaration.ts'
import type { ConsoleShareConsumerOption } from './tools/console-share-consumer/declaration.ts'
import type { ConsumerGroupsOption } from './tools/consumer-groups/declaration.ts'
import type { ConsumerPerfTestOption } from './tools/consumer-perf-test/declaration.ts'
import type { DelegationTokensOption } from './tools/delegation-tokens/declaration.ts'
import type { DeleteRecordsOption } from './tools/delete-records/declaration.ts'
import type { DumpLogOption } from './tools/dump-log/declaration.ts'
import type { EndToEndLatencyOption } from './tools/e2e-latency/declaration.ts'
import type { FeaturesOption } from './tools/features/declaration.ts'
import type { GetOffsetsOption } from './tools/get-offsets/declaration.ts'
import type { GroupsOption } from './tools/groups/declaration.ts'
import type { LeaderElectionOption } from './tools/leader-election/declaration.ts'
import type { LogDirsOption } from './tools/log-dirs/declaration.ts'
import type { MetadataQuorumOption } from './tools/metadata-quorum/declaration.ts'
import type { MetadataShellOption } from './tools/metadata-shell/declaration.ts'
import type { ProducerPerfTestOption } from './tools/producer-perf-test/declaration.ts'
import type { ReassignPartitionsOption } from './tools/reassign-partitions/declaration.ts'
import type { ReplicaVerificationOption } from './tools/replica-verification/declaration.ts'
import type { ShareConsumerPerfTestOption } from './tools/share-consumer-perf-test/declaration.ts'
import type { ShareGroupsOption } from './tools/share-groups/declaration.ts'
import type { StreamsApplicationResetOption } from './tools/streams-application-reset/declaration.ts'
import type { StreamsGroupsOption } from './tools/streams-groups/declaration.ts'
import type { TopicsOption } from './tools/topics/declaration.ts'
import type { TransactionsOption } from './tools/transactions/declaration.ts'
import type { VerifiableConsumerOption } from './tools/verifiable-consumer/declaration.ts'
import type { VerifiableProducerOption } from './tools/verifiable-producer/declaration.ts'
import type { VerifiableShareConsumerOption } from './tools/verifiable-share-consumer/declaration.ts'

/** Every option that some tool declares. Code that several tools share can read only these. */
export type ToolOption =
  | AclsOption
  | BrokerApiVersionsOption
  | ClientMetricsOption
  | ClusterOption
  | ConfigsOption
  | ConsoleConsumerOption
  | ConsoleProducerOption
  | ConsoleShareConsumerOption
  | ConsumerGroupsOption
  | ConsumerPerfTestOption
  | DelegationTokensOption
  | DeleteRecordsOption
  | DumpLogOption
  | EndToEndLatencyOption
  | FeaturesOption
  | GetOffsetsOption
  | GroupsOption
  | LeaderElectionOption
  | LogDirsOption
  | MetadataQuorumOption
  | MetadataShellOption
  | ProducerPerfTestOption
  | ReassignPartitionsOption
  | ReplicaVerificationOption
  | ShareConsumerPerfTestOption
  | ShareGroupsOption
  | StreamsApplicationResetOption
  | StreamsGroupsOption
  | TopicsOption
  | TransactionsOption
  | VerifiableConsumerOption
  | VerifiableProducerOption
  | VerifiableShareConsumerOption
