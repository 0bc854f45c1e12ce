/** `kafka-run-class`: runs the tool that corresponds to a Java class of Kafka. */
import { constants } from 'node:os'
import { nearest } from '../../../../base/nearest.ts'
import { thisCommand } from '../../../../base/shell-word.ts'
import { ClusterError } from '../../../../cluster/brokers.ts'
import type { KafkaHome } from './kafka-home.ts'
import { startServer, stopServers } from './server.ts'
import { storage } from './storage.ts'

/** The classes of the tools, without their packages, which differ between the releases of Kafka. */
export const toolOfClass: { readonly [name: string]: string } = {
  AclCommand: 'acls',
  BrokerApiVersionsCommand: 'broker-api-versions',
  ClientMetricsCommand: 'client-metrics',
  ClusterTool: 'cluster',
  ConfigCommand: 'configs',
  ConsoleConsumer: 'console-consumer',
  ConsoleProducer: 'console-producer',
  ConsoleShareConsumer: 'console-share-consumer',
  ConsumerGroupCommand: 'consumer-groups',
  ConsumerPerformance: 'consumer-perf-test',
  DelegationTokenCommand: 'delegation-tokens',
  DeleteRecordsCommand: 'delete-records',
  DumpLogSegments: 'dump-log',
  EndToEndLatency: 'e2e-latency',
  FeatureCommand: 'features',
  GetOffsetShell: 'get-offsets',
  GroupsCommand: 'groups',
  LeaderElectionCommand: 'leader-election',
  LogDirsCommand: 'log-dirs',
  MetadataQuorumCommand: 'metadata-quorum',
  MetadataShell: 'metadata-shell',
  ProducerPerformance: 'producer-perf-test',
  ReassignPartitionsCommand: 'reassign-partitions',
  ShareConsumerPerformance: 'share-consumer-perf-test',
  ReplicaVerificationTool: 'replica-verification',
  ShareGroupCommand: 'share-groups',
  StreamsGroupCommand: 'streams-groups',
  StreamsResetter: 'streams-application-reset',
  TopicCommand: 'topics',
  TransactionsCommand: 'transactions',
  VerifiableConsumer: 'verifiable-consumer',
  VerifiableProducer: 'verifiable-producer',
  VerifiableShareConsumer: 'verifiable-share-consumer',
}

/** The class that `kafka-server-stop` runs. Kafka has no class for this. */
export const stopClass = 'jackdaw.StopServers'

export async function runClass(at: KafkaHome, given: readonly string[]): Promise<number> {
  const { isDaemon, words } = withoutJavaOptions(given)
  const [name = '', ...args] = words
  if (name === 'kafka.Kafka') return startServer(at, args, { isDaemon })
  if (name === stopClass) return stopServers(at, args)
  const simpleName = name.split('.').at(-1)!
  if (simpleName === 'StorageTool') return storage(at, args)
  const tool = Object.hasOwn(toolOfClass, simpleName) ? toolOfClass[simpleName] : undefined
  if (tool !== undefined) return runTool(at, tool, args)
  const meant = nearest(simpleName, Object.keys(toolOfClass))
  const advice = meant === null ? '' : `; did you mean ${meant}?`
  throw new ClusterError(`class "${name}" is not supported${advice}`)
}

/** Removes the options of Kafka's script, which precede the class. */
function withoutJavaOptions(given: readonly string[]) {
  const words = [...given]
  let isDaemon = false
  while (words[0]?.startsWith('-')) {
    const option = words.shift()
    if (option === '-daemon') isDaemon = true
    else if (option === '-name') words.shift()
    else if (option !== '-loggc') throw new ClusterError(`kafka-run-class has no option ${option}`)
  }
  return { isDaemon, words }
}

async function runTool({ machine, host }: KafkaHome, tool: string, args: readonly string[]) {
  const [file, command] = thisCommand() as [string, string]
  const env = { ...machine.env, JACKDAW_KAFKA_LAUNCHER: '1' }
  const options = { file, args: [command, tool, ...args], env }
  const { code, signal } = await (await host.processes.startForeground(options)).ended
  return code ?? 128 + constants.signals[signal as NodeJS.Signals]
}
