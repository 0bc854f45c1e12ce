/** How a broker reaches the coordinators of share partitions. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import type { NodeConnections } from '../../src/broker/network/node-connections.ts'
import { NetworkPersister } from '../../src/broker/share/state/network-persister.ts'
import { emptyImage, type TopicImage } from '../../src/metadata/image.ts'
import { code, type ErrorName, errorName, KafkaError } from '../../src/protocol/errors.ts'
import { SimClock } from '../sim/clock.ts'
import { SeededRandom } from '../sim/random.ts'
import { silentLogger } from '../support/silent-logger.ts'

const topicId = 'topictopictopictopicAA'
const key = (partition: number, groupId = 'g') => ({ groupId, topicId, partition })
const settle = () => new Promise<void>((resolve) => setImmediate(resolve))

interface Request {
  readonly groupId: string
  readonly topics: readonly { readonly partitions: readonly { readonly partition: number }[] }[]
}

/** Broker 2 is the coordinator of everything. */
class Scene {
  readonly clock = new SimClock()
  readonly image = emptyImage()
  readonly requests: { text: string; answer(error: ErrorName): void; fail(): void }[] = []
  readonly connections = {
    call: (to: number, { name }: { name: string }, { groupId, topics }: Request) => {
      const partitions = topics.flatMap((topic) => topic.partitions.map((each) => each.partition))
      const answer = deferred<object>()
      this.requests.push({
        text: `${to} ${name} ${groupId} ${partitions}`,
        answer: (error) => {
          const errors = { errorCode: code(error), errorMessage: null }
          const answered = partitions.map((partition) => ({ partition, ...errors }))
          answer.resolve({ results: [{ topicId, partitions: answered }] })
        },
        fail: () => answer.reject(new KafkaError('NETWORK_EXCEPTION')),
      })
      return answer.promise
    },
  } as unknown as NodeConnections
  readonly persister = new NetworkPersister({
    brokerId: 1,
    clock: this.clock,
    random: new SeededRandom(1),
    logger: silentLogger,
    image: () => this.image,
    connections: this.connections,
    requestTimeoutMs: 1000,
    ensureTopic: async () => {},
    askLocal: async () => {
      throw new Error('broker 1 is no coordinator')
    },
  })

  constructor() {
    const topic = { partitions: [{ leader: 2 }] } as unknown as TopicImage
    this.image.topicsByName.set('__share_group_state', topic)
  }

  texts(): string[] {
    return this.requests.map(({ text }) => text)
  }
}

test('calls for one coordinator and group share a request', async () => {
  const scene = new Scene()
  const { persister, requests } = scene
  const reads = [0, 1, 2].map((partition) => persister.read(key(partition), 0))
  const other = persister.read(key(0, 'other'), 0)
  await settle()
  expect(scene.texts()).toEqual(['2 ReadShareGroupState g 0,1,2', '2 ReadShareGroupState other 0'])
  const later = [3, 4].map((partition) => persister.read(key(partition), 0))
  await settle()
  expect(requests).toHaveLength(2)
  requests[0]!.answer('NONE')
  await settle()
  expect(scene.texts()[2]).toBe('2 ReadShareGroupState g 3,4')
  for (const each of requests) each.answer('NONE')
  const results = await Promise.all([...reads, other, ...later])
  expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0, 0, 0, 0])
  expect(scene.clock.monotonic()).toBe(0)
})

const written = { stateEpoch: 1, leaderEpoch: 0, startOffset: 0n, deliveryCompleteCount: 0 }

test('a call is retried while the coordinator moves, and later ones wait for it', async () => {
  const scene = new Scene()
  const { persister, requests, clock } = scene
  const first = persister.write(key(0), { ...written, batches: [] })
  const second = persister.delete(key(0))
  await settle()
  requests[0]!.answer('NOT_COORDINATOR')
  await settle()
  expect(scene.texts()).toEqual(['2 WriteShareGroupState g 0'])
  clock.advance(100)
  await settle()
  requests[1]!.fail()
  await settle()
  clock.advance(100)
  await settle()
  requests[2]!.answer('NONE')
  expect((await first).errorCode).toBe(0)
  await settle()
  expect(scene.texts()).toEqual([
    ...Array.from({ length: 3 }, () => '2 WriteShareGroupState g 0'),
    '2 DeleteShareGroupState g 0',
  ])
  requests[3]!.answer('NONE')
  expect((await second).errorCode).toBe(0)
})

test.each([
  { error: 'FENCED_STATE_EPOCH', isRetried: false },
  { error: 'COORDINATOR_LOAD_IN_PROGRESS', isRetried: true },
] as const)('$error is returned in the end (retried: $isRetried)', async ({ error, isRetried }) => {
  const { persister, requests, clock } = new Scene()
  let found: ErrorName | null = null
  void persister.read(key(0), 0).then(({ errorCode }) => {
    found = errorName(errorCode)
  })
  let answered = 0
  for (; found === null; answered++) {
    await settle()
    requests[answered]!.answer(error)
    await settle()
    if (found === null) clock.advance(1200)
  }
  expect(found).toBe(error)
  expect(answered > 1).toBe(isRetried)
  expect(clock.monotonic()).toBeLessThan(20_000)
})
