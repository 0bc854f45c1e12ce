/** The share coordinator around its core: loading, deleted topics, and records that may go. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import type { CoordinatorJournal, JournalRecord } from '../../src/broker/coordinators/journal.ts'
import { ShareStateShard } from '../../src/broker/share/state/shard.ts'
import { emptyImage, type TopicImage } from '../../src/metadata/image.ts'
import { KafkaError } from '../../src/protocol/errors.ts'
import { SimClock } from '../sim/clock.ts'
import { silentLogger } from '../support/silent-logger.ts'

const topicId = 'topictopictopictopicAA'
const settle = () => new Promise<void>((resolve) => setImmediate(resolve))

/** A log in memory, whose records count as replicated one append after the other. */
class Scene {
  readonly clock = new SimClock()
  readonly image = emptyImage()
  readonly log: JournalRecord[] = []
  logStartOffset = 0n
  /** While it is set, appends wait for it. */
  replication: ReturnType<typeof deferred<void>> | null = null
  readonly journal: CoordinatorJournal = {
    append: async (_partition, records) => {
      const before = this.log.length
      this.log.push(...records)
      try {
        await this.replication?.promise
      } catch (error) {
        this.log.length = before
        throw error
      }
    },
    replay: async (_partition, take) => {
      for (const [i, { key, value }] of this.log.entries()) {
        if (BigInt(i) >= this.logStartOffset) take(key, value, BigInt(i), null)
      }
      return BigInt(this.log.length)
    },
    replicationTimeoutMs: 5000,
    isReplicated: () => true,
    lacksReplicas: () => false,
    onChange: () => () => {},
    isFenced: () => false,
  }
  shard = this.open()

  constructor() {
    this.image.topicsById.set(topicId, { partitions: [{}, {}, {}] } as unknown as TopicImage)
  }

  open(): ShareStateShard {
    return new ShareStateShard({
      partition: 0,
      journal: this.journal,
      clock: this.clock,
      logger: silentLogger,
      image: () => this.image,
      updatesPerSnapshot: 2,
      logEndOffset: () => BigInt(this.log.length),
      deleteRecordsBefore: (offset) => {
        if (offset > this.logStartOffset) this.logStartOffset = offset
      },
    })
  }

  /** Another coordinator reads the log. */
  async reload(): Promise<void> {
    this.shard.close()
    this.shard = this.open()
    await settle()
  }

  initialize(partition: number, startOffset = 0n) {
    const event = { kind: 'initialize', stateEpoch: 1, startOffset } as const
    return this.shard.request({ groupId: 'g', topicId, partition }, event)
  }

  async write(partition: number, offset: bigint) {
    const { error } = await this.shard.request(
      { groupId: 'g', topicId, partition },
      {
        kind: 'write',
        ...{ stateEpoch: 1, leaderEpoch: 0, startOffset: offset, deliveryCompleteCount: 0 },
        stateBatches: [],
      },
    )
    expect(error).toBe('NONE')
  }

  async startOffsets() {
    const states = [0, 1, 2].map((partition) =>
      this.shard.request({ groupId: 'g', topicId, partition }, { kind: 'summary' }),
    )
    return (await Promise.all(states)).map(({ state }) => state?.startOffset ?? null)
  }
}

async function scene(): Promise<Scene> {
  const made = new Scene()
  await settle()
  return made
}

test('records before the oldest snapshot are deleted, and the rest has the whole state', async () => {
  const one = await scene()
  await one.initialize(0)
  await one.initialize(1)
  for (let offset = 1n; offset <= 3n; offset++) await one.write(0, offset)
  await one.shard.prune()
  // Partition 1 still needs its first snapshot.
  expect(one.logStartOffset).toBe(1n)
  for (let offset = 1n; offset <= 3n; offset++) await one.write(1, offset)
  await one.shard.prune()
  expect(one.logStartOffset).toBe(4n)
  await one.reload()
  expect(await one.startOffsets()).toEqual([3n, 3n, null])
})

test('a share partition that nobody uses does not keep the log', async () => {
  const one = await scene()
  await one.initialize(0, 7n)
  one.clock.advance(1000)
  await one.initialize(1)
  one.shard.snapshotCold(1000)
  await one.shard.prune()
  expect(one.logStartOffset).toBe(1n)
  await one.reload()
  expect(await one.startOffsets()).toEqual([7n, 0n, null])
})

test('old records stay until the newer ones are replicated', async () => {
  const one = await scene()
  await one.initialize(0, 1n)
  one.replication = deferred<void>()
  const initialized = one.initialize(0, 2n)
  const pruned = one.shard.prune()
  await settle()
  expect(one.logStartOffset).toBe(0n)
  one.replication.reject(new KafkaError('NOT_ENOUGH_REPLICAS'))
  expect((await initialized).error).toBe('COORDINATOR_NOT_AVAILABLE')
  await pruned
  expect(one.logStartOffset).toBe(0n)
  one.replication = null
  await one.reload()
  expect(await one.startOffsets()).toEqual([1n, null, null])
})

test.each([
  { when: 'while the coordinator runs', isDown: false },
  { when: 'before it loads', isDown: true },
])('the state of a topic that is deleted $when is deleted, too', async ({ isDown }) => {
  const one = await scene()
  await one.initialize(0)
  const topic = one.image.topicsById.get(topicId)!
  one.image.topicsById.delete(topicId)
  if (isDown) await one.reload()
  else one.shard.topicsDeleted()
  await one.shard.settled()
  expect(one.log.at(-1)!.value).toBeNull()
  await one.shard.prune()
  expect(one.logStartOffset).toBe(2n)
  one.image.topicsById.set(topicId, topic)
  expect(await one.startOffsets()).toEqual([null, null, null])
})
