import { expect, test } from 'vitest'
import type { LocalEvidence } from '../../../src/client/local-evidence.ts'
import type { BrokerProcess, BrokerStatus } from '../../../src/cluster/brokers.ts'
import { listConnected } from '../../../src/cluster/majority.ts'
import { type Evidence, listUnusableDisks } from '../../../src/inspect/findings/evidence.ts'
import { isFailure, judge } from '../../../src/inspect/findings/finding.ts'
import { listFindings } from '../../../src/inspect/findings/list-findings.ts'
import { describeProcesses } from '../../../src/inspect/findings/read-local.ts'
import { silentQuorum } from '../../../src/inspect/judgment.ts'
import { Unknown } from '../../../src/inspect/tally.ts'
import { topic } from '../../support/topic-description.ts'

type Nodes = readonly Partial<BrokerProcess>[]

const toStatuses = (nodes: Nodes): BrokerStatus[] =>
  nodes.map((node, index) => ({
    id: index + 1,
    state: 'running',
    brokerProcess: { voters: [1, 2, 3], roles: ['broker'], socket: 's', ...node } as BrokerProcess,
  }))

const local = (nodes: Nodes, more: Partial<LocalEvidence> = {}): LocalEvidence => ({
  ...{ target: {}, fullDisks: [], reports: [] },
  ...describeProcesses(toStatuses(nodes)),
  ...more,
})

const evidence = (more: Partial<Evidence>): Evidence => ({
  local: null,
  contact: 'answered',
  brokers: [],
  quorum: { controllerId: 1, outage: null },
  topics: [],
  ...more,
})

const lost = { standing: {} } as Partial<BrokerProcess>
const cut = (brokerId: number, cutFrom: 'brokers' | 'everybody' = 'brokers') => ({
  faults: { requests: [], network: [{ id: 'c', brokerId, cutFrom, delayMs: 0, durationMs: 0 }] },
})
const request = (more = {}) => ({
  faults: {
    network: [],
    requests: [
      {
        ...{ id: 'r', api: 'Produce', action: 'hold' as const, error: null, delayMs: 0 },
        ...{ times: 9, topic: null, clientId: null, followers: false },
        ...more,
      },
    ],
  },
})

function adding(text: string, ids: number[], minIsr = 1) {
  const { partitions, ...rest } = topic('t', text)
  return { ...rest, minIsr, partitions: [{ ...partitions[0]!, reassignment: { adding: ids } }] }
}

test.each<[string, Partial<Evidence>, string, string[]]>([
  ['nothing is wrong', { local: local([{}, {}, {}]) }, 'all clear', []],
  [
    'a replica is being added',
    { topics: [adding('1: 1,2,3 / 1,2', [3])] },
    'all clear',
    ['a reassignment is adding 1 replica to broker 3'],
  ],
  [
    'an old replica is out of sync during a move',
    { topics: [adding('1: 1,2,3 / 1', [3])] },
    'degraded',
    ['1 of 1 partitions are under-replicated', 'a reassignment is adding 1 replica to broker 3'],
  ],
  [
    'the minimum is above the replication factor',
    { topics: [{ ...topic('t', '1: 1,2 / 1,2'), minIsr: 3 }] },
    'all clear',
    [],
  ],
  [
    'the capped minimum is missed',
    { topics: [{ ...topic('t', '1: 1,2 / 1'), minIsr: 3 }] },
    'degraded',
    [
      '1 partition is below min.insync.replicas, so writes with acks=all fail there',
      '1 of 1 partitions are under-replicated',
    ],
  ],
  [
    'a fault is active',
    { local: local([request(), request()]) },
    'healthy',
    ['injected fault: Produce requests are held'],
  ],
  [
    'one broker has used up its copy of a fault',
    { local: local([{}, request({ action: 'respond', error: 'X', times: 1, topic: 't' })]) },
    'healthy',
    ['injected fault: one Produce request for t to broker 2 fails with X'],
  ],
  [
    'a fenced broker is cut off',
    { local: local([{}, cut(1), cut(1)]), brokers: [{ id: 1, state: 'fenced' }] },
    'degraded',
    ['broker 1 is cut off from the other brokers'],
  ],
  [
    'a broker has lost the controller without a fault',
    { local: local([{}, lost, {}]) },
    'degraded',
    ['broker 2 is cut off from the controller'],
  ],
  [
    'every broker has lost the controller',
    { local: local([lost, lost]), quorum: { controllerId: new Unknown('late'), outage: null } },
    'down',
    ['the metadata quorum has no leader'],
  ],
  [
    'the only broker is cut off from brokers that do not exist',
    { local: local([cut(1)]) },
    'healthy',
    ['injected fault: broker 1 is cut off from the other brokers'],
  ],
  [
    'the only broker is cut off from its clients',
    { local: local([cut(1, 'everybody')]) },
    'degraded',
    ['broker 1 is cut off from everybody'],
  ],
  [
    'a fault hides the brokers, and data was lost',
    {
      contact: { isSilent: true, message: '' },
      local: local([request()], { reports: [{ kind: 'loss', topic: 't', text: 'gone' }] }),
    },
    'down',
    ['no broker is reachable', 'data was lost', 'injected fault: Produce requests are held'],
  ],
  [
    'both the broker and the files tell of a full disk',
    {
      local: local([{}], { fullDisks: [{ brokerId: 1, path: '/d' }] }),
      disks: [{ brokerId: 1, path: '/d', isFull: true }],
    },
    'degraded',
    ['the disk that holds /d is full'],
  ],
  [
    "another cluster's quorum can't be asked",
    { quorum: { controllerId: new Unknown('failed'), outage: null } },
    'all clear',
    [],
  ],
])('%s', (_, given, verdict, texts) => {
  const findings = listFindings(evidence(given))
  const { isAllClear, state } = judge(findings)
  expect(findings.map(({ text }) => text)).toEqual(texts)
  expect(isAllClear ? 'all clear' : state).toBe(verdict)
})

test('a silent quorum is as urgent as a lost majority', () => {
  const quorum = { controllerId: new Unknown('late'), outage: silentQuorum }
  expect(listFindings(evidence({ quorum }))).toMatchObject([{ severity: 'outage' }])
})

test('a stopped node that the cluster does not list fails no client', () => {
  const brokers = [
    { id: 1, state: 'stopped', servesClients: false, lacksController: false },
  ] as const
  const findings = listFindings(evidence({ local: local([], { brokers }) }))
  expect(judge(findings).state).toBe('degraded')
  expect(findings.filter(isFailure)).toEqual([])
})

test.each([
  [[1, 0], '1 of 1 partition is'],
  [[0, 1], '1 of 1 internal partition is'],
  [[1, 1], '1 of 1 partition and 1 of 1 internal partition are'],
])('a console counts the partitions of internal topics apart: %j', (behind, counted) => {
  const topics = behind.map((count, index) => ({
    ...topic(`t${index}`, count === 0 ? '1: 1,2 / 1,2' : '1: 1,2 / 1'),
    isInternal: index === 1,
  }))
  expect(listFindings(evidence({ topics }), { isConsole: true })).toMatchObject([
    { text: `${counted} under-replicated` },
  ])
})

test.each([
  ['a terminal gets the singular', true, '1 of 1 partition is under-replicated'],
  ['a pipe keeps its words', false, '1 of 1 partitions are under-replicated'],
])('for a single partition, %s', (_, isScreen, text) => {
  const topics = [topic('t', '1: 1,2 / 1')]
  expect(listFindings(evidence({ topics }), { isScreen })).toMatchObject([{ text }])
})

const soleVoter = { voters: [1] }

test.each<[string, Nodes, number[]]>([
  ['all of them, if none is cut off', [{}, {}, {}], [1, 2, 3]],
  ['the others, if one has lost the controller', [lost, {}, {}], [2, 3]],
  ['the others, as soon as one is cut off', [cut(1), cut(1), cut(1)], [2, 3]],
  ['all of them, if none has a controller', [lost, lost], [1, 2]],
  ['the only voter, even if it is cut off', [{ ...cut(1), ...soleVoter }, soleVoter], [1]],
  ['a broker that is cut off, if no other runs', [cut(1), { roles: ['controller'] }], [1, 2]],
])('metadata comes from %s', (_, nodes, ids) => {
  expect(listConnected(toStatuses(nodes)).map(({ id }) => id)).toEqual(ids)
})

test.each([
  ['has room', null, 1n << 30n, 1n << 29n, 0],
  ['is full', null, 1n << 30n, 0n, 1],
  ['reports zero for its sizes', null, 0n, 0n, 0],
  ['reports no sizes', null, -1n, -1n, 0],
  ['has failed', { error: 'KAFKA_STORAGE_ERROR' }, -1n, -1n, 1],
  ['was not measured', { error: 'UNKNOWN_SERVER_ERROR' }, -1n, -1n, 0],
] as const)('a log directory that %s', (_, error, totalBytes, usableBytes, count) => {
  expect(listUnusableDisks(1, [{ path: '/d', error, totalBytes, usableBytes }])).toHaveLength(count)
})
