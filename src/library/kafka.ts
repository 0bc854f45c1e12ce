/** `startKafka`: a cluster for the tests of a Node project. */

import { uuidFrom } from '../base/uuid.ts'
import type { FaultChanges } from '../client/admin/faults.ts'
import { setPasswordOver } from '../client/admin/scram.ts'
import { splitIfTooLarge } from '../client/admin/split-batches.ts'
import { createTopics } from '../client/admin/topics.ts'
import { parseBootstrap } from '../client/bootstrap.ts'
import { rollBack, takeCheckpoint } from '../client/checkpoints/checkpoints.ts'
import { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import { AttachedCluster } from '../cluster/attached.ts'
import { parseFixedPort } from '../cluster/attached-settings.ts'
import { ClusterError, statusOf } from '../cluster/brokers.ts'
import { clusterHost } from '../cluster/system-host.ts'
import { requireNodeJs } from '../host/runtime.ts'
import { listNewTopics } from './new-topics.ts'
import type { ReadRecord } from './read.ts'
import type {
  DisconnectOptions,
  Failure,
  FailureOptions,
  Kafka,
  KafkaOptions,
  Login,
  NetworkFailureOptions,
  NewRecord,
  ReadOptions,
} from './types.ts'
import { describeUnknownOptions } from './unknown-options.ts'
import { emitWarning, warnOnce } from './warnings.ts'

export async function startKafka(options: KafkaOptions = {}): Promise<Kafka> {
  requireNodeJs()
  warnOnce(describeUnknownOptions(options))
  const existing = process.env.JACKDAW_EXISTING_CLUSTER?.trim()
  if (existing) return (await import('./existing-adapter.ts')).useExistingCluster(existing, options)
  const { brokers = 1, topics, config = {}, secure } = options
  const overrides = Object.entries(config).map(([name, value]) => `${name}=${value}`)
  const port = parseFixedPort('port', options.port)
  const cluster = await AttachedCluster.start(clusterHost, {
    brokers,
    overrides,
    secure,
    ports: port === undefined ? undefined : [port],
    registryPort: parseFixedPort('registryPort', options.registryPort),
  })
  warnOnce(cluster.warnings)
  const kafka = new AttachedKafka(cluster)
  try {
    if (secure) kafka.login = await cluster.createLogin(setPasswordOver)
    if (topics !== undefined) await kafka.createTopics(topics)
  } catch (error) {
    await kafka.stop()
    throw error
  }
  return kafka
}

export class AttachedKafka implements Kafka {
  readonly isExisting = false
  login: Login | null = null
  readonly #cluster: AttachedCluster
  readonly #end = new AbortController()

  constructor(cluster: AttachedCluster) {
    this.#cluster = cluster
  }

  get bootstrapServers(): string {
    return this.#cluster.bootstrapServers
  }

  get brokers(): string[] {
    return this.#cluster.brokers.map(({ address }) => address)
  }

  get schemaRegistryUrl(): string {
    return this.#cluster.registryUrl!
  }

  get home(): string {
    return this.#cluster.home.root
  }

  createTopics(topics: NonNullable<KafkaOptions['topics']>): Promise<void> {
    return this.#untilStopped(() => this.#createTopics(topics))
  }

  async #createTopics(topics: NonNullable<KafkaOptions['topics']>): Promise<void> {
    // The owner's sockets need no login and bypass ACLs.
    const bootstrap = this.#cluster.brokers.map(({ socket }) => ({ path: socket }))
    const cluster = new Cluster({ bootstrap, clientId })
    try {
      const created = await splitIfTooLarge(listNewTopics(topics), (some) =>
        createTopics(cluster, some),
      )
      for (const result of created.values()) orThrow(result)
    } finally {
      cluster.close()
    }
  }

  produce(
    topic: string,
    records: string | NewRecord | readonly (string | NewRecord)[],
  ): Promise<void> {
    const list = isList(records) ? records : [records]
    return this.#untilStopped(async () => {
      const { writeTopic } = await import('./write.ts')
      return writeTopic(this.#connecting, topic, list)
    })
  }

  records(topic: string, options: ReadOptions = {}): Promise<ReadRecord[]> {
    return this.#untilStopped(async () => {
      const { createDecoderFactory, readTopic } = await import('./read.ts')
      const newDecoder = createDecoderFactory(this.#cluster.registryUrl, clusterHost.clock, () =>
        this.#cluster.readRegistryToken(),
      )
      return readTopic(this.#connecting, topic, options, { newDecoder })
    })
  }

  kill(...brokers: number[]): Promise<void> {
    return this.#untilStopped(() => this.#cluster.stopBrokers(brokers, 'SIGKILL'))
  }

  start(...brokers: number[]): Promise<void> {
    return this.#untilStopped(() => this.#cluster.startBrokers(brokers))
  }

  pause(broker: number): Promise<void> {
    return this.#untilStopped(() => this.#cluster.pause(broker))
  }

  resume(broker: number): Promise<void> {
    return this.#untilStopped(() => this.#cluster.resume(broker))
  }

  /** Resumes the paused brokers, and starts the stopped ones. */
  async reviveBrokers(): Promise<void> {
    const statuses = statusOf(clusterHost, this.#cluster.home)
    for (const { id, state } of statuses) if (state === 'paused') await this.resume(id)
    if (statuses.some(({ state }) => state !== 'running' && state !== 'paused')) await this.start()
  }

  fail(options: FailureOptions | DisconnectOptions | NetworkFailureOptions): Promise<Failure> {
    return this.#untilStopped(() => this.#fail(options))
  }

  async #fail(
    options: FailureOptions | DisconnectOptions | NetworkFailureOptions,
  ): Promise<Failure> {
    const { changeFaults, faultOf, networkFaultOf } = await import('../client/admin/faults.ts')
    const id = uuidFrom(clusterHost.random)
    const change = async (changes: FaultChanges, count: 'hits' | 'held' = 'hits') => {
      const running = this.#cluster.runningBrokers()
      const brokers = await Promise.all(running.map(({ socket }) => changeFaults(socket, changes)))
      return brokers.reduce((sum, faults) => sum + (faults.get(id)?.[count] ?? 0), 0)
    }
    if ('api' in options || 'disconnect' in options) await change({ added: [faultOf(id, options)] })
    else {
      const { cutOff, broker } = options
      this.#cluster.ensureKnown([cutOff, broker].filter((each) => each !== undefined))
      await change({ network: [networkFaultOf(id, options)] })
    }
    return {
      hits: () => change({}),
      held: () => change({}, 'held'),
      end: async () => {
        await change({ removed: [id] })
      },
    }
  }

  checkpoint(): Promise<void> {
    return this.#untilStopped(() => this.#cluster.withBrokers(takeCheckpoint))
  }

  revert(): Promise<void> {
    return this.reset('revert', emitWarning, hookWaitMaxMs)
  }

  rollback(): Promise<void> {
    return this.reset('rollback', emitWarning, hookWaitMaxMs)
  }

  async reset(
    how: 'revert' | 'rollback',
    warn: (warning: string) => void,
    waitMaxMs?: number,
  ): Promise<void> {
    const reset =
      how === 'revert' ? (await import('../client/checkpoints/revert.ts')).revert : rollBack
    return this.#untilStopped(() =>
      this.#cluster.withBrokers((brokers) =>
        reset(brokers, {}, { warn: (text) => warn(`the ${how} ${text}`), waitMaxMs }),
      ),
    )
  }

  stop(...brokers: number[]): Promise<void> {
    if (brokers.length > 0) return this.#cluster.stopBrokers(brokers, 'SIGTERM')
    this.#end.abort(new ClusterError('the cluster was stopped'))
    return this.#cluster.end()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  /** A client would wait a minute for brokers that do not come back. */
  #untilStopped<T>(work: () => Promise<T>): Promise<T> {
    const { signal } = this.#end
    return new Promise((resolve, reject) => {
      signal.throwIfAborted()
      const fail = () => reject(signal.reason)
      signal.addEventListener('abort', fail)
      work()
        .then(resolve, reject)
        .finally(() => signal.removeEventListener('abort', fail))
    })
  }

  get #connecting() {
    return { bootstrap: parseBootstrap(this.bootstrapServers), clientId }
  }
}

const clientId = 'jackdaw-test'

/** Resets run in a test framework's hook, which Jest fails after 5 seconds by default. */
const hookWaitMaxMs = 4000

const isList = (records: unknown): records is readonly (string | NewRecord)[] =>
  Array.isArray(records)
