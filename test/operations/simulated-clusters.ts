/**
 * One-broker clusters in virtual time, for tests that run a whole operation. Avoid share groups and
 * codecs other than snappy: virtual time doesn't wait for lazy imports or background threads.
 */
import { createAcls } from '../../src/client/admin/acls.ts'
import { alterGroupOffsets, groupOffsets } from '../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../src/client/admin/offsets.ts'
import { createTopics, deleteTopics } from '../../src/client/admin/topics.ts'
import { Cluster } from '../../src/client/cluster.ts'
import type { ProducerOptions } from '../../src/client/producer/settings.ts'
import { Producer } from '../../src/client/producer.ts'
import { readOffsets, readRange } from '../../src/client/read-committed.ts'
import { orThrow } from '../../src/client/result.ts'
import { writeRecords } from '../../src/client/write-records.ts'
import { pause } from '../../src/host/clock.ts'
import { readTopicConfigs, toEffective } from '../../src/operations/copy/topic-configs.ts'
import * as acls from '../../src/protocol/acls.ts'
import { recordHeaders, recordKey, recordValue } from '../../src/protocol/batch/reader.ts'
import type { AnyApi, ResponseOf, SentRequestOf } from '../../src/protocol/schema.ts'
import type { Connection } from '../../src/wire/connection.ts'
import { SeededRandom } from '../sim/random.ts'
import { Trace } from '../sim/trace.ts'
import { bootstrapOf, clusterId, SimBroker } from '../sim/world/broker.ts'
import { Machine } from '../sim/world/machine.ts'
import { SimNet } from '../sim/world/net.ts'
import { WorldTime } from '../sim/world/time.ts'
import { toHeaders } from '../support/dead-letters.ts'

export type Configs = Record<string, string>

/** Keys and values are Latin-1, so that they can hold any bytes. */
export type TestRecord = {
  key?: string | null
  value: string | null
  headers?: Parameters<typeof toHeaders>[0]
  partition?: number
  timestamp?: number
}

export const withAuthorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
}

const singleNode = {
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'metadata.log.max.record.bytes.between.snapshots': '1000000',
}
const testMsMax = 600_000
/** The time for a change of the metadata, or a transaction's markers, to take effect. */
const settleMs = 50

export const toBytes = (text: string | null) => (text === null ? null : Buffer.from(text, 'latin1'))
const toText = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('latin1')

export class Simulation {
  readonly time = new WorldTime()
  readonly random = new SeededRandom(1)
  readonly net = new SimNet(this.random, new Trace())
  readonly clock = new Machine('client', this.time)
  readonly #realWork: Promise<unknown>[] = []
  #clusterCount = 0

  async start(name: string, properties: Configs = {}): Promise<TestCluster> {
    const cluster = new TestCluster(this, ++this.#clusterCount, name, properties)
    await cluster.start()
    return cluster
  }

  /** Virtual time stands still during real I/O, so the machine's speed can't cause a timeout. */
  holdTime<T>(work: Promise<T>): Promise<T> {
    this.#realWork.push(work)
    return work
  }

  static async run(play: (simulation: Simulation) => Promise<void>): Promise<void> {
    const simulation = new Simulation()
    const realWork = simulation.#realWork
    let isDone = false
    const played = play(simulation)
    Promise.allSettled([played]).then(() => {
      isDone = true
    })
    for (;;) {
      await new Promise((resolve) => process.nextTick(resolve))
      if (isDone) return played
      if (realWork.length > 0) await Promise.allSettled(realWork.splice(0))
      else if (!simulation.time.step(testMsMax)) throw new Error('the simulation ran out of time')
    }
  }
}

/** It can serve as a side of a copy. As with many Compose files, all have the same cluster ID. */
export class TestCluster {
  readonly name: string
  readonly cluster: Cluster
  readonly broker: SimBroker
  readonly clock: Machine
  readonly clusterId = clusterId
  readonly isLocal = false
  readonly brokerCount = 1
  readonly connect = {}
  principal = 'User:ANONYMOUS'
  readonly #hooks = new Map<string, () => unknown>()
  readonly #rewrites = new Map<string, (response: unknown, request: unknown) => unknown>()

  constructor(simulation: Simulation, id: number, name: string, properties: Configs) {
    const { time, net, random, clock } = simulation
    this.name = name
    this.clock = clock
    this.broker = new SimBroker({
      ...{ id, voters: [id], time, net, random, clockRate: 1, slowMsMax: 0 },
      directories: ['/data'],
      properties: { ...singleNode, ...properties },
    })
    this.cluster = new Cluster({
      bootstrap: bootstrapOf([id]),
      host: { clock, random, net: net.of(clock) },
      authenticate: async (connection) => {
        this.#addHooks(connection)
        return 0
      },
    })
  }

  async start(): Promise<void> {
    this.broker.start()
    while (!this.broker.isReady) {
      if (this.broker.failure !== null) throw this.broker.failure
      await this.wait()
    }
  }

  /** Runs the hook before the next request of an API. If it throws, so does the request. */
  before(api: string, hook: () => unknown): void {
    this.#hooks.set(api, hook)
  }

  /** Changes every later response of an API in place, to play a broker that behaves otherwise. */
  rewrite<Api extends AnyApi>(
    { name }: Api,
    change: (response: ResponseOf<Api>, request: SentRequestOf<Api>) => unknown,
  ): void {
    this.#rewrites.set(name, change as () => unknown)
  }

  #addHooks(connection: Connection): void {
    const call = connection.call.bind(connection)
    connection.call = async (api, request, options) => {
      const hook = this.#hooks.get(api.name)
      if (this.#hooks.delete(api.name)) await hook!()
      const rewrite = this.#rewrites.get(api.name)
      if (rewrite === undefined) return call(api, request, options)
      const response = await call(api, request, options)
      rewrite(response, request)
      return response
    }
  }

  wait(ms = settleMs): Promise<void> {
    return pause(this.clock, ms)
  }

  has(topic: string): boolean {
    return this.broker.node!.image.topicsByName.has(topic)
  }

  async create(name: string, configs: Configs = {}, partitions = 1): Promise<void> {
    orThrow((await createTopics(this.cluster, [{ name, partitions, configs }])).get(name)!)
    await this.wait()
    await this.cluster.metadata([name])
  }

  async delete(topic: string): Promise<void> {
    orThrow((await deleteTopics(this.cluster, [topic])).get(topic)!)
    await this.wait()
  }

  async recreate(topic: string): Promise<void> {
    await this.delete(topic)
    await this.create(topic)
  }

  async truncate(topic: string, beforeOffset: bigint): Promise<void> {
    const results = await deleteRecords(this.cluster, [{ topic, partition: 0, beforeOffset }])
    for (const result of results.values()) orThrow(result)
  }

  async readConfigs(topic: string): Promise<Configs> {
    return Object.fromEntries(toEffective((await readTopicConfigs(this, topic))![0]!))
  }

  /** Creates the topic if it's missing. A string is a value without a key. */
  async write(topic: string, given: (TestRecord | string)[], options: ProducerOptions = {}) {
    if (!this.has(topic)) await this.create(topic)
    const records = given
      .map((record): TestRecord => (typeof record === 'string' ? { value: record } : record))
      .map(({ key = null, value, headers = {}, partition = 0, timestamp }) => ({
        ...{ key: toBytes(key), value: toBytes(value), headers: toHeaders(headers) },
        ...{ partition, timestamp },
      }))
    await writeRecords(this.cluster, [{ topic, records }], options)
  }

  /** Writes a record in a transaction, and returns the function that ends it. */
  async begin(topic: string, { key = null, value }: TestRecord, transactionalId = 'app') {
    const options = { transactionalId, addsPartitions: true, transactionTimeoutMs: testMsMax }
    const producer = new Producer(this.cluster, options)
    await producer.initTransactions()
    const target = await producer.topic(topic)
    await producer.addToTransaction({ topic, partition: 0 })
    target.append(this.clock.now(), toBytes(key), toBytes(value), [], 0)
    await producer.flush()
    return async (outcome: 'commit' | 'abort') => {
      await producer.endTransaction({ committed: outcome === 'commit' })
      await this.wait()
    }
  }

  /** The committed records. */
  async read(topic: string, partition = 0) {
    await this.wait()
    const ends = await readOffsets(this.cluster, { topic, partitions: [partition] }, 'latest')
    const range = { topic, partition, start: 0n, end: ends.get(partition)! }
    const records: TestRecord[] = []
    await readRange(this.cluster, range, ({ cursor }) => {
      const headers = recordHeaders(cursor).map(({ key, value }) => [key, toText(value)])
      records.push({
        key: toText(recordKey(cursor)),
        value: toText(recordValue(cursor)),
        headers: Object.fromEntries(headers),
        timestamp: Number(cursor.timestamp()),
      })
      return true
    })
    return records
  }

  async readValues(topic: string, partition = 0) {
    return (await this.read(topic, partition)).map(({ value }) => value)
  }

  async commit(group: string, topic: string, offset: bigint, metadata = ''): Promise<void> {
    const offsets = [{ topic, partition: 0, offset, metadata }]
    const results = orThrow(await alterGroupOffsets(this.cluster, group, offsets))
    for (const result of results.values()) orThrow(result)
  }

  async readCommits(group: string) {
    const found = await groupOffsets(this.cluster, new Map([[group, null]]))
    return orThrow(found.get(group)!).map(({ result }) => orThrow(result))
  }

  /** Each rule is such as `ALLOW ann READ TOPIC orders`. */
  async addAcls(...rules: string[]): Promise<void> {
    const entries = rules.map((rule) => {
      const [permission, user, operation, type, name] = rule.split(' ')
      return {
        permissionType: acls.aclPermissions[permission as 'ALLOW' | 'DENY'],
        principal: `User:${user}`,
        operation: acls.aclOperations[operation as acls.AclOperation],
        resourceType: acls.aclResourceTypes[type as acls.AclResourceType],
        ...{ resourceName: name!, patternType: acls.patternTypes.LITERAL, host: acls.wildcard },
      }
    })
    await createAcls(this.cluster, entries)
    await this.wait()
  }

  /** Takes away one permission, such as `READ TOPIC orders`. */
  deny(permission: string): Promise<void> {
    return this.addAcls(`ALLOW * ${permission.replace(/\w+/, 'ALL')}`, `DENY * ${permission}`)
  }
}
