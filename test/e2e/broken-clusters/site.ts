/**
 * Three brokers with known contents. Partition n of `orders` has its only replica on broker n + 1,
 * and the records `pn-r0` to `pn-r2`. The groups `NEAR` and `FAR` have committed offset 1 in each
 * partition. Broker 2 coordinates `FAR`, and no other group that a row names. On a replicated
 * site, the other brokers follow each partition.
 */
import { electLeaders } from '../../../src/client/admin/elect-leaders.ts'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { alterShareGroupOffsets } from '../../../src/client/admin/share-groups.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { orThrow } from '../../../src/client/result.ts'
import { writeRecords } from '../../../src/client/write-records.ts'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { startJackdaw } from '../../support/jackdaw-cluster.ts'
import { until } from '../../support/until.ts'

const partitions = [0, 1, 2]

const config = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  'auto.create.topics.enable': 'false',
  'group.initial.rebalance.delay.ms': 0,
  ...Object.fromEntries(
    ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].flatMap((topic) => [
      [`${topic}.num.partitions`, 6],
      [`${topic}.replication.factor`, 3],
    ]),
  ),
}

export type Site = Awaited<ReturnType<typeof openSite>>

/** Kafka's defaults, so that a dead or silent leader is replaced after 9 s. */
const failoverConfig = { 'broker.session.timeout.ms': 9000, 'broker.heartbeat.interval.ms': 2000 }

export async function openSite({ isApache = false, isReplicated = false }) {
  const listReplicas = (partition: number) =>
    (isReplicated ? partitions : [0]).map((step) => ((partition + step) % 3) + 1)
  // Kafka's controllers can't elect a leader otherwise. The denials only run on our brokers.
  const kafka = isApache
    ? await startApacheKafka({ nodes: 3, config: { ...config, 'super.users': 'User:ANONYMOUS' } })
    : await startJackdaw({ brokers: 3, config: { ...config, ...(isReplicated && failoverConfig) } })
  // ACLs don't apply to the socket.
  const direct = 'socket' in kafka && !isReplicated ? kafka.socket : kafka.bootstrap
  const admin = new Cluster({ bootstrap: parseBootstrap(direct) })
  const findCoordinator = (group: string) =>
    admin.retrying(
      { callName: 'find' },
      async () => (await coordinatorOf(admin, 'group', group)).id,
    )
  let count = 0
  let reconnect: (() => Promise<unknown>) | undefined

  async function findName(prefix: string, isWanted: (coordinator: number) => boolean) {
    for (;;) {
      const name = `${prefix}${count++}x`
      const coordinators = await Promise.all([name, `${name}-share`].map(findCoordinator))
      if (coordinators.every(isWanted)) return name
    }
  }

  async function createTopic(name: string, assignments = partitions.map(listReplicas)) {
    const topic = { name, assignments, configs: { 'retention.ms': '-1' } }
    orThrow((await createTopics(admin, [topic])).get(name)!)
  }

  async function fillTopic(topic: string, size: number) {
    await createTopic(topic)
    const headers = [{ key: 'kafka_dlt-original-topic', value: Buffer.from('retries') }]
    const records = partitions.flatMap((partition) =>
      Array.from({ length: size }, (_, n) => {
        return { partition, key: null, value: Buffer.from(`p${partition}-r${n}`), headers }
      }),
    )
    await writeRecords(admin, [{ topic, records }])
  }

  /** A coordinator may not have heard of a new topic yet. */
  const commit = (group: string, topic: string, offset = 1n) =>
    until(() => tryCommit(group, topic, offset))

  async function tryCommit(group: string, topic: string, offset: bigint) {
    const offsets = partitions.map((partition) => ({ topic, partition, offset }))
    const results = [
      await alterGroupOffsets(admin, group, offsets),
      await alterShareGroupOffsets(admin, `${group}-share`, offsets),
    ]
    for (const result of results) [...orThrow(result).values()].map(orThrow)
  }

  await Promise.all([
    fillTopic('orders', 3),
    fillTopic('letters', 1),
    createTopic('retries', [listReplicas(0)]),
  ])
  const names = {
    NEAR: await findName('near', (id) => id !== 2),
    FAR: await findName('far', (id) => id === 2),
  }
  for (const group of Object.values(names)) await commit(group, 'orders')
  return {
    names,
    direct,
    addresses: kafka.bootstrap.split(','),
    listReplicas,
    commit,
    stopBroker: (id = 2) => kafka.stopBroker(id),
    startBroker: (id = 2) => kafka.startBroker(id),
    killBroker: () => ('socket' in kafka ? kafka.kill(2) : kafka.killBroker(2)),
    /** Jackdaw's brokers notice a suspended process at once, but not a network partition. */
    async silenceBroker(isSilent: boolean) {
      if (!('socket' in kafka))
        process.kill(kafka.brokers[1]!.pid()!, isSilent ? 'SIGSTOP' : 'SIGCONT')
      else if (isSilent) reconnect = await kafka.cutOff(2)
      else await reconnect?.()
    },
    /** Waits until every replica is in sync, and if `isPreferred`, until the first ones lead. */
    async awaitHealth({ isPreferred }: { isPreferred: boolean }) {
      await until(async () => {
        const { topics } = await admin.metadata(null)
        const all = topics.flatMap(({ partitions }) => partitions)
        if (all.some((at) => at.isrNodes.length < at.replicaNodes.length))
          throw new Error('out of sync')
        if (!isPreferred || all.every((at) => at.leaderId === at.replicaNodes[0])) return
        await electLeaders(admin, 'PREFERRED', null)
        throw new Error('the preferred replicas are not leading')
      })
    },
    /** Returns a name for `$NEW`. */
    async createScratch(): Promise<string> {
      const name = await findName('new', (id) => id !== 2)
      await Promise.all([fillTopic(name, 3), createTopic(`${name}-target`, [listReplicas(0)])])
      await commit(name, name)
      return name
    },
    async close() {
      admin.close()
      await kafka.stop()
    },
  }
}
