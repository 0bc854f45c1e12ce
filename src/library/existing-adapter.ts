/** What `startKafka` returns if JACKDAW_EXISTING_CLUSTER names a running cluster. */
import { ClusterError } from '../cluster/brokers.ts'
import { ExistingKafka } from './existing-kafka.ts'
import type { Kafka, KafkaOptions } from './types.ts'

const unsupported = (need: string): Error =>
  Object.assign(new ClusterError(`JACKDAW_EXISTING_CLUSTER is set: the test requires ${need}`), {
    code: 'EXISTING_CLUSTER',
  })

const refuse = (method: string) => (): Promise<never> =>
  Promise.reject(unsupported(`${method}(), which only works on a cluster that Jackdaw started`))

export async function useExistingCluster(
  address: string,
  { brokers = 1, topics, config = {}, secure }: KafkaOptions,
): Promise<Kafka> {
  if (secure || Object.keys(config).length > 0) throw unsupported('broker settings or TLS')
  const cluster = await ExistingKafka.connect(address, process.env.SCHEMA_REGISTRY_URL || null)
  if (cluster.brokers.length < brokers) throw unsupported(`${brokers} brokers`)
  if (topics !== undefined) await cluster.createTopics(topics)
  let isStopped = false
  const untilStopped = <T>(work: () => Promise<T>): Promise<T> =>
    isStopped ? Promise.reject(new ClusterError('the cluster was stopped')) : work()
  const stop = async () => {
    isStopped = true
  }
  const kafka: Kafka = {
    isExisting: true,
    bootstrapServers: cluster.bootstrapServers,
    brokers: cluster.brokers.map((broker) => broker.address),
    get schemaRegistryUrl(): string {
      if (cluster.registryUrl === null) throw unsupported('SCHEMA_REGISTRY_URL too')
      return cluster.registryUrl
    },
    home: '',
    login: null,
    createTopics: (wanted) => untilStopped(() => cluster.createTopics(wanted)),
    produce: (topic, records) => untilStopped(() => cluster.produce(topic, [records].flat())),
    records: (topic, options = {}) => untilStopped(() => cluster.records(topic, options)),
    // A suite's own hooks call these between tests, as the other languages' fixtures do.
    checkpoint: () => untilStopped(() => cluster.keepRecords()),
    revert: () => untilStopped(() => cluster.hideRecords()),
    rollback: () => untilStopped(() => cluster.hideRecords()),
    fail: refuse('fail'),
    kill: refuse('kill'),
    start: refuse('start'),
    pause: refuse('pause'),
    resume: refuse('resume'),
    stop: (...ids) => (ids.length > 0 ? refuse('stop')() : stop()),
    [Symbol.asyncDispose]: stop,
  }
  // Spreading or logging the object must not run a getter that throws.
  const enumerable = cluster.registryUrl !== null
  return Object.defineProperty(kafka, 'schemaRegistryUrl', { enumerable })
}
