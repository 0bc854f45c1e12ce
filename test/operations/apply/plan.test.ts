import { expect, test } from 'vitest'
import { checkEmptyConfigs } from '../../../src/operations/apply/check.ts'
import { planOf, type TopicNow } from '../../../src/operations/apply/plan.ts'
import { parseTopicFile } from '../../../src/operations/apply/topic-file.ts'
import { planReplicationFactors } from '../../../src/operations/replicas.ts'

const orders: TopicNow = {
  partitions: 3,
  replicas: 2,
  configs: new Map([
    ['retention.ms', { value: '604800000', isOwn: false }],
    ['min.cleanable.dirty.ratio', { value: '0.5', isOwn: true }],
    ['cleanup.policy', { value: 'compact,delete', isOwn: true }],
    ['segment.ms', { value: '5', isOwn: true }],
  ]),
  isUnused: false,
}
const names = new Set(['orders', 'old', 'a.b', '__internal'])
const now = { brokers: 3, names, topics: new Map([['orders', orders]]) }

const plan = (text: string, options = {}) =>
  planOf(parseTopicFile(`topics: ${text}`, 'f').topics, now, options)

test.each([
  { what: 'only names the topic', text: '[orders]' },
  { what: 'repeats its numbers', text: '{orders: {partitions: 3, replicas: 2}}' },
  { what: 'repeats a default', text: '{orders: {config: {retention.ms: 604800000}}}' },
  {
    what: 'writes the same value differently',
    text: '{orders: {config: {min.cleanable.dirty.ratio: "0.50", cleanup.policy: "compact, delete"}}}',
  },
  {
    what: 'resets a value that is the default already',
    text: '{orders: {config: {retention.ms: }}}',
  },
  { what: 'has records, and the topic is not new', text: '{orders: {records: [{key: a}]}}' },
])('a topic does not change if the file $what', ({ text }) => {
  expect(plan(text)).toEqual({ changes: [], faults: [] })
})

test('a topic gets the values of the file, and keeps all others', () => {
  const text = '{orders: {partitions: 4, replicas: 3, config: {retention.ms: 1, segment.ms: }}}'
  expect(plan(text).changes).toMatchObject([
    {
      kind: 'change',
      partitions: { from: 3, to: 4 },
      replicas: { from: 2, to: 3 },
      configs: [
        { name: 'retention.ms', from: '604800000', to: '1' },
        { name: 'segment.ms', from: '5', to: null },
      ],
    },
  ])
})

test.each([
  {
    text: '{new: {replicas: 4}}',
    message: 'topic new cannot have 4 replicas: there are 3 brokers',
  },
  {
    text: '[a_b]',
    message: 'topic a_b conflicts with a.b, because both have the same name in metrics',
  },
  {
    text: '{orders: 2}',
    message:
      'topic orders has 3 partitions, and Kafka cannot remove partitions; use --recreate to delete the topic and its records and recreate it with 2',
  },
  {
    text: '{orders: {records: [{key: a, partition: 3}]}}',
    message: 'topic orders has no partition 3, only 0 to 2',
  },
  {
    text: '{new: {config: {cleanup.policy: compact}, records: [{key: a}, {value: b}]}}',
    message: 'topic new is compacted, so each record needs a key',
  },
])('$text is refused', ({ text, message }) => {
  expect(plan(text).faults.map((fault) => fault.message)).toEqual([message])
})

test('a topic with too many partitions is created again only with --recreate', () => {
  const { changes, faults } = plan('{orders: 2}', { recreate: true })
  expect(faults).toEqual([])
  expect(changes).toMatchObject([{ kind: 'recreate', partitions: { from: 3, to: 2 } }])
})

test('apply deletes no topic that is in the file, already deleted or internal', () => {
  const removable = ['orders', 'old', 'gone', '__internal']
  expect(plan('[orders]', { removable }).changes).toEqual([{ kind: 'delete', name: 'old' }])
})

const partitionOf = (replicas: number[], isr = replicas, elr: number[] | null = null) => ({
  partition: 0,
  replicas,
  leader: isr[0] ?? null,
  leaderEpoch: 0,
  isr,
  offlineReplicas: [],
  elr,
  lastKnownElr: null,
})

function planFactor(partitions: ReturnType<typeof partitionOf>[], count: number) {
  const topics = [{ name: 't', topicId: null, isInternal: false, partitions }]
  const brokers = [1, 2, 3].map((id) => ({ id, rack: null }))
  return planReplicationFactors({ topics, brokers, cordoned: [] }, new Map([['t', count]])).moves
}

test.each([
  {
    replicas: [1, 2, 3],
    isr: [2, 3],
    elr: [],
    count: 2,
    kept: [2, 3],
    why: 'the first replica is down',
  },
  { replicas: [1, 2, 3], isr: [3], elr: [2], count: 2, kept: [2, 3], why: 'two replicas are down' },
  {
    replicas: [1, 2],
    isr: [],
    elr: [2],
    count: 1,
    kept: [2],
    why: 'only the eligible replica may return',
  },
  {
    replicas: [1, 2],
    isr: [2],
    elr: null,
    count: 1,
    kept: [2],
    why: 'an older Kafka has no eligible replicas',
  },
])('the replicas with the records are kept: $why', ({ replicas, isr, elr, count, kept }) => {
  const partitions = [partitionOf(replicas, isr, elr)]
  expect(planFactor(partitions, count)).toEqual([{ topic: 't', partition: 0, replicas: kept }])
})

test('new replicas go to the brokers with the fewest, and the last replicas are removed first', () => {
  const partitions = [[1], [2], [1, 2]].map((replicas) => partitionOf(replicas))
  const replicasFor = (count: number) => planFactor(partitions, count).map((move) => move.replicas)
  expect(replicasFor(2)).toEqual([
    [1, 3],
    [2, 3],
  ])
  expect(replicasFor(1)).toEqual([[1]])
})

test('an empty value may have a name that only the cluster knows', () => {
  const [topic] = parseTopicFile('topics: {t: {config: {vendor.tier: }}}', 'f').topics
  expect(checkEmptyConfigs(topic!, new Map([['vendor.tier', 'false']]))).toEqual([])
  expect(checkEmptyConfigs(topic!, new Map())).toHaveLength(1)
})
