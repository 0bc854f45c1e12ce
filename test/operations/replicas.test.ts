import { expect, test } from 'vitest'
import type { TopicDescription } from '../../src/client/admin/describe-topics.ts'
import { applyTargets } from '../../src/operations/placements.ts'
import {
  planBrokerRemoval,
  planMoreReplicas,
  planReplicationFactors,
} from '../../src/operations/replicas.ts'
import { topic } from '../support/topic-description.ts'

const place = (topics: TopicDescription[], running: number[], cordoned: number[] = []) => ({
  topics,
  brokers: running.map((id) => ({ id, rack: null })),
  cordoned,
})

test('the replicas of a removed broker move to the brokers with the fewest, at the same position', () => {
  const topics = [
    topic('t', '4: 4,1 / 4,1', '1: 1,4 / 1,4', '2: 2,1 / 2,1'),
    topic('u', '4: 4 / 4'),
  ]
  expect(planBrokerRemoval(place(topics, [1, 2, 3, 4]), 4).moves).toEqual([
    { topic: 't', partition: 0, replicas: [3, 1] },
    { topic: 't', partition: 1, replicas: [1, 2] },
    { topic: 'u', partition: 0, replicas: [3] },
  ])
})

test('a broker cannot be removed while it is down and its records are on no other broker', () => {
  const call = () => planBrokerRemoval(place([topic('t', '-: 3 / 3')], [1, 2]), 3)
  expect(call).toThrow('t-0 has no leader')
})

test('internal topics get up to three replicas, first on the brokers with the fewest', () => {
  const offsets = topic('__consumer_offsets', '1: 1 / 1', '1: 1 / 1', '2: 2,1 / 2,1')
  const topics = [offsets, topic('t', '4: 4 / 4')]
  const counts = new Map([[offsets.name, 3]])
  expect(planMoreReplicas(place(topics, [1, 3]), counts, [2, 4])[0]!.replicas).toEqual([1, 3, 2])
  expect(planMoreReplicas(place(topics, [1, 2, 3, 4]), counts)).toEqual([
    { topic: '__consumer_offsets', partition: 0, replicas: [1, 3, 2] },
    { topic: '__consumer_offsets', partition: 1, replicas: [1, 3, 4] },
    { topic: '__consumer_offsets', partition: 2, replicas: [2, 1, 3] },
  ])
  expect(planMoreReplicas(place(topics, [1, 2]), counts).map(({ replicas }) => replicas)).toEqual([
    [1, 2],
    [1, 2],
  ])
})

test('internal topics lose a replica if there is no other broker', () => {
  const offsets = topic('__consumer_offsets', '3: 3,1,2 / 3,1,2')
  expect(planBrokerRemoval(place([offsets], [1, 2, 3]), 3).moves).toEqual([
    { topic: '__consumer_offsets', partition: 0, replicas: [1, 2] },
  ])
  const alone = topic('__consumer_offsets', '3: 3 / 3')
  expect(() => planBrokerRemoval(place([alone], [3]), 3)).toThrow(
    'there are too few brokers for 1 replicas',
  )
})

test('a broker cannot be removed if a topic needs a replica on every broker', () => {
  const call = () => planBrokerRemoval(place([topic('t', '1: 1,2 / 1,2')], [1, 2]), 2)
  expect(call).toThrow(
    't-0 has a replica on every broker: without broker 2, there are too few brokers for 2 replicas',
  )
})

test.each([
  {
    partition: '1: 1,3 / 1,3',
    absences: [{ id: 2, state: 'stopped' }],
    message: `t-0 can't move: without broker 3, there are too few brokers for 2 replicas, because broker 2 is stopped\nRun "jackdaw start 2".`,
    why: 'the absent broker could take the replica',
  },
  {
    partition: '1: 1,3 / 1,3',
    absences: [
      { id: 2, state: 'paused' },
      { id: 2, state: 'cut off' },
    ],
    message: 'Run "jackdaw resume 2" and then "jackdaw fail --end".',
    why: 'a paused broker has to resume before its cut can end',
  },
  {
    partition: '1: 1,2,3 / 1,3',
    absences: [{ id: 2, state: 'stopped' }],
    message: /^t-0 has a replica on every broker: .* for 3 replicas$/,
    why: "the absent broker's return wouldn't help",
  },
  {
    partition: '-: 3 / 3',
    absences: [{ id: 3, state: 'cut off' }],
    message: 'broker 3 is cut off\nRun "jackdaw fail --end" first, or delete the topic.',
    why: 'only the cut-off broker has the records',
  },
] as const)('a refused removal beside an absent broker: $why', (row) => {
  const placements = { ...place([topic('t', row.partition)], [1, 3]), absences: row.absences }
  expect(() => planBrokerRemoval(placements, 3)).toThrow(row.message)
})

test('a refused replication factor names both a cordoned and an absent broker', () => {
  const placements = place([topic('t', '1: 1 / 1')], [1, 2, 3], [3])
  const absences = [{ id: 4, state: 'stopped' }] as const
  expect(() => planReplicationFactors({ ...placements, absences }, new Map([['t', 3]]))).toThrow(
    'broker 3 is cordoned (cordoned.log.dirs) and broker 4 is stopped\nRun "jackdaw start 4".',
  )
})

/** One partition that is being moved from the replicas `from`, which are in sync, to `to`. */
function placeMove(from: number[], to: number[], running: number[], cordoned: number[] = []) {
  const removingReplicas = from.filter((id) => !to.includes(id))
  const addingReplicas = to.filter((id) => !from.includes(id))
  const replicas = [...to, ...removingReplicas]
  const move = { topic: 't', partition: 0, replicas, addingReplicas, removingReplicas }
  const described = [topic('t', `${from[0]}: ${replicas} / ${from}`)]
  const isMoving = replicas.length > to.length || addingReplicas.length > 0
  return place(applyTargets(described, isMoving ? [move] : []), running, cordoned)
}

function describePlan({ moves, continued }: ReturnType<typeof planBrokerRemoval>) {
  if (moves.length > 0) return moves[0]!.replicas
  return continued.length > 0 ? 'waits' : 'ignores'
}

test.each([
  { from: [3], to: [1], running: [1, 2, 3], plan: 'waits', why: 'its own earlier move' },
  { from: [1], to: [2], running: [1, 2, 3], plan: 'ignores', why: 'a move of other brokers' },
  { from: [1], to: [2], running: [1, 3], plan: 'ignores', why: 'a stalled move of other brokers' },
  { from: [2], to: [3], running: [1, 2], plan: [2], why: 'a move to the stopped broker itself' },
  { from: [3], to: [2], running: [1, 3], plan: [1], why: 'a move to another stopped broker' },
  { from: [3, 1], to: [3, 2], running: [1, 2, 3, 4], plan: [1, 2], why: 'a move that keeps it' },
  { from: [3], to: [3, 1], running: [1, 2, 3], plan: [2, 1], why: 'a move that adds a replica' },
])('the removal of broker 3 keeps the replication factor during $why', (row) => {
  const placements = placeMove(row.from, row.to, row.running)
  expect(describePlan(planBrokerRemoval(placements, 3))).toEqual(row.plan)
})

test.each([
  { from: [1], to: [1, 2], count: 2, plan: 'waits', why: 'its own earlier move' },
  { from: [1], to: [2], count: 1, plan: 'ignores', why: 'a move that keeps the factor' },
  { from: [1], to: [2], count: 2, plan: [2, 1], why: 'a move that only lists that many replicas' },
  { from: [1], to: [2, 1], count: 1, plan: [1], why: 'a move that it takes back' },
  { from: [1], to: [1, 4], count: 2, plan: [1, 2], why: 'a move to a stopped broker' },
  { from: [1], to: [4], count: 1, plan: 'ignores', why: 'a stalled move that keeps the factor' },
])('a new replication factor is planned from the target of $why', ({ from, to, count, plan }) => {
  const placements = placeMove(from, to, [1, 2, 3])
  expect(describePlan(planReplicationFactors(placements, new Map([['t', count]])))).toEqual(plan)
})

test('no plan gives a replica to a cordoned broker, but it keeps those that it has', () => {
  const topics = [topic('t', '1: 1,2 / 1,2', '4: 4,3 / 4,3', '3: 3,1 / 3,1')]
  const placements = place(topics, [1, 2, 3, 4], [4])
  const listReplicas = ({ moves }: ReturnType<typeof planBrokerRemoval>) =>
    moves.map(({ replicas }) => replicas.join())
  const planFactor = (count: number) => planReplicationFactors(placements, new Map([['t', count]]))
  expect(listReplicas(planFactor(3))).toEqual(['1,2,3', '4,3,2', '3,1,2'])
  expect(listReplicas(planBrokerRemoval(placements, 1))).toEqual(['3,2', '3,2'])
  expect(() => planFactor(4)).toThrow(
    't-0 can only have 3 replicas, not 4, because broker 4 is cordoned (cordoned.log.dirs)',
  )
  expect(() => planBrokerRemoval(place(topics, [1, 2, 3, 4], [3, 4]), 1)).toThrow(
    "t-0 can't move: without broker 1, there are too few brokers for 2 replicas, because brokers 3 and 4 are cordoned",
  )
})

test("a replica of Jackdaw's own topics on a broker that is gone is replaced", () => {
  const topics = [topic('_schemas', '1: 1,3,2 / 1,3'), topic('t', '1: 1,2 / 1')]
  expect(planMoreReplicas(place(topics, [1, 3, 4]), new Map([['_schemas', 3]]))).toEqual([
    { topic: '_schemas', partition: 0, replicas: [1, 3, 4] },
  ])
})
