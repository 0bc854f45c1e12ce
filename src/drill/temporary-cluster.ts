/** Everything that a drill does to its cluster. It connects only through the brokers' sockets. */

import { describeAnyGroups } from '../client/admin/any-groups.ts'
import type { MemberDescription } from '../client/admin/describe-groups.ts'
import { describeTopics, type PartitionDescription } from '../client/admin/describe-topics.ts'
import { electLeaders } from '../client/admin/elect-leaders.ts'
import { type FaultCounts, type FaultOptions, faultOf } from '../client/admin/faults.ts'
import { groupOffsets } from '../client/admin/group-offsets.ts'
import { listGroups } from '../client/admin/list-groups.ts'
import { listOffsets } from '../client/admin/offsets.ts'
import { removeMembers } from '../client/admin/remove-members.ts'
import { createPartitions, createTopics, listTopics } from '../client/admin/topics.ts'
import { fenceProducer, listTransactions } from '../client/admin/transactions.ts'
import { waitForBrokers } from '../client/admin/wait-for-brokers.ts'
import { rollBack, takeCheckpoint } from '../client/checkpoints/checkpoints.ts'
import { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import type { ClientOptions } from '../client/settings.ts'
import type { AttachedCluster } from '../cluster/attached.ts'
import { type Clock, pollUntil } from '../host/clock.ts'
import { createDecoderFactory } from '../library/read.ts'
import { alterFaults } from '../protocol/apis/alter-faults.ts'
import { ignoreKafkaError, KafkaError } from '../protocol/errors.ts'
import { schemaTopicName } from '../protocol/names.ts'
import { partitionName } from './judge/recording.ts'
import { OutputReader } from './output-reader.ts'

export const drillClientId = 'jackdaw-drill'

/** With one broker, a lost response makes librdkafka re-bootstrap, and no leader can fail over. */
export const brokerCount = 3

export const brokerOverrides = [
  'num.partitions=3',
  `default.replication.factor=${brokerCount}`,
  'min.insync.replicas=2',
  // How long a service takes to stop or to rebalance must be what it is in production.
  'jackdaw.early.fetch=false',
  // Members of the new group protocols learn of a rebalance only at a heartbeat.
  ...['consumer', 'streams'].flatMap((type) => [
    `group.${type}.min.heartbeat.interval.ms=500`,
    `group.${type}.heartbeat.interval.ms=500`,
  ]),
]

export interface FaultChange {
  readonly add?: { readonly [id: string]: FaultOptions }
  readonly remove?: readonly string[]
}

export type Partition = PartitionDescription & { readonly topic: string }

/** For a cluster that is recovering on a busy machine. */
const timeoutMs = 60_000
const pollMs = 20

export class TemporaryCluster {
  readonly client: Cluster
  readonly clientOptions: ClientOptions
  readonly #cluster: AttachedCluster
  readonly #clock: Clock
  readonly #down = new Set<number>()
  readonly #faultIds = new Set<string>()
  #hasMovedLeaders = false

  constructor(cluster: AttachedCluster, clock: Clock) {
    this.#cluster = cluster
    this.#clock = clock
    const bootstrap = cluster.brokers.map(({ socket }) => ({ path: socket }))
    this.clientOptions = { bootstrap, clientId: drillClientId }
    this.client = new Cluster(this.clientOptions)
  }

  get runningBrokers(): number[] {
    return this.#cluster.brokers.map(({ id }) => id).filter((id) => !this.#down.has(id))
  }

  /** Creates the topics that don't exist yet, and saves the state that every run starts from. */
  async prepare(topics: readonly string[]): Promise<void> {
    const existing = new Set(await this.listTopics())
    const missing = topics.filter((name) => !existing.has(name)).map((name) => ({ name }))
    if (missing.length > 0)
      for (const result of (await createTopics(this.client, missing)).values()) orThrow(result)
    await this.#untilReplicated(topics)
    await this.#cluster.withBrokers(takeCheckpoint)
  }

  async reset(): Promise<void> {
    await this.changeFaults({ remove: [...this.#faultIds] })
    for (const id of this.#down) await this.startBroker(id)
    if (this.#hasMovedLeaders) {
      await this.#untilReplicated((await listTopics(this.client)).map(({ name }) => name))
      await electLeaders(this.client, 'PREFERRED', null)
      this.#hasMovedLeaders = false
    }
    await this.#cluster.withBrokers(rollBack)
    this.client.markStale()
  }

  #untilReplicated(topics: readonly string[]): Promise<void> {
    return this.#until("the temporary cluster's replicas didn't catch up", async () =>
      [...(await describeTopics(this.client, topics)).values()].every(
        (topic) =>
          topic.ok &&
          topic.value.partitions.every(({ isr, replicas }) => isr.length === replicas.length),
      ),
    )
  }

  async #until(timeoutMessage: string, isReady: () => Promise<boolean>): Promise<void> {
    if (!(await pollUntil(this.#clock, isReady, { timeoutMs, intervalMs: pollMs })))
      throw new KafkaError('REQUEST_TIMED_OUT', timeoutMessage)
  }

  /** Without the internal topics of the brokers and the registry. */
  async listTopics(): Promise<string[]> {
    const names = (await listTopics(this.client)).map(({ name }) => name)
    return names.filter((name) => !name.startsWith('__') && name !== schemaTopicName)
  }

  async listPartitions(topics: readonly string[]): Promise<Partition[]> {
    return [...(await describeTopics(this.client, topics)).values()].flatMap((result) =>
      result.ok ? result.value.partitions.map((at) => ({ ...at, topic: result.value.name })) : [],
    )
  }

  async addPartition(topic: string, count: number): Promise<void> {
    orThrow((await createPartitions(this.client, new Map([[topic, { count }]]))).get(topic)!)
    const lagging = await waitForBrokers(
      this.client,
      async (on) => {
        await this.client.metadata([topic], { on })
        return this.client.cache.topics.get(topic)?.partitions.length === count
      },
      { brokers: this.runningBrokers, timeoutMs },
    )
    if (lagging === null) return
    const message = `broker ${lagging} didn't learn of the new partition of ${topic}`
    throw new KafkaError('REQUEST_TIMED_OUT', message)
  }

  /** The last stable offsets, by `partitionName`. */
  async readEnds(partitions: readonly Partition[]): Promise<Map<string, number>> {
    const wanted = partitions.map(({ topic, partition }) => ({
      topic,
      partition,
      spec: 'latest' as const,
    }))
    const ends = await listOffsets(this.client, wanted, {
      isolationLevel: 'read_committed',
      timeoutMs,
    })
    return new Map([...ends].map(([at, end]) => [partitionName(at), Number(orThrow(end).offset)]))
  }

  follow(partitions: readonly Partition[], starts: ReadonlyMap<string, number>): OutputReader {
    const newDecoder = createDecoderFactory(this.#cluster.registryUrl, this.#clock)
    return new OutputReader(this.clientOptions, partitions, starts, newDecoder)
  }

  /** By group, then by `partitionName`. */
  async readCommitted(groups: Iterable<string>): Promise<Map<string, Map<string, number>>> {
    const found = await groupOffsets(
      this.client,
      new Map([...groups].map((group) => [group, null])),
    )
    return new Map(
      [...found].map(([group, offsets]) => [
        group,
        new Map(
          orThrow(offsets).map((at) => [partitionName(at), Number(orThrow(at.result).offset)]),
        ),
      ]),
    )
  }

  async listMembers(): Promise<(MemberDescription & { group: string; isStable: boolean })[]> {
    const groups = (await listGroups(this.client)).groups.map(({ groupId }) => groupId)
    return [...(await describeAnyGroups(this.client, groups))].flatMap(([group, result]) =>
      result.ok
        ? result.value.members.map((member) => ({
            ...member,
            group,
            isStable: result.value.state === 'Stable',
          }))
        : [],
    )
  }

  async haveTransactionsEnded(): Promise<boolean> {
    const { ids, isComplete } = await this.#listOpenTransactions()
    return isComplete && ids.length === 0
  }

  /** The list is incomplete while a restart leaves some transactions without a coordinator. */
  async #listOpenTransactions(): Promise<{ ids: string[]; isComplete: boolean }> {
    let isComplete = true
    const listings = await listTransactions(this.client, {
      onError(brokerId, error) {
        if (brokerId !== null) throw error
        isComplete = false
      },
    })
    const ids = listings
      .filter(({ state }) => state === 'Ongoing' || state.startsWith('Prepare'))
      .map(({ transactionalId }) => transactionalId)
    return { ids, isComplete }
  }

  /**
   * Does at once what the session and transaction timeouts would do for a dead process. If that
   * fails, the timeouts still apply.
   */
  async expire(isDead: (memberOrTransactionalId: string) => boolean): Promise<void> {
    for (const id of (await this.#listOpenTransactions()).ids) {
      if (isDead(id)) await fenceProducer(this.client, id).catch(ignoreKafkaError)
    }
    for (const member of await this.listMembers()) {
      if (isDead(member.memberId))
        await removeMembers(this.client, member.group, [member]).catch(ignoreKafkaError)
    }
  }

  /** Resolves with each broker's counts, summed over the faults whose ID starts with `counted`. */
  async changeFaults(
    { add = {}, remove = [] }: FaultChange,
    brokers: readonly number[] = this.runningBrokers,
    counted = '',
  ): Promise<(FaultCounts & { broker: number })[]> {
    const added = Object.entries(add).map(([id, options]) => faultOf(id, options))
    for (const { id } of added) this.#faultIds.add(id)
    return Promise.all(
      brokers.map(async (broker) => {
        const connect = () => this.client.broker(broker)
        const { faults } = await this.client.withConnection(
          { callName: 'alterFaults' },
          connect,
          (connection) => connection.call(alterFaults, { added, removed: remove, network: [] }),
        )
        const own = faults.filter(({ id }) => id.startsWith(counted))
        const sum = (field: keyof FaultCounts) =>
          own.reduce((total, fault) => total + fault[field], 0)
        return { broker, hits: sum('hits'), held: sum('held') }
      }),
    )
  }

  async killBroker(id: number): Promise<void> {
    this.#down.add(id)
    this.#hasMovedLeaders = true
    await this.#cluster.stopBrokers([id], 'SIGKILL')
  }

  async startBroker(id: number): Promise<void> {
    await this.#cluster.startBrokers([id])
    this.#down.delete(id)
  }
}
