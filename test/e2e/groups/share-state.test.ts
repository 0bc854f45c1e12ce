/** The state of share groups in real brokers: it survives their crashes, and moves between them. */
import { afterEach, expect, test } from 'vitest'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import { listOffsets } from '../../../src/client/admin/offsets.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { orThrow } from '../../../src/client/result.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import { deleteShareGroupState } from '../../../src/protocol/apis/delete-share-group-state.ts'
import { initializeShareGroupState } from '../../../src/protocol/apis/initialize-share-group-state.ts'
import { readShareGroupState } from '../../../src/protocol/apis/read-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../src/protocol/apis/read-share-group-state-summary.ts'
import { writeShareGroupState } from '../../../src/protocol/apis/write-share-group-state.ts'
import { errorName, KafkaError } from '../../../src/protocol/errors.ts'
import type { AnyApi } from '../../../src/protocol/schema.ts'
import { retryUntil } from '../../support/retry-until.ts'

const timeoutMs = 120_000
const groupId = 'readers'
const partitions = [0, 1, 2, 3, 4, 5]

let kafka: Kafka
let cluster: Cluster
let topicId: string

afterEach(async () => {
  cluster?.close()
  await kafka?.stop()
})

async function start(brokers: number, config: Record<string, string | number> = {}) {
  kafka = await startKafka({ brokers, config })
  cluster = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  await kafka.createTopics({ t: { partitions: partitions.length, replicas: brokers } })
  const described = await describeTopics(cluster, ['t'])
  topicId = orThrow(described.get('t')!).topicId!
}

const coordinator = (partition: number) =>
  coordinatorOf(cluster, 'sharePartition', `${groupId}:${topicId}:${partition}`)

const passing = ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR']

interface Answer {
  readonly results: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[]
}

/** Asks the coordinator of the partition, again if it is moving. */
function ask(api: AnyApi, partition: number, fields: object = {}) {
  const request = { groupId, topics: [{ topicId, partitions: [{ partition, ...fields }] }] }
  const attempt = async () => {
    try {
      const connection = await cluster.broker((await coordinator(partition)).id)
      const { results } = (await connection.call(api, request as never)) as unknown as Answer
      const { errorCode, ...result } = results[0]!.partitions[0]!
      return { error: errorName(errorCode), ...result }
    } catch (error) {
      // The broker has just died.
      if (!(error instanceof KafkaError)) throw error
      return { error: 'COORDINATOR_NOT_AVAILABLE' }
    }
  }
  return retryUntil(attempt, ({ error }) => !passing.includes(error))
}

const batch = (first: number, last: number, deliveryState = 2) => ({
  firstOffset: BigInt(first),
  lastOffset: BigInt(last),
  deliveryState,
  deliveryCount: 1,
})
const write = (partition: number, stateBatches: ReturnType<typeof batch>[], leaderEpoch = 0) =>
  ask(writeShareGroupState, partition, {
    stateEpoch: 1,
    leaderEpoch,
    startOffset: 0n,
    deliveryCompleteCount: 1,
    stateBatches,
  })
const read = (partition: number, leaderEpoch = 0) =>
  ask(readShareGroupState, partition, { leaderEpoch })

test(
  'the state survives kill -9, and its old records are deleted',
  async () => {
    await start(1, {
      'share.coordinator.state.topic.num.partitions': 2,
      'share.coordinator.snapshot.update.records.per.snapshot': 3,
      'share.coordinator.state.topic.prune.interval.ms': 50,
    })
    for (const partition of partitions) {
      const made = await ask(initializeShareGroupState, partition, {
        stateEpoch: 1,
        startOffset: 0n,
      })
      expect(made.error).toBe('NONE')
    }
    for (let offset = 0; offset < 20; offset += 2) {
      const written = partitions.map((partition) => write(partition, [batch(offset, offset)]))
      for (const { error } of await Promise.all(written)) expect(error).toBe('NONE')
    }
    expect((await ask(deleteShareGroupState, 5)).error).toBe('NONE')
    const topic = '__share_group_state'
    const starts = await retryUntil(
      async () => {
        const wanted = [0, 1].map((partition) => ({ topic, partition, spec: 'earliest' as const }))
        const found = await listOffsets(cluster, wanted)
        return [...found.values()].map((each) => orThrow(each).offset)
      },
      (offsets) => offsets.every((offset) => offset > 0n),
    )
    expect(starts).toHaveLength(2)
    await kafka.kill(1)
    await kafka.start(1)
    for (const partition of partitions.slice(0, 5)) {
      expect(await read(partition)).toMatchObject({
        error: 'NONE',
        stateEpoch: 1,
        startOffset: 0n,
        stateBatches: Array.from({ length: 10 }, (_, i) => batch(2 * i, 2 * i)),
      })
    }
    expect((await read(5)).error).toBe('INVALID_REQUEST')
    expect(await ask(readShareGroupStateSummary, 5, { leaderEpoch: 0 })).toMatchObject({
      error: 'NONE',
      startOffset: -1n,
      deliveryCompleteCount: -1,
    })
  },
  timeoutMs,
)

test(
  'another broker has the state when the coordinator is killed, and refuses an old leader',
  async () => {
    await start(3)
    for (const partition of partitions) {
      await ask(initializeShareGroupState, partition, { stateEpoch: 1, startOffset: 0n })
      expect((await read(partition, 7)).error).toBe('NONE')
      expect((await write(partition, [batch(3, 5), batch(6, 6, 0)], 7)).error).toBe('NONE')
    }
    const before = await coordinator(0)
    await kafka.kill(before.id)
    for (const partition of partitions) {
      expect(await read(partition, 7)).toMatchObject({
        error: 'NONE',
        stateBatches: [batch(3, 5), batch(6, 6, 0)],
      })
      expect((await write(partition, [batch(0, 0)], 6)).error).toBe('FENCED_LEADER_EPOCH')
    }
    expect((await coordinator(0)).id).not.toBe(before.id)
  },
  timeoutMs,
)
