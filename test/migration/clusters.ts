/**
 * Starts one side of a scenario, and reads it with plain requests instead of Jackdaw's consumer.
 */
import { createAcls } from '../../src/client/admin/acls.ts'
import { describeConfigs } from '../../src/client/admin/configs.ts'
import { createTopics } from '../../src/client/admin/topics.ts'
import { listTransactions } from '../../src/client/admin/transactions.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { Producer } from '../../src/client/producer.ts'
import { orThrow } from '../../src/client/result.ts'
import { aclOf } from '../../src/inspect/access/rules.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { saslAuthenticate } from '../../src/protocol/apis/sasl-authenticate.ts'
import { saslHandshake } from '../../src/protocol/apis/sasl-handshake.ts'
import { code } from '../../src/protocol/errors.ts'
import { SchemaRegistry } from '../../src/registry/client/schema-registry.ts'
import { serveRegistry } from '../../src/registry/server/serve.ts'
import type { Connection } from '../../src/wire/connection.ts'
import { type Jackdaw, startJackdaw } from '../support/jackdaw-cluster.ts'
import { connect } from '../support/one-broker.ts'
import { retryUntil } from '../support/retry-until.ts'
import { findOffset, readCommittedRecords } from '../support/transactional-producer.ts'
import { type Side, topic, users } from './generate.ts'

const loginModule = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const passwords = ['admin', ...users].map((user) => `user_${user}="secret"`).join(' ')
const login = `${loginModule} username="admin" password="secret"`

const commonConfig = {
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${login} ${passwords};`,
  'auto.create.topics.enable': 'false',
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '50',
  'log.cleaner.backoff.ms': '50',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

export class TestCluster {
  readonly jackdaw: Jackdaw
  /** Uses the Unix socket, to which no ACL applies. */
  readonly client: Cluster
  #canaries = 0

  constructor(jackdaw: Jackdaw) {
    this.jackdaw = jackdaw
    this.client = new Cluster({ bootstrap: [{ path: jackdaw.socket }] })
  }

  static async start({ config }: Side): Promise<TestCluster> {
    return new TestCluster(await startJackdaw({ config: { ...commonConfig, ...config } }))
  }

  get profile() {
    return {
      'bootstrap.servers': this.jackdaw.bootstrap,
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config': `${login};`,
    }
  }

  async addAcls({ acls }: Side): Promise<void> {
    if (acls.length > 0) await createAcls(this.client, acls.map(aclOf))
  }

  async createTopic(name: string, partitions: number, configs = {}): Promise<void> {
    orThrow((await createTopics(this.client, [{ name, partitions, configs }])).get(name)!)
  }

  async registerSchema(subject: string, schema: string): Promise<void> {
    const served = await serveRegistry(this.client, {
      address: '127.0.0.1',
      ports: [0],
      readOnly: false,
      warn() {},
    })
    try {
      const content = { schema, schemaType: 'AVRO', references: [] }
      await new SchemaRegistry([{ url: served.url }]).register(subject, content)
    } finally {
      await served.end()
    }
  }

  async #as<T>(user: string, work: (connection: Connection) => Promise<T>): Promise<T> {
    const connection = await connect(this.jackdaw.bootstrap)
    try {
      await connection.call(saslHandshake, { mechanism: 'PLAIN' })
      await connection.call(saslAuthenticate, { authBytes: Buffer.from(`\0${user}\0secret`) })
      return await work(connection)
    } finally {
      connection.close()
    }
  }

  /** The committed records of each partition. Empty if the topic doesn't exist. */
  read(user = 'admin') {
    return this.#as(user, async (connection) => {
      const request = { topics: [{ name: topic }], allowAutoTopicCreation: false }
      const { errorCode, partitions } = (await connection.call(metadata, request)).topics[0]!
      if (errorCode === code('TOPIC_AUTHORIZATION_FAILED'))
        throw new Error('TOPIC_AUTHORIZATION_FAILED')
      const logs = []
      for (let partition = 0; partition < partitions.length; partition++) {
        logs.push(await readCommittedRecords(connection, topic, partition))
      }
      return logs
    })
  }

  /** The users who get at least one record when they try. */
  async listReaders(): Promise<string[]> {
    const readers: string[] = []
    for (const user of users) {
      const logs = await this.read(user).catch((error) => {
        if (error.message.includes('TOPIC_AUTHORIZATION_FAILED')) return []
        throw error
      })
      if (logs.flat().length > 0) readers.push(user)
    }
    return readers
  }

  /** The coordinator acknowledges the end of a transaction before it has written the markers. */
  async awaitMarkers(): Promise<void> {
    await retryUntil(
      () => listTransactions(this.client),
      (transactions) => !transactions.some(({ state }) => state.startsWith('Prepare')),
    )
  }

  async readCleanupPolicy(): Promise<string> {
    const resource = { type: 'topic', name: topic } as const
    const entries = orThrow((await describeConfigs(this.client, [resource])).get(resource)!)
    return entries.find(({ name }) => name === 'cleanup.policy')!.value!
  }

  /** Resolves after a whole pass of retention. The first of two may have been under way already. */
  async awaitRetention(): Promise<void> {
    const name = `canary-${this.#canaries++}`
    await this.createTopic(name, 1, { 'retention.ms': '1', 'cleanup.policy': 'delete' })
    const producer = new Producer(this.client)
    for (const end of [1n, 2n]) {
      ;(await producer.topic(name)).append(Date.now() - 1000, null, Buffer.from('old'))
      await producer.flush()
      const readStart = () =>
        this.#as('admin', (connection) => findOffset(connection, name, 0, -2n))
      await retryUntil(readStart, (start) => start >= end)
    }
    await producer.close()
  }

  async stop(): Promise<void> {
    this.client.close()
    await this.jackdaw.stop()
  }
}
