import { expect, test } from 'vitest'
import {
  type AssignedTopic,
  planBalance,
  type RackedBroker,
} from '../../../src/operations/balance/plan.ts'
import { SeededRandom } from '../../sim/random.ts'
import { runsAll } from '../../support/level.ts'

const range = (length: number) => Array.from({ length }, (_, index) => index)
const withoutRacks = (count: number) => range(count).map((index) => ({ id: index + 1, rack: null }))
const listReplicas = (topics: readonly AssignedTopic[]) =>
  topics.flatMap(({ partitions }) => partitions.map(({ replicas }) => replicas))
const listLeaders = (topics: readonly AssignedTopic[]) =>
  listReplicas(topics).map(([first]) => first!)

function applyPlan(topics: readonly AssignedTopic[], brokers: readonly RackedBroker[]) {
  const moves = new Map(
    planBalance(topics, brokers).map((move) => [`${move.topic} ${move.partition}`, move]),
  )
  return topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((current) => moves.get(`${name} ${current.partition}`) ?? current),
  }))
}

function measureSpread(ids: readonly number[], brokers: readonly RackedBroker[]): number {
  const counts = brokers.map((broker) => ids.filter((id) => id === broker.id).length)
  return Math.max(...counts) - Math.min(...counts)
}

function countCopies(before: readonly AssignedTopic[], after: readonly AssignedTopic[]): number {
  const old = listReplicas(before)
  return listReplicas(after).flatMap((replicas, index) =>
    replicas.filter((id) => !old[index]!.includes(id)),
  ).length
}

/** Each topic uses only the first few brokers, as if the others had been added later. */
function generateTopics(random: SeededRandom, brokerCount: number): AssignedTopic[] {
  return range(random.below(9)).map((index) => {
    const used = 1 + random.below(brokerCount)
    const factor = random.chance(0.8) ? 1 + random.below(used) : null
    const partitions = range(1 + random.below(random.pick([1, 4, 25]))).map((partition) => {
      const free = range(used).map((id) => id + 1)
      const count = factor ?? 1 + random.below(used)
      return {
        partition,
        replicas: range(count).flatMap(() => free.splice(random.below(free.length), 1)),
      }
    })
    return { name: `t${index}`, partitions }
  })
}

const seeds = range(runsAll ? 2000 : 100)
const brokerCounts = [1, 2, 3, 4, 5, 6, 7]

test.each(brokerCounts)('%i brokers end within one replica, in each topic and in all', (count) => {
  const brokers = withoutRacks(count)
  for (const seed of seeds) {
    const after = applyPlan(generateTopics(new SeededRandom(seed), count), brokers)
    for (const topics of [after, ...after.map((topic) => [topic])])
      expect(measureSpread(listReplicas(topics).flat(), brokers), `seed ${seed}`).toBeLessThan(2)
  }
})

test.each(brokerCounts)(
  'a plan for %i brokers keeps replication factors and racks, and a second one is empty',
  (count) => {
    for (const seed of seeds) {
      const random = new SeededRandom(seed)
      const racks = random.pick([[null], ['a', 'b'], ['a', 'b', 'c'], ['a', 'b', null]])
      const brokers = withoutRacks(count).map(({ id }) => ({ id, rack: random.pick(racks) }))
      const countRacks = (ids: readonly number[]) =>
        new Set(ids.map((id) => brokers[id - 1]!.rack)).size
      const before = generateTopics(random, count)
      const after = applyPlan(before, brokers)
      const old = listReplicas(before)
      const worse = listReplicas(after).filter(
        (replicas, index) =>
          replicas.length !== old[index]!.length ||
          new Set(replicas).size !== replicas.length ||
          countRacks(replicas) < countRacks(old[index]!),
      )
      expect(worse, `seed ${seed}`).toEqual([])
      expect(planBalance(after, brokers), `seed ${seed}`).toEqual([])
    }
  },
)

const spreadOverThree = (topicCount: number, partitionCount: number, factor: number) =>
  range(topicCount).map((topic) => ({
    name: `t${topic}`,
    partitions: range(partitionCount).map((partition) => ({
      partition,
      replicas: range(factor).map((index) => ((topic + partition + index) % 3) + 1),
    })),
  }))

test.each([
  [1, 12, 3],
  [12, 1, 1],
  [12, 1, 3],
  [24, 5, 2],
  [100, 6, 3],
  [1, 10_000, 3],
])(
  'a fourth broker gets a quarter of %i topics with %i partitions and %i replicas, and nothing else moves',
  (topics, partitions, factor) => {
    const brokers = withoutRacks(4)
    const before = spreadOverThree(topics, partitions, factor)
    const after = applyPlan(before, brokers)
    expect(countCopies(before, after)).toBe((topics * partitions * factor) / 4)
    expect(measureSpread(listLeaders(after), brokers)).toBeLessThan(2)
  },
)

test('uneven leaders only reorder replicas', () => {
  const before = [
    { name: 't', partitions: range(6).map((partition) => ({ partition, replicas: [1, 2, 3] })) },
  ]
  const after = applyPlan(before, withoutRacks(3))
  expect(countCopies(before, after)).toBe(0)
  expect(listLeaders(after).sort()).toEqual([1, 1, 2, 2, 3, 3])
})

test('a new broker shares the replicas of its own rack', () => {
  const brokers = ['a', 'b', 'c', 'a'].map((rack, index) => ({ id: index + 1, rack }))
  const ids = listReplicas(applyPlan(spreadOverThree(1, 12, 3), brokers)).flat()
  expect(brokers.map((broker) => ids.filter((id) => id === broker.id).length)).toEqual([
    6, 12, 12, 6,
  ])
})
