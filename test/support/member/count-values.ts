/**
 * The command `streams-app` of the transcripts without Java. It sends the topology of
 * test/client-libraries/streams/CountValues.java and does its work, as the only member of its
 * group.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { uuidFrom } from '../../../src/base/uuid.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { commitOffsets } from '../../../src/client/consumer/commit.ts'
import { GroupCoordinator } from '../../../src/client/consumer/group-coordinator.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { Producer } from '../../../src/client/producer.ts'
import { ensureNone } from '../../../src/client/result.ts'
import type { TopicPartition } from '../../../src/client/topic-partition.ts'
import { streamsGroupHeartbeat } from '../../../src/protocol/apis/streams-group-heartbeat.ts'
import { recordKey, recordValue } from '../../../src/protocol/batch/reader.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import type { SentRequestOf } from '../../../src/protocol/schema.ts'

const text = { type: 'string' } as const
const { values } = parseArgs({ options: { 'bootstrap-server': text, group: text, topic: text } })
const { group: groupId, topic: input } = values as { group: string; topic: string }
const repartition = `${groupId}-by-value-repartition`
const changelog = `${groupId}-counts-changelog`

const processId = randomUUID()
const client = {
  bootstrap: parseBootstrap(values['bootstrap-server']!),
  clientId: `${groupId}-${processId}-StreamThread-1-consumer`,
}
const cluster = new Cluster(client)
const coordinator = new GroupCoordinator(cluster, groupId)
const memberId = uuidFrom(cluster.settings.host.random)
const member = { epoch: 0, tasks: [] as { subtopologyId: string; partitions: number[] }[] }

const heartbeatMs = 200

let isStopped = false
process.on('SIGINT', () => {
  isStopped = true
})

function topicInfo(name: string, configs: Record<string, string>) {
  const all = { ...configs, 'message.timestamp.type': 'CreateTime' }
  const topicConfigs = Object.entries(all).map(([key, value]) => ({ key, value }))
  return { name, partitions: 0, replicationFactor: 0, topicConfigs }
}

const nothing = {
  sourceTopics: [],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
}
const subtopologies = [
  { ...nothing, subtopologyId: '0', sourceTopics: [input], repartitionSinkTopics: [repartition] },
  {
    ...nothing,
    subtopologyId: '1',
    repartitionSourceTopics: [
      topicInfo(repartition, {
        'cleanup.policy': 'delete',
        'retention.ms': '-1',
        'segment.bytes': '52428800',
      }),
    ],
    stateChangelogTopics: [topicInfo(changelog, { 'cleanup.policy': 'compact' })],
  },
]

function heartbeat(more: Partial<SentRequestOf<typeof streamsGroupHeartbeat>> = {}) {
  return cluster.retrying({ callName: 'heartbeat' }, async () => {
    try {
      const response = await (await coordinator.connection()).call(streamsGroupHeartbeat, {
        groupId,
        memberId,
        memberEpoch: member.epoch,
        endpointInformationEpoch: 0,
        activeTasks: member.tasks,
        standbyTasks: [],
        warmupTasks: [],
        shutdownApplication: false,
        ...more,
      })
      ensureNone(response.errorCode, response.errorMessage)
      member.epoch = response.memberEpoch
      member.tasks = response.activeTasks ?? member.tasks
    } catch (error) {
      if (error instanceof KafkaError) coordinator.handleError(error)
      throw error
    }
  })
}

const partitionsOf = (subtopologyId: string, topic: string): TopicPartition[] =>
  member.tasks
    .filter((each) => each.subtopologyId === subtopologyId)
    .flatMap(({ partitions }) => partitions.map((partition) => ({ topic, partition })))

const reading = {
  autoOffsetReset: 'earliest',
  enableAutoCommit: false,
  fetchMaxWaitMs: 50,
} as const

/** The counts in the changelog. */
async function restore(): Promise<Map<string, number>> {
  const counts = new Map<string, number>()
  const consumer = new Consumer(client, reading)
  const partitions = partitionsOf('1', changelog)
  consumer.assign(partitions)
  const isRead = (at: TopicPartition) =>
    consumer.endOffset(at) !== null && consumer.position(at) === consumer.endOffset(at)
  while (!partitions.every(isRead)) {
    const run = await consumer.poll(50)
    while (run?.next()) {
      const count = Buffer.from(recordValue(run.cursor)!).readBigInt64BE()
      counts.set(Buffer.from(recordKey(run.cursor)!).toString(), Number(count))
    }
  }
  await consumer.close()
  return counts
}

async function work(counts: Map<string, number>): Promise<void> {
  const producer = new Producer(client)
  const [byValue, changes] = [await producer.topic(repartition), await producer.topic(changelog)]
  const consumer = new Consumer(client, { ...reading, groupId })
  consumer.assign([...partitionsOf('0', input), ...partitionsOf('1', repartition)])
  const identity = () => ({ groupId, memberId, generation: member.epoch, groupInstanceId: null })
  while (!isStopped) {
    await heartbeat()
    const run = await consumer.poll(heartbeatMs)
    if (run === null) continue
    const { topic, partition } = run
    while (run.next()) {
      const value = Buffer.from(recordValue(run.cursor)!)
      if (topic === input) {
        byValue.append(Date.now(), value, value)
        continue
      }
      const count = (counts.get(String(value)) ?? 0) + 1
      counts.set(String(value), count)
      const bytes = Buffer.alloc(8)
      bytes.writeBigInt64BE(BigInt(count))
      changes.append(Date.now(), value, bytes, [], partition)
      console.log(`${value} ${count}`)
    }
    await producer.flush()
    const offset = { topic, partition, offset: run.position, leaderEpoch: run.positionEpoch }
    const bindings = { isDeleted: () => false, confirmDeletion: async () => false }
    await commitOffsets(cluster, coordinator, () => [offset], {
      identity,
      bindings,
      timeoutMs: 30_000,
    })
  }
}

const topology = { epoch: 0, subtopologies }
await heartbeat({ topology, processId, rebalanceTimeoutMs: 300_000, clientTags: [] })
while (member.tasks.length === 0 && !isStopped) await pause(heartbeatMs).then(() => heartbeat())
if (!isStopped) await work(await restore())
await heartbeat({ memberEpoch: -1, activeTasks: null, standbyTasks: null, warmupTasks: null })
process.exit(130)
