import { expect, test } from 'vitest'
import type { BrokerProcess, BrokerStatus } from '../../src/cluster/brokers.ts'
import { listFindings } from '../../src/inspect/findings/list-findings.ts'
import { describeProcesses } from '../../src/inspect/findings/read-local.ts'
import { type Answers, summarizeHealth, toEvidence } from '../../src/inspect/health.ts'
import { Unknown } from '../../src/inspect/tally.ts'
import { topic } from '../support/topic-description.ts'

const broker = (
  id: number,
  state: BrokerStatus['state'] = 'running',
  voters: readonly number[] = [1, 2, 3],
): BrokerStatus => ({
  id,
  state,
  brokerProcess: state === 'stopped' ? null : ({ voters } as BrokerProcess),
})

function healthOf(
  brokers: readonly BrokerStatus[],
  answers: Answers | Unknown | null,
  fullPaths: readonly string[] = [],
) {
  const fullDisks = fullPaths.map((path) => ({ brokerId: 1, path }))
  const local = { ...describeProcesses(brokers), target: {}, reports: [], fullDisks }
  const findings = listFindings(toEvidence(brokers, local, answers))
  const ids = brokers.map(({ id }) => id)
  return summarizeHealth(findings, ids, answers instanceof Unknown ? null : answers)
}

const all = [broker(1), broker(2), broker(3)]
const inSync = topic('t', '1: 1,2,3 / 1,2,3')

test.each([
  {
    why: 'all brokers run, and all replicas are in sync',
    brokers: all,
    answers: { controllerId: 1, topics: [inSync] },
    verdict: 'healthy',
    problems: [],
  },
  {
    why: 'a broker without replicas is stopped',
    brokers: [broker(1), broker(2, 'stopped')],
    answers: { controllerId: 1, topics: [topic('t', '1: 1 / 1')] },
    verdict: 'degraded',
    problems: ['broker 2 is stopped'],
  },
  {
    why: 'a replica is behind',
    brokers: all,
    answers: { controllerId: 1, topics: [inSync, topic('u', '1: 1,2 / 1', '2: 2,3 / 2,3')] },
    verdict: 'degraded',
    problems: ['1 of 3 partitions are under-replicated'],
  },
  {
    why: 'a partition has no leader',
    brokers: all,
    answers: { controllerId: 1, topics: [topic('u', '-: 2 / ')] },
    verdict: 'down',
    problems: ['1 partition has no leader', '1 of 1 partitions are under-replicated'],
  },
  {
    why: 'the quorum has no leader',
    brokers: all,
    answers: { controllerId: null, topics: [inSync] },
    verdict: 'down',
    problems: ['the metadata quorum has no leader'],
  },
  {
    why: 'a running broker does not answer',
    brokers: [broker(1)],
    answers: null,
    verdict: 'down',
    problems: ['no broker is reachable'],
  },
  {
    why: 'the quorum is slow',
    brokers: all,
    answers: { controllerId: new Unknown('late'), topics: [inSync] },
    verdict: 'unknown',
    problems: ['no answer yet from the metadata quorum'],
  },
  {
    why: 'a fault denies the request for the quorum',
    brokers: all,
    answers: { controllerId: new Unknown('denied'), topics: [inSync] },
    verdict: 'unknown',
    problems: ["the metadata quorum couldn't be asked"],
  },
  {
    why: "the quorum doesn't answer, and most voters are stopped",
    brokers: [broker(1), broker(2, 'stopped'), broker(3, 'stopped')],
    answers: { controllerId: new Unknown('late'), topics: [inSync] },
    verdict: 'down',
    problems: ['broker 2 is stopped', 'broker 3 is stopped', 'the metadata quorum has no leader'],
  },
  {
    why: 'no broker runs',
    brokers: [broker(1, 'stopped'), broker(2, 'paused')],
    answers: null,
    verdict: 'down',
    problems: ['broker 1 is stopped', 'broker 2 is paused'],
  },
] as const)('$verdict: $why', ({ brokers, answers, verdict, problems }) => {
  const heard = answers && { ...answers, ends: new Map(), quorum: null }
  expect(healthOf(brokers, heard)).toMatchObject({ verdict, problems })
})

test('each broker has counts of its leaders, its replicas, and its replicas that are not in sync', () => {
  const topics = [topic('t', '1: 1,2 / 1', '2: 2,3 / 2,3'), topic('u', '1: 1,3 / 1,3')]
  const heard = { controllerId: 2, topics, ends: new Map(), quorum: null }
  expect(healthOf(all, heard).brokers).toMatchObject([
    { id: 1, leads: 2, replicas: 2, behind: 0 },
    { id: 2, leads: 1, replicas: 2, behind: 1 },
    { id: 3, leads: 0, replicas: 2, behind: 0 },
  ])
})

const copies = (ends: Record<string, number>) =>
  new Map(Object.entries(ends).map(([key, end]) => [key, BigInt(end)]))

test('the lag of a follower is the number of records that its leaders have and it lacks', () => {
  const topics = [
    topic('t', '1: 1,2,3 / 1,2', '2: 2,3 / 2', '-: 2,3 / '),
    topic('u', '3: 3,2 / 3,2', '1: 1,2 / 1'),
  ]
  const ends = new Map([
    [1, copies({ 't-0': 100, 'u-1': 9 })],
    // Broker 2 has a later end offset of u-0 than its leader reported, and nothing of u-1 yet.
    [2, copies({ 't-0': 99, 't-1': 7, 't-2': 5, 'u-0': 12 })],
    [3, copies({ 't-0': 60, 't-1': 2, 't-2': 4, 'u-0': 11 })],
  ])
  const heard = { controllerId: 1, topics, ends, quorum: null }
  expect(healthOf([...all, broker(4, 'stopped')], heard).brokers).toMatchObject([
    { id: 1, lag: 0, lagging: [] },
    { id: 2, lag: 1, lagging: [{ topic: 't', partition: 0, lag: 1 }] },
    {
      id: 3,
      lag: 45,
      lagging: [
        { topic: 't', partition: 0, lag: 40 },
        { topic: 't', partition: 1, lag: 5 },
      ],
    },
    { id: 4, lag: null, lagging: [] },
  ])
})

test('the metadata lag of a node is the number of records that the leader has and the node lacks', () => {
  const node = (id: number, end: number) => ({
    id,
    directoryId: '',
    logEndOffset: BigInt(end),
    lastFetchTimestamp: -1n,
    lastCaughtUpTimestamp: -1n,
  })
  const quorum = {
    leaderId: 2,
    leaderEpoch: 1,
    highWatermark: 40n,
    voters: [node(1, 38), node(2, 41), node(3, -1)],
    observers: [node(4, 11)],
    endpoints: new Map(),
  }
  const heard = { controllerId: 2, topics: [], ends: new Map(), quorum }
  const { brokers } = healthOf([...all, broker(4), broker(5)], heard)
  expect(brokers.map(({ metadataLag }) => metadataLag)).toEqual([3, 0, null, 30, null])
})

test('a cluster without room for more records is not healthy', () => {
  const heard = { controllerId: 1, topics: [], ends: new Map(), quorum: null }
  expect(healthOf([broker(1)], heard, ['/data'])).toMatchObject({
    verdict: 'degraded',
    problems: ['the disk that holds /data is full'],
  })
})

test.each<[string, number[], string, string]>([
  ['two of three voters are stopped', [1, 2, 3], 'running stopped stopped', 'down'],
  ['one voter is paused and one stopped', [1, 2, 3], 'paused running stopped', 'down'],
  ['the only voter is stopped', [1], 'stopped running', 'down'],
  ['two voters of four brokers are stopped', [1, 2, 3], 'stopped stopped running running', 'down'],
  ['one of two voters is stopped', [1, 2], 'running stopped', 'down'],
  ['the observer of two brokers is stopped', [1], 'running stopped', 'degraded'],
  ['a voter and an observer are stopped', [1, 2, 3], 'running running stopped stopped', 'degraded'],
  ['voters are starting', [1, 2, 3], 'running starting stopped', 'degraded'],
  ['most voters are in another home', [1, 101, 102], 'stopped running stopped', 'degraded'],
  ['no broker names the voters', [], 'running stopped stopped', 'degraded'],
])('without any answer, the processes decide: %s', (_, voters, states, verdict) => {
  const brokers = states
    .split(' ')
    .map((state, index) => broker(index + 1, state as BrokerStatus['state'], voters))
  expect(healthOf(brokers, new Unknown('late')).verdict).toBe(verdict)
})
