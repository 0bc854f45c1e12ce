/** A realistic cluster: three brokers, 30 topics, and live and abandoned groups. */
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { orThrow } from '../../../src/client/result.ts'
import { writeRecords } from '../../../src/client/write-records.ts'
import type { Session } from '../session.ts'
import { untilStable } from '../waits.ts'

export const long = 'prod.eu-west-1.checkout.order-line-items.enriched.v2'

/** Half an hour from the next change of its text, `2d 4h`. */
const ageMs = 52.5 * 3_600_000

type Topic = {
  partitions: number
  replicas: number
  records?: number
  configs?: Record<string, string>
}

const alike = (names: string, topic: Topic) =>
  names.split(' ').map((name) => [name, topic] as const)

/** `records` is for each partition. */
const topics = new Map<string, Topic>([
  ['orders', { partitions: 3, replicas: 3, records: 4000 }],
  ['payments', { partitions: 3, replicas: 3, records: 1300 }],
  ['shipments', { partitions: 3, replicas: 3, records: 230 }],
  ...alike('invoices refunds', { partitions: 3, replicas: 3 }),
  ['clickstream', { partitions: 48, replicas: 3, records: 1200 }],
  [long, { partitions: 12, replicas: 3, records: 2500 }],
  ['prod.eu-west-1.inventory.stock-levels.v1', { partitions: 12, replicas: 3 }],
  [
    'customers',
    { partitions: 6, replicas: 3, records: 150, configs: { 'cleanup.policy': 'compact' } },
  ],
  ['emails', { partitions: 1, replicas: 3, records: 50 }],
  ['orders.dlq', { partitions: 1, replicas: 3, records: 7 }],
  ...alike('audit-log sms alerts orders.retry payments.dlq', { partitions: 1, replicas: 3 }),
  ...alike('users carts products reviews coupons'.replace(/\w+/g, 'shop.public.$&'), {
    partitions: 2,
    replicas: 2,
  }),
  [
    'metrics.cpu',
    { partitions: 4, replicas: 1, records: 500, configs: { 'retention.ms': '259200000' } },
  ],
  ...alike('metrics.memory metrics.disk', { partitions: 4, replicas: 1 }),
  ...alike('test test2 tmp-import fraud-scores-store-changelog sessions signups', {
    partitions: 1,
    replicas: 1,
  }),
])

/** The lag of each partition of each topic. */
type Lags = Record<string, (partition: number) => number>

const none = () => 0

const abandoned: Record<string, Lags> = {
  billing: { orders: (partition) => [0, 1000, 4000][partition]! },
  'warehouse-sync': { [long]: (partition) => (partition < 4 ? 0 : 2500) },
  analytics: { clickstream: (partition) => (partition < 8 ? 0 : 1200) },
  mailer: { emails: none },
  'dlq-inspector': { 'orders.dlq': () => 5 },
  'cpu-dashboard': { 'metrics.cpu': none },
  'connect-s3-sink-prod-eu-west-1-checkout': { [long]: none },
  'console-consumer-48213': { orders: () => 3990 },
  '3f2b8c1e-7a4d-4e0b-9c55-d1e6a0b7f942': { payments: () => 1250 },
  'anonymous.9d0c6b52-11fe-4c3a-8e27-5b7a4f60c3d8': { shipments: none },
}

/** The range assignor gives the last 16 partitions to `sessionizer-3`, which has stalled. */
const live: Record<string, { members: number; lags: Lags }> = {
  'fraud-detector': { members: 3, lags: { orders: none, payments: none } },
  sessionizer: {
    members: 3,
    lags: { clickstream: (partition) => (partition < 32 ? 0 : 584 + partition) },
  },
  shipping: { members: 1, lags: { shipments: none } },
  'search-indexer': { members: 1, lags: { customers: none } },
  notifications: { members: 1, lags: { emails: none, sms: none, alerts: none } },
}

interface ShopOptions {
  /** Only these groups and their topics exist. */
  readonly groups?: readonly string[]
  /** How old a topic's records are. */
  readonly agesMs?: Readonly<Record<string, number>>
}

export async function openShop(session: Session, { groups, agesMs = {} }: ShopOptions = {}) {
  const select = <T>(all: Record<string, T>) =>
    Object.entries(all).filter(([group]) => groups?.includes(group) ?? true)
  const [abandonedGroups, liveGroups] = [select(abandoned), select(live)]
  const consumed = [
    ...abandonedGroups.flatMap(([, lags]) => Object.keys(lags)),
    ...liveGroups.flatMap(([, { lags }]) => Object.keys(lags)),
  ]
  const selectedTopics = [...topics].filter(([name]) => !groups || consumed.includes(name))
  await session.sh('jackdaw start --brokers 3')
  const addresses = (await session.status()).brokers.map(({ address }) => address)
  const bootstrap = parseBootstrap(addresses.join(','))
  const admin = new Cluster({ bootstrap })
  const members: Promise<void>[] = []
  let isOpen = true

  async function commit(group: string, lags: Lags) {
    const offsets = Object.entries(lags).flatMap(([topic, findLag]) => {
      const { partitions, records = 0 } = topics.get(topic)!
      return count(partitions).map((partition) => ({
        topic,
        partition,
        offset: BigInt(records - findLag(partition)),
      }))
    })
    for (const result of orThrow(await alterGroupOffsets(admin, group, offsets)).values())
      orThrow(result)
  }

  /** It never commits, so that the lag stays as it was set. */
  async function runMember(groupId: string, clientId: string, names: string[]) {
    const consumer = new Consumer({ bootstrap, clientId }, { groupId, enableAutoCommit: false })
    consumer.subscribe({ topics: names })
    while (isOpen) for (const run = await consumer.poll(200); run?.next(); );
    await consumer.close({ timeoutMs: 0 }).catch(() => {})
    consumer.cluster.close()
  }

  await fillTopics(admin, selectedTopics, agesMs)
  for (const [group, lags] of abandonedGroups) await commit(group, lags)
  return {
    async startMembers() {
      for (const [group, { members: size, lags }] of liveGroups) {
        await commit(group, lags)
        for (const index of count(size))
          members.push(runMember(group, `${group}-${index + 1}`, Object.keys(lags)))
      }
      for (const [group, { members: size }] of liveGroups) {
        await untilStable(session, group, size)
      }
    },
    async close() {
      isOpen = false
      await Promise.all(members)
      admin.close()
    },
  }
}

const count = (length: number): number[] => Array.from({ length }, (_, index) => index)

async function fillTopics(
  admin: Cluster,
  selected: readonly (readonly [string, Topic])[],
  agesMs: Readonly<Record<string, number>>,
): Promise<void> {
  const wanted = selected.map(([name, { partitions, replicas, configs = {} }]) => ({
    name,
    configs,
    assignments: count(partitions).map((partition) =>
      count(replicas).map((index) => 1 + ((partition + index) % 3)),
    ),
  }))
  for (const result of (await createTopics(admin, wanted)).values()) orThrow(result)
  const now = Date.now()
  const contents = selected.map(([topic, { partitions, records = 0 }]) => ({
    topic,
    records: count(partitions * records).map((id) => ({
      partition: id % partitions,
      timestamp: now - (agesMs[topic] ?? ageMs),
      key: Buffer.from(String(id)),
      value: Buffer.from(
        JSON.stringify({ id, customer: `c${id % 97}`, total: id % 311, status: 'paid' }),
      ),
    })),
  }))
  await writeRecords(admin.settings, contents)
}
